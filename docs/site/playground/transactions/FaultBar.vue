<script setup lang="ts">
import { computed } from 'vue';
import { useText } from '../player/language.ts';
import PlayIcon from '../player/PlayIcon.vue';
import type { Comparison } from './state.ts';
import { transactionText } from './text.ts';

const SWITCHES = [
  { label: 'refuse', flag: 'refuses', action: 'n' },
  { label: 'lose', flag: 'losesNextResponse', action: 'l' },
] as const;

const props = defineProps<{ comparison: Comparison }>();
defineEmits<{ act: [action: string] }>();
const text = useText(transactionText);
const isDown = computed(() => props.comparison.shops.some((shop) => shop.status === 'down'));
const services = computed(() => props.comparison.shops[0]?.participants.map((each) => each.service) ?? []);

const isOn = (flag: (typeof SWITCHES)[number]['flag'], index: number) =>
  props.comparison.shops.some((shop) => shop.participants[index]?.[flag]);
</script>

<template>
  <section class="faults pg-card" :aria-label="text.faults">
    <div v-for="{ label, flag, action } in SWITCHES" :key="action" class="group" role="group" :aria-label="text[label]">
      <span class="pg-label">{{ text[label] }}</span>
      <button
        v-for="(service, index) in services"
        :key="service"
        class="pg-button fault"
        :aria-pressed="isOn(flag, index)"
        @click="$emit('act', `${action}${index + 1}`)"
      >
        {{ text.services[service] }}
      </button>
    </div>
    <div class="group">
      <button class="pg-button" role="switch" :aria-checked="comparison.idempotent" :aria-label="text.idempotency" @click="$emit('act', 'i')">
        <i class="switch" />{{ comparison.idempotent ? text.on : text.off }}
      </button>
      <button class="pg-button" :class="isDown ? 'primary' : 'fault'" @click="$emit('act', isDown ? 'r' : 'c')">
        <PlayIcon :name="isDown ? 'restart' : 'crash'" />{{ isDown ? text.restart : text.crash }}
      </button>
    </div>
  </section>
</template>

<style scoped>
.faults {
  display: flex;
  flex-wrap: wrap;
  gap: 8px 24px;
  padding: 8px 10px 8px 16px;
  background: var(--vp-c-bg-soft);
}

.group {
  display: flex;
  align-items: center;
  gap: 6px;
}

.pg-label {
  margin-right: 4px;
}

.switch {
  width: 26px;
  height: 16px;
  padding: 2px;
  border-radius: 8px;
  background: var(--pg-red);
}

.switch::before {
  display: block;
  width: 12px;
  height: 12px;
  border-radius: 50%;
  background: var(--pg-on-fill);
  content: '';
  transition: transform 0.15s;
}

[aria-checked='true'] .switch {
  background: var(--pg-green);
}

[aria-checked='true'] .switch::before {
  transform: translateX(10px);
}

[aria-checked='false'] {
  border-color: var(--pg-red);
  color: var(--pg-red);
}

@container (min-width: 1280px) {
  .group:last-child {
    margin-left: auto;
  }
}

@container (max-width: 719px) {
  .faults {
    padding: 10px;
  }

  .group {
    flex: 1 0 100%;
    flex-wrap: wrap;
  }

  .pg-label {
    flex: 1 0 100%;
  }

  .pg-button {
    flex: auto;
  }
}
</style>
