// The dialog that confirms an action and asks for its reason and value.
/** @import { Action, Detail, Options, Source } from './api.js' */
import { perform } from './api.js';
import { element, replace } from './dom.js';
import { format, text } from './language.js';
import { button, failure, field, select } from './widgets.js';

/**
 * @param {Source} source
 * @param {Detail} detail
 * @param {Action} action
 * @param {string} step
 * @param {() => void} onRecorded
 */
export function confirmAction(source, { row, nodes }, action, step, onRecorded) {
  const node = nodes.find(({ name }) => name === step);
  const hasValue = row.family === 'saga' && ['SIGNAL', 'TAKE_AS_DONE'].includes(action);
  const value = hasValue ? valueEditor(action, node?.options) : undefined;
  const editor = action === 'MOVE_TIMER' ? timeEditor(node?.until) : value;
  const question = {
    title: text().actions[action],
    subjects: [row.id, step],
    consequence: text().consequences[action],
    isDangerous: ['CANCEL', 'UNDO', 'ABANDON'].includes(action),
    fields: editor?.fields,
  };
  askForReason(source, question, async (why) => {
    await perform(source, { id: row.id, action, step, why, ...editor?.read() });
    return onRecorded;
  });
}

/**
 * @param {Source} source
 * @param {{ title: string, subjects: (string | undefined)[], consequence: string, isDangerous?: boolean,
 *   fields?: HTMLElement }} question
 * @param {(why: string) => Promise<() => void>} send returns the function to call once the dialog has closed
 */
export function askForReason(source, { title, subjects, consequence, isDangerous, fields }, send) {
  const why = element('input', { id: 'why', required: true, maxLength: 500, placeholder: text().whyHint });
  const errors = element('div', 'slot');
  const submit = element('button', isDangerous ? 'danger' : 'primary', title);
  const close = button('close', text().close, () => dialog.close());
  const form = element(
    'form',
    'stack',
    element('h2', '', title),
    element('div', 'row slot', ...subjects.map((subject) => subject && element('code', '', subject))),
    element('p', '', consequence),
    fields,
    field(text().why, why),
    element('small', 'muted', format(text().audit, source.user ?? '')),
    errors,
    element('div', 'row end', close, submit),
  );
  const dialog = element('dialog', { ariaLabel: title }, form);
  dialog.onclose = () => dialog.remove();
  // The dialog stays open while a request is in flight, so that its error is seen.
  dialog.oncancel = () => !submit.disabled;
  form.onsubmit = async (event) => {
    event.preventDefault();
    submit.disabled = close.disabled = true;
    try {
      const onRecorded = await send(why.value);
      dialog.close();
      onRecorded();
    } catch (error) {
      replace(errors, failure(error));
      submit.disabled = close.disabled = false;
    }
  };
  document.body.append(dialog);
  dialog.showModal();
}

/**
 * @param {Action} action
 * @param {Options} [options] of a choice, whose value is stored as `{"option": value}`
 */
function valueEditor(action, options) {
  const names = options?.signals ?? [];
  const option = names.length > 0 && select({ id: 'option' }, Object.fromEntries(names.map((name) => [name, name])));
  const encoding = select({ id: 'encoding' }, text().encodings);
  const input = element('textarea', { id: 'value', rows: 3, spellcheck: false, autofocus: !option });
  encoding.onchange = () => {
    input.disabled = encoding.value === 'none';
  };
  const read = () => {
    if (!option) return input.disabled ? {} : { [encoding.value]: input.value };
    if (encoding.value === 'base64') return { base64: btoa(`{"${option.value}":${atob(input.value)}}`) };
    return { text: `{"${option.value}":${(!input.disabled && input.value.trim()) || 'null'}}` };
  };
  return {
    fields: element(
      'div',
      'stack',
      option && field(text().option, option),
      field(action === 'SIGNAL' ? text().value : text().result, input),
      element('small', 'muted', option ? text().optionHint : text().valueHint),
      field(text().encoding, encoding),
    ),
    read,
  };
}

/** @param {string} [until] */
function timeEditor(until) {
  const current = new Date(until ?? Date.now());
  const value = new Date(current.getTime() - current.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
  const max = '9999-12-31T23:59';
  const input = element('input', { id: 'until', type: 'datetime-local', required: true, max, value });
  return {
    fields: field(format(text().newTime, Intl.DateTimeFormat().resolvedOptions().timeZone), input),
    read: () => ({ until: new Date(input.value).toISOString() }),
  };
}
