import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'playwright-core';
import { REPOSITORY } from '../build/folders.ts';
import { readPages } from '../build/sources.ts';
import { storiesOfView } from '../build/stories.ts';
import { openSite, type Site } from '../test/browser.ts';

let site: Site;
before(async () => (site = await openSite()));
after(() => site.close());

const heading = (page: Page, name: string) => page.getByRole('heading', { name, exact: true }).waitFor();
const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const position = (page: Page, steps: number) => page.locator(`.pg[data-position="${steps}"]`).waitFor();
const fragment = (page: Page) => new URL(page.url()).hash;

const VISITORS = [
  { language: 'en', prefix: '', visitor: { theme: 'light' }, tags: [] },
  { language: 'zh', prefix: 'zh/', visitor: { theme: 'dark', phone: true }, tags: ['extended'] },
] as const;

const pages = readPages(REPOSITORY);

for (const { language, prefix, visitor, tags } of VISITORS) {
  for (const [chapter, view, id] of [['raft', 'raft', 'figure-8'], ['tcc', 'transactions', 'tcc-cancel']] as const) {
    test(`the chapter ${chapter} shows a story's decisive frame and plays it from the start, in ${language}`, { tags }, async () => {
      const story = storiesOfView(pages, view, language)[id];
      assert.ok(story);
      const { page, assertClean, close } = await site.open(`${prefix}${chapter}/`, visitor);
      const player = page.locator(`[data-story="${id}"]`);
      await player.scrollIntoViewIfNeeded();
      await player.locator('[data-next="restart"]').waitFor();
      assert.equal(await player.locator('.narration h2').innerText(), story.stages[story.decisive - 1]?.[0]);
      assert.equal(await page.locator(`h3 + [data-story="${id}"] .stage > .board:first-child`).count(), 1);
      assert.equal(await page.locator(`[data-story="${id}"] + details:not([open]) li`).count(), story.stages.length);
      await player.locator('[data-next="restart"]').press('Enter');
      for (const [title] of story.stages) {
        await player.locator('[data-next="continue"]').press('Enter');
        await player.getByRole('heading', { name: title, exact: true }).waitFor();
      }
      assert.equal(fragment(page), '');
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'the page is too wide');
      await assertClean();
      await close();
    });
  }
}

for (const view of ['raft', 'transactions', 'resilience']) {
  for (const { language, prefix, visitor, tags } of VISITORS) {
    const stories = storiesOfView(pages, view, language);
    test(`each story of ${view} plays to its end by keyboard, in ${language}`, { tags }, async () => {
      const { page, assertClean, close } = await site.open(`${prefix}playground/${view}`, visitor);
      for (const [id, { intro, stages }] of Object.entries(stories)) {
        // An accessibility check is slow, and the last story of resilience shows every kind of element. Console errors accumulate.
        const isChecked = view !== 'resilience' || id === Object.keys(stories).at(-1);
        await page.evaluate((hash) => (location.hash = hash), `#story=${id}`);
        await heading(page, intro[0]);
        for (const [index, [title]] of stages.entries()) {
          await page.locator('[data-next="continue"]').press('Enter');
          await heading(page, title);
          if (isChecked && index === 1) await assertClean();
        }
        await page.locator('[data-next="end"]').waitFor();
        if (isChecked) await assertClean();
        assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'the page is too wide');
      }
      await close();
    });
  }
}

test('with motion, a story plays tick by tick and stops at its end', { tags: ['extended'] }, async () => {
  const { page, assertClean, close } = await site.open('playground/transactions#story=double-charge');
  await page.emulateMedia({ reducedMotion: 'no-preference' });
  await button(page, 'Speed 1×').click();
  await button(page, 'Speed 2×').click();
  await button(page, 'Play').click();
  await page.locator('[data-next="end"]').waitFor();
  assert.match(await page.getByRole('region', { name: 'Saga' }).innerText(), /\$40[^]*should be \$70/);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await assertClean();
  await close();
});

test('a reader interrupts a story, and the copied link replays the run', async () => {
  const { page, assertClean, close } = await site.open('playground/raft#story=election');
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await button(page, /^Stage 3 of 5/).click();
  await heading(page, 'A majority elects S1');
  await button(page, 'Write').click();
  await heading(page, 'You have taken over');
  await button(page, 'Drop: AppendEntries S1→S2').last().click();
  await page.getByText('Dropped: AppendEntries S1→S2').waitFor();
  for (const name of ['Stall fsync', 'Cut off', 'Crash']) await button(page, name).click();
  await page.getByText('S1 crashes').waitFor();
  await button(page, 'Copy link').click();
  await button(page, 'Copied').waitFor();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  assert.match(link, /#seed=\d+&run=t\d+\.w1\.d\d+\.f1\.p1\.c1$/);
  assert.equal(link, page.url());
  await assertClean();

  const replay = await site.open(link.slice(site.url.length));
  assert.equal(await replay.page.locator('.board').textContent(), await page.locator('.board').textContent());
  await replay.close();
  await close();
});

test('going back and stepping keep the address up to date', async () => {
  const { page, assertClean, close } = await site.open('playground/transactions#seed=5&run=l2.t3');
  await position(page, 4);
  await button(page, 'Back').click();
  await position(page, 3);
  assert.equal(fragment(page), '#seed=5&run=l2.t2');
  await button(page, 'Crash coordinator').click();
  await button(page, 'Restart coordinator').click();
  await button(page, 'Step').click();
  await position(page, 6);
  assert.equal(fragment(page), '#seed=5&run=l2.t2.c.r.t');
  await assertClean();
  await close();
});

test('a reader ends an outage with the adaptive limit, and the charts follow', async () => {
  const { page, assertClean, close } = await site.open('playground/resilience#seed=1&run=s.t30.s.t300');
  const shown = async (measure: string) => Number(await page.locator(`[data-measure="${measure}"]`).innerText());
  const successBars = page.locator('.results path[fill*="green"]');
  await position(page, 332);
  assert.equal(await shown('succeeded'), 0);
  assert.equal(await successBars.getAttribute('d'), '');
  assert.deepEqual(await page.locator('.results .times span').allInnerTexts(), ['3 s', '13 s', '23 s', '33 s']);

  await page.getByRole('switch', { name: 'Adaptive limit', checked: false }).click();
  await page.getByText('limit 1000').waitFor();
  for (let step = 0; step < 12; step++) await button(page, 'Step').press('Enter');
  await position(page, 393);
  assert.ok((await shown('succeeded')) > 80);
  assert.equal(await shown('retries'), 0);
  assert.notEqual(await successBars.getAttribute('d'), '');
  assert.equal(fragment(page), '#seed=1&run=s.t30.s.t300.l.t60');
  await assertClean();
  await close();
});

test('the language switch keeps the run', async () => {
  const { page, assertClean, close } = await site.open('playground/raft#seed=3&run=t70');
  await button(page, 'Crash').click();
  await position(page, 71);
  await page.locator('.VPNavBarTranslations button').hover();
  await page.locator('.VPNavBarTranslations a').click();
  await heading(page, 'Raft 演练场');
  await position(page, 71);
  await assertClean();
  await close();
});

test('the language switch and the copied link keep the stage of a story', { tags: ['extended'] }, async () => {
  const { page, close } = await site.open('playground/raft#story=election');
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await button(page, /^Stage 3 of 5/).click();
  await heading(page, 'A majority elects S1');
  await button(page, 'Copy link').click();
  await button(page, 'Copied').waitFor();
  const copy = await site.open((await page.evaluate(() => navigator.clipboard.readText())).slice(site.url.length));
  await heading(copy.page, 'A majority elects S1');
  await copy.close();

  await page.locator('.VPNavBarTranslations button').hover();
  await page.locator('.VPNavBarTranslations a').click();
  await heading(page, storiesOfView(pages, 'raft', 'zh').election?.stages[2]?.[0] ?? '');
  await close();
});

test('on a phone, a swipe that begins on a message scrolls, and a tap drops the message', { tags: ['extended'] }, async () => {
  const { page, close } = await site.open('raft/', { phone: true, touch: true });
  const player = page.locator('[data-story="election"]');
  await player.scrollIntoViewIfNeeded();
  await player.locator('[data-next="restart"]').waitFor();
  const message = player.locator('.map .message').last();
  await message.evaluate((mark) => mark.scrollIntoView({ block: 'center' }));
  const box = await message.boundingBox();
  assert.ok(box);
  const before = await page.evaluate(() => scrollY);
  const steps = await player.locator('.pg').getAttribute('data-position');
  const touch = await page.context().newCDPSession(page);
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  for (const [type, up] of [['touchStart', 0], ['touchMove', 40], ['touchMove', 80]] as const) {
    await touch.send('Input.dispatchTouchEvent', { type, touchPoints: [{ x, y: y - up }] });
  }
  await page.waitForFunction((top) => scrollY > top, before);
  await touch.send('Input.dispatchTouchEvent', { type: 'touchCancel', touchPoints: [] });
  // The engine runs its commands in order, so a dropped message would show before this step.
  await player.getByRole('button', { name: 'Back', exact: true }).press('Enter');
  await player.locator(`.pg:not([data-position="${steps}"])`).waitFor();
  assert.equal(await player.locator('[data-next="resume"]').count(), 0);

  await message.tap();
  await player.getByText('Your action has changed the run').waitFor();
  await close();
});

test('a malformed link names the field, the value and the rule, as text', async () => {
  const { page, assertClean, close } = await site.open('playground/raft#seed=1&run=t5.<b>x</b>');
  const alert = (text: string) => page.getByRole('alert').filter({ hasText: text }).waitFor();
  await alert('run: "<b>x</b>" (expected: one of tN, w1..w5');
  assert.equal(await page.getByRole('alert').locator('b').count(), 0);
  for (const [hash, message] of [
    ['#seed=abc', 'seed: "abc" (expected: an integer in 0..999999999)'],
    ['#story=nine', 'story: "nine" (expected: one of election, figure-8, isolated-leader)'],
    ['#run=t9999', 'run: "t9999" (expected: at most 6000 steps)'],
    [`#run=${'t.'.repeat(50_000)}`, '…" (expected: at most 4000 characters)'],
    ['#sead=1', 'field: "sead" (expected: one of story, at, seed, run)'],
    ['#story=election&at=x', 'at: "x" (expected: an integer in 0..9999)'],
  ] as const) {
    await page.evaluate((next) => (location.hash = next), hash);
    await alert(message);
  }
  await assertClean();

  // The theme logs an error for this one before the playground can repair the address.
  await page.evaluate(() => (location.hash = '#run=%zz'));
  await alert('run: "%zz"');
  assert.equal(fragment(page), '#run=%25zz');
  await close();
});
