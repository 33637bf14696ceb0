// The search form, and the conversion of its filters to the API's parameters.
/** @import { Query } from './api.js' */
import { element } from './dom.js';
import { text } from './language.js';
import { field, select } from './widgets.js';

const HOUR_MILLIS = 3_600_000;

/** @param {Query} filter */
export function toQuery({ tag, definition, status, after, age }) {
  const [, side, hours] = /^(under|over)(\d{1,5})h$/.exec(age ?? '') ?? [];
  const bound = side && new Date(Date.now() - Number(hours) * HOUR_MILLIS).toISOString();
  return { tag, definition, status, after, [side === 'under' ? 'from' : 'before']: bound };
}

/**
 * Returns the form, and a function that reads its filters.
 * @param {Query} filter
 * @param {(filter: Query) => void} onSearch
 */
export function filterForm(filter, onSearch) {
  const { any, tagHint } = text();
  const tag = element('input', {
    id: 'tag',
    value: filter.tag ?? '',
    placeholder: tagHint,
    title: tagHint,
    pattern: '\\s*|.+=.+',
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
  // A filter from a link stays exact, because a stored name or value may end in a space.
  const read = () => ({
    tag: tag.value === filter.tag ? tag.value : tag.value.trim().replace(/\s*=\s*/, '='),
    definition: name.value === filter.definition ? name.value : definitionName(name.value.trim()),
    status: status.value,
    age: age.value,
  });
  form.onsubmit = (event) => {
    event.preventDefault();
    onSearch(read());
  };
  return { form, read };
}

/**
 * Returns the name to search for, also for a definition as the results print it.
 * @param {string} typed
 */
function definitionName(typed) {
  if (typed === 'TCC') return 'tcc:transaction';
  return typed === text().twoPhase ? 'twopc:transaction' : typed.replace(/\s+v\d+$/, '');
}
