import { useData } from 'vitepress';
import { computed, type ComputedRef } from 'vue';

export interface Translated<Text> {
  en: Text;
  zh: Text;
}

/** Returns the text in the language of the page. */
export function useText<Text>(text: Translated<Text>): ComputedRef<Text> {
  const { lang } = useData();
  return computed(() => (lang.value.startsWith('zh') ? text.zh : text.en));
}

/** A heading and a paragraph. */
export type Passage = [title: string, body: string];

export interface Narration {
  view: string;
  name: string;
  intro: Passage;
  /** In the order of the stages of the engine's story. */
  stages: Passage[];
  /** The stage that the chapter's picture shows, counted from 1. */
  decisive: number;
}

/** Returns the stories of the page by their ids. The build reads them from the chapters. */
export function useStories(): ComputedRef<Record<string, Narration>> {
  const { frontmatter } = useData();
  return computed(() => frontmatter.value.stories ?? {});
}

/** The text that the frame around a view needs. */
export interface ViewText {
  title: string;
  lead: string;
  freePlay: Passage;
  /** What is real and what is simulated. */
  note: string;
}
