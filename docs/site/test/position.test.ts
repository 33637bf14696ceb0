import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Page } from 'playwright-core';
import { REPOSITORY } from '../build/folders.ts';
import { readPages } from '../build/sources.ts';
import { storiesOfPage } from '../build/stories.ts';
import { LANGUAGES, localized } from '../common/languages.ts';
import { openSite } from './browser.ts';

const site = await openSite();
after(site.close);

/** Waits until the diagrams and the players in the window have their final height, and the page has followed. */
async function settle(page: Page): Promise<void> {
  await page.waitForFunction(() => {
    const isLoading = [...document.querySelectorAll('.story-player')].some((player) => {
      const { top, bottom } = player.getBoundingClientRect();
      return bottom > 0 && top < innerHeight && !player.querySelector('[data-next="restart"]');
    });
    return !isLoading && !document.querySelector('.diagram pre');
  });
  await page.evaluate('new Promise(requestAnimationFrame).then(() => new Promise(requestAnimationFrame))');
}

/** Fails unless a heading is just below the navigation bar, or as near to it as the end of the page allows. */
async function assertAtTop(page: Page, anchor: string): Promise<void> {
  await settle(page);
  const { top, isAtEnd } = await page.locator(`[id="${anchor}"]`).evaluate((heading) => ({
    top: heading.getBoundingClientRect().top,
    isAtEnd: scrollY + innerHeight >= document.documentElement.scrollHeight - 1,
  }));
  assert.ok(top > 64 && (top < 140 || isAtEnd), `#${anchor} is ${top} px from the top`);
}

/** Follows a link within the page, as the outline has them. */
function follow(page: Page, anchor: string): Promise<void> {
  return page.evaluate(async (id) => {
    const link = document.body.appendChild(Object.assign(document.createElement('a'), { href: `#${id}` }));
    link.click();
    link.remove();
    await new Promise(requestAnimationFrame);
  }, anchor);
}

async function switchLanguage(page: Page, language: string): Promise<void> {
  await page.locator('.VPNavBarTranslations button').hover();
  await page.locator('.VPNavBarTranslations a').click();
  await page.locator(`html:lang(${language})`).waitFor();
  await settle(page);
}

for (const chapter of readPages(REPOSITORY).values()) {
  if (Object.keys(storiesOfPage(chapter.en)).length === 0) continue;
  for (const language of LANGUAGES) {
    const address = localized(chapter.route, language);
    test(`a link to any heading of ${address} shows it at the top`, { tags: ['extended'] }, async () => {
      // Backwards, so that each player first loads while it is above the heading, and pushes it down.
      const anchors = chapter[language].sections.map(({ anchor }) => anchor).reverse();
      const { page, problems, close } = await site.open(`${address.slice(1)}#${anchors[0]}`, { phone: language === 'zh' });
      for (const anchor of anchors) {
        await follow(page, anchor);
        await assertAtTop(page, anchor);
      }
      assert.deepEqual(problems, []);
      await close();
    });
  }
}

test('a heading below a player stays at the top of a new page, until the reader unfolds the story above it', { tags: ['extended'] }, async () => {
  const { page, close } = await site.open('raft/#log-replication');
  await assertAtTop(page, 'log-replication');
  const before = await page.evaluate(() => scrollY);
  await page.locator('[data-story="election"] + details summary').press('Enter');
  await settle(page);
  assert.ok((await page.evaluate(() => scrollY)) <= before);
  await close();
});

for (const [path, anchor, twin] of [
  ['raft/#definition', 'log-replication', '日志复制'],
  ['symptoms', 'resilience', '弹性调用'],
] as const) {
  test(`the language switch keeps the section of /${path} that the reader has scrolled to`, { tags: ['extended'] }, async () => {
    const { page, problems, close } = await site.open(path);
    await settle(page);
    await page.locator(`[id="${anchor}"]`).evaluate((heading) => heading.scrollIntoView());
    await switchLanguage(page, 'zh');
    await assertAtTop(page, twin);
    await switchLanguage(page, 'en');
    await assertAtTop(page, anchor);
    assert.deepEqual(problems, []);
    await close();
  });
}

test('the language switch keeps the selection and the position of a page without sections', { tags: ['extended'] }, async () => {
  const { page, close } = await site.open('tags#tag=transactions');
  await page.getByRole('button', { name: 'Transactions', pressed: true }).waitFor();
  await settle(page);
  await page.evaluate(() => scrollTo(0, 100));
  await switchLanguage(page, 'zh');
  assert.equal(page.url(), `${site.url}zh/tags#tag=transactions`);
  assert.equal(await page.evaluate(() => scrollY), 100);
  await close();
});

for (const [way, leave] of [
  ['another page', (page: Page) => page.locator('.VPNavBarTitle a').click()],
  ['another section', (page: Page) => follow(page, 'definition')],
  ['a page outside the book', (page: Page) => page.goto(`${site.url}logo.svg`)],
] as const) {
  test(`the back button returns from ${way} to the same place below the players`, { tags: ['extended'] }, async () => {
    const { page, close } = await site.open('resilience/');
    for (const player of await page.locator('.story-player').all()) {
      await player.scrollIntoViewIfNeeded();
      await player.locator('[data-next="restart"]').waitFor();
    }
    await page.locator('#rate-limiting').evaluate((heading) => scrollBy(0, heading.getBoundingClientRect().top - 300));
    await settle(page);
    await leave(page);
    await page.waitForFunction(() => Math.abs(document.getElementById('rate-limiting')?.getBoundingClientRect().top ?? 9999) > 2000);
    await page.goBack();
    await page.waitForFunction(() => {
      const top = document.getElementById('rate-limiting')?.getBoundingClientRect().top;
      return top !== undefined && Math.abs(top - 300) < 3;
    });
    await close();
  });
}

test('on a phone, a typed anchor lands below the top bar, and the language switch keeps the section', { tags: ['extended'] }, async () => {
  const { page, close } = await site.open('raft/#definition', { phone: true });
  await settle(page);
  await page.evaluate(async () => {
    location.hash = '#leader-election';
    await new Promise((changed) => addEventListener('hashchange', changed));
  });
  await assertAtTop(page, 'leader-election');
  await page.locator('#log-replication').evaluate((heading) => heading.scrollIntoView());
  await page.locator('.VPNavBarHamburger').click();
  await page.locator('.VPNavScreenTranslations button').click();
  await page.locator('.VPNavScreenTranslations a').click();
  await page.locator('html:lang(zh)').waitFor();
  await assertAtTop(page, '日志复制');
  await close();
});

test('the language switch of a missing page has the base once', async () => {
  const { page, close } = await site.open('no/such-page');
  await page.getByRole('heading', { name: 'Page not found' }).waitFor();
  await page.locator('.VPNavBarTranslations button').hover();
  await page.locator('.VPNavBarTranslations a').click();
  await page.getByRole('heading', { name: '页面不存在' }).waitFor();
  assert.equal(page.url(), `${site.url}zh/no/such-page`);
  await page.locator('.VPNavBarTranslations button').hover();
  await page.locator('.VPNavBarTranslations a').click();
  await page.waitForURL(`${site.url}no/such-page`);
  await close();
});
