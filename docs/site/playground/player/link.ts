import type { Command, Frame, LinkError } from '../engine/frames.ts';

const FIELDS = ['story', 'at', 'seed', 'run'];
const SHOWN_MAX = 40;

/**
 * Translates a fragment into the commands that open it; the engine checks the values. Returns nothing for a fragment
 * that is no run, such as the target of a skip link.
 */
export function readFragment(fragment: string): Command[] | LinkError | undefined {
  if (!fragment.includes('=')) return undefined;
  const fields = new URLSearchParams(fragment.replace(/^#/, ''));
  const unknown = [...fields.keys()].find((name) => !FIELDS.includes(name));
  if (unknown !== undefined) return { field: 'field', value: shorten(unknown), rule: 'one-of', bound: FIELDS.join(', ') };
  const story = fields.get('story');
  if (story === null) return [['run', fields.get('seed') ?? '1', fields.get('run') ?? '']];
  const at = fields.get('at') ?? '0';
  if (!/^\d{1,4}$/.test(at)) return { field: 'at', value: shorten(at), rule: 'integer', bound: '0..9999' };
  return [['story', story], ['seek', at]];
}

const shorten = (text: string) => (text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}…` : text);

/** Returns a fragment that can be decoded. The theme of VitePress throws on one with a stray percent sign. */
export function decodable(fragment: string): string {
  try {
    decodeURIComponent(fragment);
    return fragment;
  } catch {
    return fragment.replaceAll('%', '%25');
  }
}

export const storyFragment = (id: string) => `#story=${id}`;

/** Returns the fragment that replays a run up to its current position, as a story unless the reader has changed it. */
export function fragmentOf({ seed, run, position, edited }: Frame<unknown>, story?: string): string {
  if (!story || edited) return `#seed=${seed}&run=${run}`;
  return storyFragment(story) + (position > 0 ? `&at=${position}` : '');
}
