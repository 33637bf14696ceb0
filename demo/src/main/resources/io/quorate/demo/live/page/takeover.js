// The console's timeline of one saga, with a mark at its takeover. The log does not record takeovers, so the address
// names the new owner, and the time of the last event under the previous one.
import { fetchSaga } from './api.js';
import { element, replace } from './console/dom.js';
import { format } from './console/language.js';
import { timeline } from './console/timeline.js';
import { badge } from './console/widgets.js';
import { consoleAddress } from './lists.js';
import { text } from './texts.js';

/** @import { Detail } from './console/api.js' */

const { id = '', by = '', after } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
const main = document.body.appendChild(element('main', ''));
let poll = 0;

/** Shows one page of the timeline, and refreshes it until the saga ends. @param {number} [end] */
async function show(end) {
  const saga = await fetchSaga({ id, end: end?.toString() });
  clearTimeout(poll);
  if (!saga) return main.prepend(element('p', 'notice', text().ended));
  const link = element('a', { href: consoleAddress(id) }, text().console);
  const title = element('div', 'title', element('h1', '', id), element('div', 'grow', badge(saga.row.state)), link);
  replace(main, title, markedTimeline(saga));
  if (!['DONE', 'UNDONE'].includes(saga.row.state)) poll = setTimeout(show, 1000, end);
}

/** @param {Detail} saga */
function markedTimeline(saga) {
  const card = timeline(saga, { source: { name: 'shop' }, step: '', show: (_, end) => show(end), act() {} });
  const mark = element(
    'li',
    'is-OPERATOR',
    element('strong', '', format(text().takenOver, by)),
    element('p', 'notice', text().takenOverHint),
  );
  const next = saga.timeline.events.findIndex(({ at }) => Date.parse(at ?? '') > Number(after));
  const list = card.querySelector('ol');
  list?.insertBefore(mark, list.children[next] ?? null);
  return card;
}

document.documentElement.lang = text().locale;
document.title = `${id} · ${text().title}`;
await show();
