// Tests the slot numbers and session IDs of a restored cluster, which are far above 2^32.

import { expect, it } from 'vitest';
import { putSession } from '../../../src/kvpaxos/kv/sessions.ts';
import { firstToLearn, recoverAcceptor } from '../../../src/kvpaxos/paxos/acceptor.ts';
import { CORRECT_RULES } from '../../../src/kvpaxos/paxos/rules.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import { clientId, replicaId, sessionAt, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { newReplica } from '../../../src/kvpaxos/replica/replica.ts';
import {
  bufferIfOutOfOrder,
  takeNextBuffered,
} from '../../../src/kvpaxos/replica/request-order.ts';

const LARGE = 2 ** 51 + 12_345;

it('a leader keeps the buffered requests of a session with a large ID apart', () => {
  const replica = newReplica(replicaId(0), [], CORRECT_RULES);
  const session = sessionAt(LARGE);
  putSession(replica.sessions, session, { last: 0, activeMs: 0, results: [] });
  const operation = { kind: 'delete', key: 'x' } as const;
  const common = {
    kind: 'request',
    client: clientId(1),
    session,
    acknowledged: 0,
    operation,
  } as const;
  for (const sequence of [2, 3]) {
    const step = { replica, nowMs: 0, effects: [], toSelf: [] };
    bufferIfOutOfOrder(step, { ...common, request: sequence, sequence });
  }
  expect([1, 2].map((last) => takeNextBuffered(replica, session, last)?.sequence)).toEqual([2, 3]);
});

it('a replica without state scans for decisions only from its first acceptance', () => {
  const ballot = { round: 1, replica: replicaId(0) };
  const upTo = slotAt(LARGE + 5);
  expect(firstToLearn(recoverAcceptor([]), ballot, slotAt(0), upTo)).toBe(upTo);
  const acceptor = recoverAcceptor(
    [2, 0].map((offset) => ({
      kind: 'acceptance',
      slot: slotAt(LARGE + offset),
      ballot,
      command: NO_OP,
    })),
  );
  expect(firstToLearn(acceptor, ballot, slotAt(0), upTo)).toBe(LARGE);
});
