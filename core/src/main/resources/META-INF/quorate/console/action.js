// The dialog that confirms an action and asks for its reason, and the report of the action's result.
/** @import { Action, Detail, Source } from './api.js' */
import { perform } from './api.js';
import { element, replace } from './dom.js';
import { timeEditor, valueEditor } from './editors.js';
import { format, text } from './language.js';
import { button, failure, field } from './widgets.js';

/**
 * @typedef {object} Question
 * @property {string} title
 * @property {string[]} [subjects]
 * @property {string} consequence
 * @property {boolean} [isDangerous]
 * @property {HTMLElement} [fields]
 * @property {() => boolean} [confirm] returns false if the action must not be sent yet
 * @property {(why: string) => Promise<string>} send returns the report of its success
 */

/** Returns the place on a page for the result of its last action, which stays there until the next one. */
export function resultSlot() {
  return element('div', { className: 'slot', role: 'status', tabIndex: -1 });
}

/**
 * @param {HTMLElement} slot
 * @param {HTMLElement} result
 */
export function report(slot, result) {
  replace(slot, result);
  slot.focus();
}

/**
 * @param {Source} source
 * @param {Detail} detail
 * @param {Action} action
 * @param {string} step
 * @returns {Question}
 */
export function actionQuestion(source, { row, nodes, valueless }, action, step) {
  const node = nodes.find(({ name }) => name === step);
  const hasValue = node && row.family === 'saga' && ['SIGNAL', 'TAKE_AS_DONE'].includes(action);
  const value = hasValue ? valueEditor(action, node, valueless) : undefined;
  const editor = action === 'MOVE_TIMER' ? timeEditor(node?.until) : value;
  return {
    title: text().actions[action],
    subjects: [row.id, step],
    consequence: text().consequences[action],
    isDangerous: ['CANCEL', 'UNDO', 'ABANDON'].includes(action),
    fields: editor?.fields,
    confirm: editor?.confirm,
    send: async (why) => {
      await perform(source, { id: row.id, action, step, why, ...editor?.read() });
      return format(text().recorded, text().actions[action]);
    },
  };
}

/**
 * @param {Source} source
 * @param {Question} question
 * @param {HTMLElement} slot receives the result once the dialog has closed
 * @param {() => void} onRecorded
 */
export function ask(source, { title, subjects, consequence, isDangerous, fields, confirm, send }, slot, onRecorded) {
  const why = element('input', { id: 'why', required: true, maxLength: 500, placeholder: text().whyHint });
  const errors = element('div', 'slot');
  const submit = element('button', isDangerous ? 'danger' : 'primary', title);
  const close = button('close', text().close, () => dialog.close());
  const form = element(
    'form',
    'stack',
    element('h2', '', title),
    element('div', 'row slot', ...(subjects ?? []).map((subject) => subject && element('code', '', subject))),
    element('p', '', consequence),
    fields,
    field(text().why, why),
    element('small', 'muted', format(text().audit, source.user ?? '')),
    errors,
    element('div', 'row end', close, submit),
  );
  const dialog = element('dialog', { ariaLabel: title }, form);
  dialog.onclose = () => {
    dialog.remove();
    if (errors.firstElementChild instanceof HTMLElement) report(slot, errors.firstElementChild);
  };
  // The dialog stays open while a request is in flight, but browsers let a second Esc close it anyway.
  dialog.oncancel = () => !submit.disabled;
  form.onsubmit = async (event) => {
    event.preventDefault();
    if (confirm?.() === false) return;
    submit.disabled = close.disabled = true;
    replace(errors);
    replace(slot);
    try {
      const success = await send(why.value);
      dialog.close();
      report(slot, element('p', 'notice is-DONE', success));
      onRecorded();
    } catch (error) {
      if (dialog.open) replace(errors, failure(error));
      else report(slot, failure(error));
      submit.disabled = close.disabled = false;
    }
  };
  document.body.append(dialog);
  dialog.showModal();
}
