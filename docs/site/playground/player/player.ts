import { computed, inject, onBeforeUnmount, onMounted, reactive, ref, shallowRef } from 'vue';
import { startEngine, type Engine } from '../engine/client.ts';
import { stageOf, type Command, type Frame, type LinkError, type View } from '../engine/frames.ts';
import { EMBEDDED_STORY } from './embedding.ts';
import { useStories } from './language.ts';
import { decodable, fragmentOf, readFragment } from './link.ts';

export type Player<State> = ReturnType<typeof usePlayer<State>>;

/**
 * Connects a page to the engine, and keeps the address in step with the run. Within a chapter, it leaves the
 * address alone, and opens at the story's decisive frame.
 *
 * @param firstStory opened when the address names no run
 * @param tickMillis how long a tick is shown at normal speed
 */
export function usePlayer<State>(view: View, firstStory: string, tickMillis: number) {
  const embedded = inject(EMBEDDED_STORY, undefined);
  const stories = useStories();
  const isPreview = ref(false);
  const frame = shallowRef<Frame<State>>();
  const story = ref<string>();
  const linkError = ref<LinkError>();
  const failure = ref<string>();
  const playing = ref(false);
  const speed = ref(1);
  const shownMillis = computed(() => tickMillis / speed.value);
  let engine: Engine<State> | undefined;
  /** Counts starts and stops, so that the loop of an earlier start ends. */
  let playback = 0;
  let stoppedByIdleness = false;
  let ownFragment: string | undefined;
  let seekTarget: number | undefined;

  async function execute(command: Command): Promise<boolean> {
    const reply = await engine?.execute(command);
    if (reply === undefined) return false;
    if ('error' in reply) {
      linkError.value = reply.error;
      return false;
    }
    if (command[0] === 'story') story.value = command[1];
    if (command[0] === 'run') story.value = undefined;
    frame.value = reply;
    isPreview.value = false;
    return true;
  }

  function updateAddress() {
    if (frame.value === undefined || engine === undefined || embedded) return;
    linkError.value = undefined;
    replaceFragment(fragmentOf(frame.value, story.value));
  }

  function replaceFragment(fragment: string) {
    ownFragment = fragment;
    if (location.hash === fragment) return;
    history.replaceState(history.state, '', fragment);
    // The language switch of VitePress keeps the fragment that it last heard of.
    dispatchEvent(new HashChangeEvent('hashchange'));
  }

  function halt() {
    playback++;
    playing.value = false;
    stoppedByIdleness = false;
  }

  async function move(command: Command) {
    halt();
    if (await execute(command)) updateAddress();
  }

  function pause() {
    halt();
    updateAddress();
  }

  /** Plays until a position, by default the end of the story; or until nothing more can happen. */
  async function play(until = endOfStory()) {
    const mine = ++playback;
    playing.value = true;
    while (mine === playback) {
      const shown = new Promise((resolve) => setTimeout(resolve, shownMillis.value));
      const before = frame.value;
      await execute(['advance']);
      const now = frame.value;
      if (mine !== playback || now === undefined) return;
      if (now.idle || now.full || (now.position >= until && !now.edited)) {
        pause();
        stoppedByIdleness = now.idle && (now.edited || story.value === undefined);
        return;
      }
      // Not at every tick, because browsers limit how often the address can change.
      if (before && stageOf(before) !== stageOf(now)) updateAddress();
      await shown;
    }
  }

  function endOfStory() {
    const end = frame.value?.stages.at(-1)?.end ?? 0;
    return end > (frame.value?.position ?? 0) ? end : Infinity;
  }

  async function act(action: string) {
    await execute(['act', action]);
    updateAddress();
    if (stoppedByIdleness && !frame.value?.idle) void play();
  }

  /** Replays up to a position. Of the positions that arrive during a replay, only the last one is used. */
  async function seek(position: number) {
    const isSeeking = seekTarget !== undefined;
    seekTarget = position;
    if (isSeeking) return;
    halt();
    for (let reached; reached !== seekTarget; ) {
      reached = seekTarget;
      await execute(['seek', String(reached)]);
    }
    seekTarget = undefined;
    updateAddress();
  }

  async function openAddress() {
    const wanted = location.hash === ownFragment ? undefined : readFragment(location.hash);
    if (wanted !== undefined) {
      halt();
      replaceFragment(decodable(location.hash));
      linkError.value = Array.isArray(wanted) ? undefined : wanted;
      for (const command of Array.isArray(wanted) ? wanted : []) {
        if (!(await execute(command))) break;
      }
    }
  }

  async function preview(id: string) {
    await execute(['story', id]);
    const stage = frame.value?.stages[(stories.value[id]?.decisive ?? 1) - 1];
    isPreview.value = await execute(['seek', String(stage?.end ?? 0)]);
  }

  onMounted(async () => {
    engine = startEngine(view, (reason) => {
      halt();
      failure.value = reason;
    });
    if (embedded) return preview(embedded);
    addEventListener('hashchange', openAddress);
    await openAddress();
    if (frame.value === undefined) await execute(['story', firstStory]);
  });

  onBeforeUnmount(() => {
    halt();
    removeEventListener('hashchange', openAddress);
    engine?.stop();
    engine = undefined;
  });

  return reactive({
    view,
    embedded,
    isPreview,
    current: () => frame.value,
    story,
    linkError,
    failure,
    playing,
    speed,
    shownMillis,
    play,
    pause,
    act,
    seek,
    setSpeed: (factor: number) => (speed.value = factor),
    step: () => move(['step']),
    back: () => move(['back']),
    openStory: (id: string) => move(['story', id]),
    openFreePlay: (seed: number) => move(['run', String(seed), '']),
  });
}
