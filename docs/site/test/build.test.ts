import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { checkBook, parseBook } from '../build/book.ts';
import { fingerprint, withoutUntracked } from '../build/checkout.ts';
import { deadLinks } from '../build/dead-links.ts';
import { write } from '../build/files.ts';
import { REPOSITORY } from '../build/folders.ts';
import { readGlossary } from '../build/glossary.ts';
import { Links } from '../build/links.ts';
import { plainText, sectionsOf } from '../build/sections.ts';
import { parseSource, readPages, unpairedHeadings } from '../build/sources.ts';
import { storiesOfPage, withPlayers } from '../build/stories.ts';
import { recordTranslations, staleTranslations } from '../build/translations.ts';
import { REPOSITORY_URL } from '../common/addresses.ts';

function folderWith(files: Record<string, string>): string {
  const root = mkdtempSync(join(tmpdir(), 'quorate-site-'));
  after(() => rmSync(root, { recursive: true }));
  for (const [file, text] of Object.entries(files)) write(join(root, file), text);
  return root;
}

const root = folderWith({
  'a/README.md': '# A\n\n[中文](README.zh-CN.md)\n\n## The `x.y` option\n',
  'a/README.zh-CN.md': '# A\n\n[English](README.md)\n\n## 选项\n',
  'a/A.java': '',
  'docs/glossary.md':
    '# G\n\n### Option\n\nA setting.\n\nAlso: knob, e.g. flag. See [A](../a/README.md#the-xy-option).\n',
  'docs/glossary.zh-CN.md':
    '# G\n\n### 选项（Option）\n\n设置。\n\n又称：开关、参数。参见[A](../a/README.zh-CN.md#选项)。\n',
});
const pages = readPages(root);

function bookWith(concepts: string, path = 'a'): string {
  const both = '{ en: x, zh: x }';
  return `
    navigation: [{ title: ${both}, kind: guide, pages: [{ page: a/README.md }], folder: docs/ }]
    chapters: []
    bundles: {}
    tags: { t: ${both} }
    concepts: [${concepts.replaceAll('…', `name: ${both}, summary: ${both}, tags: [t]`)}]
    paths: [{ id: p, name: ${both}, summary: ${both}, concepts: [${path}] }]`;
}

const concept = (id: string, rest = '', section = 'a/README.md') =>
  `{ id: ${id}, …, level: expert, section: '${section}', ${rest} }`;
const problemsOf = (yaml: string) =>
  checkBook(parseBook(yaml), pages, []).map((line) => line.replace('docs/book.yaml: ', ''));

test('a task must name an existing section', () => {
  const book = `${bookWith(concept('a'))}\n    tasks: { 'a/README.md#the-xy-option': [x], 'a/README.md#gone': [y] }`;
  assert.deepEqual(problemsOf(book), ['tasks: a/README.md#gone (expected: a page or one of its headings)']);
});

test('an untracked file is a page only if the book lists it, and a tracked one must be listed', () => {
  const checkout = folderWith({ 'a/README.md': '# A', 'tracked.md': '# T', 'notes.md': '# N', 'docs/notes.md': '# N' });
  const book = parseBook(bookWith(concept('a')));
  const found = () => withoutUntracked(readPages(checkout), book, checkout);
  assert.equal(found().size, 4, 'an archive has no untracked files');
  execFileSync('git', ['init', '-q'], { cwd: checkout });
  execFileSync('git', ['add', 'tracked.md'], { cwd: checkout });
  assert.deepEqual([...found().keys()], ['a/README.md', 'tracked.md']);
  assert.deepEqual(checkBook(book, found(), []), [
    'docs/book.yaml: navigation: tracked.md is not listed (expected: every Markdown file of the repository; list it, or remove it)',
  ]);
});

test('a changed, added or deleted source outdates the site, and build output does not', () => {
  const theme = 'docs/site/.vitepress/config.ts';
  const checkout = folderWith({ 'a.md': '', [theme]: '' });
  const outdates = (change: (path: string) => void, file: string) => {
    const before = fingerprint(checkout);
    change(join(checkout, file));
    return fingerprint(checkout) !== before;
  };
  const edit = (path: string) => write(path, 'changed');
  for (const file of ['a.md', 'b/B.java', theme]) assert.ok(outdates(edit, file), file);
  assert.ok(outdates(rmSync, 'a.md'));
  assert.ok(!outdates(edit, 'docs/site/target/dist/index.html'));
});

test('plain text has inline formulas in Unicode, and no display formulas', () => {
  const text = String.raw`If $\tau < 10^{-15}$, $w_{\max}$ is $1/\sqrt{n}$. It costs $5.`;
  const [section] = sectionsOf(`# A\n\n${text}\n\n$$\nx\n$$`);
  assert.equal(plainText(section?.tokens ?? []), 'If τ<10^(−15), w_(max) is 1/√n. It costs $5.');
});

test('links lead to pages in the reader’s language, and to the repository for sources', () => {
  const links = new Links(root, pages);
  const markdown = `[1](README.md#the-xy-option) [\`2\`](A.java#L3) [3](https://example.com/) \`[4](x)\`\n\`\`\`\nf[5](x)\n\`\`\``;
  assert.equal(
    links.rewrite(markdown, 'a/README.md', 'zh'),
    `[1](/zh/a/#选项) [\`2\`](${REPOSITORY_URL}/blob/main/a/A.java#L3) [3](https://example.com/) \`[4](x)\`\n\`\`\`\nf[5](x)\n\`\`\``,
  );
  assert.deepEqual(links.problems, []);
  assert.doesNotMatch(pages.get('a/README.md')?.en.markdown ?? '中文', /中文/);
});

test('a chapter’s story gives the narration, and its picture becomes the player', () => {
  const headings = '# A\n\n### Story: Vote\n\n';
  const text = '**Why.** Two `nodes`\nwait.\n\n1. **One wins.** It leads.\n\n';
  const page = (stage: number) => `${headings}${text}<!-- story:raft/vote ${stage} -->\n![x](x.png)\n\n**Later.** More.`;
  assert.deepEqual(storiesOfPage(parseSource('a.md', page(1))), {
    vote: { view: 'raft', name: 'Vote', intro: ['Why', 'Two nodes wait.'], stages: [['One wins', 'It leads.']], decisive: 1 },
  });
  const folded = `<details class="story-text"><summary>Read the whole story</summary>\n\n${text}</details>`;
  assert.equal(withPlayers(page(1), 'en'), `${headings}<StoryPlayer view="raft" story="vote" />\n\n${folded}\n\n**Later.** More.`);
  assert.throws(() => storiesOfPage(parseSource('a.md', page(2))), /a\.md: story vote: stage 2/);
});

test('a dead link or anchor in a source is reported', () => {
  const links = new Links(root, pages);
  links.rewrite('[1](B.java) [2](#gone)', 'a/README.md', 'en');
  assert.deepEqual(links.problems, [
    'a/README.md: link: B.java (expected: a file of the repository)',
    'a/README.md: link: #gone (expected: the anchor of a heading of a/README.md)',
  ]);
});

test('a dead link or anchor in the finished site is reported', () => {
  const good = ['/quorate/b#%E9%80%89', './b#story=x', '/quorate/', 'https://example.com/x'];
  const bad = ['/quorate/b#gone', '/quorate/c', '/b'];
  const site = folderWith({
    'index.html': [...good, ...bad].map((link) => `<a class="x" href="${link}">`).join(''),
    'b.html': '<h2 id="选">',
  });
  assert.deepEqual(
    deadLinks(site).map((line) => line.split(' ')[2]),
    bad,
  );
});

test('a translation with other headings is reported', () => {
  const uneven = readPages(folderWith({ 'a.md': '# A\n## B\n', 'a.zh-CN.md': '# A\n' }));
  assert.deepEqual(unpairedHeadings(uneven), ['a.zh-CN.md: heading levels: 1 (expected: 12, as in a.md)']);
});

test('no Chinese page is older than its English twin', () => {
  assert.deepEqual(staleTranslations(REPOSITORY), []);
});

test('a translation becomes stale through new English words, but not through wrapping or generated figures', () => {
  const page = (figure: number, text: string) => `# A\n\n<!-- figures:x -->\n| ${figure} |\n\n${text}\n`;
  const book = folderWith({ 'a.md': page(1, 'One two'), 'a.zh-CN.md': '', 'b.md': '', 'b.zh-CN.md': '', 'c.md': '' });
  const stale = () => staleTranslations(book).map((line) => line.split(':')[0]);
  assert.deepEqual(stale(), ['a.md', 'b.md']);
  recordTranslations(book, ['a.md']);
  write(join(book, 'a.md'), page(2, 'One\ntwo').replaceAll('\n', '\r\n'));
  assert.deepEqual(stale(), ['b.md']);
  write(join(book, 'a.md'), page(2, 'One three'));
  recordTranslations(book, ['b.md']);
  assert.deepEqual(stale(), ['a.md']);
  assert.throws(() => recordTranslations(book, ['c.md']), /page: c\.md \(expected: an English page with a twin/);
  assert.throws(() => recordTranslations(book, []), /page: missing/);
});

test('a term of the glossary has the synonyms of both languages', () => {
  assert.deepEqual(readGlossary(pages, new Links(root, pages), 'zh'), [
    {
      names: ['选项', 'Option', '开关', '参数', 'knob', 'e.g. flag'],
      entry: '/zh/docs/glossary#选项option',
      target: '/zh/a/#选项',
    },
  ]);
});

test('a mistake in book.yaml is reported with its field, value and rule', () => {
  assert.deepEqual(problemsOf(bookWith(concept('a'))), []);
  assert.deepEqual(problemsOf(bookWith(concept('a', 'insteadOf: [z]', 'a/README.md#gone'))), [
    'concepts.a.section: a/README.md#gone (expected: one of the anchors a, the-xy-option)',
    'concepts.a.insteadOf: z (expected: the id of a concept)',
  ]);
  assert.deepEqual(problemsOf(bookWith(`${concept('a', 'requires: [b]')}, ${concept('b', 'requires: [a]')}`, 'a, b')), [
    'concepts.a.requires: b (expected: no cycle, but b requires a)',
    'concepts.b.requires: a (expected: no cycle, but a requires b)',
    'paths.p.concepts: a (expected: after b, which it requires)',
  ]);
  assert.throws(
    () => parseBook(bookWith(concept('a').replace('expert', 'guru'))),
    /concepts\.0\.level: "guru" \(expected: one of "beginner"/,
  );
  assert.throws(
    () => parseBook(bookWith(concept('a', 'needs: [b]'))),
    /concepts\.0: needs \(expected: a known field\)/,
  );
  assert.throws(() => parseBook('a: [b'), /docs\/book\.yaml: .* line 1/);
});
