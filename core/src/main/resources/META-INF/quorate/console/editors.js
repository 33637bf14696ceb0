// The fields for an action's value or time.
/** @import { Action, Command, Step } from './api.js' */
import { element, replace } from './dom.js';
import { format, text } from './language.js';
import { field, select } from './widgets.js';

/**
 * @typedef {object} Editor
 * @property {HTMLElement} fields
 * @property {() => Pick<Command, 'text' | 'base64' | 'until'>} read
 * @property {() => boolean} [confirm] returns false if it has asked the operator for a further confirmation
 */

/**
 * Returns the editor of a signal or result. The value of a choice is stored as `{"option": value}`.
 * @param {Action} action
 * @param {Step} step
 * @param {string[]} valueless the steps that take no value, and such options as `step/option`
 * @returns {Editor}
 */
export function valueEditor(action, step, valueless) {
  const names = step.options?.signals ?? [];
  const option = names.length > 0 && select({ id: 'option' }, Object.fromEntries(names.map((name) => [name, name])));
  const encoding = select({ id: 'encoding' }, text().encodings);
  const input = element('textarea', { id: 'value', rows: 3, spellcheck: false, autofocus: !option });
  input.required = Boolean(option); // JSON is never empty.
  const lineBreak = element('div', { className: 'slot', role: 'status' });
  const entry = [
    field(action === 'SIGNAL' ? text().value : text().result, input),
    lineBreak,
    element('small', 'muted', option ? text().optionHint : text().valueHint),
    field(text().encoding, encoding),
  ];
  const value = element('div', 'stack slot');
  const warning = element('div', 'slot');
  const accepted = element('input', { id: 'accept-empty', type: 'checkbox' });
  const hasValue = () => !valueless.includes(option ? `${step.name}/${option.value}` : step.name);
  const isEmpty = () => input.value.trim() === (option ? '""' : '');

  const fields = element('div', 'stack', option && field(text().option, option), value, warning);
  fields.oninput = ({ target }) => {
    if (target === accepted) return;
    accepted.checked = false;
    replace(warning);
    // A value that is copied from a terminal or a table often ends in one, which the field does not show.
    const isSent = !option && encoding.value !== 'base64' && input.value.includes('\n');
    replace(lineBreak, isSent && element('p', 'notice is-PARKED', text().lineBreak));
  };
  const showEntry = () => replace(value, ...(hasValue() ? entry : []));
  if (option) option.onchange = showEntry;
  showEntry();

  function confirm() {
    if (!hasValue() || !isEmpty() || accepted.checked) return true;
    const question = element('label', 'row', accepted, text().emptyAccepted);
    replace(warning, element('div', 'stack notice is-PARKED', element('p', { role: 'alert' }, text().empty), question));
    accepted.focus();
    return false;
  }

  function read() {
    if (!hasValue()) return { text: option ? `{"${option.value}":null}` : '' };
    if (!option) return { [encoding.value]: input.value };
    if (encoding.value === 'base64') return { base64: btoa(`{"${option.value}":${fromBase64(input.value)}}`) };
    return { text: `{"${option.value}":${input.value.trim()}}` };
  }

  return { fields, read, confirm };
}

/** @param {string} encoded */
function fromBase64(encoded) {
  try {
    return atob(encoded);
  } catch {
    throw new Error(text().notBase64);
  }
}

/**
 * @param {string} [until]
 * @returns {Editor}
 */
export function timeEditor(until) {
  const current = new Date(until ?? Date.now());
  const value = new Date(current.getTime() - current.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
  const max = '9999-12-31T23:59';
  const input = element('input', { id: 'until', type: 'datetime-local', required: true, max, value });
  return {
    fields: field(format(text().newTime, Intl.DateTimeFormat().resolvedOptions().timeZone), input),
    read: () => ({ until: new Date(input.value).toISOString() }),
  };
}
