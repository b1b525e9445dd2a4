// A replica receives one snapshot at a time. It switches to another only if the transfer stalls.

import { expect, test } from 'vitest';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { Replica } from '../../../src/kvpaxos/replica/replica.ts';
import { newReplica } from '../../../src/kvpaxos/replica/replica.ts';
import { step } from '../../../src/kvpaxos/replica/step.ts';

const IDS = [0, 1, 2].map(replicaId);
const configuration = firstConfiguration(IDS);

/**
 * Delivers the first chunk of a snapshot, and returns the chunk requests that the replica sends in
 * response.
 */
function offerSnapshot(replica: Replica, from: number, slot: number, nowMs: number): string[] {
  const header = {
    slot: slotAt(slot),
    configuration,
    round: 0,
    timeMs: 0,
    chunks: 2,
    digest: slot,
  };
  const chunk = { entries: [], sessions: [] };
  const message = { kind: 'snapshot', header, index: 0, chunk } as const;
  const effects = step(replica, { kind: 'message', from: replicaId(from), message }, nowMs);
  return effects.flatMap((effect) =>
    effect.kind === 'send' && effect.message.kind === 'snapshot-next'
      ? [
          `part ${String(effect.message.index)} below ${String(effect.message.slot)} of r${String(effect.to)}`,
        ]
      : [],
  );
}

function startedReplica(): Replica {
  const replica = newReplica(replicaId(2), IDS, CORRECT_CODE.rules);
  const disk = { records: [], snapshot: null, compactedTo: slotAt(0), isDoubtful: false };
  step(replica, { kind: 'start', disk, freshLife: 1 }, 0);
  return replica;
}

test.each([36, 50])(
  'ignores a snapshot at slot %i while another transfer is in progress',
  (otherSlot) => {
    const replica = startedReplica();
    expect(offerSnapshot(replica, 0, 40, 10)).toEqual(['part 1 below 40 of r0']);
    expect(offerSnapshot(replica, 1, otherSlot, 20)).toEqual([]);
  },
);

test.each([36, 50])(
  'switches to a snapshot at slot %i after the current transfer stalls for three election timeouts',
  (otherSlot) => {
    const replica = startedReplica();
    offerSnapshot(replica, 0, 40, 10);
    const stalledAtMs = 10 + 3 * replica.settings.electionMs;
    expect(offerSnapshot(replica, 1, otherSlot, stalledAtMs - 1)).toEqual([]);
    expect(offerSnapshot(replica, 1, otherSlot, stalledAtMs)).toEqual([
      `part 1 below ${String(otherSlot)} of r1`,
    ]);
  },
);

test('continues a transfer after another peer offers an outdated snapshot', () => {
  const replica = startedReplica();
  replica.configuration = configuration;
  offerSnapshot(replica, 0, 40, 10);
  expect(offerSnapshot(replica, 1, 0, 20)).toEqual([]);
  expect(replica.incoming?.header.slot).toBe(40);
});

test('offers its own first chunk to a peer that asks for a chunk beyond the last', () => {
  const replica = startedReplica();
  const slot = slotAt(40);
  const header = { slot, configuration, round: 0, timeMs: 0, chunks: 1, digest: 7 };
  replica.snapshot = { header, chunks: [{ entries: [], sessions: [] }] };
  const message = { kind: 'snapshot-next', slot, digest: 7, index: 1 } as const;
  expect(step(replica, { kind: 'message', from: replicaId(0), message }, 10)).toContainEqual(
    expect.objectContaining({ message: expect.objectContaining({ header, index: 0 }) }),
  );
});
