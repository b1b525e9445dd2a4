// Tests how the readers bring the files of earlier releases into the current form.

import { expect, it } from 'vitest';
import { parseRun, parseScenario } from '../../../src/builtin/formats.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import { runRecord } from '../../../src/lab/run/record.ts';

const SCENARIO = { format: 'linlab/system-scenario@1', replicas: 1, clients: [] };
const COMMAND = 'maelstrom -w lin-kv --bin ./node';

it.each([
  [1, `${COMMAND} --latency 300 --rate 5`, `${COMMAND} --rate 5`],
  [1, `${COMMAND} -- --latency 300`, `${COMMAND} -- --latency 300`],
  [2, `${COMMAND} --latency 300`, `${COMMAND} --latency 300`],
])('a finding of version %i of `%s` replays on `%s`', (protocolVersion, system, current) => {
  const result = { verdict: 'violation', signature: 'stale-read', traceHash: '0'.repeat(16) };
  const text = JSON.stringify({ ...SCENARIO, expected: { ...result, system, protocolVersion } });
  expect(parseScenario(text, 'bug.json').expected?.system).toBe(current);
});

it('a run of servers gets the fault periods and digests that its file lacks', () => {
  const environment = { system: 'store', host: 'live', protocolVersion: 1 } as const;
  const scenario = parseScenario(JSON.stringify(SCENARIO), 'bug.json');
  const record = runRecord(environment, scenario, EMPTY_OUTCOME, checkRun(EMPTY_OUTCOME));
  const cause = { values: [], steps: [], omitted: 0, windows: [], source: {} };
  const run = parseRun(JSON.stringify({ ...record, nodeNames: ['n0'], cause }), 'bug.run.json');
  expect([run.faultPeriods, run.cause?.digests]).toEqual([[], {}]);
});
