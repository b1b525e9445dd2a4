// Checks cluster-wide safety invariants by observing every step of every replica. The checks do not
// use `Rules`, so a mutated rule cannot weaken them.

import { NO_BALLOT, formatBallot } from '../protocol/ballot.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import { onChangeRequested, onChangeConfirmed, onConfigure } from './invariants/configurations.ts';
import { onDecide, onMessage } from './invariants/consensus.ts';
import { onDisk } from './invariants/disk.ts';
import { onRequest, checkRetryResponse } from './invariants/results.ts';
import { onApply, onInstall, onSnapshotSaved } from './invariants/state.ts';
import type { BrokenInvariant, InvariantResult, Invariants } from './invariants/tracking.ts';
import { isEarlyWarning } from './invariants/tracking.ts';
import type { Effect, Input } from './io.ts';

export type { BrokenInvariant, InvariantId, Invariants } from './invariants/tracking.ts';
export { isEarlyWarning, newInvariants, showCommand } from './invariants/tracking.ts';

/** Records a replica restart, which clears the replica's learned decisions but not its promise. */
export function observeStart(invariants: Invariants, replica: ReplicaId): void {
  const tracked = invariants.watched[replica];
  if (tracked === undefined) return;
  tracked.decided = [];
  tracked.firstUndecided = 0;
  tracked.nextToApply = 0;
}

/** Resets the tracked promise when a replica starts a new acceptor generation. */
function onGeneration(invariants: Invariants, replica: ReplicaId, life: number): void {
  const tracked = invariants.watched[replica];
  if (tracked === undefined || tracked.life === life) return;
  tracked.life = life;
  tracked.promised = NO_BALLOT;
}

function onEffect(invariants: Invariants, replica: ReplicaId, effect: Effect): InvariantResult {
  switch (effect.kind) {
    case 'send':
      return onMessage(invariants, replica, effect.to, effect.message);
    case 'self':
      return onMessage(invariants, replica, replica, effect.message);
    case 'decide':
      return onDecide(invariants, replica, effect.slot, effect.command);
    case 'apply':
      return onApply(invariants, replica, effect.slot, effect.digest);
    case 'install':
      return onInstall(invariants, replica, effect.slot, effect.digest);
    case 'configure':
      return onConfigure(invariants, replica, effect.configuration);
    case 'live':
      onGeneration(invariants, replica, effect.life);
      return null;
    case 'lead':
      invariants.ballotConfigurations.set(formatBallot(effect.ballot), effect.configuration);
      return null;
    case 'save-snapshot':
      return onSnapshotSaved(invariants, effect.snapshot);
    case 'reply':
      return effect.message.kind === 'changed'
        ? onChangeConfirmed(invariants, replica, effect.message)
        : null;
    case 'persist':
    case 'rewrite':
    case 'timer':
    case 'halt':
    case 'follow':
    case 'mark':
      return null;
  }
}

function preferred(first: InvariantResult, next: InvariantResult): InvariantResult {
  if (first === null || next === null) return first ?? next;
  return isEarlyWarning(first.id) && !isEarlyWarning(next.id) ? next : first;
}

/** Observes the input of a step. Must be called before the step's effects are observed. */
function onInput(invariants: Invariants, replica: ReplicaId, input: Input): InvariantResult {
  if (input.kind === 'start') {
    const violation = onDisk(invariants, replica, input.disk);
    observeStart(invariants, replica);
    return violation;
  }
  if (input.kind !== 'client') return null;
  const { message } = input;
  if (message.kind === 'change') onChangeRequested(invariants, message);
  else if (message.kind === 'request') onRequest(invariants, message);
  return null;
}

/**
 * Checks one step of a replica. Returns the first violated invariant, or null. An early-warning
 * invariant is returned only if no other invariant is violated. Early-warning checks need `input`.
 */
export function observeStep(
  invariants: Invariants,
  replica: ReplicaId,
  effects: readonly Effect[],
  input?: Input,
): BrokenInvariant | null {
  let first = input === undefined ? null : onInput(invariants, replica, input);
  for (let at = 0; at < effects.length; at++)
    first = preferred(first, onEffect(invariants, replica, effects[at] as Effect));
  if (input !== undefined) first = preferred(first, checkRetryResponse(invariants, input, effects));
  return first === null ? null : { ...first, replica };
}
