import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { BrowserContextOptions } from 'playwright-core';
import { REPOSITORY } from '../build/folders.ts';
import { jdkTool } from '../playground/build.ts';
import { launchChromium } from '../test/browser.ts';

const EXAMPLE = 'docs/src/test/java/io/quorate/docs/ConsoleExample.java';
const CLASSES = ['core/src/main/resources', ...['core', 'saga', 'tcc'].map((module) => `${module}/target/classes`)];

/** Starts `ConsoleExample` on the classes of the last Maven build, and Chromium. */
export async function openShop() {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-console-'));
  const libraries = join(folder, 'classpath.txt');
  const resolve = ['dependency:build-classpath', '-DincludeScope=runtime', `-Dmdep.outputFile=${libraries}`];
  // The phase lets Maven find core's test dependencies in the checkout; the profile keeps it from compiling.
  execFileSync('./mvnw', ['-q', '-B', '-Pprebuilt', '-pl', 'core', '-am', 'compile', ...resolve], { cwd: REPOSITORY });
  const classPath = [...CLASSES, readFileSync(libraries, 'utf8').trim()].join(delimiter);
  const options = ['-XX:TieredStopAtLevel=1', '-Dslf4j.internal.verbosity=ERROR', '-cp', classPath];
  const browser = await launchChromium();
  const java = spawn(await jdkTool('java'), [...options, EXAMPLE, join(folder, 'log')], {
    cwd: REPOSITORY,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(java, 'exit');
  const { value: port } = await createInterface(java.stdout)[Symbol.asyncIterator]().next();
  if (!port) {
    await close();
    throw new Error('ConsoleExample did not start; it needs ./mvnw -pl saga,tcc -am compile');
  }
  const url = `http://127.0.0.1:${port}`;

  /** Opens a path in a new profile. `problems` collects exceptions and console errors, such as CSP violations. */
  async function open(path: string, visitor: BrowserContextOptions = {}) {
    const page = await browser.newPage({
      locale: 'en-US',
      viewport: { width: 1280, height: 800 },
      httpCredentials: { username: 'on-call', password: 'example' },
      ...visitor,
    });
    page.setDefaultTimeout(120_000);
    // Age filters use the browser's clock, and the sagas follow that of TestSagas.
    await page.clock.setFixedTime('2026-01-01T12:00:00Z');
    const problems: string[] = [];
    page.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
    page.on('pageerror', (error) => problems.push(error.message));
    await page.goto(new URL(path, url).href);
    return { page, problems };
  }

  async function close() {
    await browser.close();
    java.stdin.end();
    await exited;
    rmSync(folder, { recursive: true });
  }

  return { url, open, close };
}
