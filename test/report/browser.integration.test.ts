// Tests how run reports render and respond to input in Chromium.

// @module-tag sampled

import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { renderCampaignReport, renderRunReport } from '../../src/builtin/reports.ts';
import { buildRunView } from './with-plugin.ts';
import { HIDDEN_BY_DEFAULT } from '../../src/report/view/message-filter.ts';
import type { MessageView } from '../../src/report/view/run-view.ts';
import type { PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { memoize } from './memoize.ts';
import { openDrawer } from './drawers.ts';
import {
  LOST_WRITE,
  simulateRecord,
  STALE_READ,
  mixedFaultScenario,
  createUndecidedRun,
} from './records.ts';
import { missing } from '../support/prerequisites.ts';
import { deepOnly } from '../support/runs.ts';
import { NO_STATISTICS } from './statistics.ts';

const isChromiumMissing = missing('chromium');
const REPORT_OPTIONS = { command: 'npx linlab replay x.json', version: '0.1.0' };

const renderCached = memoize((runRecord: RunRecord) => renderRunReport(runRecord, REPORT_OPTIONS));

let pages: PageOpener;

const openHtml = (html: string, fragment = '', width = 1280): Promise<Page> =>
  pages.open(html, fragment, { width });

const openReport = async (runRecord: RunRecord, fragment = '', width = 1280): Promise<Page> =>
  openHtml(await renderCached(runRecord), fragment, width);

/** Returns a run that ends with one indeterminate operation and one pending operation. */
function createUnfinishedRun(): RunRecord {
  const runRecord = simulateRecord(STALE_READ, null, false);
  const responseIndexes = runRecord.history.flatMap(({ type }, index) =>
    type === 'ok' ? [index] : [],
  );
  const [indeterminateIndex, pendingIndex] = responseIndexes.slice(-2);
  const history: RunRecord['history'] = runRecord.history.flatMap((event, index) => {
    if (index === pendingIndex) return [];
    const { process, time } = event;
    return index === indeterminateIndex ? [{ type: 'info' as const, process, time }] : [event];
  });
  return { ...runRecord, history, judgement: checkRun({ history, failures: [] }) };
}

/** Returns a computed CSS property of a legend symbol. */
const readLegendStyle = (page: Page, kind: string, property: string): Promise<string> =>
  page.evaluate<string>(
    `getComputedStyle(document.querySelector('#run-0 .legend .key.${kind}')).${property}`,
  );

/**
 * Returns the heading of the details panel. Poll it, because it updates one frame after the input.
 */
const readPanelHeading = (page: Page, scope = ''): Promise<string | null> =>
  page.locator(`${scope}.panel h3`).textContent();

describe.skipIf(isChromiumMissing)('run report in a browser', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it.each([
    ['passing', () => simulateRecord(mixedFaultScenario(3, 5), null)],
    ['violation', () => simulateRecord(STALE_READ, 'local-reads')],
    ['invariant violation', () => simulateRecord(LOST_WRITE, 'volatile-acceptance')],
    ...deepOnly(['unknown', createUndecidedRun]),
    ['no trace', () => simulateRecord(mixedFaultScenario(2, 4), null, false)],
  ] as const)('draws every operation without console errors (%s)', async (_name, createRun) => {
    pages.errors.length = 0;
    const runRecord = createRun();
    const page = await openReport(runRecord);
    const invocationCount = runRecord.history.filter(({ type }) => type === 'invoke').length;
    const bars = page.locator('.plot .operation:not(.probe)');
    expect(await bars.count()).toBe(invocationCount);
    expect((await page.locator('.plot [data-item^="msg="]').count()) > 0).toBe(
      runRecord.trace !== null,
    );
    expect(pages.errors).toEqual([]);
    await page.close();
  });

  it('moves the selection with the arrow keys and clears it with Escape', async () => {
    const page = await openReport(simulateRecord(STALE_READ, 'local-reads'));
    await page.locator('.stage').focus();
    await page.keyboard.press('ArrowRight');
    await expect.poll(() => readPanelHeading(page)).toContain('op 0');
    expect(await page.locator('.plot .selected').getAttribute('data-item')).toBe('op=0');
    await page.keyboard.press('ArrowRight');
    await expect.poll(() => page.url()).toMatch(/#op=3&show=all$/);
    await page.keyboard.press('ArrowDown');
    await expect.poll(() => readPanelHeading(page)).toMatch(/^(request|read) c\d+\/\d+$/);
    await page.keyboard.press('ArrowDown');
    await expect.poll(() => page.url()).toMatch(/#op=2&show=all$/);
    await page.keyboard.press('Escape');
    await expect.poll(() => page.locator('.plot .selected').count()).toBe(0);
    await page.close();
  });

  it('shows and hides heartbeats when their filter is toggled', async () => {
    const run = simulateRecord(STALE_READ, 'local-reads');
    const sendEffects = (run.trace ?? []).flatMap((entry) =>
      entry.kind === 'replica' ? entry.effects.filter(({ kind }) => kind === 'send') : [],
    );
    const heartbeats = sendEffects.filter(
      (effect) => effect.kind === 'send' && effect.message.kind === 'heartbeat',
    );
    expect(heartbeats.length).toBeGreaterThan(1);
    const page = await openReport(run);
    const heartbeatArrows = page.locator('.plot .message.heartbeat');
    expect(await heartbeatArrows.count()).toBe(0);
    await openDrawer(page, 'Messages');
    await page.locator('label[data-kind="heartbeat"] input').check();
    await expect.poll(() => heartbeatArrows.count()).toBe(heartbeats.length);
    await page.locator('label[data-kind="heartbeat"] input').uncheck();
    await expect.poll(() => heartbeatArrows.count()).toBe(0);
    await page.close();
  });

  it('updates the time axis on zoom, pan and fit', async () => {
    const page = await openReport(simulateRecord(STALE_READ, 'local-reads'));
    const readTicks = (): Promise<string[]> => page.locator('.tick-label').allTextContents();
    const initialTicks = await readTicks();
    await page.getByLabel('Zoom in').click();
    await page.getByLabel('Zoom in').click();
    await expect.poll(readTicks).not.toEqual(initialTicks);
    const zoomedTicks = await readTicks();
    await page.locator('.stage').press('Shift+ArrowRight');
    await expect.poll(readTicks).not.toEqual(zoomedTicks);
    await page.getByLabel('Fit the whole diagram').click();
    await expect.poll(readTicks).toEqual(initialTicks);
    await page.close();
  });

  it('selects the operation that a deep link names, in either run of the page', async () => {
    const page = await openReport(simulateRecord(STALE_READ, 'local-reads'), '#op=3');
    await expect.poll(() => readPanelHeading(page)).toContain('op 3: get(x)');
    await page.locator('tr[data-op] a[href="#op=1"]').click();
    await expect.poll(() => readPanelHeading(page)).toContain('op 1');
    await page.close();
    const runRecord = simulateRecord(STALE_READ, 'local-reads');
    const extra = { ...REPORT_OPTIONS, sound: simulateRecord(STALE_READ, null) };
    const otherPage = await openHtml(await renderRunReport(runRecord, extra), '#run=1&op=2');
    await expect.poll(() => readPanelHeading(otherPage, '#run-1 ')).toContain('op 2');
    await otherPage.close();
  });

  it('shows the longest linearizable prefix of a violation in the diagram, legend, text and table', async () => {
    const page = await openReport(simulateRecord(STALE_READ, 'local-reads'), '#op=3');
    expect(await page.locator('.plot .begin-number').allTextContents()).toEqual(['1', '2', '3']);
    expect(await page.locator('.plot .stuck-disc').count()).toBe(1);
    const marker = await page.locator('.plot .stuck-disc').boundingBox();
    const bar = await page.locator('.plot [data-item="op=3"] .bar').boundingBox();
    const middle = (marker?.x ?? 0) + (marker?.width ?? 0) / 2;
    expect(middle).toBeGreaterThan((bar?.x ?? 0) - 1.5);
    expect(middle).toBeLessThan((bar?.x ?? 0) + (bar?.width ?? 0) + 1.5);
    const legend = page.locator('#run-0 .legend');
    expect(await legend.innerText()).toMatch(
      /position in the longest linearizable prefix\s+cannot come next/,
    );
    expect(await page.locator('#run-0 div.beginning').innerText()).toMatch(
      /contains 3 of 4 operations on x\.[^]*This operation must come next, but is not valid here:[^]*the value at this point is "2"/,
    );
    await expect.poll(() => page.locator('.panel').innerText()).toContain('cannot come next');
    const table = page.locator('details[data-table="longest-beginning"]');
    await table.locator('summary').click();
    expect(await table.locator('tbody tr').count()).toBe(4);
    await table.locator('a[href="#op=1"]').click();
    await expect.poll(() => readPanelHeading(page)).toContain('op 1');
    await page.close();
    const passingPage = await openReport(simulateRecord(STALE_READ, null));
    expect(await passingPage.locator('.begin, .stuck, .beginning ol').count()).toBe(0);
    await passingPage.close();
  });

  it('draws a distinct shape for each operation outcome and explains it in the legend', async () => {
    const page = await openReport(createUnfinishedRun());
    const shapeOf = async (outcome: string): Promise<string> => {
      const bar = page.locator(`.plot .bar.${outcome}`).first();
      const name = await bar.evaluate((element) => element.localName);
      const corners = (await bar.getAttribute('d'))?.match(/[ML]/g)?.length ?? 0;
      return `${name} with ${String(corners)} corners`;
    };
    expect(await shapeOf('ok')).toBe('rect with 0 corners');
    expect(await shapeOf('info')).toBe('path with 7 corners');
    expect(await shapeOf('open')).toBe('path with 5 corners');
    expect(await page.locator('.plot .give-up').count()).toBe(1);
    const legend = await page.locator('#run-0 .signs').innerText();
    expect(legend).toContain('info: jagged end, outcome unknown, client gave up at the tick');
    expect(legend).toContain('pending: pointed end');
    for (const kind of ['info', 'open']) {
      expect(await readLegendStyle(page, kind, 'clipPath')).toMatch(/^polygon/);
    }
    await page.close();
  });

  it.each(['light', ...deepOnly('dark')] as const)(
    'marks delayed and duplicated messages in the diagram, legend and table (%s mode)',
    async (colorScheme) => {
      // Without a liveness check, the run ends at the last response while messages are still in
      // flight.
      const runRecord = simulateRecord(
        { ...mixedFaultScenario(4, 10, 4), progressWithinMs: null },
        null,
      );
      const { messages } = buildRunView(runRecord);
      const visibleMessages = messages.filter(({ kind }) => !HIDDEN_BY_DEFAULT.has(kind));
      const isNotLost = ({ legs }: MessageView): boolean =>
        legs[0]?.fate === 'delivered' || legs[0]?.fate === 'under-way';
      const delayedMessages = visibleMessages.filter(
        (message) => message.delayMs > 0 && isNotLost(message),
      );
      const duplicates = visibleMessages.filter(({ legs }) => legs[1]?.fate === 'delivered');
      expect(Math.min(delayedMessages.length, duplicates.length)).toBeGreaterThan(0);
      const page = await pages.open(await renderCached(runRecord), '', { colorScheme });
      expect(await page.locator('.plot .message .late').count()).toBe(delayedMessages.length);
      expect(await page.locator('.plot .message .line.again').count()).toBe(duplicates.length);
      const legend = page.locator('#run-0 .signs');
      expect(await legend.innerText()).toMatch(/two cross strokes: delayed\s+dotted: duplicated/);
      const legendStyles = await Promise.all(
        ['late', 'again', 'way'].map((kind) => readLegendStyle(page, kind, 'backgroundImage')),
      );
      expect(new Set(legendStyles).size).toBe(3);
      const [duplicate] = duplicates;
      const row = page.locator('details[data-table="messages"] tr', {
        has: page.locator(`a[href="#msg=${String(duplicate?.id)}"]`),
      });
      await page.locator('details[data-table="messages"] summary').click();
      expect(await row.textContent()).toMatch(/duplicate delivered at/);
      const delayCells = page.locator('details[data-table="messages"] td', {
        hasText: 'delayed by',
      });
      expect(await delayCells.count()).toBeGreaterThanOrEqual(delayedMessages.length);
      await page.close();
    },
  );

  it('shows the details of an item on hover and on click', async () => {
    const page = await openReport(simulateRecord(STALE_READ, 'local-reads'));
    await page.locator('.plot [data-item="op=1"] .bar').hover();
    await expect.poll(() => readPanelHeading(page)).toContain('op 1');
    await page.locator('.plot [data-item="fault=0"] .fault').click();
    await expect.poll(() => page.locator('.panel pre').textContent()).toContain('is isolated');
    await expect.poll(() => page.url()).toMatch(/#fault=0&show=all$/);
    await page.close();
  });

  it.each([
    ['#finding-2', '.plot .operation'],
    ['#run=1&op=3', '.plot .selected[data-item="op=3"]'],
  ])('expands and draws the campaign finding that %s points to', async (fragment, selector) => {
    pages.errors.length = 0;
    const runRecord = simulateRecord(STALE_READ, 'local-reads');
    const shrunk = { operations: 4, faults: 1, overrides: 0, replicas: 3, clients: 2 };
    const name = {
      signature: 'stale-read',
      anomaly: 'stale-read',
      firstCase: 3,
      scenario: 'x.json',
    };
    const finding = { ...name, shrunk, shrinkRuns: 9, shrinkMs: 5, confirmed: {} };
    const verdicts = { linearizable: 9, violation: 1, unknown: 0 };
    const size = { cases: 10, casesPerSecond: 9, operations: 40, virtualSeconds: 5 };
    const campaign = { system: 'kvpaxos', host: 'sim', seed: 1, ...size, verdicts };
    const findingReport = { record: runRecord, extra: REPORT_OPTIONS };
    const findings = [finding, finding];
    const page = await openHtml(
      await renderCampaignReport(
        { ...NO_STATISTICS, ...campaign, findings },
        [findingReport, findingReport],
        REPORT_OPTIONS,
      ),
      fragment,
    );
    await page.locator(`#finding-2[open] ${selector}`).first().waitFor({ state: 'attached' });
    expect(await page.locator('details.finding[open]').count()).toBe(2);
    expect(pages.errors).toEqual([]);
    await page.close();
  });

  it.each([
    ['a violation', () => simulateRecord(STALE_READ, 'local-reads')],
    ...deepOnly(['a larger run', () => simulateRecord(mixedFaultScenario(4, 10), null)]),
  ] as const)('displays %s on a phone without horizontal overflow', async (_name, createRun) => {
    const page = await openReport(createRun(), '', 380);
    const width = await page.evaluate<number>('document.documentElement.scrollWidth');
    expect(width).toBeLessThanOrEqual(380);
    await page.close();
  });

  it.each([...deepOnly('<img src=x>'), '</script><img src=x onerror="document.title=1">'])(
    'displays the key %s as text instead of parsing it as HTML',
    async (text) => {
      pages.errors.length = 0;
      const scenario = JSON.parse(
        JSON.stringify(STALE_READ, (key, value: unknown) => (key === 'key' ? text : value)),
      ) as typeof STALE_READ;
      const page = await openReport(simulateRecord(scenario, 'local-reads'), '#op=3');
      await expect.poll(() => readPanelHeading(page)).toContain('<img src=x');
      expect(await page.locator('.plot .bar-label').first().textContent()).toContain('("<');
      expect(await page.locator('img').count()).toBe(0);
      expect(await page.title()).toBe('violation: kvpaxos:local-reads');
      expect(pages.errors).toEqual([]);
      await page.close();
    },
  );
});
