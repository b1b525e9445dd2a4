// Tests the wording of campaign, replay and report output for user-defined systems.

import { resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { summarizeScenario } from '../../src/cli/output/format.ts';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { FIRST_PROBE_PROCESS } from '../../src/lab/scenario/size.ts';
import { runSection } from '../../src/report/run-section.ts';
import { describeAnomaly } from '../../src/report/verdict.ts';
import { narrateRun, summarizeVerdict, withPlugin } from '../../src/builtin/reports.ts';
import { simulateRecord, STALE_READ } from '../report/records.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const JOBS = ['--system', resolve(import.meta.dirname, 'fixtures/racy-queue.ts')];
const record = simulateRecord(STALE_READ, 'local-reads', false);

describe('an in-process object without faults', () => {
  let stdout = '';
  beforeAll(async () => {
    const flags = ['--cases', '20', '--seed', '1', '--findings', '1', '--out', 'jobs'];
    ({ stdout } = await cli.run('run', ...JOBS, ...flags));
  });

  it('the campaign summary omits fault statistics', () => {
    expect(stdout).toContain('of operations ok\n');
  });

  it('the report omits fault statistics, replicas and the protocol version', () => {
    const report = cli.read('jobs/report.html');
    expect(report).toContain('Throughput peaks');
    expect(report.match(/Faults are most|1 replica|Protocol version/g)).toBeNull();
  });

  it('the generated test drops the final period of its failure message', async () => {
    const path = 'jobs/findings/01-dequeued-twice.json';
    await cli.run('replay', path, ...JOBS, '--emit-test', 'jobs.test.ts');
    expect(cli.read('jobs.test.ts')).toContain("result?.explanation.replace(/[.]$/, '')");
  });
});

it('a delayed response is described in words and without a time', () => {
  const address = { from: 'r0', to: 'c0', message: 'db.get=', about: 'c0/1', occurrence: 0 };
  const overrides = [{ kind: 'delay', ms: 100, ...address }];
  const scenario = { ...STALE_READ, overrides } as RunRecord['scenario'];
  expect(summarizeScenario(scenario)).toMatch(/, 1 delayed db\.get response$/);
  expect(narrateRun({ ...record, scenario }).map((line) => line.trim())).toContain(
    'injected  the first response to db.get for c0 is 100 ms late',
  );
});

it('the summary of a lost counter update states the expected result', () => {
  const history = [0, 1].flatMap((process) => [
    { type: 'invoke', process, time: process, input: { kind: 'add', amount: 9 } },
    { type: 'ok', process, time: process, output: 9 },
  ]);
  const judgement = { anomaly: 'lost-update', core: [0, 1], explanation: 'Both returned 9.' };
  expect(summarizeVerdict({ ...record, history, judgement } as unknown as RunRecord)).toBe(
    'Both returned 9. Expected two different results.',
  );
});

it('the non-linearizable headline does not repeat that no valid order exists', () => {
  expect(describeAnomaly('non-linearizable')).not.toContain('order');
});

it('the narrative explains the clients that make the final reads', () => {
  const history = record.history.map((event) => ({
    ...event,
    process: FIRST_PROBE_PROCESS + event.process,
  }));
  expect(narrateRun({ ...record, history }).join(' ')).toContain('final-r0 makes a final read');
});

it('the report of a live run shows real time', () => {
  const { markup } = runSection(
    withPlugin({ ...record, host: 'live' }),
    { command: '', version: '' },
    0,
  );
  expect(JSON.stringify(markup)).toContain('ms of real time');
});
