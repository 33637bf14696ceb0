import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { REPOSITORY } from '../build/folders.ts';
import { launchChromium } from '../test/browser.ts';

/** Starts `./quorate demo` with some options, and Chromium. `QUORATE` names another launcher. */
export async function openDemo(...options: string[]) {
  const demo = spawn(process.env.QUORATE ?? './quorate', ['demo', ...options], {
    cwd: REPOSITORY,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(demo, 'exit');
  const lines = createInterface(demo.stdout)[Symbol.asyncIterator]();
  const printed: string[] = [];

  /** Reads the output up to the next line that matches. */
  async function awaitLine(pattern: RegExp) {
    for (let line = await lines.next(); !line.done; line = await lines.next()) {
      printed.push(line.value);
      const match = pattern.exec(line.value);
      if (match) return match;
    }
    throw new Error(`no ${pattern} in:\n${printed.join('\n')}`);
  }

  const shopUrl = (await awaitLine(/to order yourself: (\S+)/))[1]!;
  const url = (await awaitLine(/break the shop: (\S+)/))[1]!;
  const browser = await launchChromium();

  /** Opens a page in a new profile. `problems` collects the exceptions and console errors of all its tabs. */
  async function open(visitor: BrowserContextOptions = {}, address = url) {
    const context = await browser.newContext({
      locale: 'en-US',
      viewport: { width: 1400, height: 900 },
      reducedMotion: 'reduce',
      ...visitor,
    });
    context.setDefaultTimeout(120_000);
    const problems: string[] = [];
    context.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
    context.on('weberror', (error) => problems.push(error.error().message));
    const page = await context.newPage();
    await page.goto(address);
    return { page, problems };
  }

  async function close() {
    await browser.close();
    demo.kill();
    await exited;
  }

  return { shopUrl, awaitLine, exited, open, close };
}

/** A phone, as the options of `open`. */
export const PHONE = { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true };

/** Returns the controls and links of a page that are too small for a finger. */
export function smallTargets(page: Page) {
  // Finds and measures them in one step, because the page replaces its lists every second.
  return page.evaluate(() =>
    [...document.querySelectorAll('a, button, input, select')].flatMap((target) => {
      if (target.closest('[hidden]')) return [];
      const { width, height } = target.getBoundingClientRect();
      return Math.round(Math.min(width, height)) < 44 ? `${target.textContent || target.id}: ${width} × ${height}` : [];
    }),
  );
}
