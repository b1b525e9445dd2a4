// Checks that a replica's counters match its data and that its tables stay within their limits.
// Flow control and compaction depend on these counters. A drifting counter would stall a real
// replica after hours, but has no visible effect in a short simulation.

import { LONG_UNITS } from '../../kv/apply.ts';
import { commandUnits } from '../../protocol/limits.ts';
import type { InvariantResult } from '../invariants/tracking.ts';
import type { Replica } from '../replica.ts';

type Count = readonly [label: string, actual: number, expected: number];

function counts({ acceptor, store, log }: Replica): readonly Count[] {
  let lost = 0;
  let openUnits = 0;
  let units = 0;
  let longValues = 0;
  for (const { slot, command } of acceptor.accepted.values()) {
    if (command === null) lost++;
    if (slot >= log.firstUndecided) openUnits += commandUnits(command);
  }
  for (const [key, value] of store.values) {
    units += key.length + value.length;
    if (value.length >= LONG_UNITS) longValues++;
  }
  return [
    ['corrupted acceptances', acceptor.lost, lost],
    ['units of undecided commands', acceptor.openUnits, openUnits],
    ['units of keys and values', store.units, units],
    ['long values', store.longDigests.size + store.unhashedLong.size, longValues],
  ];
}

function bounds(replica: Replica): readonly Count[] {
  const { settings, role, log, acceptor, pendingSnapshot, unsavedSnapshot, snapshot } = replica;
  const { sessions } = replica.sessions;
  const { pendingMax, snapshotEverySlots } = settings;
  const { sessionsMax } = replica.clusterSettings;
  // The session limit does not apply if no session can be evicted safely.
  const mayEvict = replica.rules.sessionToEvict(replica.sessions, replica.id) !== null;
  const decidedSlots = [...log.decided.keys()];
  const leaderQueueLimit = role.kind === 'leader' ? pendingMax : 0;
  const unsaved =
    (pendingSnapshot ?? unsavedSnapshot) === null && snapshot !== null
      ? log.nextToApply - snapshot.header.slot
      : 0;
  return [
    ['sessions', sessions.size, mayEvict ? sessionsMax : Infinity],
    ['pending requests', replica.pending.size, pendingMax],
    ['buffered out-of-order requests', replica.outOfOrder.size, leaderQueueLimit],
    ['pending leader reads', replica.reads.length, leaderQueueLimit],
    ['pending follower reads', replica.followerReads.size, pendingMax],
    ['decisions for compacted slots', decidedSlots.filter((slot) => slot < log.base).length, 0],
    [
      'corrupted acceptances that it could repair',
      decidedSlots.filter((slot) => acceptor.accepted.get(slot)?.command === null).length,
      0,
    ],
    ['slots since its last snapshot', unsaved, 2 * snapshotEverySlots],
  ];
}

export function auditCounters(replica: Replica): InvariantResult {
  for (const [label, actual, expected] of counts(replica)) {
    if (actual === expected) continue;
    return {
      id: 'books-right',
      detail: `counts ${String(actual)} ${label}, but actually holds ${String(expected)}`,
    };
  }
  for (const [label, actual, limit] of bounds(replica)) {
    if (actual <= limit) continue;
    return {
      id: 'books-right',
      detail: `holds ${String(actual)} ${label}, but the limit is ${String(limit)}`,
    };
  }
  return null;
}
