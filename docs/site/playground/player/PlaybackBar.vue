<script setup lang="ts">
import { ref } from 'vue';
import type { Frame } from '../engine/frames.ts';
import { useText } from './language.ts';
import { fragmentOf } from './link.ts';
import type { Player } from './player.ts';
import PlayIcon from './PlayIcon.vue';
import { playerText } from './text.ts';

const SPEEDS = [0.5, 1, 2, 4];
const NOTICE_MILLIS = 2500;

const props = defineProps<{ player: Player<unknown>; frame: Frame<{ millis: number }> }>();
const text = useText(playerText);
const copyState = ref<'copy' | 'copied' | 'copyFailed'>('copy');

async function copyLink() {
  const fragment = fragmentOf(props.frame, props.player.story);
  try {
    await navigator.clipboard.writeText(new URL(fragment, location.href).href);
    copyState.value = 'copied';
  } catch {
    // The clipboard needs a secure context and a permission.
    location.hash = fragment;
    copyState.value = 'copyFailed';
  }
  setTimeout(() => (copyState.value = 'copy'), NOTICE_MILLIS);
}

const nextSpeed = () => SPEEDS[(SPEEDS.indexOf(props.player.speed) + 1) % SPEEDS.length] ?? 1;
</script>

<template>
  <div class="playback" role="group" :aria-label="text.controls">
    <button class="pg-button icon" :aria-label="text.rewind" :title="text.rewind" @click="player.seek(0)">
      <PlayIcon name="rewind" />
    </button>
    <button class="pg-button" :aria-label="text.back" :aria-disabled="frame.position === 0" @click="player.back()">
      <PlayIcon name="back" /><span class="wide">{{ text.back }}</span>
    </button>
    <button
      class="pg-button play"
      :aria-label="player.playing ? text.pause : text.play"
      :aria-disabled="frame.idle"
      @click="player.playing ? player.pause() : player.play()"
    >
      <PlayIcon :name="player.playing ? 'pause' : 'play'" />
      <span class="wide">{{ player.playing ? text.pause : text.play }}</span>
    </button>
    <button class="pg-button" :aria-label="text.step" :aria-disabled="frame.idle" @click="player.step()">
      <span class="wide">{{ text.step }}</span><PlayIcon name="step" />
    </button>
    <input
      type="range"
      :max="frame.length"
      :value="frame.position"
      :style="{ '--played': frame.position / Math.max(1, frame.length) }"
      :aria-label="text.timeline"
      :aria-valuetext="`${frame.state.millis} ms`"
      @input="player.seek(($event.target as HTMLInputElement).valueAsNumber)"
    />
    <span class="time wide">{{ frame.state.millis }} ms</span>
    <button
      class="pg-button speed"
      :aria-label="`${text.speed} ${player.speed}×`"
      :title="text.speed"
      @click="player.setSpeed(nextSpeed())"
    >
      {{ player.speed }}×
    </button>
    <button v-if="!player.embedded" class="pg-button" :aria-label="text[copyState]" aria-live="polite" @click="copyLink">
      <PlayIcon :name="copyState === 'copied' ? 'check' : 'link'" /><span class="wide">{{ text[copyState] }}</span>
    </button>
  </div>
</template>

<style scoped>
.playback {
  display: flex;
  align-items: center;
  gap: 6px;
}

.icon {
  padding: 0;
}

.play {
  min-width: 84px;
}

.play .pg-icon {
  color: var(--pg-accent);
}

input {
  flex: 1;
  min-width: 0;
  height: 28px;
  margin: 0 8px;
  border-radius: 6px;
  background: linear-gradient(90deg, var(--pg-accent) calc(8px + var(--played) * (100% - 16px)), var(--pg-line) 0) center / 100% 4px no-repeat;
  appearance: none;
  cursor: pointer;
}

input::-webkit-slider-thumb {
  width: 16px;
  height: 16px;
  border-radius: 50%;
  background: var(--pg-accent);
  appearance: none;
}

input::-moz-range-thumb {
  border: 0;
  border-radius: 50%;
  background: var(--pg-accent);
}

.time {
  min-width: 9ch;
  margin-right: 6px;
  color: var(--pg-muted);
  font-family: var(--vp-font-family-mono);
  font-size: 13px;
  text-align: right;
}

.speed {
  width: 46px;
  padding: 0;
}

@container (max-width: 719px) {
  .playback {
    position: sticky;
    bottom: 8px;
    z-index: 2;
    order: 1;
    gap: 4px;
    padding: 6px;
    border: 1px solid var(--pg-line);
    border-radius: 14px;
    background: var(--pg-card);
    box-shadow: 0 4px 20px rgb(0 0 0 / 18%);
  }

  .playback .pg-button {
    width: 40px;
    min-width: 40px;
    padding: 0;
  }

  input {
    margin: 0 2px;
  }

  .wide {
    display: none;
  }
}
</style>
