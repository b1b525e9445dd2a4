// The Paxos learner, which records decisions and applies the decided commands.

import { recordChanges } from '../kv/changes.ts';
import { markDecidedBelow, firstToLearn, repairAcceptance } from '../paxos/acceptor.ts';
import { contradicts, decide, takeForApply } from '../paxos/log.ts';
import type { Ballot } from '../protocol/ballot.ts';
import type { Command } from '../protocol/command.ts';
import type { Slot } from '../protocol/ids.ts';
import { nextSlot } from '../protocol/ids.ts';
import { appliedDigest } from './digest.ts';
import { executeCommand } from './execute.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, persist } from './outbox.ts';
import { serveConfirmedReads, serveFollowerReads } from './reads.ts';
import type { Replica } from './replica.ts';
import { retainedUnits } from './replica.ts';
import { takeSnapshot } from './snapshots.ts';
import { compareIfReached } from './compare-states.ts';

/** Applies all ready slots in order, then serves the reads that waited for them. */
export function applyDecided(step: Step): void {
  const { replica } = step;
  if (replica.configuration === null) return;
  const before = replica.log.nextToApply;
  for (;;) {
    const slot = replica.rules.nextToApply(replica.log);
    if (slot === null) break;
    if (replica.changes !== null) replica.store.written ??= [];
    executeCommand(step, slot, takeForApply(replica.log, slot));
    if (replica.changes !== null)
      recordChanges(replica.changes, slot, replica.store, retainedUnits(replica));
    if (replica.isWatched) {
      step.effects.push({ kind: 'apply', slot, digest: appliedDigest(replica) });
    }
    takeSnapshot(step);
    compareIfReached(step);
  }
  if (replica.log.nextToApply === before) return;
  serveConfirmedReads(step);
  serveFollowerReads(step);
}

/** Returns whether the decision proves that a higher ballot has superseded this leader. */
function supersedesLeader(replica: Replica, slot: Slot, command: Command): boolean {
  const { role, rules } = replica;
  if (role.kind !== 'leader') return false;
  const proposed = role.proposals.get(slot)?.entry.command;
  return rules.isOvertaken(slot, command, role.nextSlot, proposed);
}

function repairLostAcceptance(step: Step, slot: Slot, command: Command): void {
  const { acceptor, rules } = step.replica;
  const repaired = acceptor.lost === 0 ? null : repairAcceptance(acceptor, slot, command);
  if (repaired === null) return;
  recordCoverage(step, 'repaired-from-peers');
  persist(step, rules.acceptanceRecords([repaired]));
}

/**
 * Records that `command` was chosen for `slot`. Returns `overtaken` if this replica leads but did
 * not propose the command. Its ballot is then superseded, and it must stop announcing decisions.
 */
export function learn(step: Step, slot: Slot, command: Command): 'learned' | 'overtaken' {
  const { replica } = step;
  if (contradicts(replica.log, slot, command)) {
    // Report the conflicting decision so that the invariant checker sees it. The log keeps the
    // original decision.
    step.effects.push({ kind: 'decide', slot, command });
    return 'learned';
  }
  const isSuperseded = supersedesLeader(replica, slot, command);
  if (decide(replica.log, slot, command)) {
    step.effects.push({ kind: 'decide', slot, command });
    markDecidedBelow(replica.acceptor, replica.log.firstUndecided);
    if (slot > replica.log.firstUndecided) recordCoverage(step, 'decided-out-of-order');
    repairLostAcceptance(step, slot, command);
  }
  if (replica.role.kind === 'leader') replica.role.proposals.delete(slot);
  return isSuperseded ? 'overtaken' : 'learned';
}

/**
 * Handles a leader's announcement that all slots below `decidedUpTo` are decided. A command that
 * this replica accepted in the leader's ballot is the decided command for its slot.
 */
export function learnUpTo(step: Step, ballot: Ballot, decidedUpTo: Slot): void {
  const { log, acceptor, rules } = step.replica;
  const first = firstToLearn(acceptor, ballot, log.firstUndecided, decidedUpTo);
  for (let slot = first; slot < decidedUpTo; slot = nextSlot(slot)) {
    const accepted = acceptor.accepted.get(slot);
    if (accepted === undefined || accepted.command === null || log.decided.has(slot)) continue;
    if (rules.isDecidedAs(accepted.ballot, ballot)) learn(step, slot, accepted.command);
  }
  applyDecided(step);
}
