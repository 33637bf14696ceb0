import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { REPOSITORY } from '../build/folders.ts';
import { positionOf, readPages, sectionAddress } from '../build/sources.ts';
import { BASE } from '../common/addresses.ts';
import { LANGUAGES, localized } from '../common/languages.ts';
import type { SearchData } from '../common/search/index.ts';
import { WORDS } from '../common/words.ts';
import { openSite } from './browser.ts';
import { QUERIES } from './queries.ts';

const site = await openSite();
after(site.close);
const pages = readPages(REPOSITORY);

for (const language of LANGUAGES) {
  test(`${language}: the section that answers a query is among the first three results`, { tags: ['extended'] }, async (t) => {
    const tab = await site.open(localized('/tags', language).slice(1), { theme: language === 'en' ? 'light' : 'dark' });
    await tab.page.click('.search-button');
    await tab.page.getByRole('combobox').fill('raft');
    await tab.page.waitForSelector('#hit-0');
    for (const [query, section] of Object.entries(QUERIES[language])) {
      await t.test(query, async () => {
        const [file = '', anchor] = section.split('#');
        const page = pages.get(file);
        assert.ok(page && positionOf(page.en, anchor) >= 0, `${section} exists`);
        const expected = BASE + sectionAddress(page, positionOf(page.en, anchor), language).slice(1);
        await tab.page.getByRole('combobox').fill(query);
        const links = await tab.page
          .getByRole('option')
          .evaluateAll((hits) => hits.map((hit) => hit.getAttribute('href')));
        assert.ok(links.slice(0, 3).includes(expected), `${expected} is in ${links.slice(0, 3).join(', ')}`);
      });
    }
    await tab.assertClean();
    await tab.close();
  });
}

test('search works by keyboard alone, and says when it finds nothing', async () => {
  const { page, problems, close } = await site.open('');
  await page.keyboard.press('/');
  await page.waitForSelector('dialog input:focus');
  await page.keyboard.insertText('zzqqzz (*');
  await page.getByText('No results.').waitFor();
  await page.keyboard.press('Escape');
  await page.waitForSelector('dialog', { state: 'detached' });

  await page.keyboard.press('Control+k');
  await page.waitForSelector('dialog input:focus');
  await page.keyboard.insertText('circuit breaker');
  const second = await page.getAttribute('#hit-1', 'href');
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await page.waitForURL((url) => url.pathname + url.hash === second);
  assert.deepEqual(problems, []);
  await close();
});

test('one result is counted in the singular', () => {
  assert.deepEqual([1, 2].map(WORDS.en.search.count), ['1 result', '2 results']);
});

test('no search result has TeX', async () => {
  for (const language of LANGUAGES) {
    const { entries }: SearchData = await (await fetch(site.url + localized('/search.json', language).slice(1))).json();
    const formulas = entries.flatMap(({ text }) => text.match(/\$[a-zA-Z]\$|\\[a-z]{3,}|[_^]\{/g) ?? []);
    assert.deepEqual(formulas, []);
  }
});
