// The kafka workload: one log per key, in which each message has an offset. As in Maelstrom, a client
// polls only from offset 0 or from just after a message that it has received, and commits only such
// messages. Scenarios therefore name only the keys, and the client adds the offsets.

import fc from 'fast-check';
import { chance, oneOf } from '../../lab/generate/draw.ts';
import type { Operation } from '../../lab/run/operations.ts';
import type { JsonInteger } from './json.ts';
import { fromBigInt, isInteger, isObject, toBigInt } from './json.ts';
import type { Messages } from './kafka-check.ts';
import { findKafkaViolation } from './kafka-check.ts';
import { KeyPool, keyGroups } from './keys.ts';
import { createWorkloadOperations } from './operations.ts';
import type { Settings } from './settings.ts';
import { acceptAllModel } from './simple.ts';
import type { ClientState, Workload } from './workload.ts';

const FINAL_POLL_KEYS = 8;

const keysOf = ({ key, keys = [key] }: Operation): readonly string[] => keys as readonly string[];

const isEntry = (value: unknown): boolean => Array.isArray(value) && isInteger(value[0]);

/** Maelstrom accepts null for an empty list, which is how Go encodes one. */
function parseMessages(msgs: unknown): Messages | undefined {
  if (!isObject(msgs)) return undefined;
  const logs = Object.entries(msgs).map(([key, entries]) => [key, entries ?? []] as const);
  const isValid = logs.every(([, entries]) => Array.isArray(entries) && entries.every(isEntry));
  return isValid ? (Object.fromEntries(logs) as Messages) : undefined;
}

function newConsumer(): ClientState {
  const lastOffsets = new Map<string, JsonInteger>();
  return {
    prepare(operation) {
      if ('offsets' in operation || !['poll', 'commit_offsets'].includes(operation.kind))
        return operation;
      const keys = keysOf(operation);
      const received = keys.filter((key) => lastOffsets.has(key));
      if (operation.kind === 'commit_offsets' && received.length > 0) {
        const offsets = Object.fromEntries(received.map((key) => [key, lastOffsets.get(key)]));
        return { kind: 'commit_offsets', offsets };
      }
      // A client with nothing to commit polls instead.
      const next = (last?: JsonInteger): JsonInteger =>
        last === undefined || operation.rewind === true ? 0 : fromBigInt(toBigInt(last) + 1n);
      const offsets = Object.fromEntries(keys.map((key) => [key, next(lastOffsets.get(key))]));
      return { kind: 'poll', offsets };
    },
    observe({ kind }, output) {
      let hasAdvanced = false;
      for (const [key, entries] of kind === 'poll' ? Object.entries(output as Messages) : []) {
        const last = entries.at(-1)?.[0];
        const previous = lastOffsets.get(key);
        if (last === undefined) continue;
        hasAdvanced ||= previous === undefined || toBigInt(last) > toBigInt(previous);
        lastOffsets.set(key, last);
      }
      return hasAdvanced;
    },
  };
}

export function kafka({ keyCount, writesPerKeyMax }: Settings): Workload {
  const slots = Array.from({ length: keyCount ?? 2 }, (_, slot) => String(slot));
  const oneKey = oneOf(...slots);
  const someKeys = fc.tuple(chance(1 / 3), oneKey).map(([isOne, key]) => (isOne ? [key] : slots));
  const operations = createWorkloadOperations(
    {
      send: (nth) => oneKey.map((key) => ({ key, msg: nth })),
      poll: () =>
        fc
          .tuple(someKeys, chance(1 / 5))
          .map(([keys, rewind]) => ({ keys, ...(rewind && { rewind }) })),
      commit_offsets: () => someKeys.map((keys) => ({ keys })),
      list_committed_offsets: () => fc.constant({ keys: slots }),
    },
    ['poll', 'list_committed_offsets'],
  );
  return {
    model: acceptAllModel,
    property: 'the guarantees of a Kafka log',
    operations: {
      ...operations,
      // A scenario may also give explicit offsets.
      problemWith: (operation) =>
        isObject(operation.offsets) && /^(poll|commit_offsets)$/.test(operation.kind)
          ? null
          : operations.problemWith({ rewind: false, ...operation }),
    },
    assignKeys() {
      const pool = new KeyPool(slots.length, writesPerKeyMax);
      return (operation) =>
        operation.kind === 'send'
          ? { ...operation, key: String(pool.use(operation.key, true)) }
          : { ...operation, keys: keysOf(operation).map((slot) => String(pool.use(slot, false))) };
    },
    newClient: newConsumer,
    request: ({ kind, ...args }) => ({ type: kind, ...args }),
    parseReply({ kind }, { offset, offsets, msgs }) {
      if (kind === 'send') return isInteger(offset) ? offset : undefined;
      if (kind === 'poll') return parseMessages(msgs);
      if (kind === 'commit_offsets') return null;
      return isObject(offsets) && Object.values(offsets).every(isInteger) ? offsets : undefined;
    },
    isEventual: true,
    finalReads: (invoked) =>
      keyGroups(
        invoked.filter(({ kind }) => kind === 'send').flatMap(keysOf),
        FINAL_POLL_KEYS,
      ).flatMap((keys) => [
        { kind: 'poll', keys },
        { kind: 'list_committed_offsets', keys },
      ]),
    findViolation: findKafkaViolation,
    toJepsen({ kind, key, msg, offsets, keys }, output) {
      if (kind === 'send')
        return [kind, [[':send', key, output === undefined ? msg : [output, msg]]]];
      if (kind === 'poll') return [kind, [output === undefined ? [':poll'] : [':poll', output]]];
      return [kind.replaceAll('_', '-'), output ?? offsets ?? keys];
    },
  };
}
