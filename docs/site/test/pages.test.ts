import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { filesBelow } from '../build/files.ts';
import { DIST, REPOSITORY } from '../build/folders.ts';
import { SITE_URL } from '../common/addresses.ts';
import { accessibilityFindings, openSite, type Visitor } from './browser.ts';

const site = await openSite();
after(site.close);

/** Each kind of page is seen in both themes; the dark visit is in Chinese and on a phone. */
const KINDS = ['', 'saga/', 'map', 'checklist', 'docs/reference/payloads'];
const VISITORS: [string, Visitor][] = [
  ['', { theme: 'light' }],
  ['zh/', { theme: 'dark', phone: true }],
];

for (const [prefix, visitor] of VISITORS) {
  for (const path of KINDS) {
    test(`/${prefix}${path} is accessible and fits the window in the ${visitor.theme} theme`, { tags: visitor.phone ? ['extended'] : [] }, async () => {
      const { page, assertClean, close } = await site.open(prefix + path, visitor);
      await page.waitForFunction(() => !document.querySelector('.diagram pre'));
      assert.ok(
        await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth),
        'the page does not scroll sideways',
      );
      await assertClean();
      await close();
    });
  }
}

test('a chapter has its formulas, diagrams and chart, in the colours of the theme', async () => {
  const { page, problems, close } = await site.open('saga/');
  const fill = (selector: string) =>
    page
      .locator(selector)
      .first()
      .evaluate((element) => getComputedStyle(element).fill);
  await page.locator('.formula .katex').first().waitFor();
  const [chart, diagram] = [await fill('.chart text'), await fill('.diagram .node rect')];
  const light = await page.locator('.diagram svg').first().getAttribute('id');
  await page.getByRole('switch').first().click();
  await page.waitForSelector(`#${light}`, { state: 'detached' });
  assert.notEqual(await fill('.chart text'), chart);
  assert.notEqual(await fill('.diagram .node rect'), diagram);
  assert.deepEqual(problems, []);
  await close();
});

test('imports are folded, and the copy button still copies them', async () => {
  const { page, close } = await site.open('introduction');
  await page.evaluate('navigator.clipboard.writeText = async (text) => void (window.copied = text); undefined');
  const listing = page.locator('.language-java').first();
  const line = listing.locator('.line', { hasText: /^import / }).last();
  assert.ok(await line.isHidden());
  await listing.locator('.copy').click();
  const source = readFileSync(join(REPOSITORY, 'examples/quickstart/src/main/java/BookTrip.java'), 'utf8');
  assert.equal(await page.evaluate('window.copied'), source.trimEnd());
  await listing.getByLabel('Show imports').check();
  assert.ok(await line.isVisible());
  await close();
});

test('a phone shows whole lines of Java, and the copy button covers no code', async () => {
  const { page, close } = await site.open('saga/', { phone: true });
  const listings = page.locator('.language-java pre');
  assert.ok((await listings.count()) > 0);
  assert.ok(await listings.evaluateAll((all) => all.every((it) => it.scrollWidth <= it.clientWidth)));
  const gaps = await page.locator('button.copy').evaluateAll((buttons) =>
    buttons.map((button) => {
      const code = button.parentElement?.querySelector('code');
      return (code?.getBoundingClientRect().top ?? 0) - button.getBoundingClientRect().bottom;
    }),
  );
  assert.ok(Math.min(...gaps) >= 0, gaps.join());
  await close();
});

test('the symptom index includes the runbooks, and a phone shows every cell with its label', async () => {
  const { page, close } = await site.open('symptoms', { phone: true });
  await page.locator('h2', { hasText: 'Operating Raft groups' }).waitFor();
  const label = await page.locator('td').last().evaluate((cell) => getComputedStyle(cell, '::before').content);
  assert.equal(label, '"what to do"');
  assert.ok(await page.locator('.table').evaluateAll((all) => all.every((it) => it.scrollWidth <= it.clientWidth)));
  await close();
});

test('no page shows the asterisks of bold text', () => {
  const literal = filesBelow(DIST)
    .filter((file) => file.endsWith('.html') && !file.startsWith('api/'))
    .filter((file) => readFileSync(join(DIST, file), 'utf8').replace(/<(code|pre)\b[^]*?<\/\1>/g, '').includes('**'));
  assert.deepEqual(literal, []);
});

test('the language switch keeps the page and the section', async () => {
  const { page, problems, close } = await site.open('resilience/#circuit-breaker');
  await page.locator('.VPNavBarTranslations').hover();
  await page.locator('.VPNavBarTranslations').getByRole('link', { name: '中文' }).click();
  await page.waitForURL(`${site.url}zh/resilience/#circuit-breaker`);
  assert.match(await page.locator('html:lang(zh) h2:has(#circuit-breaker)').innerText(), /熔断/);
  assert.deepEqual(problems, []);
  await close();
});

test('a page without a translation is offered in English, with a notice', async () => {
  const { page, close } = await site.open('zh/SECURITY');
  await page.getByText('本页只有英文版').waitFor();
  await close();
});

test('the Javadoc opens from the navigation, without internal packages and outside requests', async () => {
  const { page, problems, close } = await site.open('zh/');
  await page.getByRole('link', { name: 'Javadoc' }).click();
  await page.getByRole('link', { name: 'io.quorate.saga', exact: true }).waitFor();
  assert.doesNotMatch(await page.locator('main').innerText(), /io\.quorate\S*\.internal/);
  await page.waitForLoadState();
  assert.deepEqual(problems, []);
  await close();
});

test('the Javadoc has the theme of the book: the system’s, until the reader chooses one', async () => {
  const { page, close } = await site.open('api/io/quorate/saga/SagaCoordinator.html', { theme: 'dark' });
  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  assert.equal(await background(), 'rgb(16, 21, 30)');
  const findings = await accessibilityFindings(page);
  assert.deepEqual(findings.filter((finding) => finding.startsWith('color-contrast')), []);
  await page.getByRole('link', { name: 'The Quorate book' }).click();
  await page.getByTitle('Switch to light theme').first().click();
  await page.getByRole('link', { name: 'Javadoc' }).first().click();
  await page.waitForURL(`${site.url}api/`);
  assert.equal(await background(), 'rgb(255, 255, 255)');
  await close();
});

test('every file that llms.txt names is served', async () => {
  for (const prefix of ['', 'zh/']) {
    const contents = await (await fetch(`${site.url}${prefix}llms.txt`)).text();
    assert.ok(contents.includes(`(${SITE_URL}${prefix}llms/saga.txt)`));
    for (const [, url = ''] of contents.matchAll(/\]\((.+)\)/g)) {
      assert.match(await (await fetch(url.replace(SITE_URL, site.url))).text(), /^# /, url);
    }
  }
});
