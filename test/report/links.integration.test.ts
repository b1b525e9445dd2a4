// Tests deep links into a run report. A link must show the item that it names and restore the time
// range and display options.

// @module-tag search

import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { renderRunReport } from '../../src/builtin/reports.ts';
import { buildRunView } from './with-plugin.ts';
import { largeRun } from '../../bench/large-run.ts';
import type { PageOptions, PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { memoize } from './memoize.ts';
import { simulateRecord, STALE_READ, mixedFaultScenario } from './records.ts';
import { createReportOptions } from './observed-runs.ts';
import { missing } from '../support/prerequisites.ts';

const REPORT_OPTIONS = { command: 'npx linlab replay x.json', version: '0.1.0' };
const renderCached = memoize((runRecord: RunRecord) => renderRunReport(runRecord, REPORT_OPTIONS));
const isChromiumMissing = missing('chromium');

let pages: PageOpener;

const locateSelection = (page: Page): ReturnType<Page['locator']> =>
  page.locator('#run-0 .plot .selected');
const hashOf = (page: Page): string => new URL(page.url()).hash;
const readTicks = (page: Page, run = 0): Promise<string[]> =>
  page.locator(`#run-${String(run)} .plot .tick-label`).allTextContents();
const readStatus = (page: Page): Promise<string | null> =>
  page.locator('#run-0 .timeline > .status').textContent();

/** Returns the x coordinates of the ticks on the time axis. */
const readTickPositions = (page: Page): Promise<(string | null)[]> =>
  page
    .locator('#run-0 .plot .tick')
    .evaluateAll((elements) => elements.map((tick) => tick.getAttribute('x1')));

/** Asserts that two pages have the same tick positions, allowing for rounding in the URL. */
async function expectSameTimeRange(page: Page, otherPage: Page): Promise<void> {
  const [expected, actual] = [await readTickPositions(page), await readTickPositions(otherPage)];
  expect(actual.length).toBe(expected.length);
  expected.forEach((x, index) => {
    expect(Math.abs(Number(x) - Number(actual[index]))).toBeLessThan(2);
  });
}

describe.skipIf(isChromiumMissing)('report deep links', () => {
  const mixedFaultRun = simulateRecord(mixedFaultScenario(2, 10), null);
  const crowdedRun = simulateRecord(mixedFaultScenario(8, 60), null);
  const view = buildRunView(crowdedRun);
  const minorEvent = view.events.find(({ kind, atMs }) => kind === 'decide' && atMs > 300);
  const staleReadRun = simulateRecord(STALE_READ, 'local-reads');

  const open = async (
    fragment: string,
    runRecord = mixedFaultRun,
    options: PageOptions = {},
  ): Promise<Page> => pages.open(await renderCached(runRecord), fragment, options);

  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it('draws a linked event that the zoom level would otherwise hide', async () => {
    const item = `event=${String(minorEvent?.id)}`;
    const page = await open(`#${item}&view=all`, crowdedRun);
    await expect.poll(() => locateSelection(page).getAttribute('data-item')).toBe(item);
    expect(await page.locator('#run-0 .plot .moment.decide').count()).toBe(1);
    await page.locator('#run-0 .stage').press('Escape');
    await expect.poll(() => page.locator('#run-0 .plot .moment.decide').count()).toBe(0);
    await page.close();
  });

  it('draws a linked message when there are too many messages to draw them all', async () => {
    const message = view.messages.find(({ kind, sentMs }) => kind === 'accepted' && sentMs > 300);
    const item = `msg=${String(message?.id)}`;
    const page = await open(`#${item}&view=all&hide=`, crowdedRun);
    expect(await readStatus(page)).toMatch(/[\d,]+ messages are in this range: zoom in/);
    await expect.poll(() => locateSelection(page).getAttribute('data-item')).toBe(item);
    expect(await page.locator('#run-0 .plot .message').count()).toBe(1);
    expect(await locateSelection(page).locator('.head').isVisible()).toBe(true);
    await page.close();
  });

  it.each(['event', 'msg'] as const)(
    'draws a linked %s when a long run is fully zoomed out',
    { tags: 'search' },
    async (kind) => {
      const longRun = largeRun(2000, 20);
      const { events, messages } = buildRunView(longRun);
      const id =
        kind === 'event'
          ? events.findLast((event) => event.kind === 'decide')?.id
          : messages.findLast((message) => message.kind === 'accept')?.id;
      const item = `${kind}=${String(id)}`;
      const page = await open(`#${item}&view=all`, longRun);
      await expect.poll(() => readStatus(page)).toMatch(/messages are in this range: zoom in/);
      await expect.poll(() => locateSelection(page).getAttribute('data-item')).toBe(item);
      await page.close();
    },
  );

  it('stores zoom and pan in the URL and restores the same time range', async () => {
    const page = await open('#op=12');
    await page.locator('#run-0 .stage').focus();
    for (const key of ['+', '+', '+', 'Shift+ArrowRight']) {
      const before = hashOf(page);
      await page.keyboard.press(key);
      // URL updates are debounced.
      await expect.poll(() => hashOf(page)).not.toBe(before);
    }
    expect(hashOf(page)).toMatch(/^#op=12&view=[\d.]+-[\d.]+$/);
    const otherPage = await open(hashOf(page));
    await expect.poll(() => hashOf(otherPage)).toBe(hashOf(page));
    await expectSameTimeRange(page, otherPage);
    await page.keyboard.press('0');
    await expect.poll(() => hashOf(page)).toBe('#op=12');
    const fullRangeTicks = await readTicks(page);
    expect(fullRangeTicks).not.toEqual(await readTicks(otherPage));
    await otherPage.close();
    await page.close();
  });

  it('restores a time range that includes the margin before the start of the run', async () => {
    const page = await open('');
    const initialTicks = await readTicks(page);
    await page.locator('#run-0 .plot').hover({ position: { x: 16, y: 200 } });
    await page.keyboard.down('Control');
    await page.mouse.wheel(0, -200);
    await page.keyboard.up('Control');
    await expect.poll(() => hashOf(page)).toMatch(/^#view=0-[\d.]+$/);
    const otherPage = await open(hashOf(page));
    await expect.poll(() => readTicks(otherPage)).not.toEqual(initialTicks);
    await expectSameTimeRange(page, otherPage);
    await otherPage.close();
    await page.close();
  });

  it('opens the linked time range on a narrow screen', async () => {
    const page = await open('#view=300-400', mixedFaultRun, { width: 380 });
    await expect.poll(() => readTicks(page)).toContain('300 ms');
    expect((await readTicks(page)).every((text) => parseFloat(text) <= 410)).toBe(true);
    await page.close();
  });

  it('shows the whole run instead of zooming to the conflict when the URL has view=all', async () => {
    const page = await open('', staleReadRun, { width: 380 });
    const initialTicks = await readTicks(page);
    await page.getByLabel('Fit the whole diagram').click();
    await expect.poll(() => hashOf(page)).toBe('#view=all');
    const otherPage = await open('#view=all', staleReadRun, { width: 380 });
    expect(await readTicks(otherPage)).toEqual(await readTicks(page));
    expect(await readTicks(otherPage)).not.toEqual(initialTicks);
    await otherPage.close();
    await page.close();
  });

  it('stores the "compress idle time", "compare with kvpaxos" and "all rows" options in the URL and restores them', async () => {
    const html = await renderRunReport(
      staleReadRun,
      createReportOptions(STALE_READ, 'local-reads'),
    );
    const page = await pages.open(html, '#step=40');
    await page.getByLabel('compress idle time').first().uncheck();
    await expect.poll(() => hashOf(page)).toBe('#step=40&fold=no');
    await page.getByLabel('compare with kvpaxos').uncheck();
    await page.locator('#run-0').getByLabel('all rows').check();
    await expect.poll(() => hashOf(page)).toBe('#step=40&fold=no&compare=no&rows=all');
    const otherPage = await pages.open(html, hashOf(page));
    expect(await otherPage.getByLabel('compress idle time').first().isChecked()).toBe(false);
    expect(await otherPage.getByLabel('compare with kvpaxos').isChecked()).toBe(false);
    expect(await otherPage.locator('#run-0').getByLabel('all rows').isChecked()).toBe(true);
    await expect.poll(() => readTicks(otherPage)).toEqual(await readTicks(page));
    expect(await otherPage.locator('#run-0 .plot .fold').count()).toBe(0);
    const cards = '#run-0 .cards';
    expect(await otherPage.locator(cards).textContent()).toBe(
      await page.locator(cards).textContent(),
    );
    expect(hashOf(otherPage)).toBe(hashOf(page));
    await otherPage.close();
    await page.close();
  });

  it('keeps the view options when a table link is followed', async () => {
    const page = await open('#view=100-500&fold=no');
    await page.locator('details[data-table="operations"] summary').click();
    await page.locator('td a[href="#op=2"]').click();
    await expect.poll(() => locateSelection(page).getAttribute('data-item')).toBe('op=2');
    expect(hashOf(page)).toMatch(/^#op=2&view=[\d.]+-[\d.]+&fold=no$/);
    await page.close();
  });
});
