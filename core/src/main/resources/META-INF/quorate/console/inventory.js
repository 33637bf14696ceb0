// The unfinished transactions by definition and version. Counting reads all of them, so the page does not poll.
/** @import { Query, Source, Version } from './api.js' */
import { get } from './api.js';
import { element, replace } from './dom.js';
import { format, text } from './language.js';
import { back, button, definition, failure, link, table, time } from './widgets.js';

/**
 * @param {Source} source
 * @param {Query} filter the search to return to
 * @param {AbortSignal} signal
 * @param {() => unknown} reload
 */
export function inventoryPage(source, filter, signal, reload) {
  const content = element('div', 'stack', element('p', 'empty', text().loading));
  get('inventory', { source: source.name }, signal).then(
    ({ versions }) => replace(content, ...sections(source, versions)),
    (error) => replace(content, failure(error)),
  );
  return [
    back(source, filter),
    element('div', 'title', element('h1', 'grow', text().inventory), button('refresh', text().refresh, reload)),
    element('p', 'muted', text().inventoryHint),
    content,
  ];
}

/**
 * @param {Source} source
 * @param {Version[]} versions
 */
function sections(source, versions) {
  if (versions.length === 0) return [element('p', 'card empty', text().noneUnfinished)];
  const headings = [text().definition, text().unfinished, text().statuses.parked, text().oldestStart];
  const rows = versions.map((version) => {
    const name = version.family === 'saga' ? version.definition : `${version.family}:${version.definition}`;
    const search = (status = '') => link(source, { definition: name, status });
    const href = search(version.unfinished > version.parked ? 'open' : 'parked');
    const cells = [
      element(
        'div',
        'row',
        element('a', { className: 'id', href }, definition(version)),
        version.runnable === false && element('span', 'badge is-FAILED', text().notRunnable),
      ),
      format('{}', version.unfinished),
      version.parked > 0 ? element('a', { href: search('parked') }, format('{}', version.parked)) : '0',
      time(version.oldestStart),
    ];
    const labeled = cells.map((cell, index) =>
      element('td', '', index > 0 && element('span', 'muted heading', headings[index]), cell),
    );
    return element('tr', '', ...labeled);
  });
  return [
    versions.some(({ runnable }) => runnable === false) && element('p', 'notice is-FAILED', text().notRunnableHint),
    element('section', 'card inventory', table(headings, rows)),
  ];
}
