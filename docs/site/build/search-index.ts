import MiniSearch from 'minisearch';
import { localized, type Both, type Language } from '../common/languages.ts';
import { INDEX_OPTIONS, type Entry, type SearchData } from '../common/search/index.ts';
import { isHan } from '../common/search/terms.ts';
import { groupOf, type Book } from './book.ts';
import { GENERATED } from './generated.ts';
import type { Term } from './glossary.ts';
import { plainText } from './sections.ts';
import { addressOf, sectionAddress, type Page, type Pages } from './sources.ts';

const WEIGHTS = { chapter: 1, guide: 0.8, reference: 0.7, record: 0.35 };
/** These sections of a chapter mention many topics that other sections explain. */
const ASIDES: Record<string, number> = {
  references: 0.3,
  exercises: 0.3,
  lab: 0.5,
  summary: 0.5,
  testing: 0.7,
  performance: 0.7,
  'industry-cases': 0.7,
};
/** So does a chapter's opening, with its example and its table of questions. */
const OPENING = 0.6;

/** Code is searched, but not shown. */
type Document = Entry & { code?: string };

export function searchData(book: Book, pages: Pages, glossary: Term[], language: Language): SearchData {
  const documents = [...pages].flatMap(([file, page]) => {
    const weight = WEIGHTS[groupOf(book, file)?.kind ?? 'record'];
    return sectionsOf(page, weight, language);
  });
  for (const [route, { title, lead }] of Object.entries(GENERATED)) {
    const entry = { link: localized(route, language), heading: title[language], text: lead?.[language] ?? '' };
    if (route !== '/') documents.push({ ...entry, trail: [], keywords: [], weight: WEIGHTS.guide });
  }

  const at = (address?: string) => documents.find(({ link }) => link === address);
  const addKeywords = (section: string, name: Both | undefined, keywords: string[]) =>
    at(addressOf(pages, section, language))?.keywords.push(...(name ? [name[language]] : []), ...keywords);
  for (const { page, title, keywords } of book.navigation.flatMap((group) => group.pages))
    addKeywords(page, title, keywords);
  for (const { section, name, keywords } of book.concepts) addKeywords(section, name, keywords);
  for (const [section, wordings] of Object.entries(book.tasks)) {
    const tasks = wordings.filter((wording) => isHan(wording) === (language === 'zh'));
    Object.assign(at(addressOf(pages, section, language)) ?? {}, { tasks });
  }
  for (const { names, entry, target } of glossary) {
    at(target)?.keywords.push(...names);
    Object.assign(at(entry) ?? {}, { explanation: target });
  }

  const index = new MiniSearch(INDEX_OPTIONS);
  index.addAll(documents.map((document, id) => ({ ...document, id })));
  return {
    entries: documents.map((document) => ({ ...document, code: undefined })),
    synonyms: glossary.map(({ names }) => names),
    index: index.toJSON(),
  };
}

function sectionsOf(page: Page, weight: number, language: Language): Document[] {
  const headings: string[] = [];
  let factor = weight === WEIGHTS.chapter ? OPENING : 1;
  return page[language].sections.map(({ level, heading, tokens }, position) => {
    headings.splice(level - 1, Infinity, heading);
    if (level === 2) factor = ASIDES[page.en.sections[position]?.anchor ?? ''] ?? 1;
    const code = tokens
      .filter(({ type, info }) => type === 'fence' && info !== 'mermaid')
      .map(({ content }) => content);
    return {
      link: sectionAddress(page, position, language),
      trail: headings.slice(0, -1),
      heading,
      text: plainText(tokens),
      code: code.join('\n'),
      keywords: [],
      weight: weight * factor,
    };
  });
}
