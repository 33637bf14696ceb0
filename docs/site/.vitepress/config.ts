import { join } from 'node:path';
import { slug } from 'github-slugger';
import { defineConfigWithTheme, postcssIsolateStyles } from 'vitepress';
import { DIST, PAGES, SITE } from '../build/folders.ts';
import { BASE, REPOSITORY_URL, SITE_URL } from '../common/addresses.ts';
import { locale, type ThemeConfig } from './locale.ts';
import { extendMarkdown } from './markdown.ts';

const replace = (internal: string, own: string) => ({
  find: new RegExp(`^.*/${internal}\\.vue$`),
  replacement: join(SITE, '.vitepress/theme', own),
});

export default defineConfigWithTheme<Partial<ThemeConfig>>({
  title: 'Quorate',
  base: BASE,
  srcDir: PAGES,
  srcExclude: ['public/**'],
  outDir: DIST,
  cacheDir: join(SITE, 'target/cache'),
  cleanUrls: true,
  metaChunk: true,
  // The prefetcher fails on links inside an SVG, which the knowledge graph has.
  router: { prefetchLinks: false },
  useWebFonts: false,
  // build/dead-links.ts checks the finished site, with its anchors and its Javadoc.
  ignoreDeadLinks: true,
  sitemap: { hostname: SITE_URL },
  head: [['link', { rel: 'icon', type: 'image/svg+xml', href: `${BASE}logo.svg` }]],
  locales: { root: locale('en'), zh: locale('zh') },
  themeConfig: {
    logo: { src: '/logo.svg', alt: '' },
    socialLinks: [{ icon: 'github', link: REPOSITORY_URL, ariaLabel: 'GitHub' }],
  },
  markdown: {
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
    anchor: { slugify: slug },
    attrs: { disable: true },
    config: extendMarkdown,
  },
  vite: {
    build: { reportCompressedSize: false, chunkSizeWarningLimit: 1500 },
    css: { postcss: { plugins: [postcssIsolateStyles({ includeFiles: [/vp-doc\.css/] })] } },
    worker: { format: 'es' },
    resolve: {
      alias: [
        replace('VPNavBarSearch', 'search/SearchButton.vue'),
        replace('VPSidebarGroup', 'components/NavigationTree.vue'),
      ],
    },
  },
});
