import { getScrollOffset, useRouter } from 'vitepress';
import { nextTick, onMounted } from 'vue';
import { BASE } from '../../common/addresses.ts';

/** Keeps the reader's position in a page while its content loads, and across a switch of the language. */
export function useReadingPosition(): void {
  const router = useRouter();
  onMounted(() => {
    const holdAnchor = watchAnchor();
    let carried: { fragment: string; top: number } | undefined;
    router.onBeforeRouteChange = (to) => {
      carried = isTwin(to) ? { fragment: currentFragment(), top: scrollY } : undefined;
    };
    router.onAfterRouteChange = async () => {
      if (carried) await resume(carried.fragment, carried.top);
      carried = undefined;
      holdAnchor();
    };
    addEventListener('hashchange', holdAnchor);
    holdAnchor();
  });
}

/**
 * Players, diagrams and images get their height after the router has scrolled, and that height depends on the window,
 * the language and the fonts. So this scrolls to the address's heading again after each change of the page's height,
 * until the reader moves on. Returns the function to call after a navigation.
 */
function watchAnchor(): () => void {
  const app = document.getElementById('app') ?? document.body;
  let isHeld = false;
  let height = 0;
  let placed = NaN;
  new ResizeObserver(() => {
    height = app.offsetHeight;
    const position = isHeld ? anchorPosition() : undefined;
    if (position !== undefined) scrollTo(0, (placed = position));
  }).observe(app);
  addEventListener('scroll', () => {
    // The heading can move without the reader: while a change of the height is pending, or after this has scrolled.
    if (app.offsetHeight === height && !(isHeld && Math.abs(scrollY - placed) < 2)) isHeld = isAtAnchor();
  });
  // What the reader unfolds above the heading must push it down.
  for (const input of ['pointerdown', 'keydown']) addEventListener(input, () => (isHeld = false), { capture: true });
  // The back button returns to a position, not to the heading.
  return () => (isHeld = !history.state?.scrollPosition);
}

/** Returns the scroll position at which the router shows the heading that the address names, if it names one. */
function anchorPosition(): number | undefined {
  const heading = [...document.querySelectorAll('.vp-doc [id]')].find(({ id }) => `#${encodeURI(id)}` === location.hash);
  if (!heading) return undefined;
  const top = scrollY + heading.getBoundingClientRect().top + parseInt(getComputedStyle(heading).paddingTop);
  const { scrollHeight, clientHeight } = document.documentElement;
  return Math.max(0, Math.min(top - getScrollOffset(), scrollHeight - clientHeight));
}

const isAtAnchor = () => Math.abs((anchorPosition() ?? Infinity) - scrollY) < 2;

function isTwin(address: string): boolean {
  const { pathname } = new URL(address, location.href);
  const english = (path: string) => path.replace(`${BASE}zh/`, BASE);
  return pathname !== location.pathname && english(pathname) === english(location.pathname);
}

/** Returns the anchor of the section that the reader is in, or the state of a page such as the playground. */
function currentFragment(): string {
  // In a narrow window the switch scrolls away with the page, so the reader has left the section to reach it.
  const isNarrow = matchMedia('(max-width: 959px)').matches;
  if (isNarrow || isAtAnchor() || location.hash.includes('=')) return location.hash;
  const heading = [...document.querySelectorAll('.vp-doc :is(h2, h3, h4)[id]')].findLast(
    (each) => each.getBoundingClientRect().top <= getScrollOffset() + 4,
  );
  return heading ? `#${encodeURI(heading.id)}` : '';
}

/** Shows a section of the page that has just been loaded; without a section, the same scroll position. */
async function resume(fragment: string, top: number): Promise<void> {
  if (fragment !== location.hash) {
    history.replaceState(history.state, '', location.pathname + fragment);
    dispatchEvent(new HashChangeEvent('hashchange'));
  }
  // The router scrolls in the frame after the page is rendered, and this must follow it.
  await nextTick();
  await new Promise(requestAnimationFrame);
  scrollTo(0, anchorPosition() ?? top);
}
