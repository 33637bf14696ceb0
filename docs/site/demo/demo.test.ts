// The demo's live page in Chromium.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { accessibilityFindings } from '../test/browser.ts';
import { openDemo, PHONE, smallTargets } from './demo.ts';

const demo = await openDemo('--stay', '--orders=1500', '--etcd-nodes=3', '--seed=1');
after(demo.close);
const { page, problems } = await demo.open();

const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
const event = (hasText: string | RegExp) => page.locator('#events li').filter({ hasText }).first();
const node = (name: string, hasText: string | RegExp) => page.locator(`#node-${name}`).filter({ hasText });

/** Slows the stock service down until order-1 has so many sagas that it is never idle. */
async function keepSagasInFlight() {
  await page.getByLabel('Delay of the stock service').fill('1500');
  await page.getByRole('row', { name: /order-1 → stock .* ([3-9]|\d\d+) \/ \d+$/ }).waitFor();
}

test('a visitor kills an order replica, sees the takeover, and opens one of its sagas', async () => {
  await page.getByLabel('Product views routed to the canary').fill('50');
  await keepSagasInFlight();
  await press('Kill order-1');
  await node('order-1', 'killed').waitFor();
  const takeover = event(/order-2 took over sagas: [1-9]/);
  await takeover.waitFor();
  await page.getByLabel('Delay of the stock service').fill('0');
  assert.equal(await page.locator('.chart .kill', { hasText: 'order-1 was killed' }).count(), 2);

  const link = takeover.getByRole('link').first();
  const id = await link.innerText();
  const [saga] = await Promise.all([page.context().waitForEvent('page'), link.click()]);
  await saga.getByRole('heading', { name: id }).waitFor();
  await saga.getByText(/Transaction (done|undone|rolled back)/).waitFor();
  const timeline = (await saga.locator('.timeline strong').allInnerTexts()).join(', ');
  assert.match(timeline, /^Started, (.*, )?Taken over by order-2, (.*, )?Transaction (done|rolled back)$/);
  assert.deepEqual(await accessibilityFindings(saga), []);
  await saga.getByRole('link', { name: 'Transaction console' }).click();
  await saga.locator('#graph').waitFor();
  await saga.close();
  await page.mouse.move(0, 0);
  await node('order-1', 'running').waitFor();
  await node('stock-2', /[1-9]\d* calls\/s/).waitFor();
});

test('a paused replica loses its sagas to the other one', async () => {
  await keepSagasInFlight();
  await press('Pause order-1');
  await page.locator('.event-TAKEOVER:has(~ .event-PAUSED)', { hasText: 'order-2' }).first().waitFor();
  await page.getByLabel('Delay of the stock service').fill('0');
  await node('order-1', /[1-9]\d* calls\/s/).waitFor();
});

test('on a phone, every control is large enough for a finger, and the page fits', async () => {
  const phone = (await demo.open(PHONE)).page;
  await phone.locator('#events a').first().waitFor();
  assert.deepEqual(await smallTargets(phone), []);
  assert.equal(await phone.evaluate(() => document.documentElement.scrollWidth), PHONE.viewport.width);
  await phone.close();
});

test('the map shows PostgreSQL, and the same rates as the table', async () => {
  await page.locator('.map').getByText('PostgreSQL').waitFor();
  for (const service of ['stock', 'payment', 'shipping']) {
    // One script reads both, so that no refresh comes between them.
    const [inMap, inTable] = await page.evaluate((name) => {
      const rows = [...document.querySelectorAll('tr')].filter(({ cells }) => cells[0]?.innerText.endsWith(name));
      const cards = [...document.querySelectorAll<HTMLElement>(`[id^=node-${name}] .muted`)];
      return [
        cards.reduce((sum, card) => sum + parseInt(card.innerText), 0),
        rows.reduce((sum, { cells }) => sum + Number(cells[1]?.innerText), 0),
      ];
    }, service);
    assert.equal(inMap, inTable, service);
  }
});

test('the page is also in Chinese, and a new Raft leader replaces a paused one', async () => {
  const leader = await page.locator('.node').filter({ hasText: 'Raft leader' }).locator('strong').innerText();
  const chinese = await demo.open({ locale: 'zh-CN' });
  await chinese.page.getByRole('button', { name: `暂停 ${leader}` }).click();
  await chinese.page.getByText(/etcd-\d 当选为 leader/).first().waitFor();
  assert.doesNotMatch(await chinese.page.locator('#invariants').innerText(), /[a-z]{3}/);
  assert.deepEqual(chinese.problems, []);
  await chinese.page.close();
  await node(leader, 'Raft follower').waitFor();
});

test('a slow service lowers the concurrency limit', async () => {
  await page.getByLabel('Delay of the stock service').fill('2500');
  await page.getByRole('row', { name: /→ stock .* \/ 4$/ }).first().waitFor();
  await page.getByLabel('Delay of the stock service').fill('0');
  await page.getByRole('row', { name: /→ stock .* \/ 1000$/ }).first().waitFor();
});

test('a killed service opens the circuit breakers, which close when it has restarted', async () => {
  await press('Kill payment');
  await node('payment', 'killed').waitFor();
  await event('opened its breaker for payment').waitFor();
  await node('payment', 'running').waitFor();
  await page.getByRole('row', { name: /→ payment .* open/ }).first().waitFor({ state: 'detached' });
});

test("every invariant holds after the visitor's faults, although a visitor orders once a second", async () => {
  const shop = (await demo.open({}, demo.shopUrl)).page;
  await shop.evaluate(() => setInterval(() => document.getElementById('order')?.click(), 1000));
  const [verdict, count] = await demo.awaitLine(/(\d+) invariants (hold|are broken)/);
  await shop.close();
  assert.match(verdict, /invariants hold/);
  await page.locator('#audit', { hasText: verdict }).waitFor();
  assert.equal(await page.locator('#invariants .tone-HOLDS').count(), Number(count));
  await page.locator('#orders').getByText(/order-00(1[5-9]|[2-9])/).first().waitFor();
  assert.deepEqual([...problems, ...(await accessibilityFindings(page))], []);
});
