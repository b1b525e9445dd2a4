// Checks that a replica takes the actions needed to make progress. In a short run, other replicas
// or the next snapshot mask a missed action, but an idle or degraded cluster would stall.

import { reportsBySlot } from '../../paxos/proposer.ts';
import type { PeerMessage } from '../../protocol/message.ts';
import type { InvariantResult } from '../invariants/tracking.ts';
import type { Effect, Input } from '../io.ts';
import type { Replica } from '../replica.ts';

const progressViolation = (detail: string): InvariantResult => ({ id: 'gets-on', detail });

const sends = (effects: readonly Effect[], kind: PeerMessage['kind']): boolean =>
  effects.some((effect) => effect.kind === 'send' && effect.message.kind === kind);

/**
 * Checks that a lagging follower learns the decided proposals that it has accepted, and requests
 * the missing commands.
 */
function onHeartbeat(
  { log, acceptor, rules, configuration, incoming }: Replica,
  { ballot, decidedUpTo }: PeerMessage & { readonly kind: 'heartbeat' },
  effects: readonly Effect[],
): InvariantResult {
  if (log.firstUndecided >= decidedUpTo || sends(effects, 'nack')) return null;
  const slot = `slot ${String(log.firstUndecided)}`;
  const acceptance = acceptor.accepted.get(log.firstUndecided);
  if (
    acceptance !== undefined &&
    acceptance.command !== null &&
    rules.isDecidedAs(acceptance.ballot, ballot)
  ) {
    return progressViolation(
      `does not mark its accepted command at ${slot} as decided although the leader announced the decision`,
    );
  }
  const requestKind = configuration === null || incoming !== null ? 'snapshot-next' : 'catch-up';
  return sends(effects, requestKind)
    ? null
    : progressViolation(`is missing ${slot} but does not request it`);
}

/**
 * Checks that a candidate with a quorum of promises waits only if a command lost to corruption may
 * have been chosen.
 */
function onPromise({ role, rules }: Replica): InvariantResult {
  if (role.kind !== 'candidate') return null;
  const { promises, configuration } = role;
  if (!rules.isPhase1Quorum(promises.size, configuration)) return null;
  const missingVoters = configuration.voters.length - promises.size;
  if (role.isUnanimous === true && missingVoters > 0) return null;
  for (const reports of reportsBySlot(role).values()) {
    const lost = reports.filter(({ command }) => command === null).length;
    if (lost > 0 && rules.mayHaveChosen(lost + missingVoters, configuration)) return null;
  }
  return progressViolation(
    'does not become leader although it has a quorum of promises and nothing to wait for',
  );
}

/**
 * Checks that a candidate rejected for lagging is sent the missing commands. That candidate may be
 * the only replica that can become leader.
 */
function onPrepare(
  { log, snapshot }: Replica,
  { fromSlot }: PeerMessage & { readonly kind: 'prepare' },
  effects: readonly Effect[],
): InvariantResult {
  const isBehind = effects.some(
    (effect) => effect.kind === 'mark' && effect.mark === 'refused-compacted',
  );
  const isAvailable = fromSlot < log.base ? snapshot !== null : fromSlot < log.firstUndecided;
  if (!isBehind || !isAvailable || sends(effects, 'decided') || sends(effects, 'snapshot'))
    return null;
  return progressViolation(
    `rejects a candidate that is missing slot ${String(fromSlot)} without sending it that slot`,
  );
}

export function auditProgress(
  replica: Replica,
  input: Input,
  effects: readonly Effect[],
): InvariantResult {
  if (input.kind !== 'message') return null;
  const { message } = input;
  if (message.kind === 'heartbeat') return onHeartbeat(replica, message, effects);
  if (message.kind === 'prepare') return onPrepare(replica, message, effects);
  return message.kind === 'promise' ? onPromise(replica) : null;
}
