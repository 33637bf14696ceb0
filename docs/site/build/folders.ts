import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const SITE = fileURLToPath(new URL('..', import.meta.url));
export const REPOSITORY = join(SITE, '../..');
/** The pages as VitePress reads them. */
export const PAGES = join(SITE, 'target/pages');
/** Files that VitePress copies into the site as they are. */
export const PUBLIC = join(PAGES, 'public');
/** The navigation and the concepts in both languages, for the configuration of VitePress. */
export const CATALOGS = join(SITE, 'target/catalogs.json');
/** The finished site. */
export const DIST = join(SITE, 'target/dist');
/** The fingerprint of the checkout from which the finished site was built. A failed build leaves none. */
export const BUILT_FROM = join(SITE, 'target/dist.sha256');
