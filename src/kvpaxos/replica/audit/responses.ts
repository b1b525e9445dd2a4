// Checks that a replica rejects exactly the requests that exceed its limits, and responds whenever
// it can. The history check cannot find these bugs: rejections and missing responses are always
// linearizable, and clients succeed by retrying on another replica.

import type { KvOperation } from '../../kv/operation.ts';
import type { Member } from '../../protocol/configuration.ts';
import type { Slot } from '../../protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../../protocol/message.ts';
import type { Settings } from '../../protocol/settings.ts';
import type { InvariantResult } from '../invariants/tracking.ts';
import type { Effect, Input } from '../io.ts';
import type { Replica, RequestMessage } from '../replica.ts';
import { isServing, leaderHint } from '../replica.ts';

type MessageOf<Kind extends ClientMessage['kind']> = ClientMessage & { readonly kind: Kind };

const hasReply = (effects: readonly Effect[], kind: ClientReply['kind']): boolean =>
  effects.some((effect) => effect.kind === 'reply' && effect.message.kind === kind);

const lengthOf = (text: unknown): number => (typeof text === 'string' ? text.length : 0);

/**
 * Returns whether the operation exceeds the size limits. This deliberately duplicates the replica's
 * own check, so that a bug in that check is detected.
 */
export function isTooLong(
  operation: KvOperation,
  { keyUnitsMax, valueUnitsMax }: Pick<Settings, 'keyUnitsMax' | 'valueUnitsMax'>,
): boolean {
  if (operation.kind !== 'commit') {
    for (const field in operation) {
      const units = field === 'kind' ? 0 : lengthOf(operation[field as keyof KvOperation]);
      if (units > (field === 'key' ? keyUnitsMax : valueUnitsMax)) return true;
    }
    return false;
  }
  let total = 0;
  for (const values of [operation.if, operation.set]) {
    for (const key in values) {
      if (key.length > keyUnitsMax || lengthOf(values[key]) > valueUnitsMax) return true;
      total += key.length + lengthOf(values[key]);
    }
  }
  return total > keyUnitsMax + valueUnitsMax;
}

/** Returns the length to which appends may grow a value. This also duplicates the replica's rule. */
export const grownUnitsMax = ({ valueUnitsMax }: Pick<Settings, 'valueUnitsMax'>): number =>
  Math.max(valueUnitsMax, 1 << 20);

const describeRequest = ({ request, client }: Pick<RequestMessage, 'request' | 'client'>): string =>
  `request ${String(request)} of client ${String(client)}`;

function onRequest(
  { clusterSettings, role }: Replica,
  message: RequestMessage,
  effects: readonly Effect[],
): InvariantResult {
  const isOversized = isTooLong(message.operation, clusterSettings);
  const isRejected =
    hasReply(effects, 'refused') || (isOversized && hasReply(effects, 'unchanged'));
  const isRetry = effects.some(
    (effect) => effect.kind === 'mark' && effect.mark === 'duplicate-answered',
  );
  if (isRejected !== isOversized && !isRetry) {
    const detail = isRejected
      ? `rejects ${describeRequest(message)} although it is within the size limits`
      : `does not reject ${describeRequest(message)} although it exceeds the size limits`;
    return { id: 'limits-kept', detail };
  }
  if (role.kind === 'leader' || effects.length > 0) return null;
  return {
    id: 'answer-owed',
    detail: `ignores ${describeRequest(message)} instead of redirecting it to the leader`,
  };
}

/** Checks that a voter that knows the leader serves a follower read instead of redirecting it. */
function onRead(
  replica: Replica,
  read: MessageOf<'read'>,
  effects: readonly Effect[],
): InvariantResult {
  if (read.mode !== 'here' || replica.clusterSettings.reads === 'log') return null;
  if (!hasReply(effects, 'redirect') || !isServing(replica, true) || leaderHint(replica) === null)
    return null;
  return {
    id: 'answer-owed',
    detail: `redirects ${describeRequest(read)} instead of serving it as a follower read`,
  };
}

/**
 * Returns whether the replica is a leader with no change in progress and recent responses from all
 * other voters. Returns false if there are no other voters.
 */
function isStableLeader({ role, settings, id }: Replica, clockMs: number): boolean {
  if (role.kind !== 'leader' || role.barrier !== null || role.transferUntilMs !== null)
    return false;
  const others = role.configuration.voters.filter(({ replica }) => replica !== id);
  const isReachable = ({ replica }: Member): boolean =>
    clockMs - (role.followers.get(replica)?.heardAtMs ?? -Infinity) < settings.electionMs;
  return others.length > 0 && others.every(isReachable);
}

/** Returns whether the leader has proposed this change request and not yet confirmed it. */
function isChangePending({ role }: Replica, { client, request }: MessageOf<'change'>): boolean {
  if (role.kind !== 'leader' || role.changeRequester === null) return false;
  const { changeRequester, barrier } = role;
  return (
    changeRequester.slot === barrier &&
    changeRequester.client === client &&
    changeRequester.request === request
  );
}

function onChange(
  replica: Replica,
  message: MessageOf<'change'>,
  effects: readonly Effect[],
  clockMs: number,
): InvariantResult {
  const { change } = message;
  if (hasReply(effects, 'unchanged') && isChangePending(replica, message)) {
    return {
      id: 'change-as-asked',
      detail: 'rejects a configuration change that it has already proposed',
    };
  }
  if (
    change.kind === 'remove' &&
    hasReply(effects, 'unchanged') &&
    isStableLeader(replica, clockMs)
  ) {
    return {
      id: 'change-as-asked',
      detail: `rejects the removal of r${String(change.replica)} although all voters are reachable`,
    };
  }
  // Replacing a replica with itself does nothing, so reporting success would mislead an operator
  // who wants to replace its disk.
  if (change.kind !== 'replace' || change.add !== change.remove || !hasReply(effects, 'changed'))
    return null;
  return {
    id: 'change-as-asked',
    detail: `confirms the replacement of r${String(change.add)} with itself instead of rejecting it`,
  };
}

/** Checks the result of an append that was the last command of a step, against the stored value. */
export function auditAppend(
  { log, store, clusterSettings }: Replica,
  effects: readonly Effect[],
): InvariantResult {
  for (const effect of effects) {
    // A cached result describes an earlier value.
    if (effect.kind === 'mark' && effect.mark.startsWith('duplicate-')) return null;
    if (effect.kind !== 'reply' || effect.message.kind !== 'reply') continue;
    const command = log.decided.get((log.nextToApply - 1) as Slot);
    if (command?.kind !== 'request' || command.operation.kind !== 'append') return null;
    const { client, request, result } = effect.message;
    if (client !== command.client || request !== command.request) continue;
    const { key, value } = command.operation;
    const isRejected = result === false;
    const units = lengthOf(store.values.get(key)) + (isRejected ? value.length : 0);
    const unitsMax = grownUnitsMax(clusterSettings);
    if (isRejected === units > unitsMax) return null;
    const detail = `${isRejected ? 'rejects' : 'accepts'} ${describeRequest(command)}, which grows a value to ${String(units)} code units, although the limit is ${String(unitsMax)}`;
    return { id: 'limits-kept', detail };
  }
  return null;
}

export function auditResponse(
  replica: Replica,
  input: Input,
  effects: readonly Effect[],
  clockMs: number,
): InvariantResult {
  if (input.kind !== 'client' && input.kind !== 'message') return null;
  const { message } = input;
  if (message.kind === 'request') return onRequest(replica, message, effects);
  if (message.kind === 'read') return onRead(replica, message, effects);
  if (message.kind === 'change') return onChange(replica, message, effects, clockMs);
  if (message.kind !== 'read-at') return null;
  for (const read of replica.followerReads.values()) {
    if (read.id !== message.id || (read.slot ?? 0) > replica.log.nextToApply) continue;
    return {
      id: 'answer-owed',
      detail: `does not serve ${describeRequest(read)} although it has reached the leader's read index`,
    };
  }
  return null;
}
