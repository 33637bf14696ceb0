<script setup lang="ts">
import { useText } from '../player/language.ts';
import PlayIcon from '../player/PlayIcon.vue';
import { isOn, type Overload, type Switch } from './state.ts';
import SwitchRow from './SwitchRow.vue';
import { resilienceText } from './text.ts';

const props = defineProps<{ overload: Overload }>();
const emit = defineEmits<{ act: [action: string] }>();
const text = useText(resilienceText);
const on = (name: Switch) => isOn(props.overload, name);
const row = (name: Switch) => ({ name, overload: props.overload, onAct: (action: string) => emit('act', action) });
const part = (requests: number) => ({ width: `${(100 * requests) / props.overload.queueMax}%` });
const tone = (isIntervening: boolean) => (isIntervening ? 'intervening' : 'ready');
</script>

<template>
  <div class="call-path">
    <section class="pg-card" :aria-label="text.client">
      <h3>{{ text.client }}<PlayIcon name="next" /></h3>
      <SwitchRow v-bind="row('surge')"><span class="pg-badge">{{ text.calls(overload.callsPerSecond) }}</span></SwitchRow>
      <SwitchRow v-bind="row('retries')"><span class="pg-badge">{{ on('retries') ? text.threeAttempts : text.oneAttempt }}</span></SwitchRow>
      <p class="gauge"><span class="pg-label">{{ text.inFlight }}</span><b>{{ overload.inFlight }}</b></p>
    </section>
    <section class="pg-card" :aria-label="text.policy">
      <h3>{{ text.policy }}<PlayIcon name="next" /></h3>
      <SwitchRow v-bind="row('budget')">
        <span v-if="on('budget')" class="pg-badge" :class="tone(overload.savedRetries <= 1)">{{ text.saved(overload.savedRetries) }}</span>
      </SwitchRow>
      <SwitchRow v-bind="row('breaker')">
        <span v-if="on('breaker')" class="pg-badge" :class="tone(overload.breaker !== 'closed')">{{ text.breaker[overload.breaker] }}</span>
      </SwitchRow>
      <SwitchRow v-bind="row('limit')">
        <span v-if="on('limit')" class="pg-badge" :class="tone(overload.shedding)">{{ text.limit(overload.limit) }}</span>
      </SwitchRow>
    </section>
    <section class="pg-card" :aria-label="text.service">
      <h3>{{ text.service }}</h3>
      <SwitchRow v-bind="row('slow')"><span class="pg-badge">{{ text.work(overload.workMillis) }}</span></SwitchRow>
      <p class="gauge">
        <span class="pg-label">{{ text.queue }}</span>
        <span class="slots backlog">
          <i class="abandoned" :style="part(overload.abandoned)" />
          <i class="awaited" :style="part(overload.queued - overload.abandoned)" />
        </span>
        <b>{{ overload.queued }} / {{ overload.queueMax }}</b>
      </p>
      <p class="gauge">
        <span class="pg-label">{{ text.workers }}</span>
        <span class="slots workers"><i v-for="({ work }, index) in overload.workers" :key="index" :class="work" /></span>
        <b>{{ text.measures.wasted }} {{ overload.columns.at(-1)?.wasted ?? 0 }}/s</b>
      </p>
    </section>
  </div>
</template>

<style scoped>
.call-path {
  display: grid;
  grid-template-columns: subgrid;
  gap: 12px;
}

section {
  display: grid;
  gap: 5px;
  padding: 10px 14px 12px;
}

h3,
.gauge {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: 8px;
}

h3 {
  font-size: 14px;
  font-weight: 650;
}

h3 .pg-icon {
  color: var(--pg-muted);
}

.ready {
  --tone: var(--pg-green);
}

.intervening {
  --tone: var(--pg-orange);
}

.gauge {
  min-height: 34px;
}

.pg-label {
  min-width: 54px;
}

b {
  min-width: 88px;
  font-size: 12px;
  font-variant-numeric: tabular-nums;
  font-weight: 600;
  text-align: right;
}

.slots {
  display: flex;
  flex: 1;
  height: 16px;
}

.backlog,
.workers i {
  flex: 1;
  border-radius: 4px;
  overflow: hidden;
}

.workers {
  gap: 3px;
}

.backlog,
.idle {
  background: var(--pg-line);
}

.awaited {
  background: var(--pg-blue);
}

.abandoned {
  background: var(--pg-red);
}

@container (max-width: 1023px) {
  h3 .pg-icon {
    rotate: 90deg;
  }
}
</style>
