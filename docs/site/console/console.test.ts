import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import type { Page, Route } from 'playwright-core';
import { accessibilityFindings } from '../test/browser.ts';
import { openShop } from './shop.ts';

const MARKUP = "<script>document.title='run'</script><img src=x>";
const PHONE = { width: 390, height: 844 };
const shop = await openShop();
after(shop.close);

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const event = (page: Page, hasText: string | RegExp) => page.getByRole('listitem').filter({ hasText });
const as = (username: string) => ({ httpCredentials: { username, password: 'example' } });

async function enter(page: Page, label: string, value: string) {
  await page.getByLabel(label, { exact: true }).fill(value);
  await page.keyboard.press('Enter');
}

async function searchOne(page: Page, tag: string) {
  await page.locator('tbody tr').nth(1).waitFor();
  await enter(page, 'Tag', tag);
  await page.locator('tbody tr:only-child').waitFor();
}

async function finish(page: Page, problems: string[]) {
  assert.deepEqual(problems, []);
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.close();
}

/** Returns the bodies of the actions that a page has sent, as a list that grows. */
function sentActions(page: Page) {
  const sent: Record<string, string>[] = [];
  page.on('request', (request) => request.method() === 'POST' && sent.push(request.postDataJSON()));
  return sent;
}

test('an operator finds a parked saga by tag, reads its error and retries it, by keyboard', async () => {
  const { page, problems } = await shop.open('/admin/console');
  await page.getByRole('link', { name: 'Parked 2' }).waitFor();
  await searchOne(page, 'order=4711');
  await page.getByRole('link', { name: 'order/4711' }).press('Enter');
  assert.match(await page.getByRole('region', { name: 'ship' }).innerText(), /Attempts: 3.*the carrier returned 503/s);
  await event(page, /Failed.*attempts 1–2/).waitFor();
  await event(page, /Started.*Payload hidden/).waitFor();
  await button(page, 'approval Skipped signal').waitFor();
  await button(page, 'charge-card Done pivot default').waitFor();

  await button(page, 'Retry').press('Enter');
  await page.keyboard.type('carrier is back\n');
  await event(page, /Retried.*by on-call.*carrier is back/).waitFor();
  await event(page, 'Transaction done').waitFor();
  await finish(page, problems);
});

test('markup in an ID, a tag, an error and a payload is shown as text', async () => {
  const { page, problems } = await shop.open('/imports/');
  await searchOne(page, `file=${MARKUP}`);
  assert.equal(await page.locator('.tags').innerText(), `file=${MARKUP}`);
  await page.locator('.id').click();
  await page.reload();
  await event(page, `${MARKUP}150`).waitFor();
  await button(page, 'Earlier').click();
  await page.locator('summary').click();
  assert.equal(await page.locator('details p').innerText(), MARKUP);
  assert.equal(await page.title(), '<b>a+b&c#%/?</b> · Quorate');
  assert.equal(await page.locator('main :is(script, img, b)').count(), 0);
  await finish(page, problems);
});

test('results are paged and filtered by age', async () => {
  const { page, problems } = await shop.open('/imports/#age=under24h', { colorScheme: 'dark' });
  await page.getByRole('link', { name: 'Next page' }).click();
  await page.getByRole('link', { name: 'import/39' }).waitFor();
  assert.equal(await page.locator('tbody tr').count(), 6);
  await page.getByLabel('Started').selectOption('Over 7 days ago');
  await button(page, 'Search').click();
  await page.getByText('No transactions match.').waitFor();
  await finish(page, problems);
});

for (const [locale, status, undone, search] of [
  ['en-US', 'Status', 'Undone (sagas)', 'Search'],
  ['zh-CN', '状态', '已回滚（Saga）', '搜索'],
] as const) {
  test(`undone sagas are found by the status filter and by its link, in ${locale}`, async () => {
    const { page, problems } = await shop.open('/admin/console/#status=ended', { locale });
    const onlyResult = page.locator('tbody tr:only-child').getByRole('link', { name: 'order/4709' });
    await page.getByRole('link', { name: 'order/4708' }).waitFor();
    await page.getByRole('link', { name: 'order/4709' }).waitFor();

    await page.getByLabel(status, { exact: true }).selectOption(undone);
    await button(page, search).click();
    await onlyResult.waitFor();
    assert.match(page.url(), /status=undone/);

    await page.reload();
    await onlyResult.waitFor();
    assert.equal(await page.getByLabel(status, { exact: true }).inputValue(), 'undone');
    await finish(page, problems);
  });
}

test('a signal with a malformed value is rejected and can be corrected', async () => {
  const { page } = await shop.open('/admin/console/#id=order/4714');
  await button(page, 'Send signal').click();
  await page.getByLabel('Value').fill('yes');
  await enter(page, 'Reason', 'approved by phone');
  assert.match(await page.getByRole('alert').innerText(), /cannot be decoded/);
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.getByLabel('Value').fill('{"approved": true}');
  await enter(page, 'Reason', 'approved by phone');
  await event(page, /Signal received.*by on-call.*approved by phone/).waitFor();
  await page.close();
});

test('another origin can neither frame the console nor cancel a saga, but the operator can cancel it', async (t) => {
  const other = createServer((_, response) =>
    response.setHeader('Content-Type', 'text/html').end(`<iframe src="${shop.url}/admin/console/"></iframe>`),
  ).listen(0, '127.0.0.1');
  t.after(() => other.close().closeAllConnections());
  await once(other, 'listening');
  const { page, problems } = await shop.open('/admin/console/');
  await page.goto(`http://127.0.0.1:${(other.address() as AddressInfo).port}/`);
  await page.evaluate(async (url) => {
    const body = JSON.stringify({ id: 'order/4715', action: 'CANCEL', step: '', why: 'from another origin' });
    for (const mode of ['cors', 'no-cors'] as const) {
      const headers = { 'Content-Type': 'application/json' };
      await fetch(url, { method: 'POST', mode, credentials: 'include', headers, body }).catch(String);
    }
  }, `${shop.url}/admin/console/api/action?source=orders`);
  assert.match(problems.join(), /frame-ancestors/);

  await page.goto(`${shop.url}/admin/console/#id=order/4715`);
  await button(page, 'Cancel transaction').click();
  await enter(page, 'Reason', 'duplicate order');
  await event(page, /Rollback decided.*by on-call.*duplicate order$/).waitFor();
  await page.close();
});

test('a parked TCC branch of a second coordinator is marked as done', async () => {
  const { page, problems } = await shop.open('/admin/console/');
  await page.getByRole('link', { name: 'payments' }).click();
  await page.getByRole('link', { name: 'transfer/1' }).click();
  await event(page, /Parked.*during commit.*the bank is unavailable/).waitFor();
  await button(page, 'Mark as done').click();
  await page.getByText(/still queued or blocked can take effect later/).waitFor();
  await enter(page, 'Reason', 'booked manually');
  await event(page, /Marked as done.*by on-call.*booked manually/).waitFor();
  await event(page, 'Transaction done').waitFor();
  await finish(page, problems);
});

test('the read-only console fits a phone, and remembers the language and theme', async () => {
  const { page, problems } = await shop.open('/ops/console', {
    locale: 'zh-CN',
    viewport: { width: 360, height: 740 },
  });
  const width = () => page.evaluate(() => document.documentElement.scrollWidth);
  await page.getByRole('table').waitFor();
  assert.equal(await width(), 360);
  await enter(page, '事务 ID', 'order/4712');
  await button(page, 'ship 已挂起 可重试 默认').click();
  await button(page, '显示全部').waitFor();
  assert.equal(await page.getByRole('listitem').count(), 2);
  assert.equal(await button(page, '重试').count(), 0);
  assert.equal(await width(), 360);

  await page.getByLabel('语言').selectOption('English');
  await page.getByLabel('Theme').selectOption('Dark');
  await page.reload();
  await page.getByText('Read-only').waitFor();
  await event(page, 'Parked').waitFor();
  assert.equal(await page.evaluate(() => getComputedStyle(document.body).colorScheme), 'dark');
  await finish(page, problems);
});

test('the inventory marks a dropped version, whose saga can only be abandoned', async () => {
  const { page, problems } = await shop.open('/contracts/#source=log&view=inventory');
  await page.getByRole('row', { name: 'renewal v1 1 0' }).waitFor();
  await page.getByRole('link', { name: 'contracts' }).click();
  await page.getByRole('heading', { name: 'Transactions' }).waitFor();
  await page.getByRole('link', { name: 'Inventory' }).click();
  await page.getByRole('row', { name: 'renewal v1 Cannot run here 1 0' }).waitFor();
  assert.equal(await page.getByText('Cannot run here').count(), 1);
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.getByRole('link', { name: 'renewal v1' }).click();
  await page.getByRole('link', { name: 'renewal/old' }).click();
  await button(page, 'Abandon saga').waitFor();
  assert.equal(await button(page, 'Move timer').count(), 0);
  await button(page, 'Abandon saga').click();
  await enter(page, 'Reason', 'product withdrawn');
  await event(page, /Saga abandoned.*by on-call.*product withdrawn/).waitFor();
  await finish(page, problems);
});

test('a timer is moved in the time zone of the browser, and fires when it is moved to the past', async () => {
  const { page, problems } = await shop.open('/contracts/#id=renewal/1', { timezoneId: 'Asia/Shanghai' });
  const year = new Date().getFullYear() + 2;
  await button(page, 'Move timer').click();
  await page.getByLabel('New time').fill(`${year}-03-01T09:30`);
  await enter(page, 'Reason', 'customer on leave');
  await event(page, /Timer moved.*by on-call.*customer on leave/).getByTitle(`${year}-03-01T01:30:00Z`).waitFor();
  assert.equal(await button(page, 'Abandon saga').count(), 0);
  await button(page, 'Move timer').click();
  assert.equal(await page.getByLabel('New time').inputValue(), `${year}-03-01T09:30`);
  await page.getByLabel('New time').fill('2020-01-01T00:00');
  await enter(page, 'Reason', 'offer withdrawn');
  await event(page, 'Winner: expired').locator('time').waitFor();
  await finish(page, problems);
});

test('a choice offers its signals and shows the winner', async () => {
  const { page, problems } = await shop.open('/contracts/#id=renewal/2');
  await page.getByText('expired (timer)').waitFor();
  await button(page, 'Send signal').click();
  await page.getByLabel('Value').waitFor();
  await page.getByLabel('Option').selectOption('declined');
  assert.equal(await page.getByLabel('Value').count(), 0);
  await enter(page, 'Reason', 'declined by phone');
  await button(page, 'decision → declined Done choice').click();
  await page.getByRole('region', { name: 'decision' }).getByText('Winner: declined').waitFor();
  await finish(page, problems);
});

test('the 100 parked sagas of a search are retried, even from its second page', async () => {
  const { page, problems } = await shop.open('/contracts/#status=parked&tag=channel%3Dmail');
  await page.getByRole('link', { name: 'Next page' }).click();
  await page.getByRole('link', { name: 'First page' }).waitFor();
  await button(page, 'Retry all parked').click();
  await enter(page, 'Reason', 'mail is back');
  await page.getByText('Transactions retried: 100').waitFor();
  await page.getByRole('link', { name: 'Parked 3' }).waitFor();
  await finish(page, problems);
});

test('a parallel list of 60 items fits the graph, and each item can be selected', { tags: ['extended'] }, async () => {
  const { page, problems } = await shop.open('/contracts/#id=rollout/1');
  await button(page, 'sites/30 Waiting').click();
  await page.getByRole('region', { name: 'sites/30' }).getByRole('button', { name: 'Move timer' }).waitFor();
  assert.deepEqual(await page.locator('.totals small').allInnerTexts(), ['Done 23', 'Waiting 8', 'Not started 29']);
  assert.ok(await page.locator('#graph').evaluate((frame) => frame.scrollWidth === frame.clientWidth));
  await finish(page, problems);
});

test('of two operators who send different values, the second is told that the first stands', { tags: ['extended'] }, async () => {
  async function prepare(user: string) {
    const { page } = await shop.open('/desk/#id=refund/1', as(user));
    await button(page, 'Send signal').click();
    await page.getByLabel('Value').fill(`account of ${user}`);
    return page;
  }
  const first = await prepare('on-call');
  const second = await prepare('support');
  await enter(first, 'Reason', 'first call');
  await first.getByText('Recorded: Send signal').waitFor();
  await enter(second, 'Reason', 'second call');
  await second.getByRole('alert').getByText('it was already sent with a different value').waitFor();

  await event(second, /Signal received.*by on-call.*first call/).waitFor({ state: 'attached' });
  assert.equal(await event(second, 'second call').count(), 0);
  assert.equal(await second.getByText('Recorded').count(), 0);
  await Promise.all([first.close(), second.close()]);
});

for (const [id, action, label, recorded] of [
  ['refund/2', 'Send signal', 'Value', 'Signal received'],
  ['payout/1', 'Mark as done', 'Result', 'Marked as done'],
] as const) {
  test(`"${action}" asks again before it sends an empty value, and has no field for a step without one`, { tags: ['extended'] }, async () => {
    const { page, problems } = await shop.open(`/desk/#id=${id}`);
    const sent = sentActions(page);
    const question = page.getByLabel('Continue with an empty value');
    await button(page, action).click();
    assert.deepEqual(await page.locator('#encoding option').allTextContents(), ['Text or JSON', 'Base64']);
    await enter(page, 'Reason', 'left empty');
    await question.waitFor();
    await question.check();
    await page.getByLabel(label, { exact: true }).fill(' ');
    await question.waitFor({ state: 'detached' });
    await page.getByLabel(label, { exact: true }).clear();
    await enter(page, 'Reason', 'left empty');
    await enter(page, 'Reason', 'left empty');
    assert.deepEqual(await accessibilityFindings(page), []);
    assert.equal(sent.length, 0);

    await question.check();
    await enter(page, 'Reason', 'left empty');
    await event(page, new RegExp(`${recorded}.*left empty`)).waitFor();

    await page.getByRole('region', { name: /returned|notify/ }).getByRole('button', { name: action }).click();
    assert.equal(await page.locator('dialog :is(textarea, select)').count(), 0);
    await enter(page, 'Reason', 'has no value');
    await event(page, 'Transaction done').waitFor();
    assert.deepEqual(
      sent.map(({ text }) => text),
      ['', ''],
    );
    await finish(page, problems);
  });
}

test('the timeline names who cancelled a saga apart from the reason, also for a read-only user', async () => {
  const { page, problems } = await shop.open('/desk/#id=refund/3');
  await button(page, 'Cancel transaction').click();
  await enter(page, 'Reason', 'duplicate (by support)');
  await event(page, 'Rollback decided').waitFor();
  assert.deepEqual(await event(page, 'Rollback decided').locator('.badge, .message').allInnerTexts(), [
    'by on-call',
    'cancelled: duplicate (by support)',
  ]);
  await finish(page, problems);

  const { page: reader } = await shop.open('/desk/#id=refund/3', as('auditor'));
  await event(reader, 'Rollback decided').waitFor();
  assert.deepEqual(await event(reader, 'Rollback decided').locator('.badge, .message').allInnerTexts(), [
    'by on-call',
    '(hidden from read-only users)',
  ]);
  await reader.close();
});

test('a bulk retry states its count and filter, and uses a tag that was typed but not searched for', async () => {
  const { page, problems } = await shop.open('/desk/#status=parked');
  await page.getByLabel('Tag', { exact: true }).fill('bank=south');
  await button(page, 'Retry all parked').click();
  await page.getByRole('dialog').waitFor();
  assert.deepEqual(await page.locator('dialog dd').allInnerTexts(), ['4', 'bank=south', 'Any', 'Any']);
  await enter(page, 'Reason', 'the bank is back');
  await page.getByText('Transactions retried: 4').waitFor();
  await page.getByRole('link', { name: 'payout/2' }).waitFor({ state: 'detached' });
  assert.match(page.url(), /tag=bank%3Dsouth/);
  await finish(page, problems);
});

test('hidden texts, errors and invalid fields are reported in Chinese', async () => {
  const { page } = await shop.open('/desk/#id=payout/2', { ...as('auditor'), locale: 'zh-CN' });
  await page.getByRole('region', { name: 'transfer' }).waitFor();
  assert.equal(await page.locator('.callout .message').innerText(), '（对只读用户隐藏）');
  assert.doesNotMatch(await page.locator('main').innerText(), /hidden/);

  for (const [fragment, translation, original] of [
    ['id=missing', /^日志中没有该事务/, /is not known to this log/],
    ['id=a%20b', /^事务 ID 只能由/, /^tx: /],
    ['status=late', /^请求中有无效的内容/, /^status: late/],
  ] as const) {
    await page.goto(`${shop.url}/desk/#${fragment}`);
    const alert = page.getByRole('alert').filter({ hasText: translation });
    await alert.getByText('原始信息').click();
    assert.match(await alert.locator('p').innerText(), original);
  }
  await enter(page, '标签', 'bank');
  const tag = page.getByLabel('标签', { exact: true });
  assert.equal(await tag.evaluate((input: HTMLInputElement) => input.validationMessage), '请按“名称=值”的格式填写。');
  await enter(page, '标签', 'bank=north');
  await page.getByRole('link', { name: 'payout/2' }).waitFor();
  await page.close();
});

test('a search ignores stray spaces and a version, and is kept when the reader returns from a result', { tags: ['extended'] }, async () => {
  const { page, problems } = await shop.open('/desk/');
  await page.getByLabel('Definition').fill('payout v1 ');
  await enter(page, 'Tag', ' bank = north ');
  await page.waitForURL(/#source=desk&tag=bank%3Dnorth&definition=payout$/);
  await page.getByRole('link', { name: 'refund/1' }).waitFor({ state: 'detached' });
  await page.getByRole('link', { name: 'payout/2' }).click();
  await page.reload();
  await page.getByRole('link', { name: '← Transactions' }).click();
  await page.getByRole('table').waitFor();
  assert.deepEqual(await page.locator('.id').allInnerTexts(), ['payout/1', 'payout/2']);

  await page.goto(`${shop.url}/admin/console/#source=payments`);
  await enter(page, 'Definition', 'TCC');
  await page.waitForURL(/definition=tcc%3Atransaction/);
  await page.getByRole('link', { name: 'transfer/1' }).waitFor();
  await finish(page, problems);
});

for (const moment of ['before', 'after']) {
  test(`an error stays on the page if Esc closes its dialog ${moment} it arrives`, { tags: ['extended'] }, async () => {
    const { page } = await shop.open('/desk/#id=refund/4');
    const request = new Promise<Route>((resolve) => page.route('**/api/action?*', resolve));
    await button(page, 'Send signal').click();
    await page.getByLabel('Format').selectOption('Base64');
    await page.getByLabel('Value').fill('!');
    await enter(page, 'Reason', 'mistyped');
    if (moment === 'after') {
      await (await request).continue();
      await page.getByRole('alert').waitFor();
    }
    await page.keyboard.press('Escape');
    await page.keyboard.press('Escape');
    await page.locator('dialog').waitFor({ state: 'detached' });
    if (moment === 'before') await (await request).continue();

    await button(page, 'account Waiting signal').click();
    await button(page, 'Show all').waitFor();
    await page.locator('main').getByRole('alert').getByText('The value is not valid Base64.').waitFor();
    await page.close();
  });
}

test('on a phone, a graph fits its frame, or says that it scrolls and lets every step be reached', { tags: ['extended'] }, async () => {
  const hint = 'Scroll sideways to see the whole graph';
  for (const path of ['/admin/console/#id=order/4712', '/contracts/#id=rollout/1']) {
    const { page, problems } = await shop.open(path, { viewport: PHONE });
    assert.equal(await page.locator('#graph').evaluate((frame) => frame.scrollWidth - frame.clientWidth), 0);
    assert.equal(await page.getByText(hint).count(), 0);
    await finish(page, problems);
  }

  const { page, problems } = await shop.open('/desk/#id=refund/5', { viewport: PHONE });
  await page.getByText(hint).waitFor();
  const cutOff = await page.locator('#graph').evaluate((frame) =>
    [...frame.querySelectorAll('.node')].flatMap((node) => {
      node.scrollIntoView({ inline: 'center' });
      const { left, right } = node.getBoundingClientRect();
      return left < 0 || right > innerWidth ? [node.id] : [];
    }),
  );
  assert.deepEqual(cutOff, []);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), PHONE.width);
  await finish(page, problems);
});

test("a coordinator's tab shows only its own kind, and the log's tab shows all", async () => {
  const { page } = await shop.open('/mixed/#source=sagas');
  await page.getByRole('table').waitFor();
  assert.deepEqual(await page.locator('.id').allInnerTexts(), ['payout/9']);
  await page.getByRole('link', { name: 'Parked 1' }).waitFor();
  await enter(page, 'Transaction ID', 'transfer/9');
  await page.getByRole('alert').filter({ hasText: 'each coordinator knows only its own' }).waitFor();

  await page.getByRole('link', { name: 'tcc', exact: true }).click();
  await page.getByRole('link', { name: 'transfer/9' }).waitFor();
  assert.deepEqual(await page.locator('.id').allInnerTexts(), ['transfer/9']);
  await page.getByRole('link', { name: 'log', exact: true }).click();
  await page.getByRole('link', { name: 'Parked 2' }).waitFor();
  await page.close();
});

test('a selected error stays selected while the page refreshes', { tags: ['extended'] }, async () => {
  const { page } = await shop.open('/mixed/#source=sagas&id=payout/9');
  const error = page.locator('.callout .message');
  await error.selectText();
  const selected = await error.innerText();
  let detail = selected;
  let attempts = 7;
  await page.route('**/api/transaction?*', async (route) => {
    const json = await (await route.fetch()).json();
    Object.assign(json.nodes[0], { attempts, detail });
    await route.fulfill({ json });
  });
  await page.getByText('Attempts: 7').waitFor();
  assert.equal(await page.evaluate(() => getSelection()?.toString()), selected);

  // A refresh that would replace the selected text waits for the selection to end.
  [detail, attempts] = ['another error', 8];
  for (let poll = 0; poll < 3; poll++) await page.waitForResponse('**/api/transaction?*');
  assert.equal(await page.evaluate(() => getSelection()?.toString()), selected);
  await page.evaluate(() => getSelection()?.removeAllRanges());
  await page.getByText('Attempts: 8').waitFor();
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await page.close();
});

test('a pasted line break is pointed out and sent, and a blank reason is rejected in plain words', async () => {
  const { page } = await shop.open('/desk/#id=refund/6');
  const sent = sentActions(page);
  await button(page, 'Send signal').click();
  await page.getByLabel('Value').fill('DE89 3704\n');
  await page.getByRole('status').filter({ hasText: 'contains a line break' }).waitFor();
  await enter(page, 'Reason', ' ');
  await page.getByRole('alert').filter({ hasText: /^The text is blank or too long/ }).waitFor();
  assert.equal(sent[0]?.text, 'DE89 3704\n');
  await page.getByLabel('Value').fill('DE89 3704');
  await page.getByText('contains a line break').waitFor({ state: 'detached' });
  await page.close();
});
