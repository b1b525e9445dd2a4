// Tests reports in Chromium with up to 100,000 operations, with each verdict, and with corrupt or
// truncated files.

// @module-tag sampled

import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { renderRunReport } from '../../src/builtin/reports.ts';
import { largeRun } from '../../bench/large-run.ts';
import { findAxeViolations } from './axe.ts';
import type { PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { openDrawer } from './drawers.ts';
import { compareWithReference, SCREENSHOT_OPTIONS } from './screenshots.ts';
import { simulateRecord, STALE_READ, mixedFaultScenario, createUndecidedRun } from './records.ts';
import { missing } from '../support/prerequisites.ts';
import { deepOnly, runs } from '../support/runs.ts';

const REPORT_OPTIONS = { command: 'npx linlab replay x.json', version: '0.1.0' };
const isChromiumMissing = missing('chromium');

/** Builds a long run and marks three operations in its middle as conflicting. */
function createLongRun(operations: number): RunRecord {
  const run = largeRun(operations, 20);
  const core = [0, 1, 2].map((index) => Math.floor(operations / 2) + index);
  const judgement = { ...run.judgement, verdict: 'violation', core, witness: null } as const;
  return { ...run, judgement };
}

const renderReport = (run: RunRecord): Promise<string> => renderRunReport(run, REPORT_OPTIONS);
const readStatus = (page: Page): Promise<string | null> =>
  page.locator('#run-0 .timeline > .status').textContent();

/**
 * Asserts that the static parts of the report are present, and returns the timeline's fallback
 * text.
 */
async function readFallbackText(page: Page): Promise<string> {
  const text = await page.locator('main').innerText();
  expect(text).toContain('WHAT HAPPENS');
  expect(await page.locator('h1').innerText()).not.toBe('');
  expect(await page.locator('tr[data-op]').count()).toBeGreaterThan(0);
  return page.locator('#run-0 .timeline').innerText();
}

let pages: PageOpener;

const OPERATIONS = runs(100_000, 10_000);
const COUNT_PREFIX = OPERATIONS.toLocaleString('en').slice(0, -2);
/** The deep-link ID of the last planned operation. */
const LAST_OPERATION = `op=${String(OPERATIONS - 1)}`;

/**
 * Returns the size that a report would have with 100,000 operations. Its embedded run data grows
 * with the run, and the rest of the page is bounded.
 */
function bytesAtFullSize(html: string): number {
  const scripts = html.match(/<script [^>]*class="run-(?:data|block)"[^>]*>[^<]*/g) ?? [];
  const dataBytes = Buffer.byteLength(scripts.join(''));
  expect(dataBytes).toBeGreaterThan(OPERATIONS);
  return Buffer.byteLength(html) + dataBytes * (100_000 / OPERATIONS - 1);
}

/** A browser script that counts subsequent canvas drawing calls in `window.painted`. */
const COUNT_DRAW_CALLS = `{
  window.painted = 0;
  const { prototype } = CanvasRenderingContext2D;
  for (const name of ['fill', 'stroke', 'fillText', 'strokeText', 'fillRect', 'drawImage']) {
    const paint = prototype[name];
    prototype[name] = function (...args) { window.painted++; return paint.apply(this, args); };
  }
}`;

/** The ID of an operation that is far from both the conflict and the end of the run. */
const SEARCH_TARGET = Math.floor(0.77 * OPERATIONS);

const countPlotElements = (page: Page): Promise<number> => page.locator('#run-0 .plot *').count();
const readPanelHeading = (page: Page): Promise<string | null> =>
  page.locator('#run-0 .panel h3').textContent();
const readSelectedItem = (page: Page): Promise<string | null> =>
  page.locator('#run-0 .plot .selected').getAttribute('data-item');

/** Runs an action and returns the number of canvas drawing calls that it caused. */
async function countDrawCalls(page: Page, action: () => Promise<void>): Promise<number> {
  await page.evaluate('window.painted = 0');
  await action();
  // The diagram is redrawn in the next animation frame.
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => setTimeout(done)))');
  return page.evaluate<number>('window.painted');
}

/** A log slot that is used long after the run starts. */
const SLOT = 0.12 * OPERATIONS;

/** Counts the messages from r0 that refer to `SLOT`, and the total number of messages. */
function countMessages({ trace }: RunRecord): {
  readonly matchCount: number;
  readonly total: number;
} {
  let [matchCount, total] = [0, 0];
  for (const entry of trace ?? []) {
    if (entry.kind !== 'replica' && entry.kind !== 'client') continue;
    for (const effect of entry.effects) {
      if (effect.kind !== 'send' && effect.kind !== 'reply') continue;
      total++;
      if (entry.kind !== 'replica' || entry.replica !== 0) continue;
      const { message } = effect;
      if (message.kind === 'accept' && message.entries.some(({ slot }) => slot === SLOT))
        matchCount++;
      if (message.kind === 'accepted' && message.slots.some((slot) => slot === SLOT)) matchCount++;
      if (message.kind !== 'decided') continue;
      const index = SLOT - message.fromSlot;
      if (index >= 0 && index < message.commands.length) matchCount++;
    }
  }
  return { matchCount, total };
}

describe.skipIf(isChromiumMissing)(
  `a run of ${OPERATIONS.toLocaleString('en')} operations in a browser`,
  () => {
    let html: string;
    let counts: ReturnType<typeof countMessages>;

    beforeAll(async () => {
      const run = createLongRun(OPERATIONS);
      counts = countMessages(run);
      expect(run.trace?.length).toBeGreaterThan(10 * OPERATIONS);
      html = await renderReport(run);
      pages = await createPageOpener();
    }, 300_000);

    afterAll(async () => {
      await (pages as PageOpener | undefined)?.close();
    });

    // A reference screenshot exists only for the full-size run.
    if (OPERATIONS === 100_000)
      it('matches the reference screenshot of the large run', async () => {
        const page = await pages.open(html, '', SCREENSHOT_OPTIONS);
        expect(await compareWithReference('large-run', page)).toBeNull();
        await page.close();
      });

    it('stays under 12 MB for 100,000 operations, and omits only disk events', async () => {
      pages.errors.length = 0;
      expect(bytesAtFullSize(html)).toBeLessThan(12_000_000);
      const page = await pages.open(html);
      const table = page.locator('details[data-table="operations"]');
      expect(await table.locator('.note').textContent()).toContain(
        `first 2,000 of ${COUNT_PREFIX}`,
      );
      expect(await readStatus(page)).toMatch(
        /Omitted from this page: Disk write and sync events\.$/,
      );
      expect(pages.errors).toEqual([]);
      await page.close();
    });

    it('shows a static diagram of the whole run when JavaScript is disabled', async () => {
      const page = await pages.open(html, '', { scripts: false });
      const labels = await page.locator('#run-0 .plot .operations text').allTextContents();
      const counts = labels.map((text) => /^([\d,]+) operations$/.exec(text)?.[1] ?? '1');
      const operationCount = counts.reduce((sum, text) => sum + Number(text.replace(',', '')), 0);
      expect(operationCount).toBeGreaterThan(0.9 * OPERATIONS);
      expect(await page.locator('#run-0 .names .name').count()).toBe(23);
      await page.close();
    });

    it(
      'bounds the drawing calls at every zoom level and reports merged or hidden items',
      { tags: 'search' },
      async () => {
        const page = await pages.open(html);
        await page.evaluate(COUNT_DRAW_CALLS);
        const counts = [
          await countDrawCalls(page, () => page.getByLabel('Fit the whole diagram').click()),
        ];
        expect(await readStatus(page)).toMatch(
          /^[\d,]+ operations .* are merged: zoom in.* [\d,]+ messages are in this range: zoom in.* [\d,]+ decided slots and other minor events are in this range: zoom in/,
        );
        expect(await page.locator('#run-0 .plot .bar.conflict').count()).toBe(3);
        await page.locator('#run-0 .stage').focus();
        for (let index = 0; index < 10; index++) {
          await page.keyboard.type('++');
          counts.push(await countDrawCalls(page, () => page.keyboard.press('+')));
          expect(await countPlotElements(page)).toBeLessThan(100);
        }
        expect(Math.min(...counts)).toBeGreaterThan(20);
        expect(Math.max(...counts)).toBeLessThan(10_000);
        expect(await readStatus(page)).not.toMatch(/merged|in this range/);
        expect(await readStatus(page)).toMatch(
          /Omitted from this page: Disk write and sync events\.$/,
        );
        await page.close();
      },
    );

    it('opens a deep link to the last operation and navigates from it with the arrow keys', async () => {
      const page = await pages.open(html, `#${LAST_OPERATION}`);
      await expect.poll(() => readSelectedItem(page)).toBe(LAST_OPERATION);
      expect(await readPanelHeading(page)).toContain(`op ${String(OPERATIONS - 1)}: `);
      await page.locator('#run-0 .stage').focus();
      await page.keyboard.press('ArrowDown');
      await expect.poll(() => readPanelHeading(page)).toMatch(/^(request|read) c\d+\/\d+$/);
      const hash = new URL(page.url()).hash;
      const [, message] = /^#(msg=\d+)&show=all$/.exec(hash) ?? [];
      expect(message).toBeDefined();
      await page.keyboard.press('ArrowUp');
      await expect.poll(() => readPanelHeading(page)).toMatch(/^op \d+: /);
      const otherPage = await pages.open(html, hash);
      await expect.poll(() => readSelectedItem(otherPage)).toBe(message);
      await otherPage.close();
      await page.close();
    });

    it('finds and selects an operation by its ID', { tags: 'search' }, async () => {
      const page = await pages.open(html);
      await openDrawer(page, 'Find operations');
      const search = page.getByRole('searchbox', { name: 'Find operations' });
      await search.fill(`op ${String(SEARCH_TARGET)} `);
      await search.press('Enter');
      await expect.poll(() => readSelectedItem(page)).toBe(`op=${String(SEARCH_TARGET)}`);
      expect(await page.locator('#run-0 .found').textContent()).toMatch(
        new RegExp(`^1 of ${COUNT_PREFIX}\\d\\d operations$`),
      );
      await page.close();
    });

    it(
      'filters all messages by sender and slot, and visits each match with Enter',
      { tags: 'search' },
      async () => {
        const page = await pages.open(html);
        const { matchCount, total } = counts;
        expect(matchCount).toBeGreaterThan(1);
        await page.getByLabel('Fit the whole diagram').click();
        await expect.poll(() => readStatus(page)).toMatch(/[\d,]+ messages are in this range/);
        await openDrawer(page, 'Messages');
        await page.getByRole('combobox', { name: 'Messages from' }).selectOption('r0');
        const slot = page.getByRole('searchbox', { name: 'Filter messages by slot' });
        await slot.fill(String(SLOT));
        const countLabel = page.locator('#run-0 .shown');
        await expect
          .poll(() => countLabel.textContent())
          .toBe(`${matchCount.toLocaleString('en')} of ${total.toLocaleString('en')} messages`);
        // The filter leaves so few messages that all are drawn, even when zoomed out.
        await expect.poll(() => readStatus(page)).not.toMatch(/messages are in this range/);
        const visitedItems = new Set<string | null>();
        for (let index = 0; index < matchCount; index++) {
          await slot.press('Enter');
          await expect.poll(() => readSelectedItem(page)).toMatch(/^msg=/);
          await expect.poll(async () => visitedItems.has(await readSelectedItem(page))).toBe(false);
          visitedItems.add(await readSelectedItem(page));
          expect(await readPanelHeading(page)).toMatch(/^(accept|accepted) /);
        }
        expect(visitedItems.size).toBe(matchCount);
        expect(new URL(page.url()).hash).toMatch(
          new RegExp(`^#msg=\\d+&from=r0&slot=${String(SLOT)}&view=all$`),
        );
        const table = page.locator('details[data-table="messages"]');
        await table.locator('summary').click();
        await expect.poll(() => table.locator('tbody tr').count()).toBe(matchCount);
        await page.close();
      },
    );

    it('restores the sender and slot filters from the URL', { tags: 'search' }, async () => {
      const { matchCount } = counts;
      const page = await pages.open(html, `#from=r0&slot=${String(SLOT)}`);
      await expect
        .poll(() => page.locator('#run-0 .shown').textContent())
        .toMatch(new RegExp(`^${String(matchCount)} of `));
      await page.locator('#run-0 .stage').focus();
      await page.keyboard.press('M');
      await expect.poll(() => readPanelHeading(page)).toMatch(/^accept/);
      const otherPage = await pages.open(html, '#slot=999999');
      expect(await otherPage.locator('#run-0 .word').textContent()).toMatch(
        /^No message in this run refers to slot 999999: the highest slot is [\d,]+\.$/,
      );
      await otherPage.close();
      await page.close();
    });

    it('supports hovering over and clicking an operation that is drawn on the canvas', async () => {
      const page = await pages.open(html, `#${LAST_OPERATION}`);
      await expect.poll(() => readSelectedItem(page)).toBe(LAST_OPERATION);
      const bar = page.locator('#run-0 .plot .selected .bar');
      const readCoordinate = async (name: string): Promise<number> =>
        Number(await bar.getAttribute(name));
      const position = { x: (await readCoordinate('x')) + 12, y: (await readCoordinate('y')) + 10 };
      await page.locator('#run-0 .stage').press('Escape');
      await expect.poll(() => page.locator('#run-0 .plot .operation').count()).toBe(0);
      const plot = page.locator('#run-0 .plot');
      await plot.hover({ position });
      await expect.poll(() => readPanelHeading(page)).toContain(`op ${String(OPERATIONS - 1)}: `);
      await plot.click({ position });
      await expect.poll(() => readSelectedItem(page)).toBe(LAST_OPERATION);
      await page.close();
    });

    it('switches from canvas to SVG while printing', { tags: 'search' }, async () => {
      const page = await pages.open(html, `#${LAST_OPERATION}`);
      const screenElementCount = await countPlotElements(page);
      await page.evaluate('dispatchEvent(new Event("beforeprint"))');
      expect(await countPlotElements(page)).toBeGreaterThan(screenElementCount + 50);
      await page.evaluate('dispatchEvent(new Event("afterprint"))');
      expect(await countPlotElements(page)).toBe(screenElementCount);
      await page.close();
    });

    it('repaints the canvas when the page switches to dark mode', async () => {
      const page = await pages.open(html, `#${LAST_OPERATION}`);
      const readBackgroundPixel = (): Promise<number[]> =>
        page.evaluate<number[]>(
          `[...document.querySelector('#run-0 canvas').getContext('2d').getImageData(2, 300, 1, 1).data]`,
        );
      const [light = 0] = await readBackgroundPixel();
      await page.emulateMedia({ colorScheme: 'dark' });
      await expect.poll(async () => (await readBackgroundPixel())[0]).toBeLessThan(100);
      expect(light).toBeGreaterThan(200);
      await page.close();
    });

    it(
      'has no accessibility violations or horizontal overflow on a phone in dark mode',
      { tags: 'search' },
      async () => {
        pages.errors.length = 0;
        const page = await pages.open(html, `#${LAST_OPERATION}`, {
          width: 360,
          colorScheme: 'dark',
        });
        expect(await findAxeViolations(page)).toEqual([]);
        const width = await page.evaluate<number>('document.documentElement.scrollWidth');
        expect(width).toBeLessThanOrEqual(360);
        expect(pages.errors).toEqual([]);
        await page.close();
      },
    );

    it('reports a corrupt message block and still shows the operations', async () => {
      const offset = html.lastIndexOf('class="run-block"') + 600;
      const page = await pages.open(
        html.slice(0, offset) + html.slice(offset + 40),
        `#${LAST_OPERATION}`,
      );
      await expect.poll(() => readSelectedItem(page)).toBe(LAST_OPERATION);
      await expect.poll(() => readStatus(page)).toMatch(/cannot be shown: this file was altered/);
      await page.close();
    });
  },
);

describe.skipIf(isChromiumMissing)('report verdicts and corrupt files in a browser', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it.each([
    ['linearizable', () => simulateRecord(mixedFaultScenario(4, runs(10, 3)), null)],
    ...deepOnly(['violation', () => simulateRecord(STALE_READ, 'local-reads')]),
    ['unknown', () => createUndecidedRun(mixedFaultScenario(4, runs(10, 3)), 1)],
  ] as const)(
    'shows the verdict "%s" and an SVG diagram without accessibility violations',
    async (verdict, createRun) => {
      pages.errors.length = 0;
      const page = await pages.open(await renderReport(createRun()));
      expect(await page.locator('.badge').first().innerText()).toContain(verdict);
      expect(await page.locator('#run-0 .plot .operation').count()).toBeGreaterThan(0);
      expect(await page.locator('#run-0 .stage canvas').count()).toBe(0);
      expect(await findAxeViolations(page)).toEqual([]);
      expect(pages.errors).toEqual([]);
      await page.close();
    },
  );

  it.each([
    ['altered', (html: string) => html.replace('"callMs":', '"callMs":1')],
    ...deepOnly(
      ['partly removed', (html: string) => html.replace(/"lanes":\[[^\]]*\],/, '')],
      ['empty', (html: string) => html.replace(/(class="run-data"[^>]*>)[^<]*/, '$1')],
    ),
  ] as const)(
    'reports corruption and keeps the static content when the run data is %s',
    async (_name, damage) => {
      const html = await renderReport(simulateRecord(STALE_READ, 'local-reads'));
      const page = await pages.open(damage(html), '#op=3');
      expect(await readFallbackText(page)).toMatch(/cannot be drawn: the run data is corrupt/);
      expect(await findAxeViolations(page)).toEqual([]);
      await page.close();
    },
  );

  it(
    'reports corruption and keeps the static content when compressed run data is altered',
    { tags: 'search' },
    async () => {
      const html = await renderReport(createLongRun(2_000));
      expect(html).toContain('data-form="packed"');
      const offset = html.indexOf('data-form="packed"') + 5000;
      const page = await pages.open(html.slice(0, offset) + html.slice(offset + 40));
      expect(await readFallbackText(page)).toMatch(/cannot be drawn: the run data is corrupt/);
      await page.close();
    },
  );

  it('explains the missing diagram and keeps the static content when the file is truncated', async () => {
    const html = await renderReport(simulateRecord(STALE_READ, 'local-reads'));
    const truncatedHtml = html.slice(0, html.indexOf('class="run-data"') + 800);
    const page = await pages.open(truncatedHtml);
    expect(await readFallbackText(page)).toMatch(
      /JavaScript is disabled or this file is truncated/,
    );
    await page.close();
  });
});
