<script setup lang="ts">
import { computed } from 'vue';
import { useText } from './player/language.ts';
import { usePlayer } from './player/player.ts';
import PlaygroundFrame from './player/PlaygroundFrame.vue';
import CallPath from './resilience/CallPath.vue';
import { CHARTS } from './resilience/charts.ts';
import type { Overload } from './resilience/state.ts';
import { resilienceText } from './resilience/text.ts';
import TimeChart from './resilience/TimeChart.vue';

const player = usePlayer<Overload>('resilience', 'retry-storm', 100);
const text = useText(resilienceText);
const overload = computed(() => player.current()?.state);
</script>

<template>
  <PlaygroundFrame :player :view="text">
    <div v-if="overload" class="board">
      <CallPath class="path pg-controls" :overload @act="player.act" />
      <TimeChart v-for="chart in CHARTS" :key="chart.id" :class="chart.id" :chart :overload />
    </div>
  </PlaygroundFrame>
</template>

<style scoped>
.board {
  display: grid;
  grid-template-columns: repeat(3, minmax(0, 1fr));
  gap: 12px;
}

.path {
  grid-column: 1 / -1;
}

.embedded .path {
  order: 1;
}

@container (max-width: 1023px) {
  .board {
    grid-template-columns: minmax(0, 1fr);
  }

  /* Between the narration and the switches, so that it is visible with either. */
  .results {
    order: -1;
  }
}
</style>
