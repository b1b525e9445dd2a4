// Checks that replicas do not disrupt an active leader. Unnecessary elections lose no data and
// clients are served between them, so the history of a short run does not reveal them.

import type { InvariantResult } from '../invariants/tracking.ts';
import type { Effect, Input } from '../io.ts';
import type { Replica } from '../replica.ts';

/**
 * Reports a replica that requests or grants a pre-vote while it has an active leader. `clockMs` is
 * the replica's local time.
 */
export function auditElection(
  { role, heardAtMs, settings }: Replica,
  input: Input,
  effects: readonly Effect[],
  clockMs: number,
): InvariantResult {
  const isPreVoteRequest = input.kind === 'message' && input.message.kind === 'canvass';
  if (!isPreVoteRequest && !(input.kind === 'timer' && input.timer === 'election')) return null;
  if (role.kind !== 'leader' && clockMs - heardAtMs >= settings.electionMs) return null;
  const forbiddenKind = isPreVoteRequest ? 'support' : 'canvass';
  if (!effects.some((effect) => effect.kind === 'send' && effect.message.kind === forbiddenKind))
    return null;
  const action = isPreVoteRequest ? 'grants a pre-vote' : 'starts a pre-vote';
  return { id: 'leader-stays', detail: `${action} although the leader is still active` };
}
