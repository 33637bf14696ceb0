<script setup lang="ts">
import { onBeforeUnmount, onMounted, provide, ref, useTemplateRef } from 'vue';
import type { View } from './engine/frames.ts';
import { EMBEDDED_STORY } from './player/embedding.ts';

const props = defineProps<{ view: View; story: string }>();
provide(EMBEDDED_STORY, props.story);

// Each player starts a worker, so it is loaded only when the reader comes near it.
const isNear = ref(false);
const place = useTemplateRef('place');
let observer: IntersectionObserver | undefined;
onMounted(() => {
  observer = new IntersectionObserver((entries) => (isNear.value ||= entries.some((each) => each.isIntersecting)), {
    rootMargin: '0px 0px 600px',
  });
  if (place.value) observer.observe(place.value);
});
onBeforeUnmount(() => observer?.disconnect());
</script>

<template>
  <div ref="place" class="story-player vp-raw" :data-story="story">
    <component :is="`${view}-playground`" v-if="isNear" />
  </div>
</template>

<style scoped>
.story-player {
  min-height: 600px;
  margin: 20px 0;
}

/* A reader who scrolls up to a player keeps the text below it in place while the player loads and grows. */
.story-player:not(:has(.stage)) {
  overflow-anchor: none;
}
</style>
