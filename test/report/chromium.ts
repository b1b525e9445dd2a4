// Opens pages in headless Chromium, and collects their console errors and network requests.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { chromium } from 'playwright-core';
import { findChromium } from '../setup/prerequisites.ts';

const FLAGS = [
  '--disable-gpu',
  // Rendering is faster without a separate GPU process.
  '--in-process-gpu',
  // A test's page is too short-lived to profit from a spare renderer or from optimized code.
  // Benchmarks keep the defaults.
  ...(process.env['VITEST'] === undefined
    ? []
    : ['--renderer-process-limit=1', '--js-flags=--no-turbofan --single-threaded-gc']),
];

export function launchChromium(): Promise<Browser> {
  const executablePath = findChromium();
  if (executablePath === undefined)
    throw new Error('Chromium was not found. Add it to PATH or set LINLAB_CHROMIUM.');
  return chromium.launch({ executablePath, args: FLAGS });
}

/** The browser belongs to the process, because this module loads again for each test file. */
const shared = process as { testBrowser?: Promise<Browser> };

/** Returns the browser that all tests in this process share. It exits with the process. */
export function sharedChromium(): Promise<Browser> {
  return (shared.testBrowser ??= launchChromium());
}

/** Closes all browser contexts. This is safe because test files in one process run sequentially. */
export async function closePages(browser?: Browser): Promise<void> {
  const contexts = (browser ?? (await shared.testBrowser))?.contexts() ?? [];
  await Promise.all(contexts.map((context) => context.close()));
}

export interface PageOptions {
  readonly width?: number;
  readonly height?: number;
  readonly colorScheme?: 'light' | 'dark';
  readonly reducedMotion?: 'reduce' | 'no-preference';
  /** The file extension, which determines how the browser parses the content. */
  readonly extension?: 'html' | 'svg';
  /** Disables the Content Security Policy so that a test can inject CSS. */
  readonly bypassCSP?: boolean;
  readonly hasTouch?: boolean;
  /**
   * Keeps the report's initial view. By default, the helper shows all messages and opens the
   * step-by-step panel.
   */
  readonly keepInitialView?: boolean;
  /** Whether JavaScript is enabled. Default: true. */
  readonly scripts?: boolean;
}

export interface PageOpener {
  /** Console errors, warnings, uncaught exceptions and network requests from all opened pages. */
  readonly errors: string[];
  /** Opens the content in a new browser context, as axe requires. */
  open(content: string, fragment?: string, options?: PageOptions): Promise<Page>;
  close(): Promise<void>;
}

/** Shows all messages and opens the step-by-step panel for every run on the page. */
function showEverything(page: Page): Promise<void> {
  return page.evaluate(`new Promise((done) => {
    for (const box of document.querySelectorAll('details.travel')) box.open = true;
    for (const choice of document.querySelectorAll('.scope button:last-child')) choice.click();
    requestAnimationFrame(() => requestAnimationFrame(done));
  })`);
}

export async function createPageOpener(customBrowser?: Browser): Promise<PageOpener> {
  const browser = customBrowser ?? (await sharedChromium());
  const directory = mkdtempSync(join(tmpdir(), 'linlab-pages-'));
  const errors: string[] = [];
  let count = 0;
  const open = async (content: string, fragment = '', options: PageOptions = {}): Promise<Page> => {
    const { width = 1280, height = 900, colorScheme = 'light', extension = 'html' } = options;
    const { reducedMotion = 'no-preference', bypassCSP = false, hasTouch = false } = options;
    const { scripts: javaScriptEnabled = true, keepInitialView = false } = options;
    const file = join(directory, `page-${String(++count)}.${extension}`);
    writeFileSync(file, content);
    const viewport = { width, height };
    const contextOptions = { reducedMotion, bypassCSP, hasTouch, javaScriptEnabled };
    const context = await browser.newContext({ viewport, colorScheme, ...contextOptions });
    const page = await context.newPage();
    page.setDefaultTimeout(60_000);
    page.on('console', (message) => {
      if (['error', 'warning'].includes(message.type())) errors.push(message.text());
    });
    page.on('pageerror', (error) => errors.push(error.message));
    page.on('request', (request) => {
      if (!request.url().startsWith('file:'))
        errors.push(`unexpected network request: ${request.url()}`);
    });
    await page.goto(pathToFileURL(file).href + fragment);
    if (!keepInitialView && extension === 'html' && javaScriptEnabled) await showEverything(page);
    return page;
  };
  const close = async (): Promise<void> => {
    await closePages(browser);
    rmSync(directory, { recursive: true, force: true });
  };
  return { errors, open, close };
}
