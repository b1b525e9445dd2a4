// Tests that an exception in a report costs only the part that threw it.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseScenario } from '../../src/builtin/formats.ts';
import { screenOf } from '../../src/builtin/reports.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { EMPTY_SUM } from '../../src/lab/campaign/execution/batch.ts';
import type { CampaignResult } from '../../src/lab/campaign/campaign.ts';
import type { Finding } from '../../src/lab/campaign/findings/finding.ts';
import { executeOnce } from '../../src/lab/replay/execute.ts';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { closeFolder } from '../../src/runner/campaign/close-folder.ts';
import { campaignOutput, openFolder } from '../../src/runner/campaign/folder.ts';
import { findingReport } from '../../src/runner/report-parts.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const scenario = parseScenario(
  `format: linlab/scenario@1
replicas: 3
clients: [{ operations: [{ operation: { kind: put, key: x, value: a } }] }]`,
  'put.yaml',
);

const runOnce = () => executeOnce(CORRECT_STORE, 'sim', scenario);

/** No account can be given of a run whose trace has an empty entry. */
const withBrokenTrace = (record: RunRecord) => ({ ...record, trace: [null] as never });

function findingOf(anomaly: string, record: RunRecord, errors?: Finding['errors']): Finding {
  return {
    signature: anomaly,
    anomaly,
    firstCase: 0,
    original: scenario,
    scenario,
    shrinkRuns: 1,
    shrinkMs: 1,
    shrunkToTheEnd: true,
    rate: null,
    parting: null,
    confirmed: { zeromq: null },
    record,
    ...(errors && { errors }),
  };
}

function createWorkspace() {
  const warnings: string[] = [];
  const io = {
    stderr: { write: (text: string) => warnings.push(text) },
    env: {},
    cwd: cli.folder,
    command: 'linlab',
    readStdin: () => Promise.resolve(new Uint8Array()),
  };
  return { io, warnings };
}

async function saveCampaign(path: string, findings: readonly Finding[]) {
  const { io, warnings } = createWorkspace();
  const names = { system: 'kvpaxos', systemGiven: 'kvpaxos' };
  const folder = await openFolder(io, { ...names, path, seed: 1, commits: [] });
  folder.findings.push(...findings);
  for (const index of findings.keys()) folder.unsaved.add(index);
  const result: CampaignResult = {
    ...EMPTY_SUM,
    inconclusive: [],
    ...names,
    host: 'sim',
    seed: 1,
    cases: 2,
    casesPerSecond: 1,
    shard: { index: 1, of: 1 },
    findings,
    others: [],
    unknowns: [],
    interrupted: false,
    ended: null,
    guarantees: ['linearizable'],
    verdicts: { linearizable: 0, holds: 0, violation: 2, unknown: 0 },
  };
  const campaign = campaignOutput(io, folder, result);
  const artifacts = { campaign, counts: result, broken: [], others: [], rerunCommand: 'again' };
  return { ...(await closeFolder(io, folder, artifacts)), campaign, warnings: warnings.join('') };
}

describe('a run that cannot be rendered', () => {
  it('is left out of each report, which keeps its finding and the other runs', async () => {
    const record = await runOnce();
    const { report, problem, annotations, warnings } = await saveCampaign('one-broken', [
      findingOf('crash', withBrokenTrace(record)),
      findingOf('liveness', record),
    ]);
    expect([report, problem]).toEqual(['one-broken/report.html', null]);
    const page = cli.read('one-broken/report.html');
    expect(page.match(/class="finding"/g)).toHaveLength(2);
    expect(page.match(/could not be drawn/g)).toHaveLength(1);
    expect(page.match(/<section\s+class="run"/g)).toHaveLength(1);
    expect(cli.read('one-broken/junit.xml')).toContain('failures="2"');
    expect(cli.read('one-broken/summary.md').match(/<details>/g)).toHaveLength(2);
    expect(annotations).toHaveLength(2);
    expect(warnings).toContain(
      'omitted the run of one-broken/findings/01-crash.json from report.html after an exception: TypeError',
    );
    expect(warnings).not.toContain('02-liveness');
  });

  it('is printed with its verdict, the exception and its commands', async () => {
    const lines = screenOf(withBrokenTrace(await runOnce()), { commands: [['replay', 'this']] });
    expect(lines[0]).toBe('✓ linearizable');
    expect(lines.slice(-2)).toEqual([
      expect.stringContaining('omitted the story after an exception: TypeError'),
      'replay: this',
    ]);
  });
});

it('a finding keeps its scenario and the report if its run cannot be saved', async () => {
  const record = { ...(await runOnce()), steps: 1n as never };
  const { report, lost, warnings } = await saveCampaign('no-run', [findingOf('crash', record)]);
  expect([report, lost]).toEqual(['no-run/report.html', []]);
  expect(existsSync(join(cli.folder, 'no-run/findings/01-crash.json'))).toBe(true);
  expect(warnings).toContain('omitted no-run/runs/01-crash.run.json after an exception');
});

it('a report omits the comparison run if that run throws', async () => {
  const { io, warnings } = createWorkspace();
  const record = { ...(await runOnce()), system: 'kvpaxos:no-dedup' };
  const unrunnable = { ...record, scenario: { ...scenario, faults: [null] as never } };
  const { extra } = findingReport(io, unrunnable, 'a.json', 'kvpaxos:no-dedup');
  expect(extra.command).toContain('linlab replay a.json');
  expect(extra.sound).toBeUndefined();
  expect(warnings).toEqual([
    expect.stringContaining('comparison run of a.json after an exception'),
  ]);
});

it('the exceptions of an examination appear in the JSON result and the reports', async () => {
  const errors = [{ stage: 'shrinking', message: 'Error: <too short>', count: 2 }];
  const { campaign } = await saveCampaign('errors', [findingOf('crash', await runOnce(), errors)]);
  expect(campaign.findings[0]?.errors).toEqual(errors);
  const line = 'skipped 2 steps of the shrinking after an exception: Error: &lt;too short&gt;';
  expect(cli.read('errors/report.html')).toContain(line);
  expect(cli.read('errors/summary.md')).toContain(line);
});
