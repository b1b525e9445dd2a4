// Tests campaign, mutation benchmark and comparison reports and SVG exports in Chromium.

// @module-tag sampled

import { readFileSync } from 'node:fs';
import { checkOperations, explain } from 'linlab/porcupine';
import { checkable, readHistory } from 'linlab/porcupine/formats';
import { renderPage } from 'linlab/porcupine/page';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { deepOnly, runs, sampleOf } from '../support/runs.ts';
import type { CampaignSummary } from '../../src/report/report.ts';
import {
  campaignTables,
  compareCampaigns,
  displayLabel,
  renderComparison,
  renderMutationReport,
} from '../../src/report/report.ts';
import { renderRunSvg } from './with-plugin.ts';
import { renderCampaignReport, renderRunReport } from '../../src/builtin/reports.ts';
import { parseMutationBenchmark } from '../../src/schemas/mutation-benchmark.ts';
import {
  getPassingCampaign,
  INJECTION_TEXT,
  withInjectedMarkup,
  renderCampaignWithFindings,
} from './campaigns.ts';
import {
  corruptRunData,
  LOST_WRITE,
  simulateRecord,
  STALE_READ,
  mixedFaultScenario,
  createUndecidedRun,
} from './records.ts';
import { findAxeViolations, findAxeViolationsInBothThemes } from './axe.ts';
import type { PageOptions, PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { memoize } from './memoize.ts';
import { createReportOptions } from './observed-runs.ts';
import { missing } from '../support/prerequisites.ts';

const isChromiumMissing = missing('chromium');

const REPORT_OPTIONS = { command: 'npx linlab run --seed 1', version: '0.1.0' };
const BENCHMARK_FILE = new URL('../../bench/zoo.json', import.meta.url);

let pages: PageOpener;
let firstCampaign: CampaignSummary;
let secondCampaign: CampaignSummary;

interface OpenPage {
  readonly page: Page;
  readonly close: () => Promise<void>;
}

async function openPage(content: string, options: PageOptions = {}): Promise<OpenPage> {
  const page = await pages.open(content, '', options);
  return { page, close: () => page.close() };
}

function renderComparisonPage(): Promise<string> {
  const sides = {
    first: { name: 'reports/before', campaign: firstCampaign },
    second: { name: 'reports/after', campaign: withInjectedMarkup(secondCampaign) },
  };
  const result = compareCampaigns(sides.first.campaign, sides.second.campaign);
  return renderComparison({ ...sides, comparison: result, version: '0.1.0' });
}

function renderBenchmarkPage(): Promise<string> {
  const benchmark = parseMutationBenchmark(readFileSync(BENCHMARK_FILE, 'utf8'), 'zoo.json');
  const [firstRow, ...others] = benchmark.rows;
  if (firstRow === undefined) throw new Error('the baseline is empty');
  const rows = [
    { ...firstRow, system: INJECTION_TEXT, signatures: { [INJECTION_TEXT]: 3 } },
    ...others,
  ];
  const page = {
    zoo: { ...benchmark, rows, regressions: [INJECTION_TEXT] },
    worse: new Set([INJECTION_TEXT]),
    ...REPORT_OPTIONS,
  };
  return renderMutationReport({ ...page, before: { zoo: benchmark, name: INJECTION_TEXT } });
}

const renderCorruptPage = async (): Promise<string> =>
  corruptRunData(
    await renderRunReport(simulateRecord(STALE_READ, 'local-reads'), {
      ...REPORT_OPTIONS,
    }),
  );

/** Renders the standalone porcupine-ts page for a non-linearizable history. */
function renderCheckerPage(): Promise<string> {
  const text = `{:process 0 :type :invoke :f :write :value "${INJECTION_TEXT.replaceAll('"', '')}"}
    {:process 0 :type :ok :f :write} {:process :nemesis :type :info :f :kill}
    {:process 1 :type :invoke :f :read} {:process 1 :type :ok :f :read :value "none"}`;
  const history = readHistory(text, 'x.edn', { model: 'register' });
  const { model, operations } = checkable(history);
  const result = checkOperations(model, operations);
  const explanation = explain(model, operations, { result });
  if (explanation.verdict !== 'violation')
    throw new Error('expected the history to be non-linearizable');
  const { faults = [] } = history;
  return renderPage({ title: INJECTION_TEXT, model, operations, result, explanation, faults });
}

/** The cost of axe grows with the page. */
const SHORT_SCENARIO = mixedFaultScenario(4, runs(10, 3));

const PAGES = [
  ['campaign', memoize(() => renderCampaignReport(firstCampaign, [], REPORT_OPTIONS))],
  [
    'campaign with markup in every name',
    memoize(() => renderCampaignReport(withInjectedMarkup(firstCampaign), [null], REPORT_OPTIONS)),
  ],
  [
    'campaign with two findings and their runs',
    memoize(() => renderCampaignWithFindings(firstCampaign)),
  ],
  [
    'run with an unknown verdict',
    memoize(() =>
      renderRunReport(
        createUndecidedRun(SHORT_SCENARIO, 1),
        createReportOptions(SHORT_SCENARIO, null),
      ),
    ),
  ],
  ['damaged file', memoize(renderCorruptPage)],
  ['mutation benchmark', memoize(renderBenchmarkPage)],
  ['comparison', memoize(renderComparisonPage)],
  ['checked history', memoize(renderCheckerPage)],
] as const;

/** The gate has one page of each kind. The other files of this directory check the reports of runs. */
const GATE_PAGES = /markup|benchmark|comparison|history/;
const SAMPLED_PAGES = PAGES.flatMap((page) => (GATE_PAGES.test(page[0]) ? [page] : deepOnly(page)));

describe.skipIf(isChromiumMissing)('report pages in a browser', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
    firstCampaign = await getPassingCampaign(40, 1);
    secondCampaign = await getPassingCampaign(runs(40, 10), 2);
  }, 120_000);

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it.each(sampleOf(SAMPLED_PAGES))(
    'the report of a %s escapes markup, prints to PDF and is accessible in light and dark mode',
    async (_, create) => {
      pages.errors.length = 0;
      const { page, close } = await openPage(await create());
      expect(await page.locator('img').count()).toBe(0);
      const pdf = await page.pdf({ format: 'A4' });
      expect(pdf.subarray(0, 5).toString()).toBe('%PDF-');
      expect(pdf.length).toBeGreaterThan(10_000);
      await page.evaluate(
        "document.querySelectorAll('details').forEach((details) => { details.open = true })",
      );
      expect(await findAxeViolationsInBothThemes(page)).toEqual([]);
      expect(await page.title()).not.toBe('broken');
      await close();
      expect(pages.errors).toEqual([]);
    },
  );

  it('the accessibility check detects missing alt and lang attributes', async () => {
    const { page, close } = await openPage(
      '<!doctype html><title>Picture</title><img src="data:,">',
    );
    const violations = await findAxeViolations(page);
    expect(violations).toContainEqual(expect.stringMatching(/^image-alt: <img /));
    expect(violations).toContainEqual(expect.stringMatching(/^html-has-lang: <html/));
    await close();
  });

  it('the accessibility check sees a late row and the overflow of a long table, and restores it', async () => {
    const rows = Array.from({ length: 50 }, (_, index) => `<tr><td>row ${index}`).join('');
    const { page, close } = await openPage(
      `<div style="height: 600px; overflow: auto"><table>${rows}<tr><td><img src="data:,">${rows}`,
    );
    const before = await page.innerHTML('table');
    const violations = await findAxeViolations(page);
    expect(violations).toContainEqual(expect.stringMatching(/^image-alt: /));
    expect(violations).toContainEqual(expect.stringMatching(/^scrollable-region-focusable: /));
    expect(await page.innerHTML('table')).toBe(before);
    await close();
  });

  it.each(sampleOf(PAGES))(
    'the report of a %s has no horizontal overflow on a phone',
    async (_, create) => {
      const { page, close } = await openPage(await create(), { width: 360 });
      await page.evaluate(
        "document.querySelectorAll('details').forEach((details) => { details.open = true })",
      );
      expect(await page.evaluate<number>('document.documentElement.scrollWidth')).toBe(360);
      await close();
    },
  );

  it.each([PAGES[0], PAGES[5]])(
    'chart labels in a %s report are over 10 px tall on a phone',
    async (_, create) => {
      const { page, close } = await openPage(await create(), { width: 390 });
      const heights = await page.evaluate<number[]>(
        "[...document.querySelectorAll('.chart text, .bug + .bug span')].map((label) => label.getBoundingClientRect().height)",
      );
      expect(heights.length).toBeGreaterThan(10);
      expect(Math.min(...heights)).toBeGreaterThan(10);
      const overflows = await page.evaluate<number[]>(
        "[...document.querySelectorAll('.chart.zoo')].map((chart) => chart.scrollWidth - chart.clientWidth)",
      );
      expect(Math.max(0, ...overflows)).toBe(0);
      await close();
    },
  );

  it('a campaign report shows every table row and a text description of the coverage chart', async () => {
    const { page, close } = await openPage(
      await renderCampaignReport(firstCampaign, [], REPORT_OPTIONS),
    );
    for (const { title, rows } of campaignTables(firstCampaign)) {
      if (['Verdicts', 'States seen by case'].includes(title)) continue;
      const table = page.locator(`[aria-label="${displayLabel(title)}"] tbody tr`);
      expect(await table.count(), title).toBe(rows.length);
    }
    const charts = page.getByRole('img');
    expect(await charts.count()).toBe(3);
    const stateCount = firstCampaign.discovery?.states?.seen ?? 0;
    await page.getByRole('img', { name: 'Cluster states by case' }).waitFor();
    expect(await page.locator('#seen-states-text').textContent()).toContain(
      `${String(stateCount)} states`,
    );
    await close();
  });

  it('a campaign report charts throughput and latency over time, with a band for each fault type', async () => {
    const { page, close } = await openPage(
      await renderCampaignReport(firstCampaign, [], REPORT_OPTIONS),
    );
    const chart = page.getByRole('img', { name: 'Throughput and latency by time in a case' });
    await chart.waitFor();
    const rows = campaignTables(firstCampaign).find(({ id }) => id === 'over-time')?.rows ?? [];
    const ok = rows.reduce((sum, row) => sum + Number(row[1]), 0);
    expect(ok).toBe(firstCampaign.coverage?.ok);
    expect(await chart.locator('.curve').count()).toBe(3);
    for (const curve of await chart.locator('.curve').all()) {
      const steps = (await curve.getAttribute('d'))?.match(/H/g);
      expect(steps?.length).toBeGreaterThan(5);
    }
    const opacities = await chart
      .locator('.shade')
      .evaluateAll((elements) => elements.map((band) => Number(band.getAttribute('fill-opacity'))));
    expect(new Set(opacities).size).toBeGreaterThan(10);
    const bands = await chart.locator('text.right').allTextContents();
    const kinds = Object.keys(firstCampaign.service?.during ?? {}).filter(
      (kind) => kind !== 'quiet',
    );
    expect(kinds.length).toBeGreaterThan(3);
    for (const kind of kinds) expect(bands).toContain(kind);
    await page.locator('details.over-time summary').click();
    const table = page.locator('[aria-label="Availability and latency over time"] tbody tr');
    expect(await table.count()).toBe(rows.length);
    await close();
  });

  it('expands a collapsed section with Enter and focuses its scrollable table with Tab', async () => {
    const { page, close } = await openPage(
      await renderCampaignReport(firstCampaign, [], REPORT_OPTIONS),
    );
    const sizes = page.locator('details', { hasText: 'Case sizes' });
    await sizes.locator('summary').focus();
    await page.keyboard.press('Enter');
    await expect.poll(() => sizes.getAttribute('open')).toBe('');
    await page.keyboard.press('Tab');
    const focusedLabel = await page.evaluate<string | null>(
      "document.activeElement.getAttribute('aria-label')",
    );
    expect(focusedLabel).toBe('Clients');
    await close();
  });

  it('a mutation benchmark report marks regressions and missed mutants', async () => {
    const { page, close } = await openPage(await renderBenchmarkPage());
    expect(await page.locator('.bug.worse span').textContent()).toContain('=1+1 </td>');
    const missed = parseMutationBenchmark(
      readFileSync(BENCHMARK_FILE, 'utf8'),
      'zoo.json',
    ).rows.filter(({ cases }) => cases.median === null);
    expect(await page.locator('.bug .missed').count()).toBe(missed.length);
    expect(await page.locator('.bug .before').count()).toBeGreaterThan(missed.length);
    await close();
  });
});

describe.skipIf(isChromiumMissing)('SVG export of a run', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  const scenarioWithMarkup = JSON.parse(
    JSON.stringify(STALE_READ, (key, value: unknown) => (key === 'key' ? INJECTION_TEXT : value)),
  ) as typeof STALE_READ;

  it.each([
    ['a stale read', () => simulateRecord(STALE_READ, 'local-reads')],
    ...deepOnly([
      'an invariant violation',
      () => simulateRecord(LOST_WRITE, 'volatile-acceptance'),
    ]),
    ['a key full of markup', () => simulateRecord(scenarioWithMarkup, 'local-reads')],
    ['a run without a trace', () => simulateRecord(STALE_READ, 'local-reads', false)],
  ] as const)('renders %s as a valid, script-free SVG that is 800 px wide', async (_, create) => {
    pages.errors.length = 0;
    const run = create();
    const { page, close } = await openPage(renderRunSvg(run, ['one line', INJECTION_TEXT]), {
      extension: 'svg',
    });
    expect(await page.evaluate<string>('document.documentElement.localName')).toBe('svg');
    expect(await page.locator('script, img, image, foreignObject, a, parsererror').count()).toBe(0);
    expect(await page.locator('desc').textContent()).toBe(`one line\n${INJECTION_TEXT}`);
    const box = await page.locator('rect.ground').boundingBox();
    expect(box?.width).toBe(800);
    const operations = run.history.filter(({ type }) => type === 'invoke').length;
    expect(await page.locator('.bar').count()).toBe(operations);
    const hasTrace = run.trace !== null;
    const messages = await page.locator('.message').count();
    expect(messages > 0).toBe(hasTrace);
    expect(messages).toBeLessThanOrEqual(36);
    expect(pages.errors).toEqual([]);
    await close();
  });

  it('omits heartbeats and liveness probes', () => {
    const svg = renderRunSvg(simulateRecord(STALE_READ, 'local-reads'), []);
    expect(svg).toContain('message accept');
    expect(svg).not.toMatch(/message heartbeat|message heard|>probe</);
  });

  it('uses no CSS variables or external resources', () => {
    const svg = renderRunSvg(simulateRecord(STALE_READ, 'local-reads'), []);
    expect(svg).not.toMatch(/var\(|url\((?!#plot)|@import|https?:(?!\/\/www\.w3\.org\/2000\/svg)/);
  });
});
