// The rows of the page's lists and tables.
import { element } from './console/dom.js';
import { format } from './console/language.js';
import { label, text } from './texts.js';

/** @import { Invariant, Link, Saga, ShopEvent, State } from './api.js' */

/** @param {string} id */
function consoleLink(id) {
  return element('a', { href: `console/#${new URLSearchParams({ source: 'shop', id })}`, target: '_blank' }, id);
}

/** @type {(saga: Saga, by: string) => HTMLElement} */
function takeoverLink({ id, lastEventMillis }, by) {
  const takeover = new URLSearchParams({ id, by, after: String(lastEventMillis) });
  return element('a', { href: `takeover.html#${takeover}`, target: '_blank' }, id);
}

/** @type {(tone: string, content: string) => HTMLElement} */
const state = (tone, content) => element('span', `state tone-${tone}`, content);

/** @param {ShopEvent[]} events */
export function eventRows(events) {
  if (events.length === 0) return [element('li', 'muted', text().noEvents)];
  return events.map(({ second, kind, node, detail, sagas }) =>
    element(
      'li',
      `event-${kind}`,
      element('time', 'muted', `${second.toFixed(0)} s `),
      state(kind, format(text().events[kind] ?? kind, node, detail)),
      element('div', 'tags', ...sagas.map((saga) => takeoverLink(saga, node))),
    ),
  );
}

/** @param {State} shop */
export function orderRows({ orders, urls }) {
  return orders.map(({ id, result, cents, wallet, large }) => {
    const search = new URLSearchParams({ annotationQuery: `quorate.tx.id=${id}`, lookback: '1d', limit: '10' });
    const traits = [wallet && 'TCC', large && text().approval].filter(Boolean).join(', ');
    return element(
      'li',
      'row',
      consoleLink(id),
      element('small', 'muted grow', `${(cents / 100).toFixed(2)} ${traits}`),
      urls.zipkin && element('a', { href: `${urls.zipkin}/zipkin/?${search}`, target: '_blank' }, 'trace'),
      state(result, label(result)),
    );
  });
}

/** @param {string[]} ids */
export function openRows(ids) {
  return ids.length === 0 ? [element('span', 'muted', text().none)] : ids.map(consoleLink);
}

/** @param {Link[]} links */
export function linkRows(links) {
  return links.map(({ from, to, rate, failures, breakerOpen, inFlight, limit }) => {
    const breaker = breakerOpen ? 'BREAKER_OPEN' : 'BREAKER_CLOSED';
    const cells = [`${from} → ${to}`, rate.toFixed(0), Math.max(0, failures).toFixed(0)];
    return element(
      'tr',
      '',
      ...[...cells, state(breaker, label(breaker)), `${inFlight} / ${limit}`].map((cell) => element('td', '', cell)),
    );
  });
}

/** Returns the result of the final audit, or nothing before it has run. @param {Invariant[]} invariants */
export function verdict(invariants) {
  const count = (/** @type {string} */ result) => invariants.filter((one) => one.state === result).length;
  if (invariants.length === 0 || count('LATER') > 0) return undefined;
  return count('BROKEN') > 0
    ? state('BROKEN', format(text().auditFailed, count('BROKEN'), invariants.length))
    : state('HOLDS', format(text().auditPassed, invariants.length));
}

/** @param {Invariant[]} invariants */
export function invariantRows(invariants) {
  return invariants.map(({ promise, figures, state: result }) =>
    element(
      'li',
      { title: figures },
      state(result, label(result)),
      ` ${text().invariants[promise] ?? promise}`,
      result === 'BROKEN' && element('small', 'muted', ` ${figures}`),
    ),
  );
}
