// Tests the client library against simulated replicas.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import type { KvOperation } from '../../../src/kvpaxos/kv/operation.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';

test('pipelined calls cause no retry storm when most messages break their connection', () => {
  const text = readFileSync(new URL('fixtures/retry-storm.json', import.meta.url), 'utf8');
  const { steps, failures } = simulate(JSON.parse(text) as Scenario, CORRECT_CODE, {
    stepsMax: 5000,
  });
  expect(failures).toEqual([]);
  expect(steps).toBeLessThan(2000);
});

const QUIET: Scenario = {
  format: 'linlab/scenario@1',
  replicas: 3,
  clients: [],
  faults: [],
  noise: null,
  seed: 1,
  overrides: [],
  progressWithinMs: 10_000,
};
const PUT: KvOperation = { kind: 'put', key: 'x', value: 'a' };
const LONG = 'v'.repeat(1000);

test.each<[string, KvOperation, NonNullable<Scenario['cluster']>]>([
  ['a long value', { ...PUT, value: LONG }, { settings: { valueUnitsMax: 9 } }],
  ['a long key', { ...PUT, key: LONG }, { settings: { keyUnitsMax: 9 } }],
  ['the quota', { ...PUT, value: LONG }, { settings: { quotaBytes: 2000 } }],
  ['an old format', { kind: 'commit', if: {}, set: { x: 'b' } }, { software: 2 }],
])('a write that is refused for %s fails only itself', (_, refused, cluster) => {
  const operations = [PUT, refused, PUT, refused, PUT].map((operation) => ({
    afterMs: 0,
    operation,
  }));
  const clients = [{ pipeline: 5, operations }];
  const { history } = simulate(
    { ...QUIET, cluster: { ...cluster, fullStack: true }, clients },
    CORRECT_CODE,
  );
  const outcomes = operations.map(
    (_call, lane) => history.findLast(({ process }) => process === lane)?.type,
  );
  expect(outcomes).toEqual(['ok', 'fail', 'ok', 'fail', 'ok']);
});

test.each([
  ['every replica has moved', 0],
  ['a new replica is the only voter', 1],
])('a running client is served after %s', (_, spares) => {
  const faults: Fault[] = [0, 1, 2].map((target) => ({
    kind: 'move',
    target,
    atMs: 300 * (target + 1),
    forMs: 10,
  }));
  if (spares > 0)
    faults.push({
      kind: 'reconfigure',
      change: { kind: 'set', voters: [3] },
      atMs: 1000,
      forMs: 1000,
    });
  const clients = [{ operations: [0, 3000].map((afterMs) => ({ afterMs, operation: PUT })) }];
  const { history, failures, trace } = simulate(
    { ...QUIET, cluster: { spares }, clients, faults },
    CORRECT_CODE,
    { trace: true },
  );
  expect(JSON.stringify(trace)).toContain('"addresses":[1,1,1');
  expect([history.at(-1)?.type, failures]).toEqual(['ok', []]);
});
