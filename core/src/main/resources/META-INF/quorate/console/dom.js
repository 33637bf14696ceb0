// Builds elements. Strings always become text nodes, so data is never parsed as markup.

/** @typedef {Node | string | false | null | undefined} Child */

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]> | string} properties DOM properties, or a class name
 * @param {Child[]} children
 */
export function element(tag, properties, ...children) {
  const created = document.createElement(tag);
  Object.assign(created, typeof properties === 'string' ? { className: properties } : properties);
  created.append(...children.flatMap((child) => child || []));
  return created;
}

/**
 * Replaces an element's children. Those with an ID keep their focus, scroll position and disclosure state.
 * @param {HTMLElement} parent
 * @param {Child[]} children
 */
export function replace(parent, ...children) {
  const focused = document.activeElement;
  const before = [...parent.querySelectorAll('[id]')].map((old) => ({ old, x: old.scrollLeft, y: old.scrollTop }));
  parent.replaceChildren(...children.flatMap((child) => child || []));
  for (const { old, x, y } of before) {
    const now = document.getElementById(old.id);
    if (old.hasAttribute('open')) now?.setAttribute('open', '');
    if (x || y) now?.scrollTo(x, y);
    if (old === focused) now?.focus({ preventScroll: true });
  }
}

/**
 * Replaces an element's children like {@link replace}, and selects again the text that the reader has selected.
 * @param {HTMLElement} parent
 * @param {Child[]} children
 * @returns {boolean} false if nothing was replaced, because the new children lack that text
 */
export function replaceKeepingSelection(parent, ...children) {
  const selection = getSelection();
  const range = selection?.isCollapsed === false ? selection.getRangeAt(0) : undefined;
  const before = textNodes(parent);
  const selected = before.filter((node) => range?.intersectsNode(node));
  const [first, last] = [selected[0], selected.at(-1)];
  if (!range || !first || !last) {
    replace(parent, ...children);
    return true;
  }
  /** Returns where a list repeats the selected texts. @param {Text[]} nodes */
  const starts = (nodes) => [...nodes.keys()].filter((at) => selected.every(({ data }, i) => nodes[at + i]?.data === data));
  const after = textNodes(element('div', '', ...children));
  const at = starts(after)[starts(before).indexOf(before.indexOf(first))];
  const [start, end] = at === undefined ? [] : [after[at], after[at + selected.length - 1]];
  if (!start || !end) return false;
  const from = range.startContainer === first ? range.startOffset : 0;
  const to = range.endContainer === last ? range.endOffset : last.length;
  replace(parent, ...children);
  selection?.setBaseAndExtent(start, from, end, to);
  return true;
}

/**
 * @param {Node} node
 * @returns {Text[]}
 */
function textNodes(node) {
  return node instanceof Text ? [node] : [...node.childNodes].flatMap(textNodes);
}
