<script setup lang="ts">
import { computed } from 'vue';
import { useText } from '../player/language.ts';
import PlayIcon from '../player/PlayIcon.vue';
import CallWire from './CallWire.vue';
import ParticipantCard from './ParticipantCard.vue';
import RecordList from './RecordList.vue';
import { isWrong, tone, type Shop, type Status } from './state.ts';
import { transactionText } from './text.ts';

const STATUS_COLOURS: Record<Status, string> = {
  ready: 'grey',
  down: 'red',
  undecided: 'blue',
  forward: 'blue',
  backward: 'orange',
  done: 'green',
  undone: 'orange',
  'presumed-abort': 'orange',
  'needs-operator': 'red',
};

const props = defineProps<{ shop: Shop }>();
const text = useText(transactionText);
const words = computed(() => text.value.patterns[props.shop.pattern]);
const isConsistent = computed(() => !props.shop.participants.some(isWrong));
const status = computed(() => {
  const { status } = props.shop;
  return status === 'forward' || status === 'backward' || status === 'undone' ? words.value[status] : text.value.statuses[status];
});
</script>

<template>
  <section class="shop pg-card" :aria-label="words.name">
    <header>
      <h2>{{ words.name }}</h2>
      <p>{{ words.idea }}</p>
    </header>
    <div class="system">
      <div class="coordinator" :class="shop.status" :style="tone(STATUS_COLOURS[shop.status])">
        <b>{{ text.coordinator }}</b>
        <small>{{ text.epoch(shop.epoch) }}</small>
        <span class="status"><PlayIcon v-if="shop.status === 'down'" name="crash" />{{ status }}</span>
      </div>
      <div v-for="participant in shop.participants" :key="participant.service">
        <CallWire :pattern="shop.pattern" :call="shop.messages.findLast((each) => each.service === participant.service)" />
        <ParticipantCard :shop :participant />
      </div>
    </div>
    <p class="verdict" :style="tone(isConsistent ? 'green' : 'red')">
      <template v-if="shop.ended">
        <PlayIcon :name="isConsistent ? 'check' : 'warning'" />{{ isConsistent ? text.consistent : text.inconsistent }}
      </template>
    </p>
    <RecordList :shop />
  </section>
</template>

<style scoped>
.shop {
  display: flex;
  flex-direction: column;
}

header {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 10px;
  padding: 12px 14px 10px;
}

h2 {
  font-size: 16px;
  font-weight: 700;
}

header p,
small {
  color: var(--pg-muted);
  font-size: 12px;
}

.system {
  display: grid;
  grid-template-columns: repeat(3, minmax(0, 1fr));
  column-gap: 8px;
  padding: 0 12px;
}

.coordinator {
  display: flex;
  grid-column: span 3;
  align-items: center;
  gap: 8px;
  height: 46px;
  padding: 0 10px 0 14px;
  border: 1.5px solid color-mix(in srgb, var(--tone) 55%, var(--pg-card));
  border-radius: 11px;
  background: color-mix(in srgb, var(--tone) 7%, var(--pg-card));
}

.down {
  border: 1.5px dashed var(--tone);
}

.status {
  display: flex;
  align-items: center;
  gap: 4px;
  margin-left: auto;
  padding: 3px 10px;
  border-radius: 7px;
  background: var(--tone);
  color: var(--pg-on-fill);
  font-size: 13px;
  font-weight: 650;
}

.verdict {
  display: flex;
  align-items: center;
  justify-content: center;
  gap: 6px;
  height: 34px;
  color: var(--tone);
  font-size: 13px;
  font-weight: 600;
}

@container (max-width: 1365px) {
  header {
    flex-direction: column;
  }
}
</style>
