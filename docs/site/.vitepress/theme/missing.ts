import { useRoute } from 'vitepress';
import { watchEffect } from 'vue';
import { BASE } from '../../common/addresses.ts';

/** The router leaves the base in the path of a missing page, and the language switch would add it again. */
export function useMissingPagePath(): void {
  const route = useRoute();
  watchEffect(() => {
    const { isNotFound, relativePath } = route.data;
    if (isNotFound && `/${relativePath}`.startsWith(BASE)) route.data.relativePath = `/${relativePath}`.slice(BASE.length);
  });
}
