// One page of a transaction's events, oldest first.
/** @import { Detail, Entry, Payload } from './api.js' */
/** @import { View } from './transaction.js' */
import { element } from './dom.js';
import { format, text } from './language.js';
import { button, time } from './widgets.js';

/**
 * @param {Detail} detail
 * @param {View} view
 */
export function timeline({ row, timeline: { events, start, total, pageSize } }, view) {
  const end = start + events.length;
  const later = end + pageSize < total ? end + pageSize : undefined;
  const items = events.map((event, index) =>
    item(event.type.startsWith('ENDED') ? { ...event, at: row.changedAt } : event, start + index),
  );
  return element(
    'section',
    { className: 'card', ariaLabel: text().timeline },
    element(
      'header',
      '',
      element('h2', 'grow', text().timeline, view.step && ` · ${view.step}`),
      events.length < total && element('small', 'muted', format(text().range, start + 1, end, total)),
      start > 0 && button('earlier', text().earlier, () => view.show(view.step, start)),
      end < total && button('later', text().later, () => view.show(view.step, later)),
      view.step && button('all', text().showAll, () => view.show('')),
    ),
    total > 0 ? element('ol', 'timeline', ...items) : element('p', 'empty', text().noEvents),
  );
}

/**
 * @param {Entry} event
 * @param {number} index
 */
function item(event, index) {
  const { type, attempt, count } = event;
  const until = type === 'FAILED' ? text().nextAttempt : type === 'STARTED' ? text().deadline : text().until;
  const attempts =
    count > 1 ? format(text().attemptRange, attempt - count + 1, attempt) : format(text().attempt, attempt);
  return element(
    'li',
    event.by ? 'is-OPERATOR' : `is-${type}`,
    element(
      'div',
      'row',
      element('strong', '', text().events[type]),
      event.step && element('code', '', event.step),
      event.phase && event.phase !== 'TRY' && element('small', 'muted', text().phases[event.phase]),
      attempt > 0 && element('small', 'muted', attempts),
      type === 'ITEMS' && element('span', '', event.detail),
      type === 'DONE' && event.detail && element('span', 'badge', format(text().winner, event.detail)),
      event.by && element('span', 'badge', format(text().by, event.by)),
      event.at && element('small', 'muted when', time(event.at)),
    ),
    !['DONE', 'ITEMS'].includes(type) && event.detail && element('p', 'message', event.detail),
    event.until && element('small', 'muted', until, ' ', time(event.until)),
    event.payload && payload(event.payload, index),
  );
}

/**
 * @param {Payload} data
 * @param {number} index
 */
function payload(data, index) {
  if (!data.text) return element('small', 'muted', format(text().payloadHidden, data.bytes));
  const notes = [format(text().payload, data.bytes), data.base64 && 'Base64', data.truncated && text().truncated];
  return element(
    'details',
    { id: `payload-${index}` },
    element('summary', { id: `summary-${index}` }, notes.filter(Boolean).join(' · ')),
    element('p', 'message', data.text),
  );
}
