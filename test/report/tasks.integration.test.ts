// Tests common tasks in a run report: sorting tables, finding slow operations and lost messages,
// hiding lanes, and sharing the view.

// @module-tag sampled

// @module-tag search

import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { PNG } from 'pngjs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderRunReport } from '../../src/builtin/reports.ts';
import { buildRunView } from './with-plugin.ts';
import { HIDDEN_BY_DEFAULT, isLost } from '../../src/report/view/message-filter.ts';
import { findAxeViolations } from './axe.ts';
import type { PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { openDrawer } from './drawers.ts';
import { memoize } from './memoize.ts';
import { simulateRecord, mixedFaultScenario } from './records.ts';
import { findOverflowingElements } from './overflow.ts';
import { missing } from '../support/prerequisites.ts';
import { deepOnly } from '../support/runs.ts';

const isChromiumMissing = missing('chromium');
const mixedFaultRun = simulateRecord(mixedFaultScenario(3, 5), null);
const { operations, messages } = buildRunView(mixedFaultRun);
const renderCached = memoize(() =>
  renderRunReport(mixedFaultRun, { command: 'linlab replay x', version: '1' }),
);

let pages: PageOpener;

const open = async (fragment = '', width = 1280): Promise<Page> =>
  pages.open(await renderCached(), fragment, { width });

/** Expands the named table and returns its locator. */
async function openTable(page: Page, name: string): Promise<ReturnType<Page['locator']>> {
  const table = page.locator(`#run-0 details[data-table="${name}"]`);
  if ((await table.getAttribute('open')) === null) await table.locator('summary').click();
  return table;
}
const readRowIds = async (page: Page, name: string): Promise<number[]> => {
  const links = (await openTable(page, name)).locator('tbody td:first-child a');
  return links.evaluateAll((elements) => elements.map((link) => Number(link.textContent)));
};
const sort = async (page: Page, table: string, column: string): Promise<void> =>
  (await openTable(page, table)).getByRole('button', { name: column }).click();
const hashOf = (page: Page): string => new URL(page.url()).hash;
const readLaneNames = (page: Page): Promise<string[]> =>
  page.locator('#run-0 .names .name').allTextContents();

describe.skipIf(isChromiumMissing)('run report tables and view options', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it('cycles through ascending, descending and original order when a column heading is clicked', async () => {
    const page = await open();
    const latencies = new Map(
      operations.map((operation) => [operation.id, (operation.returnMs ?? NaN) - operation.callMs]),
    );
    const completedOperations = operations.filter(({ returnMs }) => returnMs !== null);
    const slowest = Math.max(...completedOperations.map(({ id }) => latencies.get(id) ?? 0));
    const heading = (await openTable(page, 'operations')).locator('th', {
      hasText: 'Latency (ms)',
    });
    await sort(page, 'operations', 'Latency (ms)');
    expect(await heading.getAttribute('aria-sort')).toBe('ascending');
    await sort(page, 'operations', 'Latency (ms)');
    expect(await heading.getAttribute('aria-sort')).toBe('descending');
    const sorted = await readRowIds(page, 'operations');
    expect(latencies.get(sorted[0] ?? -1)).toBe(slowest);
    expect([...sorted].sort((a, b) => a - b)).toEqual(operations.map(({ id }) => id));
    // Operations without a response have no latency, so they sort last.
    expect(
      sorted.slice(completedOperations.length).every((id) => Number.isNaN(latencies.get(id))),
    ).toBe(true);
    await sort(page, 'operations', 'Latency (ms)');
    expect(await heading.getAttribute('aria-sort')).toBeNull();
    expect(await readRowIds(page, 'operations')).toEqual(operations.map(({ id }) => id));
    await sort(page, 'replicas', 'Replica');
    const replicas = await (
      await openTable(page, 'replicas')
    )
      .locator('tbody td:nth-child(2)')
      .allTextContents();
    expect(replicas).toEqual([...replicas].sort());
    await page.close();
  });

  it('sorts all messages before applying the row limit', async () => {
    const longRun = simulateRecord(mixedFaultScenario(8, 60), null);
    const messageIds = buildRunView(longRun).messages.map(({ id }) => id);
    expect(messageIds.length).toBeGreaterThan(2000);
    const html = await renderRunReport(longRun, { command: 'linlab replay x', version: '1' });
    const page = await pages.open(html, '#hide=');
    const sortButton = (await openTable(page, 'messages')).locator('th button').first();
    await sortButton.click();
    await sortButton.click();
    expect((await readRowIds(page, 'messages'))[0]).toBe(Math.max(...messageIds));
    await page.close();
  });

  it('plots operation latencies and selects the slowest operation when its dot is clicked', async () => {
    const page = await open();
    const latency = page.locator('#run-0 details.latency');
    await latency.locator('summary').click();
    const dots = latency.locator('a');
    const distinctIntervals = new Set(
      operations.map((operation) => `${String(operation.callMs)} ${String(operation.returnMs)}`),
    );
    expect(await dots.count()).toBeGreaterThan(distinctIntervals.size * 0.8);
    expect(await dots.count()).toBeLessThanOrEqual(operations.length);
    const latencies = operations.flatMap(({ callMs, returnMs }) => (returnMs ?? callMs) - callMs);
    const slowest = operations[latencies.indexOf(Math.max(...latencies))];
    expect(await latency.locator('summary').textContent()).toContain(
      `slowest ${String(Math.max(...latencies))} ms`,
    );
    await latency.locator(`a[href="#op=${String(slowest?.id)}"] circle`).click();
    await expect.poll(() => hashOf(page)).toContain(`#op=${String(slowest?.id)}`);
    await page.close();
  });

  it('filters for lost messages and restores that filter from the URL', async () => {
    const lost = messages.filter(
      (message) => !HIDDEN_BY_DEFAULT.has(message.kind) && isLost(message),
    );
    expect(lost.length).toBeGreaterThan(0);
    const page = await open();
    await openDrawer(page, 'Messages');
    await page.getByRole('checkbox', { name: 'lost only' }).check();
    await expect.poll(() => readRowIds(page, 'messages')).toEqual(lost.map(({ id }) => id));
    const deliveryCells = (await openTable(page, 'messages')).locator('tbody td:nth-child(5)');
    for (const delivery of await deliveryCells.allTextContents()) expect(delivery).toMatch(/^lost/);
    expect(hashOf(page)).toBe('#lost=only');
    const otherPage = await open('#lost=only');
    expect(await otherPage.getByLabel('lost only').isChecked()).toBe(true);
    await expect.poll(() => readRowIds(otherPage, 'messages')).toEqual(lost.map(({ id }) => id));
    await otherPage.close();
    await page.close();
  });

  it('hides unchecked lanes and shows a lane again when one of its operations is selected', async () => {
    const page = await open();
    const allLanes = await readLaneNames(page);
    await openDrawer(page, 'View');
    await page.getByRole('checkbox', { name: 'c0', exact: true }).uncheck();
    await page.getByRole('checkbox', { name: 'r1', exact: true }).uncheck();
    const remainingLanes = allLanes.filter((name) => name !== 'c0' && name !== 'r1');
    await expect.poll(() => readLaneNames(page)).toEqual(remainingLanes);
    expect(hashOf(page)).toBe('#without=c0,r1');
    const otherPage = await open('#without=c0,r1');
    await expect.poll(() => readLaneNames(otherPage)).toEqual(remainingLanes);
    const { id } = operations.find(({ lane }) => lane === 'c0') ?? { id: -1 };
    await openTable(page, 'operations');
    await page.locator(`tr[data-op="${String(id)}"] a`).click();
    await expect.poll(() => readLaneNames(page)).toEqual(allLanes.filter((name) => name !== 'r1'));
    await expect
      .poll(() => page.getByRole('checkbox', { name: 'c0', exact: true }).isChecked())
      .toBe(true);
    await otherPage.close();
    await page.close();
  });

  it('limits tables to the visible time range when the URL has tables=view', async () => {
    const page = await open('#view=100-400&tables=view');
    const [, from = '', to = ''] = /view=([\d.]+)-([\d.]+)/.exec(hashOf(page)) ?? [];
    const visibleOperations = operations.filter(
      ({ callMs, returnMs }) => callMs <= Number(to) && (returnMs ?? Infinity) >= Number(from),
    );
    expect(visibleOperations.length).toBeGreaterThan(0);
    expect(visibleOperations.length).toBeLessThan(operations.length);
    await expect
      .poll(() => readRowIds(page, 'operations'))
      .toEqual(visibleOperations.map(({ id }) => id));
    const count = (await openTable(page, 'operations')).locator('.count');
    const expectedCount = `${String(visibleOperations.length)} of ${String(operations.length)}`;
    expect(await count.textContent()).toBe(expectedCount);
    await page.getByLabel('Fit the whole diagram').first().click();
    await expect.poll(() => count.textContent()).toBe(String(operations.length));
    await page.close();
  });

  it('copies a link to the view and saves the diagram as SVG and PNG', async () => {
    const page = await pages.open(await renderCached(), '#without=c1', { isolated: true });
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    const link = page.getByRole('button', { name: 'Copy link to this view' });
    await link.click();
    await expect.poll(() => link.textContent()).toBe('Copied');
    expect(await page.evaluate<string>('navigator.clipboard.readText()')).toBe(page.url());
    const save = async (kind: string): Promise<Buffer> => {
      const [file] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('button', { name: `Save as ${kind}` }).click(),
      ]);
      expect(file.suggestedFilename()).toBe(`kvpaxos.${kind.toLowerCase()}`);
      return readFileSync(await file.path());
    };
    const svg = (await save('SVG')).toString('utf8');
    const operationCount = await page.locator('#run-0 .plot .operation').count();
    expect(svg.match(/<g class="item operation/g)).toHaveLength(operationCount);
    expect(svg).not.toContain('>c1<');
    const { width, height, data } = PNG.sync.read(await save('PNG'));
    const size = [/width="(\d+)"/, /height="(\d+)"/].map(
      (pattern) => Number(pattern.exec(svg)?.[1]) * 2,
    );
    expect([width, height]).toEqual(size);
    const colors = new Set(new Uint32Array(data.buffer, data.byteOffset, data.length / 4));
    expect(colors.size).toBeGreaterThan(50);
    await page.close();
  });

  it.each([...deepOnly(1280), 360])(
    'has no accessibility violations or horizontal overflow at %d px',
    async (width) => {
      pages.errors.length = 0;
      const page = await open('#without=c1&lost=only&tables=view', width);
      await openTable(page, 'operations');
      await page.locator('#run-0 details.latency summary').click();
      expect(await findAxeViolations(page)).toEqual([]);
      expect(await findOverflowingElements(page)).toEqual([]);
      expect(pages.errors).toEqual([]);
      await page.close();
    },
  );
});
