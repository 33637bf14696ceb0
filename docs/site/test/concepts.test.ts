import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Page } from 'playwright-core';
import { BASE } from '../common/addresses.ts';
import { openSite } from './browser.ts';

const site = await openSite();
after(site.close);

test('a concept of the graph shows its relations and opens its section', async () => {
  const { page, assertClean, close } = await site.open('map');
  const node = (name: string) =>
    page.locator('.node', { has: page.locator('text', { hasText: new RegExp(`^${name}$`) }) });
  await node('Saga').focus();
  await page.waitForSelector('.edge.lit.insteadOf[d*=C]', { state: 'attached' });
  assert.doesNotMatch((await node('Idempotency').getAttribute('class')) ?? '', /faded/);
  assert.match((await node('Snapshots').getAttribute('class')) ?? '', /faded/);
  assert.equal(await page.locator('.concept-list details').count(), await page.locator('.canvas .node').count());
  await page.locator('.concept-list summary').first().click();
  await assertClean();

  await node('Split brain').click();
  await page.waitForURL(`${site.url}raft/#network-partitions-and-split-brain`);
  const heading = page.getByRole('heading', { name: 'Network partitions and split brain' });
  await heading.waitFor();
  await page.waitForFunction(() => !document.querySelector('.diagram pre'));
  const top = (await heading.boundingBox())?.y ?? -1;
  assert.ok(top > 0 && top < 300, `the section stays in view when the diagrams above it appear: ${top}`);
  await close();
});

test('the graph fits a laptop’s window, each label fits its node, and a phone gets the list', async () => {
  const { page, close } = await site.open('map');
  await page.setViewportSize({ width: 1360, height: 850 });
  await page.evaluate(() => document.fonts.ready);
  const clipped = await page.locator('.canvas .node').evaluateAll((nodes) =>
    nodes.flatMap((node) => {
      const [box, label] = [...node.querySelectorAll('rect, text')].map((part) => part.getBoundingClientRect());
      const fits = box && label && box.right <= innerWidth && box.bottom <= innerHeight && label.width < box.width;
      return fits ? [] : [node.textContent];
    }),
  );
  assert.deepEqual(clipped, []);
  await page.setViewportSize({ width: 390, height: 844 });
  assert.ok(await page.locator('.canvas').isHidden());
  assert.ok(await page.locator('.concept-list').isVisible());
  await close();
});

test('a tag selects its concepts, and survives a reload', async () => {
  const { page, assertClean, close } = await site.open('tags', { theme: 'dark' });
  const names = () => page.locator('.concept-card strong').allTextContents();
  assert.ok((await names()).includes('Saga'));
  await page.getByRole('button', { name: 'Overload' }).click();
  const selected = await names();
  assert.ok(selected.includes('Load shedding') && !selected.includes('Saga'), selected.join());
  await assertClean();

  await page.reload();
  await page.getByRole('button', { name: 'Overload', pressed: true }).waitFor();
  assert.deepEqual(await names(), selected);
  await close();
});

test('a path remembers progress across pages, reloads and languages', async () => {
  const { page, assertClean, close } = await site.open('paths');
  await page.getByRole('button', { name: /^Advanced/ }).click();
  await page.getByRole('link', { name: 'Start → Transactional outbox' }).click();
  await page.getByRole('checkbox', { name: 'Transactional outbox' }).and(page.locator('.page-footer input')).check();
  assert.match(await page.locator('.read-next a').first().innerText(), /^Next on your path\s+TCC/);

  await page.goto(`${site.url}zh/paths`);
  await page.getByRole('link', { name: '继续阅读 → TCC' }).waitFor();
  assert.equal(await page.locator('.steps input:checked').count(), 1);
  await assertClean();
  await page.getByRole('button', { name: '重置进度' }).click();
  assert.equal(await page.locator('.steps input:checked').count(), 0);
  await close();
});

test('a goal lists what it requires in reading order, even if the stored progress is damaged', { tags: ['extended'] }, async () => {
  const { page, assertClean, close } = await site.open('paths', { theme: 'dark', phone: true });
  await page.evaluate(() => localStorage.setItem('quorate-progress', '{"read":'));
  await page.reload();
  await page.waitForSelector('.steps');
  await page.getByLabel('What must I read for').selectOption({ label: 'Saga' });
  assert.deepEqual(await page.locator('.steps a').allTextContents(), [
    'Failure models',
    'Idempotency',
    'Write-ahead log',
    'Saga',
  ]);
  await assertClean();
  await close();
});

test('a choice in one tab keeps the progress of another, and both tabs show both', { tags: ['extended'] }, async () => {
  const { page: first, close } = await site.open('paths');
  const second = await first.context().newPage();
  await second.goto(first.url());
  await second.waitForSelector('.steps');
  const box = (page: Page, name: string) => page.getByLabel(`Mark as read: ${name}`);
  const stored = () => second.evaluate(() => JSON.parse(localStorage.getItem('quorate-progress') ?? ''));

  await box(first, 'Failure models').check();
  await second.getByRole('button', { name: /^Advanced/ }).click();
  assert.deepEqual((await stored()).read, ['failure-models']);
  await box(first, 'TCC').check();
  await second.getByLabel('What must I read for').selectOption({ label: 'Saga' });
  await box(first, 'Failure models').and(first.locator(':checked')).waitFor();
  assert.deepEqual(await stored(), { read: ['failure-models', 'tcc'], ticked: [], path: '', goal: 'saga' });

  // A tab gets no event for its own write, like a sleeping tab that missed another's.
  await second.evaluate(() => localStorage.setItem('quorate-progress', '{"read":["saga","hedging"],"goal":"saga"}'));
  await second.getByRole('button', { name: 'Reset progress' }).click();
  assert.deepEqual((await stored()).read, ['hedging']);
  await close();
});

test('the next step of a path follows the current one, even if the reader marks nothing', { tags: ['extended'] }, async () => {
  const { page, close } = await site.open('paths');
  await page.locator('.steps').getByRole('link', { name: 'Cascading failure' }).click();
  const next = page.locator('.read-next a', { hasText: 'Next on your path' });
  for (const [from, to] of [
    ['resilience/#definition', 'core/#idempotency'],
    ['core/#idempotency', 'resilience/#retries'],
    ['resilience/#retries', 'core/#write-ahead-log'],
  ] as const) {
    await page.locator(`.VPContent .vp-doc[class*="_${from.split('/')[0]}_"]`).waitFor();
    assert.equal(await next.getAttribute('href'), BASE + to, `after ${from}`);
    await next.click();
  }
  await close();
});

test('the next step of a path survives the outline and the language switch', { tags: ['extended'] }, async () => {
  const { page, close } = await site.open('paths');
  await page.locator('.steps').getByRole('link', { name: 'Write-ahead log' }).click();
  const next = page.locator('.read-next a').first();
  await page.locator('.VPDocAsideOutline a').first().click();
  await page.waitForURL((url) => url.hash !== '#write-ahead-log');
  assert.match(await next.innerText(), /Next on your path/);
  assert.match((await next.getAttribute('href')) ?? '', /\/saga\//);
  await page.locator('.VPNavBarTranslations button').hover();
  await page.locator('.VPNavBarTranslations a').click();
  await page.locator('html:lang(zh)').waitFor();
  assert.match((await next.getAttribute('href')) ?? '', /\/zh\/saga\//);
  await close();
});

test('the checklist keeps its ticks across reloads and languages', async () => {
  const { page, close } = await site.open('checklist');
  const boxes = page.locator('.vp-doc input');
  const ticked = () => boxes.evaluateAll((all) => all.flatMap((box, index) => (box.matches(':checked') ? index : [])));
  for (const index of [1, 2, 20]) await boxes.nth(index).check();
  await boxes.nth(2).uncheck();
  await page.goto(`${site.url}zh/checklist`);
  await page.waitForFunction(() => '__vue_app__' in (document.querySelector('#app') ?? {}));
  await page.evaluate('new Promise(requestAnimationFrame)');
  assert.deepEqual(await ticked(), [1, 20]);
  await close();
});
