<script setup lang="ts">
import { computed, ref, watch } from 'vue';
import type { Concept } from '../../../common/catalog.ts';
import { useBook, useIsHere } from '../book.ts';
import ConceptCard from '../concepts/ConceptCard.vue';
import { useProgress } from '../concepts/progress.ts';

const { catalog, words, href } = useBook();
const { steps, isRead, toggle } = useProgress();
const isHere = useIsHere();

const here = computed(() => catalog.value.concepts.filter(({ link }) => isHere(link)));
const tags = computed(() =>
  catalog.value.tags.filter(({ id }) => here.value.some((concept) => concept.tags.includes(id))),
);
const isAhead = ({ id, link }: Concept) => !isRead(id) && !isHere(link);

/**
 * A path can visit a page twice. The reader is at the step that the address named on arrival, or else at the page's
 * first. The outline and the language switch change the address, but not the step.
 */
const onPage = computed(() => steps.value.filter(({ link }) => isHere(link)));
const arrivedAt = ref<string>();
watch(
  () => onPage.value.map(({ id }) => id).join(),
  () => {
    const named = onPage.value.find(({ link }) => encodeURI(link).replace(/^[^#]*/, '') === globalThis.location?.hash);
    arrivedAt.value = named?.id ?? arrivedAt.value;
  },
  { immediate: true },
);

const onPath = computed(() => {
  const current = onPage.value.find(({ id }) => id === arrivedAt.value) ?? onPage.value[0];
  return steps.value.slice(current ? steps.value.indexOf(current) : 0).find(isAhead);
});

/** The next step of the reader's path, then the unread concepts that are related most closely to this page. */
const next = computed(() => {
  const count = (ids: string[]) => here.value.filter(({ id }) => ids.includes(id)).length;
  const closeness = (concept: Concept) =>
    2 * count(concept.requires) + count([...concept.combinesWith, ...concept.insteadOf]);
  const related = catalog.value.concepts.filter(
    (concept) => isAhead(concept) && concept !== onPath.value && closeness(concept) > 0,
  );
  return [...(onPath.value ? [onPath.value] : []), ...related.sort((a, b) => closeness(b) - closeness(a))].slice(0, 3);
});
</script>

<template>
  <div v-if="here.length > 0" class="page-footer">
    <h2>{{ words.conceptsHere }}</h2>
    <div class="q-chips">
      <label v-for="{ id, name } in here" :key="id" class="q-chip">
        <input type="checkbox" :checked="isRead(id)" @change="toggle(id)" /> {{ name }}
      </label>
    </div>
    <template v-if="next.length > 0">
      <h2>{{ words.readNext }}</h2>
      <div class="q-cards read-next">
        <ConceptCard
          v-for="concept in next"
          :key="concept.id"
          :concept
          :note="concept === onPath ? words.onYourPath : undefined"
        />
      </div>
    </template>
    <div class="tags">
      <a v-for="{ id, name } in tags" :key="id" :href="href(`/tags#tag=${id}`)"># {{ name }}</a>
    </div>
  </div>
</template>

<style scoped>
.page-footer {
  margin-bottom: 24px;
  border-top: 1px solid var(--vp-c-divider);
}
h2 {
  margin: 24px 0 12px;
  font-size: 15px;
  font-weight: 650;
}
.tags {
  display: flex;
  flex-wrap: wrap;
  gap: 0 16px;
  margin-top: 20px;
  font-size: 14px;
  color: var(--vp-c-brand-1);
}
</style>
