// The small components that the pages share.
/** @import { Query, Row, Source, State } from './api.js' */
import { encode } from './api.js';
import { element } from './dom.js';
import { text } from './language.js';

/**
 * Returns the address of a view. It is a fragment, so it works under any path prefix.
 * @param {Source} source
 * @param {Query} query
 */
export function link(source, query = {}) {
  return `#${encode({ source: source.name, ...query })}`;
}

/** @param {State} state */
export function badge(state) {
  return element('span', `badge is-${state}`, text().states[state]);
}

/** @param {string} instant */
export function time(instant) {
  const local = new Date(instant).toLocaleString(text().locale, {
    dateStyle: 'medium',
    timeStyle: 'medium',
    hourCycle: 'h23',
  });
  return element('time', { dateTime: instant, title: instant }, local);
}

/** @param {Pick<Row, 'family' | 'definition' | 'version'>} row */
export function definition(row) {
  return { tcc: 'TCC', twopc: text().twoPhase }[row.family] ?? `${row.definition} v${row.version}`;
}

/**
 * @param {Source} source
 * @param {Row} row
 */
export function tags(source, row) {
  const links = Object.entries(row.tags).map(([name, value]) =>
    element('a', { href: link(source, { tag: `${name}=${value}` }) }, element('span', 'muted', `${name}=`), value),
  );
  return element('div', 'tags', ...links);
}

/**
 * @param {string} id
 * @param {string} label
 * @param {() => unknown} onclick
 */
export function button(id, label, onclick, className = '') {
  return element('button', { id, type: 'button', className, onclick }, label);
}

/**
 * @param {Partial<HTMLSelectElement>} properties
 * @param {Record<string, string>} labels by value
 * @param {string} [selected]
 */
export function select(properties, labels, selected) {
  const options = Object.entries(labels).map(([value, label]) =>
    element('option', { value, selected: value === selected }, label),
  );
  return element('select', properties, ...options);
}

/**
 * @param {string} label
 * @param {HTMLElement} control must have an ID
 */
export function field(label, control) {
  return element('div', 'field', element('label', { htmlFor: control.id }, label), control);
}

/**
 * @param {string[]} headings
 * @param {HTMLElement[]} rows
 */
export function table(headings, rows) {
  return element(
    'table',
    '',
    element('thead', '', element('tr', '', ...headings.map((heading) => element('th', { scope: 'col' }, heading)))),
    element('tbody', '', ...rows),
  );
}

/**
 * @param {string} name
 * @param {Node | string} value
 */
export function fact(name, value) {
  return element('div', '', element('dt', 'muted', name), element('dd', '', value));
}

/**
 * Returns the link to the start page, with the search from which the reader has come.
 * @param {Source} source
 * @param {Query} filter
 */
export function back(source, filter) {
  return element('div', '', element('a', { href: link(source, filter) }, `← ${text().transactions}`));
}

/** @param {unknown} error its cause, if that is a string, is the server's message before translation */
export function failure(error) {
  const { message, cause } = error instanceof Error ? error : new Error(String(error));
  return element(
    'div',
    { className: 'notice is-FAILED', role: 'alert' },
    message,
    typeof cause === 'string' &&
      element('details', '', element('summary', '', text().original), element('p', { lang: 'en' }, cause)),
  );
}
