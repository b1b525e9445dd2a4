// A restarted replica must not reuse request IDs or acceptor generations, regardless of its disk
// contents or clock. A generation number distinguishes a replica from its earlier self after data
// loss.

import { expect, it } from 'vitest';
import {
  nextAcceptorGeneration,
  randomRequestIdBase,
} from '../../../src/kvpaxos/runtime/startup-ids.ts';
import { slotAt, replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import type { DurableRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type { Recovery } from '../../../src/kvpaxos/storage/disk.ts';
import { CORRECT_RULES } from '../../../src/kvpaxos/paxos/rules.ts';
import { initialRecords, initialSnapshot } from '../../../src/kvpaxos/replica/bootstrap.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { newReplica } from '../../../src/kvpaxos/replica/replica.ts';
import { step } from '../../../src/kvpaxos/replica/step.ts';

const CLOCK_MS = Date.UTC(2020, 0, 1) + 5_000;

function recoveryWithGenerations(...generations: readonly number[]): Recovery {
  const records = generations.map((life): DurableRecord => ({
    kind: 'identity',
    replica: replicaId(0),
    life,
    base: slotAt(0),
  }));
  const contents = { records, snapshot: null, compactedTo: slotAt(0), isDoubtful: false };
  return { contents, findings: [] };
}

it('the next acceptor generation is the clock value or the stored generation plus one, whichever is larger', async () => {
  expect(await nextAcceptorGeneration(recoveryWithGenerations(0), () => CLOCK_MS)).toBe(5);
  expect(await nextAcceptorGeneration(recoveryWithGenerations(0, 7), () => CLOCK_MS)).toBe(8);
});

it('nextAcceptorGeneration rejects a clock before 2020 unless the disk has a stored generation', async () => {
  const result = nextAcceptorGeneration(recoveryWithGenerations(), () => Date.UTC(2019, 11, 31));
  await expect(result).rejects.toThrow(/system clock reads 2019-12-31T00:00.* correct the clock/);
  expect(await nextAcceptorGeneration(recoveryWithGenerations(3), () => 0)).toBe(4);
});

it('two immediately consecutive starts with an empty disk get increasing acceptor generations', async () => {
  const generations: number[] = [];
  for (let start = 0; start < 2; start++)
    generations.push(await nextAcceptorGeneration(recoveryWithGenerations()));
  expect(generations[1]).toBeGreaterThan(generations[0] ?? Infinity);
});

it('replicas that start within the same second use different read request IDs', () => {
  const ids = [replicaId(0), replicaId(1), replicaId(2)];
  const readIds = Array.from({ length: 1000 }, () => {
    const replica = newReplica(replicaId(1), ids, CORRECT_RULES);
    const snapshot = initialSnapshot(firstConfiguration(ids));
    const disk = {
      records: initialRecords(replicaId(1)),
      snapshot,
      compactedTo: slotAt(0),
      isDoubtful: false,
    };
    step(replica, { kind: 'start', disk, freshLife: 5, namesAfter: randomRequestIdBase() }, 0);
    return replica.readId;
  });
  expect(new Set(readIds).size).toBe(1000);
  for (const id of readIds) expect(id).toBeLessThan(2 ** 52);
  expect(Math.max(...readIds)).toBeGreaterThan(2 ** 50);
});
