// Measures the report of a large run in headless Chromium: generation time, size, first paint, time
// to interactive, and frame rates for panning and zooming. Exits with code 1 if a result violates
// `LIMITS`. A timing that violates its limit is retried once.
// Usage: npm run bench -- report [operations] [clients]

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { renderRunReport } from '../src/builtin/reports.ts';
import { launchChromium } from '../test/support/chromium.ts';
import { largeRun } from './large-run.ts';
import { findLimitViolations, LIMITS } from './report-limits.ts';

const [operations = '100000', clients = '20'] = process.argv.slice(2);
const REPORT_OPTIONS = { command: 'npx linlab replay x.json', version: '0.1.0', story: [] };

const formatElapsed = (sinceMs: number): string =>
  `${((performance.now() - sinceMs) / 1000).toFixed(1)} s`;

/** A browser function that pans or zooms the timeline on every frame and returns the frame rate. */
const FRAME_RATE_SCRIPT = `(act) => new Promise((resolve) => {
  const plot = document.querySelector('#run-0 .plot');
  const box = plot.getBoundingClientRect();
  const at = { clientX: box.left + box.width / 2, clientY: box.top + 60, bubbles: true, cancelable: true };
  let frames = 0;
  const from = performance.now();
  const next = () => {
    const ms = performance.now() - from;
    if (ms > 3000) return resolve((frames / ms) * 1000);
    frames++;
    const turn = Math.floor(ms / 600) % 2 === 0 ? 1 : -1;
    plot.dispatchEvent(new WheelEvent('wheel', act === 'pan'
      ? { ...at, deltaX: 25 * turn }
      : { ...at, deltaY: 12 * turn, ctrlKey: true }));
    requestAnimationFrame(next);
  };
  requestAnimationFrame(next);
})`;

/**
 * Measures the frame rate. If it is below the limit, retries once and returns the better result.
 */
async function measureFrameRate(page: Page, interaction: 'pan' | 'zoom'): Promise<number> {
  const once = (): Promise<number> =>
    page.evaluate<number>(`(${FRAME_RATE_SCRIPT})('${interaction}')`);
  const first = await once();
  return first >= LIMITS.framesPerSecond ? first : Math.max(first, await once());
}

/** A browser script that records the time from navigation to the first paint of the timeline. */
const FIRST_PAINT_SCRIPT = `{
  const look = () => {
    if (document.querySelector('#run-0 .plot .operations') === null) requestAnimationFrame(look);
    else requestAnimationFrame(() => setTimeout(() => { window.picturedMs = performance.now(); }));
  };
  requestAnimationFrame(look);
}`;

interface LoadedReport {
  readonly page: Page;
  readonly firstPictureMs: number;
  /** The time from navigation until the timeline is interactive. */
  readonly readyMs: number;
}

async function openReport(browser: Browser, url: string): Promise<LoadedReport> {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  page.on('pageerror', (error) => {
    console.log(error.message);
  });
  page.setDefaultTimeout(120_000);
  await page.addInitScript(FIRST_PAINT_SCRIPT);
  await page.goto(url);
  await page.locator('#run-0 .controls').first().waitFor({ state: 'attached' });
  const readyMs = await page.evaluate<number>(
    'new Promise((done) => requestAnimationFrame(() => done(performance.now())))',
  );
  await page.waitForFunction('window.picturedMs');
  return { page, firstPictureMs: await page.evaluate<number>('window.picturedMs'), readyMs };
}

/** Resets the zoom, then zooms in `times` steps. */
const zoomIn = async (page: Page, times: number): Promise<void> => {
  await page.getByLabel('Fit the whole diagram').first().click();
  for (let step = 0; step < times; step++) await page.getByLabel('Zoom in').first().click();
};

const runStartMs = performance.now();
const record = largeRun(Number(operations), Number(clients));
const entries = (record.trace ?? []).length.toLocaleString('en');
console.log(`run: ${operations} operations, ${entries} trace events, ${formatElapsed(runStartMs)}`);
const renderStartMs = performance.now();
const html = await renderRunReport(record, REPORT_OPTIONS);
console.log(`report generated in ${formatElapsed(renderStartMs)}`);
const bytes = Buffer.byteLength(html);
console.log(`size: ${(bytes / 1e6).toFixed(2)} MB`);
console.log(`linearization: ${String(record.judgement.witness?.length ?? 0)} operations`);

const directory = mkdtempSync(join(tmpdir(), 'linlab-bench-'));
const file = join(directory, 'report.html');
writeFileSync(file, html);
const browser = await launchChromium();
try {
  const url = pathToFileURL(file).href;
  let report = await openReport(browser, url);
  if (report.firstPictureMs > LIMITS.firstPictureMs) {
    console.log(`first paint: ${report.firstPictureMs.toFixed(0)} ms; retrying`);
    await report.page.close();
    report = await openReport(browser, url);
  }
  const { page, firstPictureMs, readyMs } = report;
  const [first, ready] = [firstPictureMs, readyMs].map((ms) => (ms / 1000).toFixed(2));
  console.log(`first paint: ${String(first)} s; interactive after ${String(ready)} s`);
  const framesPerSecond: Record<string, number> = {};
  for (const steps of [0, 8, 16, 18, 20, 22, 24, 28]) {
    const zoomLabel = steps === 0 ? 'whole run' : `zoom level ${String(steps)}`;
    await zoomIn(page, steps);
    const statusText = await page.locator('#run-0 .status').first().textContent();
    const pan = await measureFrameRate(page, 'pan');
    // Reset the view, because panning does not end exactly where it started.
    await zoomIn(page, steps);
    const zoom = await measureFrameRate(page, 'zoom');
    framesPerSecond[`pan, ${zoomLabel}`] = pan;
    framesPerSecond[`zoom, ${zoomLabel}`] = zoom;
    console.log(
      `${zoomLabel}: pan ${pan.toFixed(0)}, zoom ${zoom.toFixed(0)} frames/s (${statusText ?? ''})`,
    );
  }
  const violations = findLimitViolations({ bytes, firstPictureMs, framesPerSecond });
  for (const line of violations) console.log(`limit violated: ${line}`);
  if (violations.length > 0) process.exitCode = 1;
} finally {
  await browser.close();
  rmSync(directory, { recursive: true, force: true });
}
