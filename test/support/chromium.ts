// Opens pages in headless Chromium, and collects their console errors and network requests.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContext, Locator, Page } from 'playwright-core';
import { chromium } from 'playwright-core';
import { findChromium } from './prerequisites.ts';

const FLAGS = [
  '--disable-gpu',
  // Rendering is faster without a separate GPU process.
  '--in-process-gpu',
  // The pages of tests share one renderer, and are too short-lived to profit from optimized code.
  // Benchmarks keep the defaults.
  ...(process.env['VITEST'] === undefined
    ? []
    : [
        '--renderer-process-limit=1',
        '--disable-site-isolation-trials',
        '--js-flags=--no-turbofan --single-threaded-gc',
      ]),
];

export function launchChromium(): Promise<Browser> {
  const executablePath = findChromium();
  if (executablePath === undefined)
    throw new Error('Chromium was not found. Add it to PATH or set LINLAB_CHROMIUM.');
  return chromium.launch({ executablePath, args: FLAGS });
}

/** The browser belongs to the process, because this module loads again for each test file. */
const shared = process as { testBrowser?: Promise<Browser>; testContext?: Promise<BrowserContext> };

/** Returns the browser that all tests in this process share. It exits with the process. */
function sharedChromium(): Promise<Browser> {
  return (shared.testBrowser ??= launchChromium());
}

/** The context's first page stays open, which keeps the renderer and its caches alive. */
async function createSharedContext(): Promise<BrowserContext> {
  const context = await (await sharedChromium()).newContext();
  await context.newPage();
  return context;
}

/** Closes the pages of all tests. This is safe because test files in one process run sequentially. */
export async function closePages(browser?: Browser): Promise<void> {
  const firstPage = (await shared.testContext)?.pages()[0];
  const contexts = (browser ?? (await shared.testBrowser))?.contexts() ?? [];
  const pages = contexts.flatMap((context) => context.pages());
  await Promise.all(pages.filter((page) => page !== firstPage).map((page) => page.close()));
}

export interface PageOptions {
  readonly width?: number;
  readonly height?: number;
  readonly colorScheme?: 'light' | 'dark';
  /** Default: `reduce`, because each frame of an animation is drawn in software. */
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
  /** Gives the page its own context. Set this before changing permissions or the clock. */
  readonly isolated?: boolean;
}

/** Opens an empty page, in the shared context unless an option applies to a whole context. */
export async function newPage(options: PageOptions = {}, browser?: Browser): Promise<Page> {
  const { width = 1280, height = 900, bypassCSP = false, hasTouch = false } = options;
  const { colorScheme = 'light', reducedMotion = 'reduce', scripts = true } = options;
  const viewport = { width, height };
  const media = { colorScheme, reducedMotion };
  if (browser || options.isolated || bypassCSP || hasTouch || !scripts) {
    const settings = { viewport, ...media, bypassCSP, hasTouch, javaScriptEnabled: scripts };
    return (browser ?? (await sharedChromium())).newPage(settings);
  }
  const page = await (await (shared.testContext ??= createSharedContext())).newPage();
  await page.setViewportSize(viewport);
  await page.emulateMedia(media);
  return page;
}

/** Returns whether the browser draws the word `left` to the left of `right`. The element starts with both. */
export const isLeftOf = (element: Locator, left: string, right: string): Promise<boolean> =>
  element.evaluate(
    ({ firstChild: text, ownerDocument }, words) => {
      const [first, second] = words.map((word) => {
        const range = ownerDocument.createRange();
        const start = text.textContent.indexOf(word);
        range.setStart(text, start);
        range.setEnd(text, start + word.length);
        return range.getBoundingClientRect().left;
      });
      return first < second;
    },
    [left, right],
  );

export interface PageOpener {
  /** Console errors, warnings, uncaught exceptions and network requests from all opened pages. */
  readonly errors: string[];
  open(content: string, fragment?: string, options?: PageOptions): Promise<Page>;
  close(): Promise<void>;
}

/** Shows all messages and opens the step-by-step panel for every run on the page. */
function showEverything(page: Page): Promise<void> {
  return page.evaluate(`new Promise((done) => {
    for (const box of document.querySelectorAll('details.step-by-step')) box.open = true;
    for (const choice of document.querySelectorAll('.scope button:last-child')) choice.click();
    requestAnimationFrame(() => requestAnimationFrame(done));
  })`);
}

export async function createPageOpener(browser?: Browser): Promise<PageOpener> {
  if (browser === undefined) await sharedChromium();
  const directory = mkdtempSync(join(tmpdir(), 'linlab-pages-'));
  const errors: string[] = [];
  let count = 0;
  const open = async (content: string, fragment = '', options: PageOptions = {}): Promise<Page> => {
    const { extension = 'html', scripts = true, keepInitialView = false } = options;
    const file = join(directory, `page-${String(++count)}.${extension}`);
    writeFileSync(file, content);
    const page = await newPage(options, browser);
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
    if (!keepInitialView && extension === 'html' && scripts) await showEverything(page);
    return page;
  };
  const close = async (): Promise<void> => {
    await closePages(browser);
    rmSync(directory, { recursive: true, force: true });
  };
  return { errors, open, close };
}
