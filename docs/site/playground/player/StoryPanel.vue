<script setup lang="ts">
import { computed } from 'vue';
import { stageOf, type Frame } from '../engine/frames.ts';
import { useText, type Narration, type Passage } from './language.ts';
import type { Player } from './player.ts';
import PlayIcon from './PlayIcon.vue';
import { playerText } from './text.ts';

const props = defineProps<{
  player: Player<unknown>;
  frame: Frame<unknown>;
  stories: Record<string, Narration>;
  freePlay: Passage;
}>();
const text = useText(playerText);

const story = computed(() => (props.player.story && !props.frame.edited ? props.stories[props.player.story] : undefined));
const stage = computed(() => stageOf(props.frame));

const passage = computed((): Passage => {
  if (story.value) return story.value.stages[stage.value] ?? story.value.intro;
  if (props.player.embedded) return [text.value.tookOver, text.value.leftStory];
  return props.player.story ? [text.value.tookOver, props.freePlay[1]] : props.freePlay;
});

const caption = computed(() => {
  if (!story.value) return text.value.seed(props.frame.seed);
  return stage.value < 0 ? text.value.story : text.value.stage(stage.value + 1, props.frame.stages.length);
});

/** The one button that leads on, whatever the state. */
const next = computed(() => {
  const { player, frame, stories } = props;
  const current = player.story;
  if (!current) {
    return { id: 'seed', label: text.value.newSeed, go: () => player.openFreePlay(Math.ceil(Math.random() * 9999)) };
  }
  if (!story.value) return { id: 'resume', label: text.value.resume, go: () => player.openStory(current) };
  const end = frame.stages.find((each) => each.end > frame.position)?.end;
  if (player.isPreview || (player.embedded && end === undefined)) {
    return { id: 'restart', label: text.value.restart, go: () => player.seek(0) };
  }
  if (end === undefined) {
    const following = Object.keys(stories)[Object.keys(stories).indexOf(current) + 1];
    return following
      ? { id: 'end', label: text.value.nextStory, go: () => player.openStory(following) }
      : { id: 'end', label: text.value.freePlay, go: () => player.openFreePlay(1) };
  }
  if (player.playing) return { id: 'skip', label: text.value.skip, go: () => player.seek(end) };
  const go = () => (matchMedia('(prefers-reduced-motion: reduce)').matches ? player.seek(end) : player.play(end));
  return { id: 'continue', label: frame.position === 0 ? text.value.start : text.value.next, go };
});
</script>

<template>
  <section class="story pg-card">
    <div class="narration" aria-live="polite" aria-atomic="true">
      <h2 :aria-level="player.embedded ? 4 : undefined">{{ passage[0] }}</h2>
      <p>{{ passage[1] }}</p>
    </div>
    <div class="progress">
      <span class="pg-label">{{ caption }}</span>
      <div v-if="story" class="stages">
        <button
          v-for="(each, index) in frame.stages"
          :key="each.id"
          :class="{ reached: index <= stage }"
          :aria-current="index === stage ? 'step' : undefined"
          :aria-label="`${text.stage(index + 1, frame.stages.length)}: ${story.stages[index]?.[0]}`"
          :title="story.stages[index]?.[0]"
          @click="player.seek(each.end)"
        />
      </div>
      <button class="pg-button" :class="{ primary: player.story }" :data-next="next.id" @click="next.go">
        {{ next.label }} <PlayIcon :name="player.story ? 'next' : 'restart'" />
      </button>
    </div>
  </section>
</template>

<style scoped>
.story {
  display: flex;
  gap: 8px 32px;
  min-height: 122px;
  padding: 14px 18px 14px 20px;
  border-color: color-mix(in srgb, var(--pg-accent) 28%, var(--pg-line));
  background: color-mix(in srgb, var(--pg-accent) 6%, var(--pg-card));
}

.narration {
  flex: 1;
}

h2 {
  margin-bottom: 3px;
  font-size: 18px;
  font-weight: 650;
  line-height: 1.4;
}

p {
  font-size: 15.5px;
  line-height: 1.55;
}

.progress {
  display: flex;
  flex: 0 0 176px;
  flex-direction: column;
  justify-content: space-between;
}

.stages {
  display: flex;
  gap: 4px;
}

.stages button {
  flex: 1;
  height: 24px;
}

.stages button::before {
  display: block;
  height: 6px;
  border-radius: 3px;
  background: color-mix(in srgb, var(--pg-accent) 22%, transparent);
  content: '';
}

.stages .reached::before {
  background: var(--pg-accent);
}

.progress .pg-button {
  min-height: 40px;
  font-size: 14px;
}

@container (max-width: 719px) {
  .story {
    flex-direction: column-reverse;
    padding: 12px 14px;
  }

  .progress {
    flex: none;
    flex-direction: row;
    align-items: center;
    gap: 10px;
  }

  .stages {
    flex: 1;
  }

  .pg-label:has(+ .stages) {
    display: none;
  }

  p {
    font-size: 14px;
  }
}
</style>
