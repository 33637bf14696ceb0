<script setup lang="ts">
import { computed } from 'vue';
import { useText } from '../player/language.ts';
import { HEIGHT, NODE_RADIUS, place, translate } from './geometry.ts';
import { termTone, type RaftNode } from './state.ts';
import { raftText } from './text.ts';

const props = defineProps<{ node: RaftNode; selected: boolean }>();
const text = useText(raftText);
const centre = computed(() => place(props.node.id));
/** Labels stand outside the pentagon, where no message passes. */
const labelY = computed(() => (centre.value.y < HEIGHT / 2 ? -(NODE_RADIUS + 17) : NODE_RADIUS + 27));
</script>

<template>
  <g class="node" :class="node.role" :style="[termTone(node.role === 'down' ? 0 : node.term), { transform: translate(centre) }]">
    <circle class="halo" :class="{ selected }" :r="NODE_RADIUS + 12" />
    <template v-if="node.role !== 'leader' && node.role !== 'down'">
      <circle class="track" :r="NODE_RADIUS + 5.5" />
      <circle class="timer" :r="NODE_RADIUS + 5.5" pathLength="100" :style="{ strokeDashoffset: 100 - node.timer }" />
    </template>
    <circle class="body" :r="node.role === 'leader' ? NODE_RADIUS + 5 : NODE_RADIUS" />
    <path v-if="node.role === 'leader'" class="crown" d="M-9-19l-2-10 6 4 5-7 5 7 6-4-2 10z" />
    <text class="name" y="2">S{{ node.id }}</text>
    <text class="term" y="18">{{ text.term(node.term) }}</text>
    <text class="role" :y="labelY">{{ text.roles[node.role] }}</text>
    <g v-if="node.stalled" class="stalled" :transform="`translate(0 ${-Math.sign(labelY) * (NODE_RADIUS + 4)})`">
      <rect x="-42" y="-9" width="84" height="18" rx="9" />
      <text y="4">{{ text.stalled }}</text>
    </g>
  </g>
</template>

<style scoped>
.node {
  cursor: pointer;
  text-anchor: middle;
}

.halo {
  fill: transparent;
}

.halo.selected,
.node:hover .halo {
  fill: color-mix(in srgb, var(--tone) 16%, transparent);
}

.track,
.timer {
  fill: none;
  stroke-width: 3.5;
}

.track {
  stroke: color-mix(in srgb, var(--tone) 14%, var(--pg-card));
}

.timer {
  stroke: var(--tone);
  stroke-dasharray: 100 100;
  stroke-linecap: round;
  transform: rotate(-90deg);
  transition: stroke-dashoffset var(--pg-tick) linear;
}

.body {
  fill: color-mix(in srgb, var(--tone) 9%, var(--pg-card));
  transition: fill 0.2s;
}

.name {
  fill: var(--vp-c-text-1);
  font-size: 20px;
  font-weight: 700;
}

.term {
  fill: var(--tone);
  font-size: 12px;
  font-weight: 600;
}

.role {
  fill: var(--pg-muted);
  font-size: 14px;
  font-weight: 500;
}

:is(.leader, .candidate, .pre-candidate) .role {
  fill: var(--tone);
  font-weight: 700;
}

:is(.candidate, .pre-candidate) .body {
  fill: color-mix(in srgb, var(--tone) 20%, var(--pg-card));
}

.leader .body {
  fill: var(--tone);
}

.leader :is(.name, .term, .crown) {
  fill: var(--pg-on-fill);
}

.down .body {
  fill: var(--pg-card);
  stroke: var(--pg-red);
  stroke-dasharray: 5 5;
  stroke-width: 1.5;
}

.down .name {
  fill: var(--pg-muted);
  text-decoration: line-through;
}

.down .role {
  fill: var(--pg-red);
  font-weight: 700;
}

.stalled rect {
  fill: var(--pg-red);
}

.stalled text {
  fill: var(--pg-on-fill);
  font-size: 11px;
  font-weight: 600;
}

/* The map is scaled down on a phone. */
@container (max-width: 519px) {
  .role {
    font-size: 17px;
  }

  .term {
    font-size: 14px;
  }
}
</style>
