// A replica that catches up from a snapshot should request each chunk about once. One duplicate
// request must not cause duplicates for all the remaining chunks.

import { expect, it } from 'vitest';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import type { PlannedOperation, Scenario } from '../../../../src/lab/scenario/scenario.ts';
import { CORRECT_STORE } from '../../../../src/kvpaxos/testing/registry.ts';
import { countSnapshotChunks } from './snapshot-chunks.ts';

const CLIENTS = 4;
const PUTS_PER_CLIENT = 60;

const ISOLATED_REPLICA = 2;
const HEALED_MS = 800;

const put = (client: number, nth: number): PlannedOperation => ({
  afterMs: 5,
  operation: { kind: 'put', key: `k${String(nth)}.${String(client)}`, value: 'a' },
});

/**
 * Isolates one replica while clients write. The log is compacted often, and each snapshot chunk has
 * one entry.
 */
const scenario: Scenario = {
  format: 'linlab/scenario@1',
  replicas: 3,
  seed: 0,
  cluster: { settings: { snapshotEverySlots: 4, keepSlots: 0, chunkEntries: 1 } },
  clients: Array.from({ length: CLIENTS }, (_, client) => ({
    operations: Array.from({ length: PUTS_PER_CLIENT }, (__, nth) => put(client, nth)),
  })),
  faults: [
    {
      kind: 'partition',
      shape: { kind: 'isolate', target: ISOLATED_REPLICA },
      atMs: 300,
      forMs: 500,
    },
  ],
  noise: null,
  overrides: [],
  progressWithinMs: 10_000,
};

it('a lagging replica installs a snapshot while ongoing writes keep producing newer snapshots', () => {
  const { trace, history } = simulate(scenario, CORRECT_STORE.code, { hash: false, trace: true });
  const lastMs = Math.max(...history.map(({ time }) => time));
  const installSteps = (trace ?? []).filter(
    (entry) =>
      entry.kind === 'replica' &&
      entry.replica === ISOLATED_REPLICA &&
      entry.effects.some(({ kind }) => kind === 'install') &&
      entry.atMs > HEALED_MS,
  );
  expect(installSteps.length).toBeGreaterThan(0);
  expect(installSteps[0]?.atMs).toBeLessThan(lastMs);
});

it('the number of transferred chunks stays bounded when a newer snapshot supersedes the one in transit', () => {
  const { trace, failures, marks } = simulate(scenario, CORRECT_STORE.code, {
    hash: false,
    trace: true,
  });
  expect(failures).toEqual([]);
  expect(marks.has('snapshot-resumed')).toBe(true);
  // Allow two chunks per operation. The count would be many times higher if each duplicate response
  // triggered another request.
  expect(countSnapshotChunks(trace)).toBeLessThan(2 * CLIENTS * PUTS_PER_CLIENT);
});
