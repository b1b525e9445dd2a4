// A replica that halts on a disk failure must restart once the disk works, even if the disk
// recovered before the replica learned of the failed write. The regression scenario
// `halted-after-the-repair` covers this in a full run.

import { expect, test } from 'vitest';
import { failWrite, startWrite } from '../../../../src/kvpaxos/testing/world/disks.ts';
import { halt } from '../../../../src/kvpaxos/testing/world/faults.ts';
import { isDown } from '../../../../src/kvpaxos/testing/world/node.ts';
import type { World } from '../../../../src/kvpaxos/testing/world/world.ts';
import { newWorld, nodeAt } from '../../../../src/kvpaxos/testing/world/world.ts';
import { replicaId } from '../../../../src/kvpaxos/protocol/ids.ts';
import { recover } from '../../../../src/kvpaxos/storage/simulated.ts';

const FOLLOWER = 2;

const scheduledStarts = ({ heap }: World) =>
  heap.flatMap(({ event }) =>
    event.kind === 'start' && event.replica === FOLLOWER ? [event.incarnation] : [],
  );

const createWorld = (seed = 0): World => {
  return newWorld({
    format: 'linlab/scenario@1',
    replicas: 3,
    seed,
    clients: [],
    faults: [],
    noise: null,
    overrides: [],
    progressWithinMs: null,
  });
};

test('a halted replica restarts immediately if its disk has already recovered', () => {
  const world = createWorld();
  const node = nodeAt(world, FOLLOWER);
  expect(halt(world, node)).toEqual({ kind: 'kill', replica: FOLLOWER, incarnation: 0 });
  expect(isDown(node)).toBe(false);
  expect(scheduledStarts(world)).toContain(node.incarnation);
});

test('a halted replica stays down while its disk is still failing', () => {
  const world = createWorld();
  const node = nodeAt(world, FOLLOWER);
  node.diskFailures = 1;
  halt(world, node);
  expect(isDown(node)).toBe(true);
  expect(scheduledStarts(world)).toEqual([0]);
});

/**
 * Fails the disk write of a Paxos promise under 60 seeds. Returns the number of runs in which the
 * promise still reached the disk.
 */
function countPersistedPromises(hasDiskErrors: boolean): number {
  const runs = Array.from({ length: 60 }, (_, seed) => createWorld(seed));
  return runs.filter((world) => {
    const node = nodeAt(world, FOLLOWER);
    const record = { kind: 'promise', ballot: { round: 9, replica: replicaId(1) } } as const;
    startWrite(world, node, { kind: 'persist', upTo: 1, records: [record] });
    node.diskFailures = 1;
    node.hasDiskErrors = hasDiskErrors;
    failWrite(node);
    halt(world, node);
    return recover(node.disk).contents.records.some(({ kind }) => kind === 'promise');
  }).length;
}

test('a write that fails on a full disk is never persisted, but one that fails with an I/O error sometimes is', () => {
  expect(countPersistedPromises(false)).toBe(0);
  const persistedCount = countPersistedPromises(true);
  expect(persistedCount).toBeGreaterThan(5);
  expect(persistedCount).toBeLessThan(55);
});
