// Tests the operation search of a run report in Chromium, including its shortcuts and deep links.

// @module-tag sampled

// @module-tag search

import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { renderRunReport } from '../../src/builtin/reports.ts';
import { buildRunView } from './with-plugin.ts';
import type { OperationView } from '../../src/report/view/run-view.ts';
import { findAxeViolations } from './axe.ts';
import type { PageOptions, PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { memoize } from './memoize.ts';
import { openDrawer } from './drawers.ts';
import { simulateRecord, STALE_READ, mixedFaultScenario } from './records.ts';
import { missing } from '../support/prerequisites.ts';
import { deepOnly } from '../support/runs.ts';

const REPORT_OPTIONS = { command: 'npx linlab replay x.json', version: '0.1.0' };
const renderCached = memoize((run: RunRecord) => renderRunReport(run, REPORT_OPTIONS));
const isChromiumMissing = missing('chromium');

/**
 * Marks the operations of client 1 as failed, because this run has no `fail` outcomes otherwise.
 */
function withFailures(run: RunRecord): RunRecord {
  const history = run.history.map((event) =>
    event.type === 'ok' && event.process === 1 ? { ...event, type: 'fail' as const } : event,
  );
  return { ...run, history };
}

const mixedFaultRun = withFailures(simulateRecord(mixedFaultScenario(3, 5), null));
const { operations } = buildRunView(mixedFaultRun);

let pages: PageOpener;

async function open(run: RunRecord, fragment = '', options?: PageOptions): Promise<Page> {
  const page = await pages.open(await renderCached(run), fragment, options);
  await openDrawer(page, 'Find operations');
  return page;
}

const findOperationIds = (predicate: (operation: OperationView) => boolean): string[] =>
  operations.filter(predicate).map(({ id }) => String(id));

/** Returns the sorted IDs of the operations that the diagram highlights as matches. */
const readHighlightedIds = async (page: Page): Promise<string[]> => {
  const matches = page.locator('#run-0 .plot .operation:not(.unmatched)');
  const names = await matches.evaluateAll((elements) =>
    elements.map((element) => element.getAttribute('data-item')),
  );
  const ids = names.map((name) => Number(name?.slice(3)));
  return ids.sort((left, right) => left - right).map(String);
};

/**
 * Returns the operation IDs in the table. Opens the table first, because its rows render lazily.
 */
async function readTableIds(page: Page): Promise<(string | null)[]> {
  await page.evaluate(`document.querySelector('details[data-table="operations"]').open = true`);
  const rows = page.locator('tr[data-op]');
  return rows.evaluateAll((elements) => elements.map((element) => element.getAttribute('data-op')));
}

const readCountLabel = (page: Page): Promise<string | null> =>
  page.locator('#run-0 .found').textContent();
const readSelectedItem = (page: Page): Promise<string | null> =>
  page.locator('#run-0 .plot .selected').getAttribute('data-item');
const searchField = (page: Page): ReturnType<Page['getByRole']> =>
  page.getByRole('searchbox', { name: 'Find operations' });

describe.skipIf(isChromiumMissing)('operation search in a browser', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it.each([
    ['Key', 'x', ({ key }: OperationView) => key === 'x', '#key=x'],
    ['Client', 'c1', ({ lane }: OperationView) => lane === 'c1', '#client=c1'],
    ['Kind', 'cas', ({ kind }: OperationView) => kind === 'cas', '#kind=cas'],
    ['Outcome', 'fail', ({ outcome }: OperationView) => outcome === 'fail', '#outcome=fail'],
  ])(
    'applies the %s filter to the diagram, the table and the count',
    async (name, value, predicate, hash) => {
      const page = await open(mixedFaultRun);
      await page.getByLabel(name, { exact: true }).selectOption(value);
      const ids = findOperationIds(predicate);
      expect(ids.length).toBeGreaterThan(0);
      expect(ids.length).toBeLessThan(operations.length);
      await expect.poll(() => readHighlightedIds(page)).toEqual(ids);
      await expect.poll(() => readTableIds(page)).toEqual(ids);
      expect(await readCountLabel(page)).toBe(
        `${String(ids.length)} of ${String(operations.length)} operations`,
      );
      expect(new URL(page.url()).hash).toBe(hash);
      await page.close();
    },
  );

  it('restores a search from the URL and keeps it when a table link is followed', async () => {
    const ids = findOperationIds(({ key, kind }) => key === 'y' && kind === 'get');
    const [first = '', second = ''] = ids;
    const page = await open(mixedFaultRun, `#op=${first}&key=y&kind=get`);
    await expect.poll(() => readSelectedItem(page)).toBe(`op=${first}`);
    expect(await readHighlightedIds(page)).toEqual(ids);
    expect(await page.getByLabel('Key', { exact: true }).inputValue()).toBe('y');
    await page.locator('details[data-table="operations"] summary').click();
    await page.locator(`tr[data-op="${second}"] a`).click();
    await expect.poll(() => readSelectedItem(page)).toBe(`op=${second}`);
    expect(new URL(page.url()).hash).toBe(`#op=${second}&key=y&kind=get`);
    expect(await readHighlightedIds(page)).toEqual(ids);
    await page.close();
  });

  it('starts a search with /, cycles through matches with Enter and n, and clears it with Escape', async () => {
    const page = await open(mixedFaultRun);
    await page.keyboard.press('/');
    await page.keyboard.type('GET c2');
    const ids = findOperationIds(({ kind, lane }) => kind === 'get' && lane === 'c2');
    await expect.poll(() => readHighlightedIds(page)).toEqual(ids);
    expect(new URL(page.url()).hash).toBe('#find=GET+c2');
    await page.keyboard.press('Enter');
    await expect.poll(() => readSelectedItem(page)).toBe(`op=${ids[0] ?? ''}`);
    await page.keyboard.press('Enter');
    await expect.poll(() => readSelectedItem(page)).toBe(`op=${ids[1] ?? ''}`);
    await page.keyboard.press('Shift+Enter');
    await page.keyboard.press('Shift+Enter');
    await expect.poll(() => readSelectedItem(page)).toBe(`op=${ids.at(-1) ?? ''}`);
    await page.locator('#run-0 .stage').focus();
    await page.keyboard.press('n');
    await expect.poll(() => readSelectedItem(page)).toBe(`op=${ids[0] ?? ''}`);
    await page.keyboard.press('/');
    await page.keyboard.press('Escape');
    await expect.poll(() => readCountLabel(page)).toBe(`${String(operations.length)} operations`);
    expect(await searchField(page).inputValue()).toBe('');
    expect(new URL(page.url()).hash).toBe(`#op=${ids[0] ?? ''}`);
    await page.close();
  });

  it('ignores keyboard shortcuts while the search field has focus', async () => {
    const page = await open(mixedFaultRun, '#op=3');
    await searchField(page).pressSequentially('.,bd0c');
    expect(await readSelectedItem(page)).toBe('op=3');
    expect(await readCountLabel(page)).toBe(`0 of ${String(operations.length)} operations`);
    await expect.poll(() => readTableIds(page)).toEqual([]);
    await page.close();
  });

  it.each([...deepOnly(['light', 1280]), ['dark', 360]] as const)(
    'has no accessibility violations or horizontal overflow in %s mode at %d px',
    async (colorScheme, width) => {
      pages.errors.length = 0;
      const page = await open(simulateRecord(STALE_READ, 'local-reads'), '#kind=put', {
        width,
        colorScheme,
      });
      await expect.poll(() => readCountLabel(page)).toBe('2 of 4 operations');
      expect(await findAxeViolations(page)).toEqual([]);
      expect(
        await page.evaluate<number>('document.documentElement.scrollWidth'),
      ).toBeLessThanOrEqual(width);
      expect(pages.errors).toEqual([]);
      await page.close();
    },
  );
});
