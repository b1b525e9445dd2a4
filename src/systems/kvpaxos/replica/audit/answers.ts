// A replica refuses what is beyond its limits, and nothing else: a refusal is always linearizable. The limits are
// worked out here once more, so that a mistake in the replica's own check shows.

import { commitIn } from '../../kv/commit.ts';
import type { KvOperation } from '../../kv/operation.ts';
import type { ClientMessage } from '../../protocol/message.ts';
import type { Settings } from '../../protocol/settings.ts';
import type { Found } from '../invariants/watched.ts';
import type { Effect } from '../io.ts';
import type { Replica } from '../replica.ts';

const lengthOf = (text: unknown): number => (typeof text === 'string' ? text.length : 0);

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

export function wrongAnswer(
  { settings }: Replica,
  asked: ClientMessage,
  effects: readonly Effect[],
): Found {
  if (asked.kind !== 'request') return null;
  const isRefused = effects.some((one) => one.kind === 'reply' && one.message.kind === 'refused');
  if (isRefused === isTooLong(asked.operation, settings)) return null;
  const request = `request ${String(asked.request)} of client ${String(asked.client)}`;
  const detail = isRefused
    ? `refuses ${request}, which is within its limits`
    : `does not refuse ${request}, which is too long`;
  return { id: 'limits-kept', detail };
}
