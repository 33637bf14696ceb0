<script setup lang="ts">
import { computed, ref } from 'vue';
import { useText } from './player/language.ts';
import { usePlayer } from './player/player.ts';
import PlaygroundFrame from './player/PlaygroundFrame.vue';
import FaultBar from './transactions/FaultBar.vue';
import ShopColumn from './transactions/ShopColumn.vue';
import type { Comparison, Pattern } from './transactions/state.ts';
import { transactionText } from './transactions/text.ts';

/** The pattern that a story is mainly about. It is highlighted, and comes first on a narrow screen. */
const SUBJECTS: Record<string, Pattern> = {
  'saga-compensation': 'saga',
  'lost-response': 'saga',
  'double-charge': 'saga',
  'tcc-cancel': 'tcc',
  'twopc-in-doubt': 'twopc',
};

const player = usePlayer<Comparison>('transactions', 'saga-compensation', 900);
const text = useText(transactionText);
const comparison = computed(() => player.current()?.state);
const subject = computed(() => SUBJECTS[player.story ?? '']);

/** A chapter has room for one protocol at a time. */
const chosen = ref(SUBJECTS[player.embedded ?? ''] ?? 'saga');
const shops = computed(() => comparison.value?.shops.filter((shop) => !player.embedded || shop.pattern === chosen.value));
</script>

<template>
  <PlaygroundFrame :player :view="text">
    <div v-if="comparison" class="board">
      <div v-if="player.embedded" class="patterns pg-controls">
        <button
          v-for="{ pattern } in comparison.shops"
          :key="pattern"
          class="pg-button"
          :aria-pressed="pattern === chosen"
          @click="chosen = pattern"
        >
          {{ text.patterns[pattern].name }}
        </button>
      </div>
      <FaultBar v-else class="faults" :comparison @act="player.act" />
      <ShopColumn v-for="shop in shops" :key="shop.pattern" :shop :class="{ subject: !player.embedded && shop.pattern === subject }" />
    </div>
  </PlaygroundFrame>
</template>

<style scoped>
.board {
  display: grid;
  grid-template-columns: repeat(3, minmax(0, 1fr));
  gap: 12px;
}

.patterns {
  display: flex;
  gap: 6px;
}

.faults {
  grid-column: 1 / -1;
}

.board .subject {
  border-color: color-mix(in srgb, var(--pg-accent) 60%, var(--pg-line));
  box-shadow: 0 0 0 3px color-mix(in srgb, var(--pg-accent) 12%, transparent);
}

@container (max-width: 1023px) {
  .board {
    grid-template-columns: minmax(0, 1fr);
  }

  .subject {
    order: -1;
  }
}
</style>
