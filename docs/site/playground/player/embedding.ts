import type { InjectionKey } from 'vue';

/** The id of the one story that a player shows within a chapter. The playground's own pages provide none. */
export const EMBEDDED_STORY: InjectionKey<string> = Symbol('embedded story');
