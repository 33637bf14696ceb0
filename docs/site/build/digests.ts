import { createHash } from 'node:crypto';
import type { Catalog } from '../common/catalog.ts';
import type { Language } from '../common/languages.ts';
import type { Links } from './links.ts';
import { listItems, tableRows, type Section } from './sections.ts';
import { positionOf, sectionAddress, type Pages } from './sources.ts';

/** What a page needs to collect one section from each of several pages. */
export interface Material {
  catalog: Catalog;
  pages: Pages;
  links: Links;
  language: Language;
  problems: string[];
}

const WORDS = {
  en: { header: '| symptom | cause | what to do |', source: (link: string) => `From ${link}.` },
  zh: { header: '| 现象 | 原因 | 处理 |', source: (link: string) => `来源：${link}` },
};

const CORE = 'core/README.md';
const RUNBOOKS = ['transactions', 'two-phase-commit', 'raft'].map((name) => `docs/operations/${name}.md`);

const chapterFiles = ({ catalog }: Material) => catalog.chapters.map(({ id }) => `${id}/README.md`);

export function symptoms(material: Material): string {
  const row = (cells: string[]) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  const header = `${WORDS[material.language].header}\n|---|---|---|\n`;
  const rows = (section: Section) => tableRows(section).map(row);
  return [
    digest(material, [CORE, ...chapterFiles(material)], 'failure-modes', rows, header),
    digest(material, RUNBOOKS, 'troubleshooting', rows, header),
    digest(material, ['docs/operations/replicas.md'], 'log-messages', rows, header),
  ].join('\n\n');
}

/** A tick is stored under a digest of the item's English text, so it holds in both languages and in any order. */
export function checklist(material: Material): string {
  const tasks = (section: Section, english: Section) => {
    const ids = listItems(english).map((item) => createHash('sha256').update(item).digest('hex').slice(0, 8));
    return listItems(section).map(
      (item, index) => `- <label><ChecklistBox item="${ids[index]}" /><span>${item}</span></label>`,
    );
  };
  return digest(material, chapterFiles(material), 'best-practices', tasks);
}

export function bibliography(material: Material): string {
  const files = ['docs/foundations.md', CORE, ...chapterFiles(material), 'docs/frontier.md'];
  return digest(material, files, 'references', (section) => listItems(section).map((item) => `- ${item}`));
}

function digest(
  material: Material,
  files: string[],
  anchor: string,
  linesOf: (section: Section, english: Section) => string[],
  header = '',
): string {
  const { catalog, pages, links, language, problems } = material;
  const parts = files.flatMap((english) => {
    const page = pages.get(english);
    if (!page) {
      problems.push(`${english}: missing (expected: a page with the section #${anchor})`);
      return [];
    }
    const { file, title, sections } = page[language];
    const name = catalog.chapters.find(({ id }) => english === `${id}/README.md`)?.name ?? title;
    const position = positionOf(page.en, anchor);
    const section = sections[position];
    const lines = section ? linesOf(section, page.en.sections[position] ?? section) : [];
    if (lines.length === 0)
      problems.push(`${file}: #${anchor}: no entries (expected: a section with a table or a list)`);
    const source = WORDS[language].source(
      `[${name} › ${section?.heading}](${sectionAddress(page, position, language)})`,
    );
    return [`## ${name}\n\n${source}\n\n${header}${links.rewrite(lines.join('\n'), file, language)}`];
  });
  return parts.join('\n\n');
}
