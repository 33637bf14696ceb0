// The start page: counts by status, the search form and its results.
/** @import { Counts, Query, Responses, Row, Source } from './api.js' */
import { askForReason } from './action.js';
import { get, retrySearch } from './api.js';
import { element, replace } from './dom.js';
import { format, text } from './language.js';
import { badge, button, definition, failure, field, link, select, table, tags, time } from './widgets.js';

const HOUR_MILLIS = 3_600_000;
const COUNTS_MILLIS = 30_000;

/**
 * Counting scans the whole log, so searching and paging reuse a recent result.
 * @type {{ source: string, at: number, counts: Counts } | undefined}
 */
let recent;

export function forgetCounts() {
  recent = undefined;
}

/**
 * @param {Source} source
 * @param {Query} filter
 * @param {AbortSignal} signal
 * @param {() => unknown} reload
 */
export function searchPage(source, filter, signal, reload) {
  const cards = element('div', 'counts', ...countCards(source, filter));
  const results = element('div', 'results', element('p', 'empty', text().loading));
  const status = element('p', { className: 'slot notice is-DONE', role: 'status', tabIndex: -1 });
  const query = { source: source.name, ...toQuery(filter) };
  const retry = retryButton(source, filter, query, (retried) => {
    replace(status, format(text().retried, retried));
    status.focus();
    forgetCounts();
    load();
  });
  function load() {
    loadCounts(source, signal).then(
      (counts) => replace(cards, ...countCards(source, filter, counts)),
      (error) => replace(cards, failure(error)),
    );
    get('transactions', query, signal).then(
      (page) => {
        const canRetry = source.user && page.rows.some((row) => row.state === 'PARKED');
        replace(results, canRetry && retry, matches(source, page.rows), pager(source, filter, page));
      },
      (error) => replace(results, failure(error)),
    );
  }
  load();
  const inventory = element('a', { className: 'view', href: link(source, { view: 'inventory' }) }, text().inventory);
  const refresh = button('refresh', text().refresh, () => {
    forgetCounts();
    reload();
  });
  return [
    element('div', 'title', element('h1', 'grow', text().transactions), inventory, idForm(source), refresh),
    status,
    cards,
    element('section', 'card', filterForm(source, filter, reload), results),
  ];
}

/**
 * Returns the button that retries the matches on all pages, unless the search excludes parked transactions.
 * @param {Source} source
 * @param {Query} filter
 * @param {Query} query
 * @param {(retried: number) => void} onRetried
 */
function retryButton(source, filter, query, onRetried) {
  if (filter.status && filter.status !== 'parked') return undefined;
  const age = new Map(Object.entries(text().ages)).get(filter.age ?? '');
  const subjects = [filter.tag, filter.definition, age];
  const ask = () =>
    askForReason(source, { title: text().retryAll, subjects, consequence: text().retryAllHint }, async (why) => {
      const { retried } = await retrySearch({ ...query, status: '', after: '' }, why);
      return () => onRetried(retried);
    });
  const hint = element('span', 'grow muted', text().hasParked);
  return element('div', 'row bulk', hint, button('retry-all', text().retryAll, ask));
}

/**
 * @param {Source} source
 * @param {AbortSignal} signal
 */
async function loadCounts(source, signal) {
  if (recent?.source !== source.name || performance.now() - recent.at > COUNTS_MILLIS) {
    recent = {
      source: source.name,
      counts: await get('counts', { source: source.name }, signal),
      at: performance.now(),
    };
  }
  return recent.counts;
}

/** @param {Query} filter */
function toQuery({ tag, definition, status, after, age }) {
  const [, side, hours] = /^(under|over)(\d{1,5})h$/.exec(age ?? '') ?? [];
  const bound = side && new Date(Date.now() - Number(hours) * HOUR_MILLIS).toISOString();
  return { tag, definition, status, after, [side === 'under' ? 'from' : 'before']: bound };
}

/**
 * @param {Source} source
 * @param {Query} filter
 * @param {Counts} [counts]
 */
function countCards(source, filter, counts) {
  return /** @type {const} */ (['parked', 'open', 'ended']).map((status) => {
    const isCurrent = filter.status === status;
    const href = link(source, isCurrent ? {} : { status });
    return element(
      'a',
      { id: `count-${status}`, className: `card is-${status.toUpperCase()}`, href, ariaCurrent: String(isCurrent) },
      element('span', 'state', text().statuses[status]),
      element('strong', '', format('{}', counts?.[status] ?? '…')),
      element('small', 'muted', text().statusHints[status]),
    );
  });
}

/** @param {Source} source */
function idForm(source) {
  const id = element('input', { required: true, maxLength: 128, placeholder: text().id, ariaLabel: text().id });
  const form = element('form', 'lookup', id, element('button', '', text().open));
  form.onsubmit = (event) => {
    event.preventDefault();
    location.hash = link(source, { id: id.value.trim() });
  };
  return form;
}

/**
 * @param {Source} source
 * @param {Query} filter
 * @param {() => unknown} reload
 */
function filterForm(source, filter, reload) {
  const { any, tagHint } = text();
  const tag = element('input', {
    id: 'tag',
    value: filter.tag ?? '',
    placeholder: tagHint,
    title: tagHint,
    pattern: '.+=.+',
  });
  const name = element('input', { id: 'definition', value: filter.definition ?? '', placeholder: any });
  const status = select({ id: 'status' }, { '': any, ...text().statuses }, filter.status);
  const age = select({ id: 'age' }, { '': any, ...text().ages }, filter.age);
  const form = element(
    'form',
    { className: 'filters', role: 'search' },
    field(text().tag, tag),
    field(text().definition, name),
    field(text().status, status),
    field(text().started, age),
    element('button', { id: 'search', className: 'primary' }, text().search),
  );
  form.onsubmit = (event) => {
    event.preventDefault();
    const target = link(source, { tag: tag.value, definition: name.value, status: status.value, age: age.value });
    if (target === location.hash) reload();
    else location.hash = target;
  };
  return form;
}

/**
 * @param {Source} source
 * @param {Row[]} rows
 */
function matches(source, rows) {
  if (rows.length === 0) return element('p', 'empty', text().noResults);
  const headings = [text().id, text().status, text().definition, text().tags, text().started];
  const lines = rows.map((row) =>
    element(
      'tr',
      '',
      element('td', '', element('a', { className: 'id', href: link(source, { id: row.id }) }, row.id)),
      element('td', '', badge(row.state), ' ', element('small', 'muted', row.step)),
      element('td', '', definition(row)),
      element('td', '', tags(source, row)),
      element('td', 'muted', time(row.startedAt)),
    ),
  );
  return table(headings, lines);
}

/**
 * @param {Source} source
 * @param {Query} filter
 * @param {Responses['transactions']} page
 */
function pager(source, filter, { next }) {
  return element(
    'div',
    'pager',
    filter.after && element('a', { href: link(source, { ...filter, after: '' }) }, text().firstPage),
    next && element('a', { href: link(source, { ...filter, after: next }) }, text().nextPage),
  );
}
