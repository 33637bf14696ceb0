<script setup lang="ts">
import { computed } from 'vue';
import { useText } from '../player/language.ts';
import { HEIGHT, place, placeMessage, translate, WIDTH } from './geometry.ts';
import MapNode from './MapNode.vue';
import MessageMark from './MessageMark.vue';
import type { Cluster } from './state.ts';
import { raftText } from './text.ts';

const KEY = [
  ['request', 'append'],
  ['response', 'append-ack'],
  ['heartbeat', 'heartbeat'],
] as const;

const props = defineProps<{ cluster: Cluster; selected: number }>();
defineEmits<{ select: [node: number]; act: [action: string] }>();
const text = useText(raftText);

const links = computed(() =>
  props.cluster.nodes.flatMap((one, index, nodes) =>
    nodes.slice(index + 1).map((other) => {
      const [a, b] = [place(one.id), place(other.id)];
      return { path: `M${a.x} ${a.y}L${b.x} ${b.y}`, middle: { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 }, isCut: one.separated !== other.separated };
    }),
  ),
);

/** The outline of the nodes that are cut off. */
const island = computed(() =>
  props.cluster.nodes
    .filter((node) => node.separated)
    .map(({ id }) => `${place(id).x} ${place(id).y}`)
    .join('L'),
);

const summary = computed(() =>
  props.cluster.nodes.map((node) => `S${node.id}: ${text.value.roles[node.role]}, ${text.value.term(node.term)}`).join('; '),
);
</script>

<template>
  <div class="map">
    <!-- Clicks here are shortcuts: the buttons below the map and the list of messages do the same. -->
    <svg :viewBox="`0 0 ${WIDTH} ${HEIGHT}`" role="img" :aria-label="summary">
      <path v-if="island" class="island" :d="`M${island}Z`" />
      <g v-for="link in links" :key="link.path" class="link" :class="{ cut: link.isCut }">
        <path :d="link.path" />
        <path v-if="link.isCut" class="break" :d="`M${link.middle.x - 4} ${link.middle.y - 4}l8 8m0-8-8 8`" />
      </g>
      <MapNode v-for="node in cluster.nodes" :key="node.id" :node :selected="node.id === selected" @click="$emit('select', node.id)" />
      <!-- A message moves away before a click ends. A finger acts when it lifts, because a swipe cancels the pointer. -->
      <g
        v-for="message in cluster.messages"
        :key="message.id"
        class="message"
        :class="{ blocked: message.blocked }"
        :style="{ transform: translate(placeMessage(message, cluster.messages)) }"
        @pointerdown.left="$event.pointerType === 'mouse' && $emit('act', `d${message.id}`)"
        @pointerup="$event.pointerType !== 'mouse' && $emit('act', `d${message.id}`)"
      >
        <title>{{ text.drop }}: {{ text.kinds[message.kind] }}</title>
        <circle class="target" r="15" />
        <MessageMark :message />
      </g>
    </svg>
    <span v-if="island" class="pg-badge partition">{{ text.partition }}</span>
    <ul class="key">
      <li>
        <svg viewBox="-10 -10 20 20" aria-hidden="true"><path class="ring" d="M0-7a7 7 0 1 1-7 7" /></svg>
        {{ text.mapKey.timer }}
      </li>
      <li v-for="[name, kind] in KEY" :key="name">
        <svg viewBox="-10 -10 20 20" aria-hidden="true"><MessageMark :message="{ kind, term: 0 }" /></svg>
        {{ text.mapKey[name] }}
      </li>
    </ul>
  </div>
</template>

<style scoped>
.map {
  position: relative;
  display: flex;
  flex: 1;
  flex-direction: column;
  justify-content: center;
  padding: 4px 8px 8px;
  user-select: none;
}

.map > svg {
  width: 100%;
  max-height: 410px;
  overflow: visible;
}

.embedded .map > svg {
  max-height: 320px;
}

.island {
  color: color-mix(in srgb, var(--pg-red) 8%, var(--pg-card));
  fill: currentColor;
  stroke: currentColor;
  stroke-width: 96;
  stroke-linecap: round;
  stroke-linejoin: round;
}

.link {
  stroke: color-mix(in srgb, var(--pg-grey) 26%, transparent);
  stroke-width: 1.5;
}

.cut {
  stroke: color-mix(in srgb, var(--pg-red) 34%, transparent);
  stroke-dasharray: 2 6;
  stroke-linecap: round;
}

.break {
  stroke: var(--pg-red);
  stroke-dasharray: none;
  stroke-width: 2;
}

.message {
  cursor: crosshair;
  transition: transform var(--pg-tick) linear;
}

.blocked {
  opacity: 0.4;
}

.target {
  fill: transparent;
}

.message:hover .target {
  fill: color-mix(in srgb, var(--pg-red) 22%, transparent);
}

.partition {
  --tone: var(--pg-red);

  position: absolute;
  top: 12px;
  left: 14px;
}

.key {
  display: flex;
  flex-wrap: wrap;
  justify-content: center;
  gap: 0 14px;
  margin-top: 6px;
  color: var(--pg-muted);
  font-size: 12px;
}

.key li {
  display: flex;
  align-items: center;
  gap: 4px;
}

.key svg {
  width: 14px;
}

.ring {
  fill: none;
  stroke: var(--pg-grey);
  stroke-width: 2.5;
  stroke-linecap: round;
}
</style>
