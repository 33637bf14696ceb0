import 'katex/dist/katex.min.css';
import type { Theme } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { defineAsyncComponent, h } from 'vue';
import StoryPlayer from '../../playground/StoryPlayer.vue';
import MermaidDiagram from './components/MermaidDiagram.vue';
import PageFooter from './components/PageFooter.vue';
import PageTools from './components/PageTools.vue';
import ChecklistBox from './concepts/ChecklistBox.vue';
import ConceptGraph from './concepts/ConceptGraph.vue';
import LearningPaths from './concepts/LearningPaths.vue';
import TagBrowser from './concepts/TagBrowser.vue';
import LandingPage from './landing/LandingPage.vue';
import { useMissingPagePath } from './missing.ts';
import { useReadingPosition } from './position.ts';
import './styles/colors.css';
import './styles/controls.css';
import './styles/document.css';

export default {
  extends: DefaultTheme,
  Layout: () =>
    h(DefaultTheme.Layout, null, { 'doc-before': () => h(PageTools), 'doc-footer-before': () => h(PageFooter) }),
  setup() {
    useReadingPosition();
    useMissingPagePath();
  },
  enhanceApp({ app }) {
    const components = {
      ChecklistBox,
      ConceptGraph,
      LandingPage,
      LearningPaths,
      MermaidDiagram,
      StoryPlayer,
      TagBrowser,
      RaftPlayground: defineAsyncComponent(() => import('../../playground/RaftPlayground.vue')),
      ResiliencePlayground: defineAsyncComponent(() => import('../../playground/ResiliencePlayground.vue')),
      TransactionsPlayground: defineAsyncComponent(() => import('../../playground/TransactionsPlayground.vue')),
    };
    for (const [name, component] of Object.entries(components)) app.component(name, component);
  },
} satisfies Theme;
