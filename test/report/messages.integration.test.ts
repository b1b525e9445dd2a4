// Tests the message filters of a run report (endpoints, slot and type) in Chromium. Expected
// results are computed from the run's trace.

// @module-tag sampled

// @module-tag search

import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { renderRunReport } from '../../src/builtin/reports.ts';
import { buildRunView } from './with-plugin.ts';
import { HIDDEN_BY_DEFAULT } from '../../src/report/view/message-filter.ts';
import type { MessageView } from '../../src/report/view/run-view.ts';
import { findAxeViolations } from './axe.ts';
import type { PageOptions, PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { memoize } from './memoize.ts';
import { openDrawer } from './drawers.ts';
import { simulateRecord, mixedFaultScenario } from './records.ts';
import { missing } from '../support/prerequisites.ts';
import { deepOnly } from '../support/runs.ts';

const REPORT_OPTIONS = { command: 'npx linlab replay x.json', version: '0.1.0' };
const renderCached = memoize((run: RunRecord) => renderRunReport(run, REPORT_OPTIONS));
const isChromiumMissing = missing('chromium');

const mixedFaultRun = simulateRecord(mixedFaultScenario(3, 5), null);
const { messages } = buildRunView(mixedFaultRun);

let pages: PageOpener;

async function open(
  fragment = '',
  options?: PageOptions,
  run: RunRecord = mixedFaultRun,
): Promise<Page> {
  const page = await pages.open(await renderCached(run), fragment, options);
  await openDrawer(page, 'Messages');
  return page;
}

const isVisibleByDefault = ({ kind }: MessageView): boolean => !HIDDEN_BY_DEFAULT.has(kind);
const isClient = (endpoint: string): boolean => !/^r\d/.test(endpoint);
/** Returns the IDs of the matching messages, excluding types that are hidden by default. */
const findMessageIds = (predicate: (message: MessageView) => boolean): number[] =>
  messages
    .filter((message) => isVisibleByDefault(message) && predicate(message))
    .map(({ id }) => id);

/** Returns the IDs of the messages whose description mentions a slot in this range. */
const findIdsBySlot = (first: number, last: number): number[] =>
  findMessageIds(({ kind, content }) => {
    const numbers = [...content.replace(/Decided below.*/, '').matchAll(/#(\d+)/g)].map(
      ([, number]) => Number(number),
    );
    const kindsWithSlots = [
      'accept',
      'accepted',
      'decided',
      'promise',
      'prepare',
      'catch-up',
      'read-at',
    ];
    return kindsWithSlots.includes(kind) && numbers.some((slot) => first <= slot && slot <= last);
  });

const readDiagramIds = (page: Page): Promise<number[]> =>
  page
    .locator('#run-0 .plot .message')
    .evaluateAll((elements) =>
      elements.map((arrow) => Number(arrow.getAttribute('data-item')?.slice(4))),
    );

const readTableIds = async (page: Page): Promise<number[]> => {
  const links = page.locator('details[data-table="messages"] tbody tr a');
  return links.evaluateAll((elements) => elements.map((link) => Number(link.textContent)));
};

const readCountLabel = (page: Page): Promise<string | null> =>
  page.locator('#run-0 .shown').textContent();
const readFilterError = (page: Page): Promise<string | null> =>
  page.locator('#run-0 .word').textContent();
const hashOf = (page: Page): string => new URL(page.url()).hash;
const readSelectedItem = (page: Page): Promise<string | null> =>
  page.locator('#run-0 .plot .selected').getAttribute('data-item');
const slotField = (page: Page): ReturnType<Page['getByRole']> =>
  page.getByRole('searchbox', { name: 'Filter messages by slot' });
const endpointField = (page: Page, name: 'from' | 'to'): ReturnType<Page['getByRole']> =>
  page.getByRole('combobox', { name: `Messages ${name}` });

const formatCount = (ids: readonly number[]): string =>
  `${String(ids.length)} of ${String(messages.length)} messages`;

/**
 * Asserts that the diagram, table and counter show exactly these messages. They must be a non-empty
 * proper subset, so that the filter is known to have an effect.
 */
async function expectVisibleMessages(page: Page, ids: readonly number[]): Promise<void> {
  expect(ids.length).toBeGreaterThan(0);
  expect(ids.length).toBeLessThan(findMessageIds(() => true).length);
  await expect.poll(() => readDiagramIds(page)).toEqual(ids);
  expect(await readCountLabel(page)).toBe(formatCount(ids));
  expect(await page.locator('details[data-table="messages"] .count').textContent()).toBe(
    formatCount(ids).replace(' messages', ''),
  );
  expect(await readTableIds(page)).toEqual(ids);
}

const openTable = (page: Page): Promise<void> =>
  page.locator('details[data-table="messages"] summary').click();

describe.skipIf(isChromiumMissing)('message filters in a browser', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it.each([
    ['r0', 'r2', ({ from, to }: MessageView) => from === 'r0' && to === 'r2', '#from=r0&to=r2'],
    ...deepOnly(
      ['c1', '', ({ from }: MessageView) => from === 'c1', '#from=c1'],
      ['', 'r1', ({ to }: MessageView) => to === 'r1', '#to=r1'],
    ),
    [
      'clients',
      'replicas',
      ({ from, to }: MessageView) => isClient(from) && !isClient(to),
      '#from=clients&to=replicas',
    ],
  ] as const)(
    'filters messages by sender "%s" and receiver "%s"',
    async (from, to, predicate, hash) => {
      const page = await open();
      await openTable(page);
      await endpointField(page, 'from').selectOption(from);
      await endpointField(page, 'to').selectOption(to);
      await expectVisibleMessages(page, findMessageIds(predicate));
      expect(hashOf(page)).toBe(hash);
      await page.close();
    },
  );

  it('includes messages in the reverse direction when "both ways" is checked', async () => {
    const page = await open('#from=r0&to=r2');
    await openTable(page);
    await page.getByRole('checkbox', { name: 'both ways' }).check();
    const endpoints = ['r0', 'r2'];
    await expectVisibleMessages(
      page,
      findMessageIds(({ from, to }) => endpoints.includes(from) && endpoints.includes(to)),
    );
    expect(hashOf(page)).toBe('#from=r0&to=r2&both=yes');
    await page.close();
  });

  it.each([...deepOnly(['3', 3, 3]), ['#3', 3, 3], ['3-7', 3, 7], ['10-', 10, Infinity]] as const)(
    'shows only the messages that match the slot filter %s',
    async (text, first, last) => {
      const page = await open();
      await openTable(page);
      await page.keyboard.press('#');
      await page.keyboard.type(text);
      await expectVisibleMessages(page, findIdsBySlot(first, last));
      expect(await readFilterError(page)).toBe('');
      await page.close();
    },
  );

  it('combines endpoint, slot and type filters and restores them from the URL', async () => {
    const page = await open('#op=3&from=r2&to=replicas&slot=5-30');
    await openTable(page);
    await page.locator('label[data-kind="decided"] input').uncheck();
    const idsInSlotRange = new Set(findIdsBySlot(5, 30));
    const ids = findMessageIds(
      ({ id, from, to, kind }) =>
        from === 'r2' && !isClient(to) && kind !== 'decided' && idsInSlotRange.has(id),
    );
    await expectVisibleMessages(page, ids);
    const hash = hashOf(page);
    expect(hash).toBe(
      '#op=3&from=r2&to=replicas&slot=5-30&hide=busy,decided,heard,heartbeat,redirect,register,registered',
    );
    const otherPage = await open(hash);
    await openTable(otherPage);
    await expectVisibleMessages(otherPage, ids);
    expect(await readSelectedItem(otherPage)).toBe('op=3');
    expect(await endpointField(otherPage, 'from').inputValue()).toBe('r2');
    expect(await slotField(otherPage).inputValue()).toBe('5-30');
    expect(await otherPage.locator('label[data-kind="decided"] input').isChecked()).toBe(false);
    await otherPage.close();
    await page.close();
  });

  it('cycles through matching messages by keyboard and keeps the filter until Escape is pressed', async () => {
    const ids = findIdsBySlot(4, 4);
    const page = await open('#slot=4');
    await slotField(page).press('Enter');
    await expect.poll(() => readSelectedItem(page)).toBe(`msg=${String(ids[0])}`);
    await slotField(page).press('Enter');
    await expect.poll(() => readSelectedItem(page)).toBe(`msg=${String(ids[1])}`);
    await page.locator('#run-0 .stage').focus();
    await page.keyboard.press('M');
    await page.keyboard.press('M');
    await expect.poll(() => readSelectedItem(page)).toBe(`msg=${String(ids.at(-1))}`);
    await page.keyboard.press('m');
    await expect.poll(() => readSelectedItem(page)).toBe(`msg=${String(ids[0])}`);
    await openTable(page);
    const second = page.locator('details[data-table="messages"] tbody a').nth(1);
    await second.click();
    await expect.poll(() => readSelectedItem(page)).toBe(`msg=${String(ids[1])}`);
    expect(hashOf(page)).toBe(`#msg=${String(ids[1])}&slot=4`);
    await slotField(page).press('Escape');
    await expect
      .poll(() => readCountLabel(page))
      .toContain(formatCount(findMessageIds(() => true)));
    expect(hashOf(page)).toBe(`#msg=${String(ids[1])}`);
    await page.close();
  });

  it('draws a filtered-out message only while it is selected', async () => {
    const [excludedId] = findMessageIds(({ from }) => from === 'c0');
    const ids = findMessageIds(({ from }) => from === 'r1');
    const page = await open(`#msg=${String(excludedId)}&from=r1`);
    await expect.poll(() => readSelectedItem(page)).toBe(`msg=${String(excludedId)}`);
    expect(await readDiagramIds(page)).toEqual([excludedId, ...ids].sort((a = 0, b = 0) => a - b));
    expect(await readCountLabel(page)).toBe(formatCount(ids));
    await page.locator('#run-0 .stage').press('Escape');
    await expect.poll(() => readDiagramIds(page)).toEqual(ids);
    await page.close();
  });

  it.each([
    [
      'slot=abc',
      '“abc” is not a valid slot. Enter a number or a range, such as 3, 3-7 or 3-.',
      'slot',
    ],
    ['slot=7-3', '“7-3” ends before it begins: did you mean 3-7?', 'slot'],
    ['slot=999', /^No message in this run refers to slot 999: the highest slot is \d+\.$/, 'slot'],
    ['from=r9', '“r9” is not a replica or client in this run.', 'from'],
  ] as const)(
    'shows an error for the invalid filter %s',
    async (hash, expectedError, fieldName) => {
      const page = await open(`#${hash}`);
      const field = fieldName === 'slot' ? slotField(page) : endpointField(page, 'from');
      await expect.poll(() => readFilterError(page)).toMatch(expectedError);
      expect(await field.getAttribute('aria-invalid')).toBe('true');
      const describedBy = await field.getAttribute('aria-describedby');
      expect(await page.locator(`#${String(describedBy)}`).textContent()).toMatch(expectedError);
      await page.getByRole('button', { name: 'Clear the message filters' }).click();
      expect(await readFilterError(page)).toBe('');
      expect(await field.getAttribute('aria-invalid')).toBeNull();
      await page.close();
    },
  );

  it.each([...deepOnly(['light', 1280, '#slot=3-4']), ['dark', 360, '#from=r9&slot=abc']] as const)(
    'has no accessibility violations or horizontal overflow in %s mode at %d px',
    async (colorScheme, width, hash) => {
      pages.errors.length = 0;
      const page = await open(hash, { width, colorScheme });
      await expect.poll(() => readCountLabel(page)).toMatch(/^\d+ of \d+ messages$/);
      expect(await findAxeViolations(page)).toEqual([]);
      expect(
        await page.evaluate<number>('document.documentElement.scrollWidth'),
      ).toBeLessThanOrEqual(width);
      expect(pages.errors).toEqual([]);
      await page.close();
    },
  );

  it('omits the message filters when the run has no trace', async () => {
    const page = await open('#slot=3', {}, simulateRecord(mixedFaultScenario(2, 4), null, false));
    expect(await page.getByRole('search', { name: 'Messages' }).count()).toBe(0);
    expect(await page.locator('#run-0 .plot .operation').count()).toBeGreaterThan(0);
    await page.close();
  });
});
