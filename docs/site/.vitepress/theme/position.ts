import { getScrollOffset, useRouter } from 'vitepress';
import { nextTick, onMounted } from 'vue';
import { BASE } from '../../common/addresses.ts';

/** A reading position that survives changes of the page's height: a block of the text, and its distance from the top. */
type Place = [block: number, top: number];

const KEY = 'quorate-place';

/** Keeps the reader's position in a page while its content loads, in the history, and across a switch of the language. */
export function useReadingPosition(): void {
  const router = useRouter();
  onMounted(() => {
    history.scrollRestoration = 'manual';
    const hold = watchHeight();
    /** Where the reader has left each address. */
    const places = new Map<string, Place>();
    let address = location.href;
    let carried: { fragment: string; top: number } | undefined;
    let returning: Place | undefined;

    function leave() {
      places.set(address, currentPlace());
      address = location.href;
    }

    async function arrive(place?: Place) {
      if (!place) return hold(anchorPosition);
      await afterRouterScroll();
      scrollTo(0, placePosition(place));
      hold(() => placePosition(place));
    }

    router.onBeforeRouteChange = (to) => {
      leave();
      carried = isTwin(to) ? { fragment: currentFragment(), top: scrollY } : undefined;
    };
    router.onAfterRouteChange = async () => {
      address = location.href;
      if (carried) await resume(carried.fragment, carried.top);
      const place = returning;
      carried = returning = undefined;
      await arrive(place);
    };
    addEventListener('popstate', ({ state }) => {
      if (state === null) return; // A fragment that was typed, for which hashchange follows.
      leave();
      returning = places.get(address);
    });
    addEventListener('hashchange', ({ isTrusted }) => {
      if (address === location.href) return;
      leave();
      // The browser has scrolled the heading under the top bar.
      if (isTrusted) scrollTo(0, anchorPosition() ?? scrollY);
      hold(anchorPosition);
    });
    addEventListener('pagehide', () => storePlace(currentPlace()));
    void arrive(storedPlace());
  });
}

/**
 * Players, diagrams and images get their height after the router has scrolled, and that height depends on the window,
 * the language and the fonts. So this scrolls to a target again after each change of the page's height, until the
 * reader moves on. Returns the function that sets the target after a navigation.
 */
function watchHeight(): (position: () => number | undefined) => void {
  const app = document.getElementById('app') ?? document.body;
  let target: () => number | undefined = anchorPosition;
  let isHeld = false;
  let height = 0;
  let placed = NaN;
  new ResizeObserver(() => {
    height = app.offsetHeight;
    const position = isHeld ? target() : undefined;
    if (position !== undefined) scrollTo(0, (placed = position));
  }).observe(app);
  addEventListener('scroll', () => {
    // The target can move without the reader: while a change of the height is pending, or after this has scrolled.
    if (app.offsetHeight === height && !(isHeld && Math.abs(scrollY - placed) < 2)) isHeld = isAt(target());
  });
  // What the reader unfolds above the target must push it down.
  for (const input of ['pointerdown', 'keydown']) addEventListener(input, () => (isHeld = false), { capture: true });
  return (position) => {
    target = position;
    isHeld = true;
  };
}

const blocks = () => [...document.querySelectorAll('.vp-doc > div > *')];

/** Takes the first block that begins in the window, because the one before it may be a player that is yet to grow. */
function currentPlace(): Place {
  const tops = blocks().map((block) => block.getBoundingClientRect().top);
  const index = tops.findIndex((top) => top > 0);
  return [index, tops[index] ?? -scrollY];
}

function placePosition([index, top]: Place): number {
  const block = blocks()[index];
  return withinPage((block ? scrollY + block.getBoundingClientRect().top : 0) - top);
}

/** Saves the place for a reload, or a return from another site. */
function storePlace(place: Place): void {
  try {
    sessionStorage.setItem(KEY, JSON.stringify({ [location.href]: place }));
  } catch {
    // Storage is unavailable: the page opens at its anchor.
  }
}

function storedPlace(): Place | undefined {
  const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  try {
    return navigation?.type === 'navigate' ? undefined : JSON.parse(sessionStorage.getItem(KEY) ?? '{}')[location.href];
  } catch {
    return undefined;
  }
}

function withinPage(top: number): number {
  const { scrollHeight, clientHeight } = document.documentElement;
  return Math.max(0, Math.min(top, scrollHeight - clientHeight));
}

/** Returns the scroll position at which the router shows the heading that the address names, if it names one. */
function anchorPosition(): number | undefined {
  const heading = [...document.querySelectorAll('.vp-doc [id]')].find(({ id }) => `#${encodeURI(id)}` === location.hash);
  if (!heading) return undefined;
  const top = scrollY + heading.getBoundingClientRect().top + parseInt(getComputedStyle(heading).paddingTop);
  return withinPage(top - getScrollOffset());
}

const isAt = (position = Infinity) => Math.abs(position - scrollY) < 2;

function isTwin(address: string): boolean {
  const { pathname } = new URL(address, location.href);
  const english = (path: string) => path.replace(`${BASE}zh/`, BASE);
  return pathname !== location.pathname && english(pathname) === english(location.pathname);
}

/** Returns the anchor of the section that the reader is in, or the state of a page such as the playground. */
function currentFragment(): string {
  if (isAt(anchorPosition()) || location.hash.includes('=')) return location.hash;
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
  await afterRouterScroll();
  scrollTo(0, anchorPosition() ?? top);
}

/** The router scrolls in the frame after the page is rendered. */
async function afterRouterScroll(): Promise<void> {
  await nextTick();
  await new Promise(requestAnimationFrame);
}
