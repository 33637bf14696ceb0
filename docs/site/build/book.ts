import { parseDocument } from 'yaml';
import { z } from 'zod';
import { LEVELS, prerequisites, RELATIONS } from '../common/catalog.ts';
import { Failure, failOn } from './failure.ts';
import { positionOf, type Pages } from './sources.ts';

const both = z.strictObject({ en: z.string().min(1), zh: z.string().min(1) });
const names = z.array(z.string());

const schema = z.strictObject({
  navigation: z.array(
    z.strictObject({
      title: both,
      kind: z.enum(['chapter', 'guide', 'reference', 'record']),
      collapsed: z.boolean().default(false),
      pages: z.array(z.strictObject({ page: z.string(), title: both.optional(), keywords: names.default([]) })),
      folder: z.string().optional(),
    }),
  ),
  chapters: z.array(z.strictObject({ id: z.string(), area: z.string(), name: both, summary: both })),
  bundles: z.record(z.string(), names),
  tasks: z.record(z.string(), names).default({}),
  tags: z.record(z.string(), both),
  concepts: z.array(
    z.strictObject({
      id: z.string().regex(/^[a-z0-9-]+$/),
      name: both,
      summary: both,
      keywords: names.default([]),
      section: z.string(),
      tags: names.min(1),
      level: z.enum(LEVELS),
      requires: names.default([]),
      combinesWith: names.default([]),
      insteadOf: names.default([]),
    }),
  ),
  paths: z.array(z.strictObject({ id: z.string(), name: both, summary: both, concepts: names.min(1) })),
});

export type Book = z.infer<typeof schema>;

const problem = (field: string, value: unknown, rule: string) =>
  `docs/book.yaml: ${field}: ${value} (expected: ${rule})`;

/** Parses `docs/book.yaml`, and throws a {@link Failure} if it does not have the form of a book. */
export function parseBook(yaml: string): Book {
  const document = parseDocument(yaml);
  failOn(document.errors.map(({ message }) => `docs/book.yaml: ${message}`));
  const result = schema.safeParse(document.toJS(), { reportInput: true });
  if (result.success) return result.data;
  const lines = result.error.issues.map((issue) => {
    const field = issue.path.join('.');
    if (issue.code === 'unrecognized_keys') return problem(field, issue.keys.join(', '), 'a known field');
    const rule = issue.message.replace(/^.*?expected |, received .*/g, '');
    return problem(field, JSON.stringify(issue.input) ?? 'missing', rule);
  });
  throw new Failure(lines.join('\n'));
}

/** Returns the group of the navigation that a file belongs to. */
export function groupOf(book: Book, file: string): Book['navigation'][number] | undefined {
  return book.navigation.find(
    ({ pages, folder }) => pages.some(({ page }) => page === file) || (folder && file.startsWith(folder)),
  );
}

/** Reports what the book names but does not exist, pages that it omits, cycles, and paths in the wrong order. */
export function checkBook(book: Book, pages: Pages, generatedRoutes: string[]): string[] {
  return [...checkPages(book, pages, generatedRoutes), ...checkConcepts(book, pages), ...checkPaths(book)];
}

function* checkPages(book: Book, pages: Pages, generatedRoutes: string[]) {
  for (const { page } of book.navigation.flatMap((group) => group.pages)) {
    if (!pages.has(page) && !generatedRoutes.includes(page)) {
      yield problem('navigation.pages', page, `an English Markdown file, or one of ${generatedRoutes.join(', ')}`);
    }
  }
  for (const file of pages.keys()) {
    if (!groupOf(book, file)) {
      yield problem('navigation', `${file} is not listed`, 'every Markdown file of the repository; list it, or remove it');
    }
  }
  for (const { id, area } of book.chapters) {
    if (!pages.has(`${id}/README.md`)) yield problem('chapters.id', id, 'a folder with a README.md');
    if (!book.tags[area]) yield problem(`chapters.${id}.area`, area, 'one of the tags');
  }
  for (const section of Object.keys(book.tasks)) {
    const [file = '', anchor] = section.split('#');
    const page = pages.get(file);
    if (!page || positionOf(page.en, anchor) < 0) yield problem('tasks', section, 'a page or one of its headings');
  }
  for (const [id, files] of Object.entries(book.bundles)) {
    for (const file of files) if (!pages.has(file)) yield problem(`bundles.${id}`, file, 'an English Markdown file');
  }
}

function* checkConcepts({ concepts, tags }: Book, pages: Pages) {
  const ids = concepts.map(({ id }) => id);
  for (const [index, concept] of concepts.entries()) {
    const field = `concepts.${concept.id}`;
    if (ids.indexOf(concept.id) !== index) yield problem('concepts.id', concept.id, 'unique');
    const [file = '', anchor] = concept.section.split('#');
    const page = pages.get(file);
    if (!page) {
      yield problem(`${field}.section`, concept.section, 'an English Markdown file');
    } else if (positionOf(page.en, anchor) < 0) {
      const anchors = page.en.sections.map((section) => section.anchor).join(', ');
      yield problem(`${field}.section`, concept.section, `one of the anchors ${anchors}`);
    }
    for (const tag of concept.tags) if (!tags[tag]) yield problem(`${field}.tags`, tag, 'one of the tags');
    for (const relation of RELATIONS) {
      for (const other of concept[relation]) {
        if (!ids.includes(other)) yield problem(`${field}.${relation}`, other, 'the id of a concept');
      }
    }
    for (const other of concept.requires) {
      if (prerequisites(concepts, other).includes(concept)) {
        yield problem(`${field}.requires`, other, `no cycle, but ${other} requires ${concept.id}`);
      }
    }
  }
}

function* checkPaths({ concepts, paths }: Book) {
  for (const path of paths) {
    for (const [position, id] of path.concepts.entries()) {
      const concept = concepts.find((candidate) => candidate.id === id);
      const late = concept?.requires.find((required) => path.concepts.indexOf(required) > position);
      if (!concept) yield problem(`paths.${path.id}.concepts`, id, 'the id of a concept');
      if (late) yield problem(`paths.${path.id}.concepts`, id, `after ${late}, which it requires`);
    }
  }
}
