import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { tex, type MarkdownItTexOptions } from '@mdit/plugin-tex';
import katex from 'katex';
import type { MarkdownRenderer } from 'vitepress';
import { PUBLIC } from '../build/folders.ts';
import { plainText } from '../build/sections.ts';
import { BASE } from '../common/addresses.ts';
import { WORDS } from '../common/words.ts';

type RenderRule = NonNullable<MarkdownRenderer['renderer']['rules'][string]>;

/** Makes VitePress render what GitHub renders. */
export function extendMarkdown(md: MarkdownRenderer): void {
  md.use(formulas).use(diagrams).use(charts).use(tables).use(literalBraces).use(twinAnchors).use(javadocLinks);
  md.use(foldedImports).use(hangingIndents);
}

/** Wraps a rule of the renderer. `change` receives the HTML of the previous rule first. */
function wrap(
  md: MarkdownRenderer,
  name: string,
  change: (html: string, ...rest: Parameters<RenderRule>) => string,
): void {
  const previous =
    md.renderer.rules[name] ?? ((tokens, index, options) => md.renderer.renderToken(tokens, index, options));
  md.renderer.rules[name] = (...args) => change(previous(...args), ...args);
}

function formulas(md: MarkdownRenderer): void {
  const options: MarkdownItTexOptions = {
    mathFence: true,
    render(formula, displayMode) {
      const html = katex.renderToString(formula, { displayMode });
      return displayMode ? `<div v-pre class="formula" tabindex="0">${html}</div>` : `<span v-pre>${html}</span>`;
    },
  };
  // VitePress bundles its own copy of markdown-it's types.
  md.use(tex as unknown as Parameters<MarkdownRenderer['use']>[0], options);
}

function diagrams(md: MarkdownRenderer): void {
  const fence = md.renderer.rules.fence;
  md.renderer.rules.fence = (tokens, index, ...rest) => {
    const token = tokens[index];
    if (token?.info.trim() === 'mermaid') return `<MermaidDiagram source="${encodeURIComponent(token.content)}" />`;
    return fence?.(tokens, index, ...rest) ?? '';
  };
}

/** Inlines the benchmark charts, so that they inherit the theme's colours. */
function charts(md: MarkdownRenderer): void {
  wrap(md, 'image', (html, tokens, index) => {
    const source = tokens[index]?.attrGet('src') ?? '';
    if (!source.startsWith('/benchmarks/charts/')) return `<span class="picture" tabindex="0">${html}</span>`;
    const svg = readFileSync(join(PUBLIC, source), 'utf8');
    return `<span v-pre class="picture chart" tabindex="0">${svg}</span>`;
  });
}

/** Labels each cell with its column's heading, which a phone shows when it stacks the cells of a row. */
function tables(md: MarkdownRenderer): void {
  md.renderer.rules.table_open = () => '<div class="table" tabindex="0"><table>\n';
  md.renderer.rules.table_close = () => '</table></div>\n';
  md.core.ruler.push('column_labels', ({ tokens }) => {
    const headings: string[] = [];
    let column = 0;
    for (const [index, token] of tokens.entries()) {
      if (token.type === 'tr_open') column = 0;
      if (token.type === 'th_open') headings[column++] = plainText(tokens.slice(index + 1, index + 2));
      if (token.type === 'td_open') token.attrSet('data-label', headings[column++] ?? '');
    }
  });
}

/** Folds the imports of a Java listing. They are only hidden, so the copy button still copies them. */
function foldedImports(md: MarkdownRenderer): void {
  wrap(md, 'fence', (html, tokens, index, _options, env) => {
    const token = tokens[index];
    const imports = token?.info.trim() === 'java' && /^(?:import .*\n+)+(?=\S)(?!import )/m.exec(token.content);
    if (!imports) return html;
    const lineAt = (offset: number) => token.content.slice(0, offset).split('\n').length - 1;
    const [first, end] = [lineAt(imports.index), lineAt(imports.index + imports[0].length)];
    const { showImports } = WORDS[env.relativePath?.startsWith('zh/') ? 'zh' : 'en'];
    const toggle = `<label class="show-imports"><input type="checkbox">${showImports}</label>`;
    let line = 0;
    return html
      .replace(/<span class="line">.*\n/g, (code) => {
        const isFolded = line >= first && line < end;
        line++;
        return isFolded ? `<span class="import">${code}</span>` : code;
      })
      .replace('<button', `${toggle}$&`);
  });
}

/** Gives each line of a Java listing its indentation, so that a phone can indent the rest of a wrapped line further. */
function hangingIndents(md: MarkdownRenderer): void {
  wrap(md, 'fence', (html, tokens, index) => {
    const token = tokens[index];
    if (token?.info.trim() !== 'java') return html;
    const indents = token.content.split('\n').map((line) => line.length - line.trimStart().length);
    return html.replaceAll('<span class="line">', () => `<span class="line" style="--indent:${indents.shift() ?? 0}ch">`);
  });
}

/** Vue would evaluate `{{ … }}`. */
function literalBraces(md: MarkdownRenderer): void {
  for (const rule of ['text', 'code_inline']) wrap(md, rule, (html) => html.replaceAll('{{', '&#123;&#123;'));
}

/** Gives each heading the anchor of its twin too, so that the language switch keeps the section. */
function twinAnchors(md: MarkdownRenderer): void {
  wrap(md, 'heading_open', (html, tokens, index, _options, env) => {
    const headings = tokens.filter(({ type }) => type === 'heading_open');
    const twin = env.frontmatter?.twinAnchors?.[headings.findIndex((heading) => heading === tokens[index])];
    return !twin || headings.some((heading) => heading.attrGet('id') === twin)
      ? html
      : `${html}<span id="${twin}"></span>`;
  });
}

/** The router would treat a link into the Javadoc as one of its pages. */
function javadocLinks(md: MarkdownRenderer): void {
  wrap(md, 'link_open', (html) => html.replace(`href="${BASE}api/`, 'target="_self" $&'));
}
