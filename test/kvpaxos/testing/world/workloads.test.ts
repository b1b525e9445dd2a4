// Tests fixed-rate clients and large values in the simulator, and that neither causes a false
// liveness violation.

import { expect, test } from 'vitest';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';
import { parseScenario } from '../../../../src/builtin/formats.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';

const put = (afterMs: number, value = 'a') => ({
  afterMs,
  operation: { kind: 'put', key: 'x', value },
});

const createScenario = (fields: object): Scenario =>
  parseScenario(
    JSON.stringify({
      format: 'linlab/scenario@1',
      replicas: 3,
      progressWithinMs: 10_000,
      ...fields,
    }),
    'load.json',
  );

test('a pipelined client keeps invoking operations at a fixed rate while replies are dropped', () => {
  const clients = [{ pipeline: 8, rounds: 10, operations: [put(100)] }];
  const faults = [{ kind: 'drop', message: 'reply', perMille: 1000, atMs: 250, forMs: 500 }];
  const { history } = simulate(createScenario({ clients, faults }), CORRECT_CODE);
  const times = (type: string) =>
    history.flatMap((event) => (event.type === type ? [event.time] : []));
  expect(times('invoke')).toEqual([100, 200, 300, 400, 500, 600, 700, 800, 900, 1000]);
  expect(times('ok').filter((time = 0) => time > 260 && time < 750)).toEqual([]);
});

test('parseScenario rejects clients whose repeated operations total more than 100,000', () => {
  const clients = [60_000, 60_000].map((rounds) => ({ rounds, operations: [put(1)] }));
  expect(() => createScenario({ clients })).toThrow(/clients\.1\.rounds.*100000 operations/);
});

test('backpressure from a leader saturated with large values is not a liveness violation', () => {
  const client = { firstReplica: 0, operations: [put(100), put(8000, 'v'.repeat(64))] };
  const clients = Array.from({ length: 60 }, () => client);
  const cluster = { settings: { batchUnits: 64 } };
  const outcome = simulate(createScenario({ cluster, clients }), CORRECT_CODE);
  expect(outcome.marks.get('refused-busy')).toBeGreaterThan(50);
  expect(checkRun(outcome).verdict).toBe('linearizable');
});

test('an operation that is indeterminate because its session expired is not a liveness violation', () => {
  const cluster = { settings: { sessionTtlMs: 400 } };
  const clients = [{ pipeline: 2, operations: [put(100), put(5000), put(0)] }];
  const outcome = simulate(createScenario({ cluster, clients }), CORRECT_CODE);
  expect(outcome.history.filter(({ type }) => type === 'info')).toHaveLength(2);
  expect(checkRun(outcome).verdict).toBe('linearizable');
});
