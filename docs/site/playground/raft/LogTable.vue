<script setup lang="ts">
import { computed } from 'vue';
import { useText } from '../player/language.ts';
import { termTone, type Cluster } from './state.ts';
import { raftText } from './text.ts';

const props = defineProps<{ cluster: Cluster }>();
const text = useText(raftText);
const indexes = computed(() => {
  const { firstIndex, lastIndex } = props.cluster;
  return Array.from({ length: lastIndex - firstIndex + 1 }, (_, offset) => firstIndex + offset);
});
const rows = computed(() => props.cluster.nodes.map((node) => ({ node, cells: indexes.value.map((_, offset) => node.log[offset]) })));
</script>

<template>
  <section class="logs pg-card">
    <header>
      <h2>{{ text.logs }}</h2>
      <ul>
        <li v-for="(name, state) in text.states" :key="state"><i class="entry" :class="state" />{{ name }}</li>
        <li>∅ {{ text.noOp }}</li>
        <li>{{ text.colourKey }}</li>
      </ul>
    </header>
    <table>
      <thead>
        <tr>
          <th scope="col" class="who">{{ text.index }}</th>
          <th v-for="index in indexes" :key="index" scope="col">{{ index }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ node, cells } in rows" :key="node.id">
          <th scope="row" class="who" :class="node.role" :style="termTone(node.term)">
            <b>S{{ node.id }}</b> <span>{{ text.roles[node.role] }}</span>
          </th>
          <td v-for="(entry, offset) in cells" :key="offset">
            <div
              v-if="entry"
              :key="`${entry.index}/${entry.term}`"
              class="entry"
              :class="entry.state"
              :style="termTone(entry.term)"
              role="img"
              :aria-label="`${entry.value || text.noOp}, ${text.term(entry.term)}, ${text.states[entry.state]}`"
            >
              <b>{{ entry.value || '∅' }}</b>
              <small>{{ text.term(entry.term) }}</small>
              <small class="short">T{{ entry.term }}</small>
            </div>
            <div v-else class="empty" />
          </td>
        </tr>
      </tbody>
    </table>
  </section>
</template>

<style scoped>
.logs {
  display: flex;
  flex-direction: column;
  padding: 12px 12px 10px;
}

header,
ul,
li {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 2px 5px;
}

header {
  justify-content: space-between;
  padding: 0 4px;
}

h2 {
  font-size: 14px;
  font-weight: 650;
}

ul {
  column-gap: 14px;
  color: var(--pg-muted);
  font-size: 12px;
}

table {
  flex: 1;
  width: 100%;
  border-spacing: 4px;
  border-collapse: separate;
  table-layout: fixed;
}

td {
  padding: 0;
}

th {
  color: var(--pg-muted);
  font-size: 12px;
  font-weight: 500;
}

.who {
  width: 122px;
  text-align: left;
  white-space: nowrap;
}

.who b {
  margin-right: 4px;
  color: var(--vp-c-text-1);
  font-size: 15px;
}

.who.leader * {
  color: var(--tone);
  font-weight: 700;
}

.who.down * {
  color: var(--pg-red);
}

.entry,
.empty {
  height: 44px;
  border-radius: 8px;
}

.empty {
  background: var(--pg-well);
}

.entry {
  --tone: var(--pg-grey);

  display: flex;
  flex-direction: column;
  align-items: center;
  justify-content: center;
  border: 1.5px solid var(--tone);
  color: var(--tone);
  line-height: 1.15;
  animation: appear 0.25s ease-out;
}

.entry b {
  font-size: 16px;
}

.entry small {
  font-size: 11px;
}

i.entry {
  width: 14px;
  height: 14px;
  border-radius: 4px;
}

.written {
  border-style: dashed;
}

.fsynced {
  background: color-mix(in srgb, var(--tone) 12%, var(--pg-card));
}

.committed {
  background: var(--tone);
  color: var(--pg-on-fill);
}

.short {
  display: none;
}

@keyframes appear {
  from {
    transform: scale(0.6);
  }
}

@container (max-width: 719px) or (960px <= width < 1200px) {
  .who span,
  small {
    display: none;
  }

  .who {
    width: 36px;
  }

  .short {
    display: block;
  }
}

@container (960px <= width < 1340px) {
  div.entry,
  .empty {
    height: 76px;
  }
}

@container (max-width: 719px) {
  table {
    border-spacing: 3px;
  }

  div.entry,
  .empty {
    height: 38px;
  }
}
</style>
