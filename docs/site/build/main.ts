import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { build } from 'vitepress';
import { buildPlayground } from '../playground/build.ts';
import { fingerprint } from './checkout.ts';
import { deadLinks } from './dead-links.ts';
import { Failure, failOn } from './failure.ts';
import { write } from './files.ts';
import { BUILT_FROM, DIST, REPOSITORY, SITE } from './folders.ts';
import { buildJavadoc } from './javadoc.ts';
import { writePages } from './pages.ts';
import { serve } from './server.ts';

async function timed<T>(step: string, run: () => T | Promise<T>): Promise<T> {
  const start = performance.now();
  const result = await run();
  console.log(`quorate docs: ${step}: ${Math.round((performance.now() - start) / 1000)} s`);
  return result;
}

/** Runs VitePress, with its temporary files among the other build output. */
function render(): Promise<void> {
  return build(SITE, { onAfterConfigResolve: (config) => void (config.tempDir = join(SITE, 'target/server')) });
}

async function buildSite(): Promise<void> {
  const sources = fingerprint(REPOSITORY);
  rmSync(BUILT_FROM, { force: true });
  failOn(await timed('pages', writePages));
  const [javadoc] = await Promise.all([
    timed('Javadoc', buildJavadoc),
    timed('playground', buildPlayground).then(() => timed('VitePress', render)),
  ]);
  cpSync(javadoc, join(DIST, 'api'), { recursive: true });
  failOn(await timed('links', () => deadLinks(DIST)));
  write(BUILT_FROM, sources);
  console.log(`quorate docs: the site is in ${relative(REPOSITORY, DIST)}`);
}

async function serveSite(port: number): Promise<void> {
  const isBuilt = [BUILT_FROM, DIST].every(existsSync);
  if (!isBuilt || readFileSync(BUILT_FROM, 'utf8') !== fingerprint(REPOSITORY)) await buildSite();
  const { url } = await serve(DIST, port).catch((error: NodeJS.ErrnoException) => {
    throw new Failure(`--port: ${port}: ${error.code} (expected: a free port that you may use)`);
  });
  console.log(`quorate docs: serving ${url}`);
}

// ./quorate has checked the arguments: "build", or "serve" and a port.
const [command, port] = process.argv.slice(2);
try {
  await (command === 'serve' ? serveSite(Number(port)) : buildSite());
} catch (error) {
  if (!(error instanceof Failure)) throw error;
  console.error(error.message.replace(/^/gm, 'quorate docs: '));
  process.exit(1);
}
