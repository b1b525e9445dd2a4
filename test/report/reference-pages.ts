// Deterministic pages for screenshot tests. The 100,000-operation report is expensive to render, so
// its own test suite takes that screenshot.

import type { RunRecord } from '../../src/lab/run/record.ts';
import { renderCampaignReport, renderRunReport } from '../../src/builtin/reports.ts';
import { getPassingCampaign } from './campaigns.ts';
import {
  corruptRunData,
  simulateRecord,
  STALE_READ,
  mixedFaultScenario,
  createUndecidedRun,
} from './records.ts';
import { simulateStepLogs, createReportOptions } from './observed-runs.ts';

const REPORT_OPTIONS = { command: 'npx linlab replay x.json', version: '0.1.0' };

/** The URL fragment of the throughput and latency chart. */
const OVER_TIME = '#service-over-time';

export interface ReferencePage {
  /** The file name of the screenshot, without its extension. */
  readonly name: string;
  /** Returns the HTML and the URL fragment to open. */
  readonly make: () => Promise<{ readonly html: string; readonly fragment: string }>;
}

const renderRun = async (runRecord: RunRecord): Promise<string> =>
  renderRunReport(runRecord, REPORT_OPTIONS);

async function renderCampaign(): Promise<string> {
  const summary = await getPassingCampaign(40, 1);
  return renderCampaignReport({ ...summary, casesPerSecond: 100 }, [], REPORT_OPTIONS);
}

const withoutFragment = (make: () => Promise<string>): ReferencePage['make'] => {
  return async () => ({ html: await make(), fragment: '' });
};

async function renderAtDivergence(): Promise<{ html: string; fragment: string }> {
  const runRecord = simulateRecord(STALE_READ, 'local-reads');
  const { divergence } = simulateStepLogs(STALE_READ, 'local-reads');
  const html = await renderRunReport(runRecord, createReportOptions(STALE_READ, 'local-reads'));
  return { html, fragment: `#step=${String(divergence?.step)}` };
}

export const REFERENCE_PAGES: readonly ReferencePage[] = [
  {
    name: 'passing-run',
    make: withoutFragment(() => renderRun(simulateRecord(mixedFaultScenario(4, 10), null))),
  },
  {
    name: 'violation',
    make: withoutFragment(() => renderRun(simulateRecord(STALE_READ, 'local-reads'))),
  },
  { name: 'unknown', make: withoutFragment(() => renderRun(createUndecidedRun())) },
  {
    name: 'damaged-file',
    make: withoutFragment(async () =>
      corruptRunData(await renderRun(simulateRecord(STALE_READ, 'local-reads'))),
    ),
  },
  { name: 'campaign', make: withoutFragment(renderCampaign) },
  { name: 'over-time', make: async () => ({ html: await renderCampaign(), fragment: OVER_TIME }) },
  { name: 'time-travel', make: renderAtDivergence },
];
