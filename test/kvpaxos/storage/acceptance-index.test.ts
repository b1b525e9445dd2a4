// The index stores consecutive acceptances as one entry if they have the same ballot and segment.

import { expect, test } from 'vitest';
import { AcceptanceIndex } from '../../../src/kvpaxos/runtime/files/acceptance-index.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { DurableRecord } from '../../../src/kvpaxos/protocol/record.ts';
import { IDENTITY } from './arbitrary.ts';

const acceptance = (slot: number, round: number): DurableRecord => ({
  kind: 'acceptance',
  slot: slotAt(slot),
  ballot: { round, replica: replicaId(0) },
  command: NO_OP,
});

test.each([
  ['two ballots in one segment', 0, [acceptance(0, 1), acceptance(1, 2), acceptance(2, 2)], 4],
  ['one ballot in two segments', 2, [acceptance(2, 2)], 5],
  ['a ballot that was not written', 2, [acceptance(2, 3)], null],
])(
  'keepOnly returns the first log segment that compaction must keep, or null if a record is not indexed (%s)',
  (_, base, retained, firstSegment) => {
    const index = new AcceptanceIndex();
    index.add([acceptance(0, 1), acceptance(1, 2)], 4);
    index.add([acceptance(2, 2)], 5);
    const identity = { ...IDENTITY, base: slotAt(base) };
    expect(index.keepOnly([identity, ...retained], 9)).toBe(firstSegment);
  },
);
