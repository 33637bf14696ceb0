<script setup lang="ts">
import { useText } from '../player/language.ts';
import PlayIcon from '../player/PlayIcon.vue';
import { tone, type LogRecord, type Shop } from './state.ts';
import { transactionText } from './text.ts';

const props = defineProps<{ shop: Shop }>();
const text = useText(transactionText);

function describe({ kind, service, phase, answer, forward, done }: LogRecord): string {
  const words = text.value.patterns[props.shop.pattern];
  if (kind === 'begin') return text.value.begun;
  if (kind === 'end') return done ? text.value.statuses.done : words.undone;
  if (kind === 'decide') return text.value.decision(words.phases[forward ? 'confirm' : 'cancel']);
  if (!service || !phase || !answer) return '';
  return text.value.stepRecord(text.value.services[service], words.phases[phase], text.value.answers[answer]);
}

function colour({ kind, forward, done, answer }: LogRecord): string {
  if (kind === 'decide' || kind === 'end') return forward || done ? 'green' : 'orange';
  if (kind === 'begin') return 'blue';
  return answer === 'ok' ? 'grey' : 'red';
}
</script>

<template>
  <div class="log">
    <header>
      <h3 class="pg-label">{{ text.log }}</h3>
      <span>{{ text.cost(shop.calls, shop.fsyncs) }}</span>
    </header>
    <ol>
      <li v-for="record in shop.records" :key="record.seq" :class="{ volatile: !record.durable }" :style="tone(colour(record))">
        <span class="seq">{{ record.seq }}</span>
        <code :title="`${record.bytes} B`">{{ record.kind.toUpperCase() }}</code>
        <span class="what">{{ describe(record) }}</span>
        <span class="disk">
          <PlayIcon v-if="record.forced" name="disk" />
          {{ record.forced ? text.forced : record.durable ? text.durable : text.volatile }}
        </span>
      </li>
    </ol>
    <p v-if="shop.records.length === 0">{{ text.emptyLog }}</p>
  </div>
</template>

<style scoped>
.log {
  flex: 1;
  padding: 8px 12px 12px;
  border-top: 1px solid var(--pg-line);
  border-radius: 0 0 13px 13px;
  background: var(--pg-well);
}

header {
  display: flex;
  align-items: baseline;
  justify-content: space-between;
  margin-bottom: 4px;
}

header span,
p,
.seq,
.disk {
  color: var(--pg-muted);
  font-size: 12px;
}

li {
  display: flex;
  align-items: center;
  gap: 8px;
  min-height: 26px;
  margin-top: 3px;
  padding: 0 8px;
  border: 1px solid var(--pg-line);
  border-radius: 7px;
  background: var(--pg-card);
  font-size: 12.5px;
  animation: append 0.3s ease-out;
}

.volatile {
  border: 1px dashed color-mix(in srgb, var(--pg-grey) 60%, transparent);
  background: none;
}

.seq,
code {
  font-family: var(--vp-font-family-mono);
}

code {
  flex: 0 0 6.5ch;
  color: var(--tone);
  font-size: 11.5px;
  font-weight: 700;
}

.what {
  flex: 1;
}

.disk {
  display: flex;
  align-items: center;
  gap: 3px;
  font-size: 11px;
  white-space: nowrap;
}

@container (min-width: 1024px) {
  .log {
    min-height: 196px;
  }
}

@keyframes append {
  from {
    transform: translateY(-8px);
  }
}
</style>
