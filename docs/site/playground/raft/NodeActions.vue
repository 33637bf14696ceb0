<script setup lang="ts">
import { computed } from 'vue';
import { useText } from '../player/language.ts';
import PlayIcon from '../player/PlayIcon.vue';
import type { RaftNode } from './state.ts';
import { raftText } from './text.ts';

const props = defineProps<{ nodes: RaftNode[]; node: RaftNode }>();
const emit = defineEmits<{ select: [node: number]; act: [action: string] }>();
const text = useText(raftText);
const isDown = computed(() => props.node.role === 'down');
const isPartitioned = computed(() => props.nodes.some((each) => each.separated));

const act = (letter: string) => emit('act', `${letter}${props.node.id}`);

/** Moves the node to the other side of the partition. With all nodes on one side, there is none. */
function toggleSide() {
  const ids = props.nodes.filter((each) => each.separated !== (each.id === props.node.id)).map((each) => each.id);
  emit('act', ids.length % props.nodes.length === 0 ? 'h' : `p${ids.join('')}`);
}
</script>

<template>
  <div class="actions">
    <div class="row">
      <div class="nodes" role="group" :aria-label="text.node">
        <button v-for="{ id } in nodes" :key="id" class="pg-button" :aria-pressed="id === node.id" @click="emit('select', id)">
          S{{ id }}
        </button>
      </div>
      <button class="pg-button" :aria-disabled="!isPartitioned" @click="isPartitioned && emit('act', 'h')">
        <PlayIcon name="heal" />{{ text.heal }}
      </button>
    </div>
    <div class="row faults" role="group" :aria-label="text.actions(node.id)">
      <button class="pg-button" :aria-disabled="isDown" @click="isDown || act('w')"><PlayIcon name="write" />{{ text.write }}</button>
      <button class="pg-button" :class="{ fault: !isDown }" @click="act(isDown ? 'r' : 'c')">
        <PlayIcon :name="isDown ? 'restart' : 'crash'" />{{ isDown ? text.restart : text.crash }}
      </button>
      <button class="pg-button fault" :aria-pressed="node.separated" @click="toggleSide"><PlayIcon name="cut" />{{ text.cutOff }}</button>
      <button class="pg-button fault" :aria-pressed="node.stalled" @click="act('f')"><PlayIcon name="disk" />{{ text.stall }}</button>
      <button class="pg-button fault" :aria-disabled="isDown || node.role === 'leader'" @click="act('e')">
        <PlayIcon name="timer" />{{ text.timeOut }}
      </button>
    </div>
  </div>
</template>

<style scoped>
.actions {
  display: grid;
  gap: 6px;
  padding: 10px 12px;
  border-top: 1px solid var(--pg-line);
  border-radius: 0 0 13px 13px;
  background: var(--pg-well);
}

.row {
  display: flex;
  flex-wrap: wrap;
  gap: 6px;
}

.row > * {
  flex: auto;
}

.nodes {
  display: flex;
  flex-grow: 5;
}

.nodes .pg-button {
  flex: 1;
  padding: 0;
}

.nodes .pg-button:not(:first-child) {
  margin-left: -1px;
  border-start-start-radius: 0;
  border-end-start-radius: 0;
}

.nodes .pg-button:not(:last-child) {
  border-start-end-radius: 0;
  border-end-end-radius: 0;
}

@container (max-width: 519px) or (960px <= width < 1140px) {
  .faults > * {
    flex-basis: 30%;
  }
}
</style>
