import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, lstatSync } from 'node:fs';
import { join } from 'node:path';
import type { Book } from './book.ts';
import { filesBelow } from './files.ts';
import type { Pages } from './sources.ts';

/** The only hidden folder that the site is built from. */
const THEME = 'docs/site/.vitepress/';

/** Leaves out the Markdown files that Git does not track and the book does not list. An archive has none of those. */
export function withoutUntracked(pages: Pages, book: Book, root: string): Pages {
  const git = spawnSync('git', ['ls-files', '-z', '*.md'], { cwd: root, encoding: 'utf8' });
  if (git.status !== 0 || !existsSync(join(root, '.git'))) return pages;
  const listed = book.navigation.flatMap((group) => group.pages.map(({ page }) => page));
  const known = new Set([...git.stdout.split('\0'), ...listed]);
  return new Map([...pages].filter(([file]) => known.has(file)));
}

/** Returns a digest that changes when a file is added, changed or deleted. Any source can be a part of the site. */
export function fingerprint(root: string): string {
  const hash = createHash('sha256');
  for (const file of [...filesBelow(root), ...filesBelow(root, THEME)]) {
    const stats = lstatSync(join(root, file), { throwIfNoEntry: false });
    hash.update(`${file} ${stats?.size} ${stats?.mtimeMs}\n`);
  }
  return hash.digest('hex');
}
