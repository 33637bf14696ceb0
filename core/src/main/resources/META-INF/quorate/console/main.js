// The page header, and the routing from the URL's fragment to a page.
/** @import { Source } from './api.js' */
import { get } from './api.js';
import { element, replace } from './dom.js';
import { inventoryPage } from './inventory.js';
import { format, text } from './language.js';
import { prefer, preference } from './preferences.js';
import { searchPage } from './search.js';
import { transactionPage } from './transaction.js';
import { button, failure, link, select } from './widgets.js';

/** Aborted when the reader leaves the current page, which stops its requests and its polling. */
let visit = new AbortController();

async function render() {
  visit.abort();
  visit = new AbortController();
  const { signal } = visit;
  document.documentElement.lang = text().locale;
  document.documentElement.dataset.theme = preference('theme') ?? 'system';
  const { source: name, id, view, ...filter } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  document.title = `${id ?? (view === 'inventory' ? text().inventory : text().transactions)} · Quorate`;
  const main = element('main', { tabIndex: -1 });
  /** @type {Source[]} */
  let sources = [];
  let source;
  try {
    ({ sources } = await get('session', {}, signal));
    source = name ? sources.find((each) => each.name === name) : sources[0];
    if (!source) throw new Error(format(text().unknownSource, name ?? ''));
    if (id) main.append(...transactionPage(source, id, filter, signal));
    else if (view === 'inventory') main.append(...inventoryPage(source, filter, signal, render));
    else main.append(...searchPage(source, filter, signal, render));
  } catch (error) {
    main.append(failure(error), element('div', '', button('refresh', text().refresh, render)));
  }
  if (signal.aborted) return;
  replace(document.body, header(sources, source), main);
  if (document.activeElement === document.body) main.focus();
}

/**
 * @param {Source[]} sources
 * @param {Source} [current]
 */
function header(sources, current) {
  const tabs = sources.map((source) =>
    element('a', { href: link(source), ariaCurrent: String(source === current) }, source.name),
  );
  return element(
    'header',
    'top',
    element('a', { className: 'brand', href: '#' }, element('img', { src: 'logo.svg', alt: '' }), 'Quorate'),
    element('nav', { ariaLabel: text().coordinators }, ...tabs),
    current && element('span', 'muted', current.user ? format(text().signedIn, current.user) : text().readOnly),
    setting('language', { en: 'English', 'zh-CN': '中文' }, text().locale),
    setting('theme', text().themes, preference('theme') ?? 'system'),
  );
}

/**
 * @param {'language' | 'theme'} name
 * @param {Record<string, string>} labels
 * @param {string} value
 */
function setting(name, labels, value) {
  const control = select({ id: name, ariaLabel: text()[name] }, labels, value);
  control.onchange = () => {
    prefer(name, control.value);
    void render();
  };
  return control;
}

/**
 * Replaces the browser's message for an invalid field, which is in the browser's language, until the next input.
 * @param {Event} event
 */
function explainInvalid({ target }) {
  if (!(target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement)) return;
  target.setCustomValidity(target.title ? format(text().expected, target.title) : text().incomplete);
  target.addEventListener('input', () => target.setCustomValidity(''), { once: true });
}

addEventListener('invalid', explainInvalid, { capture: true });
addEventListener('hashchange', render);
void render();
