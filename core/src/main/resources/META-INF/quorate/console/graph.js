// Draws the steps from top to bottom, each one row below its last prerequisite.
/** @import { Detail, Step } from './api.js' */
/** @import { View } from './transaction.js' */
import { element } from './dom.js';
import { format, text } from './language.js';

const SVG = 'http://www.w3.org/2000/svg';
const NODE = { width: 204, height: 56 };
/** The size of the steps in a row that is too wide for the frame. */
const NARROW = { width: 128, height: 80, isNarrow: true };
const GAP = 26;
/** A parallel list with at least this many items is drawn as one box with a tile for each item. */
const TILES_MIN = 3;
/** The dimensions of such a box, which match `.list` in the style sheet. */
const LIST = { padding: 18, header: 64, narrowHeader: 84, column: 40, row: 32, columnsMin: 5, columnsMax: 10 };

/**
 * @typedef {{ x: number, y: number, width: number, height: number, level: number }} Area
 *   `x` and `y` are the middle of its top edge
 * @typedef {Area & { steps: [Step, ...Step[]], after: Area[], isNarrow?: boolean }} Box
 */

/**
 * @param {Detail} detail
 * @param {View} view
 */
export function graph({ row, nodes, nodesOmitted }, view) {
  const room = frameWidth();
  const { boxes, width, height } = layout(nodes, room);
  const origin = { x: width / 2, y: 5 };
  const edges = boxes.flatMap((box) => {
    const starts = box.after.length > 0 ? box.after : [{ ...origin, width: 0, height: 0, level: -1 }];
    return starts.map((start) => edge(start, box));
  });
  const lines = shape('svg', { width, height, 'aria-hidden': 'true' });
  lines.append(shape('path', { d: edges.join('') }), shape('circle', { cx: origin.x, cy: origin.y, r: 4 }));
  const buttons = boxes.map((box) => {
    const drawn = box.steps.length > 1 ? list(box.steps, view) : node(box.steps[0], nodes, view);
    drawn.classList.toggle('narrow', box.isNarrow === true);
    Object.assign(drawn.style, {
      left: `${box.x - box.width / 2}px`,
      top: `${box.y}px`,
      width: `${box.width}px`,
      height: `${box.height}px`,
    });
    return drawn;
  });
  const title = row.family === 'saga' ? text().steps : text().branches;
  const hints = [
    nodesOmitted > 0 ? format(text().omitted, nodesOmitted) : text().graphHint,
    width > room && text().scrollHint,
  ];
  return element(
    'section',
    { className: 'card', ariaLabel: title },
    element('header', '', element('h2', '', title), ...hints.map((hint) => hint && element('small', 'muted', hint))),
    element('div', { id: 'graph' }, element('div', 'canvas', lines, ...buttons)),
  );
}

/** Returns the width inside the graph's frame, as `main`, `.columns` and `#graph` in the style sheets set it. */
function frameWidth() {
  const page = Math.min(document.documentElement.clientWidth, 1232) - 32;
  return (innerWidth < 820 ? page : ((page - 16) * 5) / 11) - 18;
}

/**
 * Scrolls a graph that is larger than its frame to a step, or else to its start.
 * @param {string} step
 */
export function reveal(step) {
  const frame = document.getElementById('graph');
  const target = document.getElementById(`step-${step}`);
  if (!frame) return;
  const outer = frame.getBoundingClientRect();
  const inner = target?.getBoundingClientRect();
  frame.scrollBy(
    (inner ? inner.x + inner.width / 2 - outer.x : frame.scrollWidth / 2) - frame.clientWidth / 2,
    inner ? inner.y - outer.y - frame.clientHeight / 2 : 0,
  );
}

/**
 * Returns the name of the list of which a step is an item, if any.
 * @param {Step} [step]
 */
export function listOf(step) {
  return /^(.+)\/\d+$/.exec(step?.name ?? '')?.[1];
}

/**
 * Returns the steps of each box. The items of a list are parallel if they have the same prerequisites.
 * @param {Step[]} steps
 * @returns {Box['steps'][]}
 */
function group(steps) {
  /** @type {Box['steps'][]} */
  const runs = [];
  for (const step of steps) {
    const run = runs.at(-1);
    const isSibling = run && listOf(step) && listOf(step) === listOf(run[0]);
    if (isSibling && step.after.join() === run[0].after.join()) run.push(step);
    else runs.push([step]);
  }
  return runs.flatMap((run) =>
    run.length >= TILES_MIN ? [run] : run.map((step) => /** @type {Box['steps']} */ ([step])),
  );
}

/**
 * Returns the boxes, and the size of the drawing.
 * @param {Step[]} all each after its prerequisites
 * @param {number} room the width that the drawing should not exceed
 */
function layout(all, room) {
  /** @type {Box[]} */
  const boxByStep = [];
  /** @type {Box[][]} */
  const rows = [];
  for (const steps of group(all)) {
    const after = [...new Set(steps[0].after.flatMap((index) => boxByStep[index] ?? []))];
    const level = Math.max(-1, ...after.map((box) => box.level)) + 1;
    const size = steps.length > 1 ? listSize(steps.length, room) : NODE;
    const box = { steps, after, level, x: 0, y: 0, ...size };
    (rows[level] ??= []).push(box);
    boxByStep.push(...steps.map(() => box));
  }
  const widthOf = (/** @type {Box[]} */ row) => row.reduce((sum, box) => sum + box.width + GAP, 0);
  for (const box of rows.filter((row) => widthOf(row) > room).flat()) {
    if (box.steps.length === 1) Object.assign(box, NARROW);
  }
  const widths = rows.map(widthOf);
  const width = Math.max(NODE.width + GAP, ...widths);
  let bottom = 5;
  for (const [level, row] of rows.entries()) {
    let left = (width - (widths[level] ?? 0)) / 2;
    for (const box of row) {
      box.x = left + (box.width + GAP) / 2;
      box.y = bottom + GAP;
      left += box.width + GAP;
    }
    bottom += GAP + Math.max(...row.map((box) => box.height));
  }
  return { boxes: [...new Set(boxByStep)], width, height: bottom + 5 };
}

/**
 * @param {number} items
 * @param {number} room
 */
function listSize(items, room) {
  const fitting = Math.floor((room - GAP - LIST.padding) / LIST.column);
  const columns = Math.max(LIST.columnsMin, Math.min(fitting, LIST.columnsMax));
  const isNarrow = columns < LIST.columnsMax;
  const height = (isNarrow ? LIST.narrowHeader : LIST.header) + Math.ceil(items / columns) * LIST.row;
  return { width: LIST.padding + columns * LIST.column, height, isNarrow };
}

/**
 * Returns an arrow as path data. One that skips rows runs beside the column that it starts in.
 * @param {Area} from
 * @param {Area} to
 */
function edge(from, to) {
  const bend = to.y - GAP / 2;
  const x = to.level - from.level > 1 ? from.x + (from.width + GAP) / 2 - 2 : from.x;
  const detour = x === from.x ? '' : `q0 ${GAP / 2} ${GAP} ${GAP / 2}H${x}`;
  const curve = `C${x} ${bend + 6} ${to.x} ${bend - 12} ${to.x} ${to.y - 1}`;
  return `M${from.x} ${from.y + from.height}${detour}V${to.y - GAP}${curve}m-4 -5l4 5l4 -5`;
}

/**
 * @param {Step[]} items
 * @param {View} view
 */
function list(items, view) {
  const totals = [...new Set(items.map((item) => item.state))].map((state) => {
    const count = items.filter((item) => item.state === state).length;
    return element('small', `state is-${state}`, `${text().states[state]} ${count}`);
  });
  const tiles = items.map(({ name, state }) => {
    const title = `${name} ${text().states[state]}`;
    const properties = { ...selectable(name, view), className: `is-${state}`, title, ariaLabel: title };
    return element('button', properties, name.split('/').at(-1));
  });
  return element(
    'div',
    'list',
    element('strong', '', format(text().parallel, listOf(items[0]) ?? '', items.length)),
    element('div', { className: 'totals', title: totals.map((total) => total.textContent).join(', ') }, ...totals),
    ...tiles,
  );
}

/**
 * Returns the properties of a button that selects a step.
 * @param {string} name
 * @param {View} view
 */
function selectable(name, view) {
  const isSelected = name === view.step;
  return { id: `step-${name}`, ariaPressed: String(isSelected), onclick: () => view.show(isSelected ? '' : name) };
}

/**
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 */
function shape(tag, attributes) {
  const created = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, String(value));
  return created;
}

/**
 * @param {Step} step
 * @param {Step[]} steps
 * @param {View} view
 */
function node(step, steps, view) {
  const after = step.after.map((index) => steps[index]?.name).join(', ');
  return element(
    'button',
    {
      ...selectable(step.name, view),
      className: `node is-${step.state}`,
      title: after ? format(text().after, step.name, after) : step.name,
    },
    element('strong', '', step.name, step.options?.winner && ` → ${step.options.winner}`),
    element('small', 'state', text().states[step.state]),
    element('small', 'muted', text().kinds[step.kind]),
    step.check && element('small', 'check muted', text().checks[step.check]),
  );
}
