import assert from 'node:assert/strict';
import axe from 'axe-core';
import { chromium, type Browser, type Page } from 'playwright-core';
import { DIST } from '../build/folders.ts';
import { serve } from '../build/server.ts';

export interface Visitor {
  theme?: 'light' | 'dark';
  phone?: boolean;
  touch?: boolean;
}

export interface Tab {
  page: Page;
  /** The console errors, uncaught exceptions, failed responses and requests to other hosts so far. */
  problems: string[];
  /** Fails on any of the problems, and on a serious or critical finding of axe-core in the page as it is now. */
  assertClean(): Promise<void>;
  close(): Promise<void>;
}

export interface Site {
  /** The address of the landing page, ending in a slash. */
  url: string;
  /** Opens a path such as `zh/playground/raft#story=election` in a new browser profile, and waits for hydration. */
  open(path: string, visitor?: Visitor): Promise<Tab>;
  close(): Promise<void>;
}

/**
 * Starts Debian's headless shell, or the Chromium that `CHROMIUM` names. The full browser also renders
 * its own toolbar for each profile, which slows the tests.
 */
export function launchChromium(): Promise<Browser> {
  return chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium-headless-shell' });
}

/** Serves a built site on loopback and starts Chromium. */
export async function openSite(folder = DIST): Promise<Site> {
  const server = await serve(folder, 0);
  const browser = await launchChromium();

  async function open(path: string, { theme = 'light', phone = false, touch = false }: Visitor = {}): Promise<Tab> {
    const viewport = phone ? { width: 390, height: 844 } : { width: 1440, height: 900 };
    const context = await browser.newContext({ colorScheme: theme, viewport, hasTouch: touch, reducedMotion: 'reduce' });
    context.setDefaultTimeout(120_000);
    const problems: string[] = [];
    await context.route(
      (url) => url.origin !== new URL(server.url).origin,
      (route) => {
        problems.push(`outside request: ${route.request().url()}`);
        return route.abort();
      },
    );
    const page = await context.newPage();
    page.on('console', (message) => {
      if (message.type() === 'error') problems.push(`console: ${message.text()} (${message.location().url})`);
    });
    page.on('pageerror', (error) => problems.push(`exception: ${error.message}`));
    await page.goto(server.url + path);
    await page.waitForFunction(() => {
      const app = document.querySelector('#app');
      return app === null || '__vue_app__' in app;
    });
    const assertClean = async () => assert.deepEqual([...(await accessibilityFindings(page)), ...problems], []);
    return { page, problems, assertClean, close: () => context.close() };
  }

  async function close() {
    await browser.close();
    await server.close();
  }

  return { url: server.url, open, close };
}

/** Returns the serious and critical violations that axe-core finds, one line for each element. */
export async function accessibilityFindings(page: Page): Promise<string[]> {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate<axe.AxeResults>(`axe.run({ resultTypes: ['violations'] })`);
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.target.join(' ')}: ${node.failureSummary}`));
}
