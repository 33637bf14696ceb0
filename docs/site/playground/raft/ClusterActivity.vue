<script setup lang="ts">
import { useTemplateRef } from 'vue';
import { useText } from '../player/language.ts';
import PlayIcon from '../player/PlayIcon.vue';
import MessageMark from './MessageMark.vue';
import type { Cluster, Fate } from './state.ts';
import { raftText } from './text.ts';

const FATE_COLOURS: Record<Fate, string> = { pending: 'orange', committed: 'green', lost: 'red', refused: 'grey' };

defineProps<{ cluster: Cluster }>();
const emit = defineEmits<{ act: [action: string] }>();
const text = useText(raftText);
const messageList = useTemplateRef('messages');

function drop(id: number) {
  // The button is about to disappear, and the focus would go with it.
  messageList.value?.focus({ preventScroll: true });
  emit('act', `d${id}`);
}
</script>

<template>
  <div class="activity">
    <section class="pg-card">
      <h2>{{ text.writes }}</h2>
      <ul class="writes">
        <li v-for="write in cluster.writes.toReversed()" :key="write.value">
          <b>{{ write.value }}</b>
          <span class="grow muted">→ S{{ write.node }}</span>
          <span class="pg-badge" :style="{ '--tone': `var(--pg-${FATE_COLOURS[write.fate]})` }">{{ text.fates[write.fate] }}</span>
        </li>
        <li v-if="cluster.writes.length === 0" class="muted">{{ text.noneYet }}</li>
      </ul>
    </section>
    <section class="pg-card">
      <h2>{{ text.messages }} <span class="muted">{{ cluster.messages.length || '' }}</span></h2>
      <ul ref="messages" class="messages" tabindex="0" :aria-label="text.messages">
        <li v-for="message in cluster.messages" :key="message.id">
          <svg viewBox="-11 -11 22 22" aria-hidden="true"><MessageMark :message /></svg>
          <span class="muted">S{{ message.from }}→S{{ message.to }}</span>
          <span class="grow">{{ text.kinds[message.kind] }}</span>
          <button
            :aria-label="`${text.drop}: ${text.kinds[message.kind]} S${message.from}→S${message.to}`"
            :title="text.drop"
            @click="drop(message.id)"
          >
            <PlayIcon name="cross" />
          </button>
        </li>
        <li v-if="cluster.messages.length === 0" class="muted">{{ text.noMessages }}</li>
      </ul>
    </section>
    <section class="pg-card">
      <h2>{{ text.events }}</h2>
      <ol>
        <li v-for="event in cluster.events" :key="event.id">
          <span class="muted time">{{ event.millis }}</span>
          <span class="grow" :title="text.event(event)">{{ text.event(event) }}</span>
        </li>
        <li v-if="cluster.events.length === 0" class="muted">{{ text.noneYet }}</li>
      </ol>
    </section>
  </div>
</template>

<style scoped>
.activity {
  display: grid;
  grid-template-columns: minmax(208px, 3fr) minmax(0, 4fr) minmax(0, 5fr);
  gap: 12px;
}

section {
  padding: 12px 14px 8px;
}

h2 {
  margin-bottom: 6px;
  font-size: 14px;
  font-weight: 650;
}

ul,
ol {
  height: 156px;
  font-size: 13px;
}

.messages {
  margin-right: -8px;
  overflow-y: auto;
  scrollbar-width: thin;
}

li {
  display: flex;
  align-items: center;
  gap: 6px;
  height: 26px;
  white-space: nowrap;
}

li > svg {
  flex: none;
  width: 16px;
}

.grow {
  flex: 1;
  overflow: hidden;
  text-overflow: ellipsis;
}

.muted {
  color: var(--pg-muted);
  font-weight: 400;
}

.time {
  min-width: 4ch;
  font-family: var(--vp-font-family-mono);
  font-size: 11px;
  text-align: right;
}

ol li:first-child {
  font-weight: 600;
}

button {
  display: grid;
  place-items: center;
  width: 26px;
  height: 26px;
  border-radius: 6px;
  color: var(--pg-red);
}

button:hover {
  background: color-mix(in srgb, var(--pg-red) 14%, transparent);
}

@container (max-width: 719px) {
  .activity {
    display: flex;
    flex-direction: column;
  }

  .writes {
    height: auto;
  }
}
</style>
