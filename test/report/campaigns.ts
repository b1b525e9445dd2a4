// Campaign fixtures that populate every section of a report.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import type { StateSeen } from '../../src/lab/campaign/statistics/discovery.ts';
import { runCampaign } from '../../src/lab/campaign/campaign.ts';
import { summarizeCounts } from '../../src/lab/campaign/statistics/summary.ts';
import { DEFAULT_LIMITS } from '../../src/lab/generate/generate.ts';
import type { SystemUnderTest } from '../../src/lab/run/system.ts';
import type { CampaignSummary, FindingReport } from '../../src/report/report.ts';
import { renderCampaignReport } from '../../src/builtin/reports.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { LOST_WRITE, simulateRecord, STALE_READ } from './records.ts';
import { createReportOptions } from './observed-runs.ts';
import { sharedFixture } from '../support/shared-fixture.ts';

/** Text that corrupts HTML, SVG, CSV and Markdown output unless it is escaped. */
export const INJECTION_TEXT = `=1+1 </td></text><img src=x onerror="document.title='broken'"> "a",'b' \`c\` | [d](e)`;

const SIMULATED_STORE: SystemUnderTest = { ...CORRECT_STORE, hosts: ['sim'] };

/** Returns a passing campaign. Each combination of arguments runs only once per test run. */
export async function getPassingCampaign(casesMax: number, seed: number): Promise<CampaignSummary> {
  const directory = await sharedFixture(`campaign-${casesMax}-${seed}`, async (target) => {
    writeFileSync(join(target, 'summary'), serialize(await runAndSummarize(casesMax, seed)));
  });
  return deserialize(readFileSync(join(directory, 'summary'))) as CampaignSummary;
}

async function runAndSummarize(casesMax: number, seed: number): Promise<CampaignSummary> {
  const result = await runCampaign({
    system: SIMULATED_STORE,
    host: 'sim',
    seed,
    casesMax,
    secondsMax: null,
    plateauCases: null,
    plateauChance: null,
    replicas: 3,
    guarantees: ['linearizable'],
    limits: DEFAULT_LIMITS,
    shard: { index: 1, of: 1 },
    backend: null,
    before: null,
    signal: new AbortController().signal,
    onProgress: () => undefined,
    statesMax: null,
    onUnknown: () => undefined,
    findingsMax: null,
    onFinding: () => undefined,
    onState: () => undefined,
  });
  const { system, host, cases, casesPerSecond, operations, verdicts, coverage, virtualMs } = result;
  return {
    system,
    host,
    seed,
    cases,
    casesPerSecond,
    operations,
    verdicts,
    coverage,
    virtualSeconds: virtualMs / 1000,
    findings: [],
    ...summarizeCounts(result),
    counts: result,
  };
}

/** Returns a copy of the campaign with markup in the names that can come from an input file. */
export function withInjectedMarkup(campaign: CampaignSummary): CampaignSummary {
  const { mix, service, coverage, counts } = campaign;
  if (mix === undefined || service === undefined || coverage === undefined) return campaign;
  const faultFreeStats = service.during['quiet'];
  if (faultFreeStats === undefined || counts === undefined) return campaign;
  const stateCounts: StateSeen = [3, 1];
  return {
    ...campaign,
    system: INJECTION_TEXT,
    mix: {
      ...mix,
      strategies: { ...mix.strategies, [INJECTION_TEXT]: 3 },
      planned: { ...mix.planned, [INJECTION_TEXT]: 3 },
      features: { ...mix.features, [INJECTION_TEXT]: 3 },
    },
    service: { ...service, during: { ...service.during, [INJECTION_TEXT]: faultFreeStats } },
    coverage: { ...coverage, marks: { ...coverage.marks, [INJECTION_TEXT]: 2 } },
    counts: {
      firstSeen: { ...counts.firstSeen, [`mark:${INJECTION_TEXT}`]: 3 },
      states: { [INJECTION_TEXT]: stateCounts },
      service: counts.service,
    },
    findings: [
      {
        signature: INJECTION_TEXT,
        anomaly: INJECTION_TEXT,
        firstCase: 3,
        scenario: INJECTION_TEXT,
        shrunk: { operations: 4, faults: 1, overrides: 0, replicas: 3, clients: 2 },
        shrinkRuns: 9,
        shrinkMs: 5,
        confirmed: { [INJECTION_TEXT]: true },
      },
    ],
  };
}

type Finding = CampaignSummary['findings'][number];

function findingOf({ record: { judgement, scenario } }: FindingReport): Finding {
  const anomaly = judgement.anomaly ?? 'none';
  const { clients, faults, overrides, replicas } = scenario;
  const operations = clients.reduce((sum, client) => sum + client.operations.length, 0);
  return {
    signature: anomaly,
    anomaly,
    firstCase: 3,
    scenario: `findings/${anomaly}.json`,
    shrunk: {
      operations,
      faults: faults.length,
      overrides: overrides.length,
      replicas,
      clients: clients.length,
    },
    shrinkRuns: 9,
    shrinkMs: 5,
    confirmed: { zeromq: true },
  };
}

/**
 * Renders a campaign report with two findings. Each includes its failing run and a run of the same
 * scenario on unmodified kvpaxos.
 */
export function renderCampaignWithFindings(campaign: CampaignSummary): Promise<string> {
  const findingReports = [
    {
      record: simulateRecord(STALE_READ, 'local-reads'),
      extra: createReportOptions(STALE_READ, 'local-reads'),
    },
    {
      record: simulateRecord(LOST_WRITE, 'volatile-acceptance'),
      extra: createReportOptions(LOST_WRITE, 'volatile-acceptance'),
    },
  ];
  const failingCampaign = {
    ...campaign,
    verdicts: { ...campaign.verdicts, violation: findingReports.length },
    findings: findingReports.map(findingOf),
  };
  return renderCampaignReport(failingCampaign, findingReports, {
    command: 'npx linlab run',
    version: '0.1.0',
  });
}
