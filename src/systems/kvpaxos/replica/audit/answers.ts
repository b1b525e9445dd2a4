// A replica refuses what is beyond its limits and nothing else, and does not leave waiting whom it could answer.
// Refusals and silence are always linearizable, and a client that asks elsewhere is served all the same.

import { commitIn } from '../../kv/commit.ts';
import type { KvOperation } from '../../kv/operation.ts';
import type { Settings } from '../../protocol/settings.ts';
import type { Found } from '../invariants/watched.ts';
import type { Effect, Input } from '../io.ts';
import type { Replica, RequestMessage } from '../replica.ts';

const lengthOf = (text: unknown): number => (typeof text === 'string' ? text.length : 0);

/** It is worked out once more here, so that a mistake in the replica's own check shows. */
function isTooLong(operation: KvOperation, { keyUnitsMax, valueUnitsMax }: Settings): boolean {
  const commit = commitIn(operation);
  if (commit === null) {
    return Object.entries(operation).some(
      ([field, text]) =>
        field !== 'kind' && lengthOf(text) > (field === 'key' ? keyUnitsMax : valueUnitsMax),
    );
  }
  const pairs = [commit.if, commit.set].flatMap((values) => Object.entries(values));
  return (
    pairs.some(([key, value]) => key.length > keyUnitsMax || lengthOf(value) > valueUnitsMax) ||
    pairs.flat().join('').length > keyUnitsMax + valueUnitsMax
  );
}

const nameOf = ({ request, client }: Pick<RequestMessage, 'request' | 'client'>): string =>
  `request ${String(request)} of client ${String(client)}`;

function onRequest(
  { settings, role }: Replica,
  asked: RequestMessage,
  effects: readonly Effect[],
): Found {
  const isRefused = effects.some((one) => one.kind === 'reply' && one.message.kind === 'refused');
  if (isRefused !== isTooLong(asked.operation, settings)) {
    const detail = isRefused
      ? `refuses ${nameOf(asked)}, which is within its limits`
      : `does not refuse ${nameOf(asked)}, which is too long`;
    return { id: 'limits-kept', detail };
  }
  if (role.kind === 'leader' || effects.length > 0) return null;
  return { id: 'answer-owed', detail: `does not lead, and ignores ${nameOf(asked)}` };
}

export function wrongAnswer(replica: Replica, input: Input, effects: readonly Effect[]): Found {
  if (input.kind !== 'client' && input.kind !== 'message') return null;
  const { message } = input;
  if (message.kind === 'request') return onRequest(replica, message, effects);
  if (message.kind !== 'read-at') return null;
  for (const read of replica.readsHere.values()) {
    if (read.id !== message.id || (read.slot ?? 0) > replica.log.nextToApply) continue;
    return {
      id: 'answer-owed',
      detail: `has the leader's word for ${nameOf(read)}, and does nothing with it`,
    };
  }
  return null;
}
