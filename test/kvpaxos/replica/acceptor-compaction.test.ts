// After compaction, an acceptor must equal one that never held the discarded slots.

// @module-tag sampled

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { DenseMap } from '../../../src/base/dense-map.ts';
import {
  markDecidedBelow,
  discardAcceptedBelow,
  recoverAcceptor,
} from '../../../src/kvpaxos/paxos/acceptor.ts';
import { NO_BALLOT } from '../../../src/kvpaxos/protocol/ballot.ts';
import { slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { RecoveredRecord } from '../../../src/kvpaxos/protocol/record.ts';
import { acceptance } from '../storage/arbitrary.ts';

const SLOTS = 150;
const slot = fc.nat(SLOTS).map(slotAt);

it('compaction keeps the acceptor’s count of lost commands and total size of undecided commands correct, with both Map and DenseMap', () => {
  const lostSlots = fc.array(slot, { maxLength: 2 });
  fc.assert(
    fc.property(slot, slot, lostSlots, fc.boolean(), (base, openFrom, lost, isDense) => {
      const records = Array.from({ length: SLOTS }, (_, at): RecoveredRecord =>
        lost.includes(slotAt(at))
          ? { kind: 'lost-acceptance', slot: slotAt(at), ballot: NO_BALLOT }
          : acceptance(at),
      );
      const [compacted, reference] = [
        recoverAcceptor(records),
        recoverAcceptor(records.slice(base)),
      ];
      if (isDense) Object.assign(compacted, { accepted: new DenseMap(compacted.accepted) });
      for (const acceptor of [compacted, reference]) markDecidedBelow(acceptor, openFrom);
      discardAcceptedBelow(compacted, base);
      expect([...compacted.accepted.keys()]).toEqual([...reference.accepted.keys()]);
      expect(compacted).toMatchObject({
        base,
        lost: reference.lost,
        openUnits: reference.openUnits,
      });
    }),
    { seed: 24, numRuns: 200 },
  );
});
