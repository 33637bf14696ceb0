// The shop's order page, and the end of a run without --stay, in Chromium. No scripted kill can fail an order.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { accessibilityFindings } from '../test/browser.ts';
import { openDemo, PHONE, smallTargets } from './demo.ts';

const demo = await openDemo('--orders=1000', '--no-kill');
after(demo.close);
const live = (await demo.open()).page;
// The delay keeps the run from ending before the last test.
await live.getByLabel('Delay of the stock service').fill('500');
const shop = (await demo.open(PHONE, demo.shopUrl)).page;

const order = () => shop.getByRole('button', { name: 'Order' }).click();
const lastLine = (hasText: RegExp) => shop.locator('#progress li:last-child', { hasText }).waitFor();

test('a visitor places an order on a phone', async () => {
  assert.deepEqual(await smallTargets(shop), []);
  await order();
  await lastLine(/^The order is paid and shipped\.$/);
});

test("the order's ID opens its timeline in the console", async () => {
  const link = shop.getByRole('link', { name: /^page-/ });
  assert.deepEqual([...(await smallTargets(shop)), ...(await accessibilityFindings(shop))], []);
  const [timeline] = await Promise.all([shop.context().waitForEvent('page'), link.click()]);
  await timeline.getByRole('heading', { name: await link.innerText() }).waitFor();
  await timeline.close();
});

test('a declined order is explained in Chinese', async () => {
  const { page } = await demo.open({ locale: 'zh-CN' }, demo.shopUrl);
  await page.getByLabel('银行卡').selectOption('declined');
  await page.getByRole('button', { name: '下单' }).click();
  await page.locator('#progress li:last-child', { hasText: /^银行卡被拒付。\s*订单已取消，没有扣款。$/ }).waitFor();
  assert.doesNotMatch(await page.locator('#progress').innerText(), /[a-z]/i);
  await page.close();
});

test('the live page resumes after the browser was offline', async () => {
  await live.context().setOffline(true);
  const notice = live.getByRole('alert').filter({ hasText: 'The demo does not respond' });
  await notice.waitFor();
  await live.context().setOffline(false);
  await notice.waitFor({ state: 'detached' });
  assert.ok(await live.getByRole('button', { name: 'Kill gateway' }).isEnabled());
});

test('the shop reports that the gateway is down, and places the order once it has restarted', async () => {
  await live.getByRole('button', { name: 'Kill gateway' }).click();
  await demo.awaitLine(/killed gateway/);
  await order();
  await lastLine(/^The shop is unavailable/);
  await lastLine(/^The order is paid and shipped\.$/);
});

test("the summary counts the visitor's kills, and keeps the takeovers of a replica that was killed later", async () => {
  await live.getByRole('button', { name: 'Kill order-1' }).click();
  await live.getByText(/order-2 took over sagas/).first().waitFor();
  await live.locator('#node-order-1', { hasText: 'running' }).waitFor();
  await live.getByRole('button', { name: 'Kill order-2' }).click();
  await live.getByLabel('Delay of the stock service').fill('0');

  const [, takenOver] = await demo.awaitLine(/(\d+) sagas taken over/);
  const events = await live.getByText(/took over sagas/).allInnerTexts();
  assert.equal(Number(takenOver), events.reduce((sum, event) => sum + Number(/\d+$/.exec(event)), 0));
  await demo.awaitLine(/Killed with SIGKILL/);
  for (const node of ['gateway', 'order-1', 'order-2']) await demo.awaitLine(new RegExp(`^ +${node} +\\d`));
  assert.match((await demo.awaitLine(/\d+ restarted.*/))[0], /^3 restarted, 0 not found$/);
});

test('the live page keeps the final audit after the demo has exited, in both languages', async () => {
  const [verdict, count] = await demo.awaitLine(/(\d+) invariants (hold|are broken)/);
  assert.deepEqual(await demo.exited, [0, null]);
  await live.getByRole('alert').filter({ hasText: `Final audit: all ${verdict}. The demo has ended.` }).waitFor();
  assert.equal(await live.locator('#invariants .tone-HOLDS').count(), Number(count));
  assert.equal(await live.locator('main :enabled').count(), 0);
  assert.deepEqual(await accessibilityFindings(live), []);

  await live.getByRole('button', { name: '中文' }).click();
  await live.getByRole('alert').filter({ hasText: `${count} 条不变量全部成立` }).waitFor();
  assert.doesNotMatch(await live.locator('#invariants').innerText(), /[a-z]{3}/);
});
