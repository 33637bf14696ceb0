// The page's API. The types mirror the records of Snapshot.java.

/** @typedef {{ name: string, state: string, pid: number, rate: number, role: string }} NodeView */
/**
 * @typedef {{ from: string, to: string, rate: number, failures: number, breakerOpen: boolean,
 *   inFlight: number, limit: number }} Link
 */
/** @typedef {'done' | 'undone' | 'tcc' | 'twopc' | 'p50' | 'p99'} Series */
/** @typedef {{ second: number } & Partial<Record<Series, number>>} Point */
/** @typedef {{ id: string, lastEventMillis: number }} Saga */
/** @typedef {{ second: number, kind: string, node: string, detail: string, sagas: Saga[] }} ShopEvent */
/** @typedef {{ id: string, result: string, cents: number, wallet: boolean, large: boolean }} Order */
/** @typedef {{ promise: string, figures: string, state: string }} Invariant */
/**
 * @typedef {object} State
 * @property {{ nodes: NodeView[], links: Link[], history: Point[], events: ShopEvent[], open: string[] }} system
 * @property {Order[]} orders
 * @property {number} answered
 * @property {Invariant[]} invariants
 * @property {number} delay
 * @property {number} canary
 * @property {{ shop: string, zipkin: string }} urls
 * @property {boolean} ended whether this is the last state
 */
/** @typedef {{ action: string, node?: string, value?: number }} Action */

/** Identifies this tab, so that the demo does not exit before the tab has its last state. */
const viewer = crypto.randomUUID();

/** @returns {Promise<State>} */
export async function fetchState() {
  return (await checked(fetch(`api/state?viewer=${viewer}`))).json();
}

/** @param {Action} action */
export async function perform(action) {
  const headers = { 'Content-Type': 'application/json' };
  await checked(fetch('api/action', { method: 'POST', headers, body: JSON.stringify(action) }));
}

/** @param {Promise<Response>} request */
async function checked(request) {
  const response = await request;
  if (!response.ok) throw new Error(await response.text());
  return response;
}
