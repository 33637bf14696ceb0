// The shop's order page in Chromium. It has a run of its own, in which no kill can fail the order.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { openDemo } from './demo.ts';

const demo = await openDemo('--orders=400', '--no-kill');
after(demo.close);

test('a visitor places an order, and every invariant holds', async () => {
  const { page } = await demo.open({}, demo.shopUrl);
  await page.getByRole('button', { name: 'Order' }).click();
  await page.locator('#progress li:last-child', { hasText: /^DONE$/ }).waitFor();
  assert.match((await demo.awaitLine(/invariants (hold|are broken)/))[0], /hold/);
});
