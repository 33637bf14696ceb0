// The console's timeline of one saga, with a mark at its takeover. The log does not record takeovers, so the address
// names the new owner, and the time of the last event under the previous one.
import { get } from './console/api.js';
import { element, replace } from './console/dom.js';
import { format } from './console/language.js';
import { timeline } from './console/timeline.js';
import { badge, failure, link } from './console/widgets.js';
import { text } from './texts.js';

/** @import { Detail } from './console/api.js' */

const TIMEOUT_MILLIS = 60_000;

const { id = '', by = '', after } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
const source = { name: 'shop' };
const main = document.body.appendChild(element('main', ''));
let poll = 0;

/** Shows one page of the timeline, and refreshes it until the saga ends. @param {number} [end] */
async function show(end) {
  try {
    const query = { source: source.name, id, end: end?.toString() };
    const saga = await get('transaction', query, AbortSignal.timeout(TIMEOUT_MILLIS));
    const title = element(
      'div',
      'title',
      element('h1', '', id),
      element('div', 'grow', badge(saga.row.state)),
      element('a', { href: link(source, { id }) }, text().console),
    );
    replace(main, title, markedTimeline(saga));
    clearTimeout(poll);
    if (!['DONE', 'UNDONE'].includes(saga.row.state)) poll = setTimeout(show, 1000, end);
  } catch (error) {
    main.prepend(failure(error));
  }
}

/** @param {Detail} saga */
function markedTimeline(saga) {
  const card = timeline(saga, { source, step: '', show: (_, end) => show(end), act() {} });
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
