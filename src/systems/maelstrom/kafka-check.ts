// Checks a history of the kafka workload. A message may take any time to become visible, but a poll
// that returns a later message must not skip it, and some poll must return it in the end.

import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import type { CompletedOperation } from './history.ts';
import { completedOperations, possiblyAppliedOperations } from './history.ts';
import type { JsonInteger } from './json.ts';
import { formatJson, toBigInt } from './json.ts';
import type { RunHistory } from './workload.ts';

export type Messages = Readonly<
  Record<string, readonly (readonly [offset: JsonInteger, message: unknown])[]>
>;
type Offsets = Readonly<Record<string, JsonInteger>>;

interface Observation {
  readonly key: string;
  readonly offset: bigint;
  readonly message: string;
  readonly operation: CompletedOperation;
}

function describe({ key, offset, message, operation: { node, input } }: Observation): string {
  const verb = input.kind === 'send' ? 'acknowledged' : 'returned';
  return `${node} ${verb} message ${message} at offset ${String(offset)} of key ${key}`;
}

/** Collects every message and offset reported by a `send` or `poll` response. */
function collectObservations(run: RunHistory): readonly Observation[] {
  const sent = completedOperations(run, 'send').map((operation) => ({
    key: String(operation.input.key),
    offset: toBigInt(operation.output as JsonInteger),
    message: formatJson(operation.input.msg),
    operation,
  }));
  const polled = completedOperations(run, 'poll').flatMap((operation) =>
    Object.entries(operation.output as Messages).flatMap(([key, entries]) =>
      entries.map(([offset, message]) => {
        return { key, offset: toBigInt(offset), message: formatJson(message), operation };
      }),
    ),
  );
  return [...sent, ...polled];
}

/** The first observation of each offset, by key. */
type Logs = Map<string, Map<bigint, Observation>>;

/**
 * Fills `logs`, and finds two messages with the same offset, a message with two offsets, or a
 * message that was never sent.
 */
function findMisplacedMessage(
  run: RunHistory,
  observations: readonly Observation[],
  logs: Logs,
): CustomViolation | null {
  const sentMessages = new Set(
    possiblyAppliedOperations(run, 'send').map(
      ({ input }) => `${String(input.key)} ${formatJson(input.msg)}`,
    ),
  );
  const byMessage = new Map<string, Observation>();
  for (const observation of observations) {
    const { key, offset, message, operation } = observation;
    if (!sentMessages.has(`${key} ${message}`)) {
      const sentence = `${describe(observation)}, but no client sent that message to that key.`;
      return { anomaly: 'invented-value', sentence, core: [operation.index] };
    }
    const log = logs.get(key) ?? new Map<bigint, Observation>();
    const sameOffset = log.get(offset) ?? observation;
    const sameMessage = byMessage.get(`${key} ${message}`) ?? observation;
    const conflict = (anomaly: string, other: Observation): CustomViolation => ({
      anomaly,
      sentence: `${describe(observation)}, but ${describe(other)}.`,
      core: [other.operation.index, operation.index],
    });
    if (sameOffset.message !== message) return conflict('reused-offset', sameOffset);
    if (sameMessage.offset !== offset) return conflict('duplicate-message', sameMessage);
    logs.set(key, log.set(offset, sameOffset));
    byMessage.set(`${key} ${message}`, sameMessage);
  }
  return null;
}

/** Finds a poll whose offsets do not increase from the requested one, or that skips a message. */
function findBadPoll(run: RunHistory, logs: Logs): CustomViolation | null {
  for (const { input, output, node, index } of completedOperations(run, 'poll')) {
    for (const [key, entries] of Object.entries(output as Messages)) {
      const from = toBigInt((input.offsets as Offsets)[key] ?? 0);
      const offsets = entries.map(([offset]) => toBigInt(offset));
      const poll = `${node} answered a poll of key ${key} from offset ${String(from)} with the offsets ${offsets.join(', ')}`;
      if (offsets.some((offset, nth) => offset <= (offsets[nth - 1] ?? from - 1n)))
        return { anomaly: 'disordered-offsets', sentence: `${poll}.`, core: [index] };
      const returned = new Set(offsets);
      const last = offsets.at(-1) ?? from;
      for (const [offset, skipped] of logs.get(key) ?? []) {
        if (offset < from || offset >= last || returned.has(offset)) continue;
        const sentence = `${describe(skipped)}, but ${poll}, which skips that message.`;
        return { anomaly: 'lost-value', sentence, core: [skipped.operation.index, index] };
      }
    }
  }
  return null;
}

function findUnseenMessage(observations: readonly Observation[]): CustomViolation | null {
  const nameOf = ({ key, message }: Observation): string => `${key} ${message}`;
  const polled = new Set(
    observations.filter(({ operation }) => operation.input.kind === 'poll').map(nameOf),
  );
  const unseen = observations.find((observation) => !polled.has(nameOf(observation)));
  if (unseen === undefined) return null;
  const sentence = `${describe(unseen)}, but no poll returned it, including the final polls of every node.`;
  return { anomaly: 'lost-value', sentence, core: [unseen.operation.index] };
}

interface Commit {
  readonly offset: bigint;
  readonly call: number;
  /** Null if the commit was not acknowledged. */
  readonly return: number | null;
  readonly index: number;
}

function commitsByKey(run: RunHistory): ReadonlyMap<string, readonly Commit[]> {
  const commits = new Map<string, Commit[]>();
  for (const operation of possiblyAppliedOperations(run, 'commit_offsets')) {
    for (const [key, offset] of Object.entries(operation.input.offsets as Offsets)) {
      if (!commits.has(key)) commits.set(key, []);
      commits.get(key)?.push({ ...operation, offset: toBigInt(offset) });
    }
  }
  return commits;
}

/**
 * Finds a listed offset at which a new consumer would skip unprocessed messages, or an acknowledged
 * commit that no node lists in the end. A node may list the committed offset or the next one, may
 * keep the highest or the latest commit, and may be out of date.
 */
function findWrongCommit(run: RunHistory): CustomViolation | null {
  const commits = commitsByKey(run);
  const finalOffsets = new Map<string, bigint>();
  for (const list of completedOperations(run, 'list_committed_offsets')) {
    for (const [key, value] of Object.entries(list.output as Offsets)) {
      const listed = toBigInt(value);
      if (run.isFinalReader(list.process) && listed >= (finalOffsets.get(key) ?? listed))
        finalOffsets.set(key, listed);
      const isCommitted = ({ offset, call }: Commit): boolean =>
        offset + 1n >= listed && call < (list.return ?? Infinity);
      if (listed <= 0n || commits.get(key)?.some(isCommitted) === true) continue;
      const sentence = `${list.node} listed offset ${String(listed)} of key ${key} as committed, but no client had committed that far.`;
      return { anomaly: 'wrong-committed-offset', sentence, core: [list.index] };
    }
  }
  for (const [key, ofKey] of run.hasFinalReads ? commits : []) {
    const last = ofKey.findLast((commit) => commit.return !== null);
    const listed = finalOffsets.get(key) ?? 0n;
    const mayBeLatest = (commit: Commit): boolean =>
      (commit.return ?? Infinity) > (last?.call ?? 0);
    if (
      last === undefined ||
      ofKey.some((commit) => mayBeLatest(commit) && commit.offset <= listed)
    )
      continue;
    const sentence = `A commit of offset ${String(last.offset)} of key ${key} was acknowledged, but no node listed more than ${String(listed)} in the end.`;
    return { anomaly: 'wrong-committed-offset', sentence, core: [last.index] };
  }
  return null;
}

export function findKafkaViolation(run: RunHistory): CustomViolation | null {
  const observations = collectObservations(run);
  const logs: Logs = new Map();
  return (
    findMisplacedMessage(run, observations, logs) ??
    findBadPoll(run, logs) ??
    (run.hasFinalReads ? findUnseenMessage(observations) : null) ??
    findWrongCommit(run)
  );
}
