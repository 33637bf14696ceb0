import { computed, onMounted, reactive } from 'vue';
import { prerequisites } from '../../../common/catalog.ts';
import { useBook } from '../book.ts';

const KEY = 'quorate-progress';

/** The read concepts, the checklist's ticks, and the chosen path: its id, or else the concept that is the goal. */
const state = reactive({ read: [] as string[], ticked: [] as string[], path: '', goal: '' });

function load(): void {
  try {
    const { read, ticked = [], path = '', goal = '' } = JSON.parse(localStorage.getItem(KEY) ?? '{}');
    if ([read, ticked].every(Array.isArray)) Object.assign(state, { read, ticked, path, goal });
  } catch {
    // Storage is unavailable or holds something else: progress lasts for this visit.
  }
}

/** Applies a change to the stored progress, which another tab may have changed since this one loaded it. */
function update(change: () => Partial<typeof state>): void {
  load();
  Object.assign(state, change());
  try {
    localStorage.setItem(KEY, JSON.stringify(state));
  } catch {
    // Storage is unavailable or full: progress lasts for this visit.
  }
}

function toggle(list: 'read' | 'ticked', id: string): void {
  const added = state[list].includes(id) ? [] : [id];
  update(() => ({ [list]: [...state[list].filter((other) => other !== id), ...added] }));
}

/** The reader's progress. It is the same in both languages and in all tabs, and is loaded after hydration. */
export function useProgress() {
  const { catalog, conceptsOf } = useBook();
  onMounted(() => {
    load();
    addEventListener('storage', load);
  });
  return {
    state,
    isRead: (id: string) => state.read.includes(id),
    isTicked: (item: string) => state.ticked.includes(item),
    /** The concepts of the chosen path; empty until the reader chooses one. */
    steps: computed(() =>
      state.goal
        ? prerequisites(catalog.value.concepts, state.goal)
        : conceptsOf(catalog.value.paths.find(({ id }) => id === state.path)?.concepts ?? []),
    ),
    toggle: (id: string) => toggle('read', id),
    toggleTick: (item: string) => toggle('ticked', item),
    forget: (ids: string[]) => update(() => ({ read: state.read.filter((id) => !ids.includes(id)) })),
    choosePath: (path: string) => update(() => ({ path, goal: '' })),
    chooseGoal: (goal: string) => update(() => ({ path: '', goal })),
  };
}
