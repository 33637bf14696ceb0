<script setup lang="ts">
import { withBase } from 'vitepress';
import { computed } from 'vue';
import { useBook } from '../book.ts';
import { COPY } from './copy.ts';
import QuorumPicture from './QuorumPicture.vue';

const { catalog, language, href, words } = useBook();
const copy = computed(() => COPY[language.value]);
const chapters = computed(() => [
  { ...copy.value.foundations, area: 'foundations', href: href('/docs/foundations') },
  { ...copy.value.core, area: 'foundations', href: href('/core/') },
  ...catalog.value.chapters.map((chapter) => ({ ...chapter, href: withBase(chapter.link) })),
]);
const playgrounds = computed((): Record<string, string> => ({
  consensus: 'Raft',
  transactions: words.value.transactions,
  resilience: words.value.resilience,
}));
</script>

<template>
  <main>
    <section class="hero">
      <div>
        <p class="kicker">{{ copy.eyebrow }}</p>
        <h1>
          {{ copy.headline[0] }} <span>{{ copy.headline[1] }}</span>
        </h1>
        <p class="lead">{{ copy.lead }}</p>
        <div class="actions">
          <a class="q-button primary" :href="href('/introduction')">{{ copy.start }}</a>
          <a class="q-button" :href="href('/docs/spring/first-saga')">{{ copy.spring }}</a>
          <a class="q-button" :href="href('/playground/raft')">{{ copy.play }}</a>
          <a class="q-button" :href="href(copy.labsRoute)">{{ copy.labs }}</a>
        </div>
      </div>
      <figure>
        <QuorumPicture :label="copy.picture" :partition="copy.partition" />
        <figcaption>{{ copy.caption }}</figcaption>
      </figure>
    </section>

    <section>
      <h2>{{ copy.chapters }}</h2>
      <p class="lead">{{ copy.chaptersLead }}</p>
      <div class="q-cards three">
        <a
          v-for="(chapter, number) in chapters"
          :key="chapter.href"
          class="q-card"
          :href="chapter.href"
          :data-area="chapter.area"
        >
          <span class="number" aria-hidden="true">{{ number }}</span>
          <strong>{{ chapter.name }}</strong>
          <span class="summary">{{ chapter.summary }}</span>
        </a>
      </div>
    </section>

    <section class="example">
      <div>
        <h2>{{ copy.example }}</h2>
        <p class="lead">{{ copy.exampleLead }}</p>
        <a class="q-button" :href="href('/introduction')">{{ copy.install }}</a>
      </div>
      <div class="vp-doc"><slot /></div>
    </section>

    <section>
      <h2>{{ copy.stories }}</h2>
      <p class="lead">{{ copy.storiesLead }}</p>
      <div class="q-cards three">
        <a
          v-for="story in copy.storyList"
          :key="story.route"
          class="q-card story"
          :href="href(story.route)"
          :data-area="story.area"
        >
          <span class="q-eyebrow">▶ {{ playgrounds[story.area] }}</span>
          <strong>{{ story.name }}</strong>
          <span class="summary">{{ story.summary }}</span>
        </a>
      </div>
    </section>

    <section>
      <h2>{{ copy.ways }}</h2>
      <div class="q-cards four">
        <a v-for="way in copy.wayList" :key="way.route" class="q-card" :href="href(way.route)">
          <strong>{{ way.name }} →</strong>
          <span class="summary">{{ way.summary }}</span>
        </a>
      </div>
    </section>
  </main>
</template>

<style scoped src="./landing.css"></style>
