// Tests the print layout of reports on A4 paper in Chromium.

// @module-tag sampled

import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { deepOnly, runs, sampleOf } from '../support/runs.ts';
import { renderMutationReport } from '../../src/report/report.ts';
import { renderCampaignReport, renderRunReport } from '../../src/builtin/reports.ts';
import { parseMutationBenchmark } from '../../src/schemas/mutation-benchmark.ts';
import { findAxeViolations } from './axe.ts';
import { getPassingCampaign, renderCampaignWithFindings } from './campaigns.ts';
import type { PageOptions, PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { memoize } from './memoize.ts';
import {
  corruptRunData,
  LOST_WRITE,
  simulateRecord,
  STALE_READ,
  mixedFaultScenario,
  createUndecidedRun,
} from './records.ts';
import { createReportOptions } from './observed-runs.ts';
import { missing } from '../support/prerequisites.ts';

const isChromiumMissing = missing('chromium');
const REPORT_OPTIONS = { command: 'npx linlab run --seed 1', version: '0.1.0' };
/** The width of A4 paper minus the print margins, in CSS pixels. */
const PAPER_WIDTH = Math.floor(((210 - 2 * 12) / 25.4) * 96);

const renderBenchmarkPage = (): Promise<string> => {
  const file = new URL('../../bench/zoo.json', import.meta.url);
  const benchmark = parseMutationBenchmark(readFileSync(file, 'utf8'), 'zoo.json');
  return renderMutationReport({
    zoo: benchmark,
    worse: new Set(),
    ...REPORT_OPTIONS,
    before: null,
  });
};

/** The cost of axe grows with the page. */
const SHORT_SCENARIO = mixedFaultScenario(4, runs(10, 3));

const PAGES = [
  [
    'a mutant run with replica states',
    memoize(() =>
      renderRunReport(
        simulateRecord(STALE_READ, 'local-reads'),
        createReportOptions(STALE_READ, 'local-reads'),
      ),
    ),
  ],
  [
    'an invariant violation',
    memoize(() =>
      renderRunReport(
        simulateRecord(LOST_WRITE, 'volatile-acceptance'),
        createReportOptions(LOST_WRITE, 'volatile-acceptance'),
      ),
    ),
  ],
  [
    'a passing run',
    memoize(() =>
      renderRunReport(
        simulateRecord(mixedFaultScenario(4, 10), null),
        createReportOptions(mixedFaultScenario(4, 10), null),
      ),
    ),
  ],
  [
    'a run with an unknown verdict',
    memoize(() =>
      renderRunReport(
        createUndecidedRun(SHORT_SCENARIO, 1),
        createReportOptions(SHORT_SCENARIO, null),
      ),
    ),
  ],
  [
    'a damaged file',
    memoize(async () =>
      corruptRunData(
        await renderRunReport(simulateRecord(STALE_READ, 'local-reads'), REPORT_OPTIONS),
      ),
    ),
  ],
  [
    'a campaign with two findings',
    memoize(async () => renderCampaignWithFindings(await getPassingCampaign(40, 1))),
  ],
  [
    'a campaign',
    memoize(async () => renderCampaignReport(await getPassingCampaign(40, 1), [], REPORT_OPTIONS)),
  ],
  ['a mutation benchmark', memoize(renderBenchmarkPage)],
] as const;

/** The gate prints one run and one campaign. */
const GATE_PAGES = /^a (mutant run .*|campaign)$/;
const SAMPLED_PAGES = PAGES.flatMap((page) => (GATE_PAGES.test(page[0]) ? [page] : deepOnly(page)));

let pages: PageOpener;

/** Opens a page with print media emulation. */
async function openForPrint(html: string, options: PageOptions = {}, fragment = ''): Promise<Page> {
  const page = await pages.open(html, fragment, { width: PAPER_WIDTH, ...options });
  await page.emulateMedia({ media: 'print', colorScheme: options.colorScheme ?? 'light' });
  await page.evaluate("dispatchEvent(new Event('beforeprint'))");
  return page;
}

/** A browser expression that lists elements that clip their content or extend past the paper. */
const CLIPPED_ELEMENTS = `[...document.querySelectorAll('main *')].filter((element) => {
  const box = element.getBoundingClientRect();
  if (box.width === 0 || element.closest('svg, .unseen') !== null) return false;
  const clips = getComputedStyle(element).overflowX !== 'visible' && element.scrollWidth > element.clientWidth + 1;
  return clips || box.right > ${String(PAPER_WIDTH)} + 1 || box.left < -1;
}).map((element) => element.outerHTML.slice(0, 120))`;

describe.skipIf(isChromiumMissing)('printed reports', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  // Dark mode verifies that print colors override the screen theme. It does not affect the layout.
  it.each(sampleOf(SAMPLED_PAGES))(
    'prints %s on white, fully expanded, without controls or clipped content',
    async (_, render) => {
      const page = await openForPrint(await render(), { colorScheme: 'dark' });
      // Sort buttons stay visible because they contain the column headings.
      const controls = page.locator('button:not(.sort), input, select');
      const visibleCount = await controls.evaluateAll(
        (elements) => elements.filter((element) => element.checkVisibility()).length,
      );
      expect(visibleCount).toBe(0);
      expect(await page.locator('details:not([open])').count()).toBe(0);
      expect(await page.evaluate<string[]>(CLIPPED_ELEMENTS)).toEqual([]);
      const backgroundExpression = 'getComputedStyle(document.body).backgroundColor';
      expect(await page.evaluate<string>(backgroundExpression)).toBe('rgb(255, 255, 255)');
      expect(await findAxeViolations(page)).toEqual([]);
      const text = page.locator('.plot .bar-label').first();
      if ((await text.count()) > 0) {
        const textColor = await page.evaluate<string>(
          "getComputedStyle(document.querySelector('.plot .bar-label')).fill",
        );
        expect(textColor).toBe('rgb(27, 31, 36)');
      }
      await page.close();
    },
  );

  it('draws a collapsed run for printing and collapses it again afterwards', async () => {
    const [, render] = PAGES[0];
    const page = await openForPrint(await render());
    expect(await page.locator('#run-1 .plot .operation').count()).toBeGreaterThan(0);
    expect(await page.locator('#run-1 .replicas .replica').count()).toBeGreaterThan(0);
    await page.evaluate("dispatchEvent(new Event('afterprint'))");
    expect(await page.locator('details.baseline').getAttribute('open')).toBeNull();
    await page.close();
  });

  it('prints the number of omitted state rows', async () => {
    const [, , [, render]] = PAGES;
    const page = await openForPrint(await render(), {}, '#step=999999');
    const omissionNote = page.locator('.replica td.more').first();
    expect(await omissionNote.textContent()).toMatch(/^\d+ more rows$/);
    expect(await omissionNote.isVisible()).toBe(true);
    await page.close();
  });
});
