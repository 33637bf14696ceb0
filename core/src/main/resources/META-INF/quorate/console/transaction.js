// The page of one transaction, which refreshes itself until the transaction ends.
/** @import { Action, Detail, Options, Query, Source, Step } from './api.js' */
import { actionQuestion, ask, resultSlot } from './action.js';
import { get } from './api.js';
import { element, replace, replaceKeepingSelection } from './dom.js';
import { graph, listOf, reveal } from './graph.js';
import { format, text } from './language.js';
import { forgetCounts } from './search.js';
import { timeline } from './timeline.js';
import { back, badge, button, definition, fact, failure, tags, time } from './widgets.js';

const POLL_MILLIS = 2000;
/** A transaction that is slow to read is polled less often: the delay is this multiple of the response time. */
const POLL_BACKOFF = 10;
const CALLOUTS_MAX = 5;

/**
 * @typedef {object} View
 * @property {Source} source
 * @property {string} step the selected step, or empty
 * @property {(step: string, end?: number) => void} show selects a step and a page of the timeline
 * @property {(action: Action, step: string) => void} act
 */

/**
 * @param {Source} source
 * @param {string} id
 * @param {Query} filter the search to return to
 * @param {AbortSignal} signal
 */
export function transactionPage(source, id, filter, signal) {
  const errors = element('div', 'slot');
  const result = resultSlot();
  const content = element('div', 'stack', element('p', 'empty', text().loading));
  let shown = '';
  let latest = 0;

  /** @type {View['show']} */
  const show = (step, end) => {
    getSelection()?.removeAllRanges(); // A selection may hold back only a refresh, not what the reader asks for.
    return refresh(step, end);
  };

  /** @type {View['show']} */
  const refresh = async (step, end) => {
    const turn = ++latest;
    const isCurrent = () => turn === latest && !signal.aborted;
    const start = performance.now();
    try {
      const detail = await get('transaction', { source: source.name, id, step, end: end?.toString() }, signal);
      if (!isCurrent()) return;
      /** @type {View['act']} */
      const act = (action, target) => ask(source, actionQuestion(source, detail, action, target), result, onRecorded);
      const state = JSON.stringify([step, detail]);
      const isShown =
        state === shown || replaceKeepingSelection(content, ...sections(detail, { source, step, show, act }));
      if (!shown) reveal(detail.row.step);
      if (isShown) shown = state;
      replace(errors);
      if (isShown && ['DONE', 'UNDONE', 'ABANDONED'].includes(detail.row.state)) return;
    } catch (error) {
      if (!isCurrent()) return;
      replace(errors, failure(error));
      if (!shown)
        return replace(
          content,
          element(
            'div',
            '',
            button('refresh', text().refresh, () => show('')),
          ),
        );
    }
    // Animation frames do not run in a hidden tab, which pauses the polling.
    const poll = () => requestAnimationFrame(() => isCurrent() && refresh(step, end));
    setTimeout(poll, Math.max(POLL_MILLIS, POLL_BACKOFF * (performance.now() - start)));
  };

  function onRecorded() {
    forgetCounts();
    show('');
  }

  show('');
  return [back(source, filter), errors, result, content];
}

/**
 * @param {Detail} detail
 * @param {View} view
 */
function sections(detail, view) {
  const { row, nodes } = detail;
  const urgent = urgentSteps(nodes);
  const selected = nodes.find((step) => step.name === view.step && !urgent.includes(step));
  const cancel =
    view.source.user &&
    detail.canCancel &&
    button('cancel', text().actions.CANCEL, () => view.act('CANCEL', ''), 'danger');
  const abandon =
    view.source.user &&
    detail.canAbandon &&
    button('abandon', text().actions.ABANDON, () => view.act('ABANDON', ''), 'danger');
  return [
    element('div', 'title', element('h1', '', row.id), element('div', 'grow', badge(row.state)), cancel, abandon),
    element(
      'dl',
      'facts',
      fact(text().definition, definition(row)),
      fact(text().started, time(row.startedAt)),
      fact(text().changed, time(row.changedAt)),
      Object.keys(row.tags).length > 0 && fact(text().tags, tags(view.source, row)),
    ),
    detail.canAbandon && element('p', 'notice is-FAILED', text().notLoadable),
    row.state === 'ABANDONED' && element('p', 'notice is-ABANDONED', text().abandoned),
    detail.setAside && element('p', 'notice is-FAILED', format(text().setAside, detail.setAside)),
    detail.reason &&
      element('p', 'notice', row.state === 'UNREADABLE' ? detail.reason : format(text().rollbackReason, detail.reason)),
    ...urgent.map((step) => callout(step, view)),
    row.state !== 'UNREADABLE' &&
      element(
        'div',
        'columns',
        graph(detail, view),
        element('div', 'stack', selected && callout(selected, view), timeline(detail, view)),
      ),
  ];
}

/**
 * Returns the steps to show above the graph: those that need an operator, then waits, but only one wait per list.
 * @param {Step[]} steps
 */
function urgentSteps(steps) {
  const offered = steps.filter((step) => step.actions.length > 0 && step.state !== 'IDLE');
  const waits = offered
    .filter((step) => !step.actions.includes('RETRY'))
    .filter((step, index, all) => !listOf(step) || listOf(step) !== listOf(all[index - 1]));
  return [...offered.filter((step) => step.actions.includes('RETRY')), ...waits].slice(0, CALLOUTS_MAX);
}

/** @param {Options} options */
function optionList({ signals, earliest, winner }) {
  const items = [...new Set([...signals, earliest, winner ?? earliest])].map((name) =>
    name === winner
      ? element('span', 'badge is-DONE', format(text().winner, name))
      : element('code', '', signals.includes(name) ? name : `${name} (${text().kinds.SLEEP})`),
  );
  return element('div', 'row', element('span', 'muted', text().options), ...items);
}

/**
 * @param {Step} step
 * @param {View} view
 */
function callout(step, view) {
  const actions = (view.source.user ? step.actions : []).map((action, index) =>
    button(`${action}-${step.name}`, text().actions[action], () => view.act(action, step.name), index ? '' : 'primary'),
  );
  return element(
    'section',
    { className: `card callout is-${step.state}`, ariaLabel: step.name },
    element(
      'div',
      'row',
      element('h2', '', step.name),
      badge(step.state),
      step.check && element('span', 'muted', text().checks[step.check]),
      step.attempts > 0 && element('span', 'muted', format(text().attempts, step.attempts)),
      step.until && element('span', 'muted', text().until, ' ', time(step.until)),
    ),
    step.options && optionList(step.options),
    step.detail && element('p', 'message', step.detail),
    element('div', 'row slot', ...actions),
  );
}
