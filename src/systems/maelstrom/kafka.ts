// The kafka workload: one log per key, in which each message has an offset. A message may take any
// time to become visible, but a poll that returns a later message must not skip it.

import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import type { Operation } from '../../lab/run/operations.ts';
import { completedOperations, possiblyAppliedOperations } from './history.ts';
import { createWorkloadOperations } from './operations.ts';
import { acceptAllModel } from './simple.ts';
import type { RunHistory, Workload } from './workload.ts';

const KEYS = ['0', '1'] as const;

type Entry = readonly [offset: number, message: unknown];
type Messages = Readonly<Record<string, readonly Entry[]>>;
type Offsets = Readonly<Record<string, number>>;

const START_OFFSETS: Offsets = Object.fromEntries(KEYS.map((key) => [key, 0]));

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const isEntry = (value: unknown): boolean => Array.isArray(value) && Number.isInteger(value[0]);

const areMessages = (value: unknown): value is Messages =>
  isObject(value) &&
  Object.values(value).every((entries) => Array.isArray(entries) && entries.every(isEntry));

interface Observation {
  readonly key: string;
  readonly offset: number;
  readonly message: string;
  readonly index: number;
  readonly source: string;
}

/** Collects every message and offset reported by a `send` or `poll` response. */
function collectObservations(run: RunHistory): readonly Observation[] {
  const sent = completedOperations(run, 'send').map(({ input, output, index, node }) => ({
    key: String(input.key),
    offset: Number(output),
    message: JSON.stringify(input.msg),
    index,
    source: `${node} acknowledged`,
  }));
  const polled = completedOperations(run, 'poll').flatMap(({ output, index, node }) =>
    Object.entries(output as Messages).flatMap(([key, entries]) =>
      entries.map(([offset, message]) => ({
        key,
        offset,
        message: JSON.stringify(message),
        index,
        source: `${node} returned`,
      })),
    ),
  );
  return [...sent, ...polled];
}

/**
 * Finds two messages with the same offset, a message with two offsets, or a message that was never
 * sent.
 */
function findMisplacedMessage(
  run: RunHistory,
  observations: readonly Observation[],
): CustomViolation | null {
  const sentMessages = new Set(
    possiblyAppliedOperations(run, 'send').map(
      ({ key, msg }) => `${String(key)} ${JSON.stringify(msg)}`,
    ),
  );
  const byOffset = new Map<string, Observation>();
  const byMessage = new Map<string, Observation>();
  for (const observation of observations) {
    const { key, offset, message, index, source } = observation;
    const description = `${source} message ${message} at offset ${String(offset)} of key ${key}`;
    if (!sentMessages.has(`${key} ${message}`)) {
      const sentence = `${description}, but no client sent that message to that key.`;
      return { anomaly: 'invented-value', sentence, core: [index] };
    }
    const sameOffset = byOffset.get(`${key} ${String(offset)}`) ?? observation;
    if (sameOffset.message !== message) {
      const sentence = `${description}, but ${sameOffset.source} message ${sameOffset.message} at the same offset.`;
      return { anomaly: 'reused-offset', sentence, core: [sameOffset.index, index] };
    }
    const sameMessage = byMessage.get(`${key} ${message}`) ?? observation;
    if (sameMessage.offset !== offset) {
      const sentence = `${description}, but ${sameMessage.source} the same message at offset ${String(sameMessage.offset)}.`;
      return { anomaly: 'duplicate-message', sentence, core: [sameMessage.index, index] };
    }
    byOffset.set(`${key} ${String(offset)}`, observation);
    byMessage.set(`${key} ${message}`, observation);
  }
  return null;
}

/** Finds a poll response whose offsets do not increase or start below the requested offset. */
function findUnorderedOffsets(run: RunHistory): CustomViolation | null {
  for (const { input, output, node, index } of completedOperations(run, 'poll')) {
    for (const [key, entries] of Object.entries(output as Messages)) {
      let minOffset = (input.offsets as Offsets)[key] ?? 0;
      for (const [offset] of entries) {
        if (offset < minOffset) {
          const sentence = `${node} returned offset ${String(offset)} of key ${key}, but an offset of at least ${String(minOffset)} was expected.`;
          return { anomaly: 'disordered-offsets', sentence, core: [index] };
        }
        minOffset = offset + 1;
      }
    }
  }
  return null;
}

/** Finds a message that a node's final poll skips while returning a later message. */
function findLostMessage(
  run: RunHistory,
  observations: readonly Observation[],
): CustomViolation | null {
  for (const { process, output, node, index } of completedOperations(run, 'poll')) {
    if (!run.isFinalReader(process)) continue;
    for (const [key, entries] of Object.entries(output as Messages)) {
      const offsets = new Set(entries.map(([offset]) => offset));
      const last = Math.max(-1, ...offsets);
      const missing = observations.find(
        (observation) =>
          observation.key === key && observation.offset < last && !offsets.has(observation.offset),
      );
      if (missing === undefined) continue;
      const { source, message, offset } = missing;
      const sentence = `${source} message ${message} at offset ${String(offset)} of key ${key}, but the final poll of ${node} skipped it and returned offset ${String(last)}.`;
      return { anomaly: 'lost-value', sentence, core: [missing.index, index] };
    }
  }
  return null;
}

export const kafka: Workload = {
  model: acceptAllModel,
  property: 'the guarantees of a Kafka log',
  operations: createWorkloadOperations(
    {
      send: (seed, nth) => ({ key: KEYS[seed % KEYS.length], msg: nth }),
      poll: (seed) => ({ offsets: { [KEYS[seed % KEYS.length] ?? '0']: (seed >>> 2) % 4 } }),
      commit_offsets: (seed) => ({
        offsets: { [KEYS[seed % KEYS.length] ?? '0']: (seed >>> 2) % 4 },
      }),
      list_committed_offsets: () => ({ keys: KEYS }),
    },
    ['poll', 'list_committed_offsets'],
  ),
  request: ({ kind, ...args }: Operation) => ({ type: kind, ...args }),
  parseReply({ kind }, { offset, offsets, msgs }) {
    switch (kind) {
      case 'send':
        return Number.isInteger(offset) ? offset : undefined;
      case 'poll':
        return areMessages(msgs) ? msgs : undefined;
      case 'list_committed_offsets':
        return isObject(offsets) ? offsets : undefined;
      default:
        return null;
    }
  },
  finalReads: () => [{ kind: 'poll', offsets: START_OFFSETS }],
  findViolation(run) {
    const observations = collectObservations(run);
    return (
      findMisplacedMessage(run, observations) ??
      findUnorderedOffsets(run) ??
      findLostMessage(run, observations)
    );
  },
};
