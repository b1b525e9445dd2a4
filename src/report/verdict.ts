// Turns verdicts and anomaly names into readable sentences.

import type { Verdict } from '../lab/run/check-run.ts';
import { RULE_PREFIX } from '../lab/run/custom-violation.ts';
import type { RunRecord } from '../lab/run/record.ts';
import { escapeInvisible } from './view/format.ts';
import { ISOLATION_PREFIX } from '../lab/narrative/transactions.ts';
import { startsWithName } from '../lab/narrative/names.ts';

/** Symbols that distinguish the verdicts without relying on color. */
export const VERDICT_SYMBOLS: Readonly<Record<Verdict, string>> = {
  linearizable: '✓',
  holds: '✓',
  violation: '✗',
  unknown: '?',
};

const ANOMALY_EXPLANATIONS: Readonly<Record<string, string>> = {
  'stale-read':
    'A client read an old value although a newer one was written before the read began.',
  'lost-write': 'A write was acknowledged, but no node had it after all faults had ended.',
  'value-never-written': 'A client read a value that was never written.',
  'duplicated-append': 'One append shows up twice in a value that was read.',
  'two-successful-cas':
    'Two compare-and-set operations succeeded, but at most one of them should have.',
  'non-linearizable':
    'No order of the operations that respects real time explains the responses that clients received.',
  'guarantee:sequential':
    'No order of the operations that respects each client’s own order explains the responses.',
  'guarantee:session': 'The history cannot satisfy all four session guarantees.',
  'guarantee:read-your-writes': 'A client did not see its own earlier write.',
  'guarantee:monotonic-reads': 'A client read a value and later read an older value.',
  'guarantee:monotonic-writes':
    'A client’s writes took effect in a different order than the client issued them.',
  'guarantee:writes-follow-reads':
    'A write took effect before other writes that its client had already observed.',
  diverged: 'The replicas still disagreed after all faults had ended.',
  lost: 'An acknowledged item or update was still missing after all faults had ended.',
  duplicated: 'An item was delivered or applied more often than it was sent.',
  reordered: 'Two items of one client were delivered in the opposite order.',
  crash: 'The system threw an exception, or one of its processes ended by itself.',
  liveness: 'The system made no progress after all faults were healed.',
  'invariant:chosen-once': 'Two different commands were chosen for the same log slot.',
};

/** Returns a general explanation of an anomaly, or null if there is none. */
export function explainAnomaly(anomaly: string | null): string | null {
  if (anomaly === null) return null;
  return ANOMALY_EXPLANATIONS[anomaly] ?? null;
}

const ANOMALY_PHRASES: Readonly<Record<string, string>> = {
  'stale-read': 'returned a stale value',
  'lost-write': 'lost an acknowledged write',
  'value-never-written': 'returned a value that was never written',
  'duplicated-append': 'executed an append twice',
  'two-successful-cas': 'let two conflicting compare-and-set operations succeed',
  'non-linearizable': 'returned inconsistent results',
  crash: 'had a fatal error',
  liveness: 'stopped making progress',
  diverged: 'did not converge',
  lost: 'lost an acknowledged item',
  duplicated: 'duplicated an item',
  reordered: 'delivered items out of order',
  'lost-value': 'lost a value',
  'invented-value': 'returned a value that was never sent',
  'wrong-sum': 'returned an incorrect sum',
  'duplicate-id': 'issued the same ID twice',
  'dirty-read': 'returned uncommitted data',
  'reused-offset': 'assigned the same offset to two messages',
  'duplicate-message': 'stored a message twice',
  'disordered-offsets': 'returned messages out of order',
  'non-monotonic-reads': 'returned an older value after a newer one',
  'value-of-failed-write': 'returned the value of a failed write',
  'lost-update': 'lost an update',
  'refused-cas': 'rejected a compare-and-set that should have succeeded',
  'wrong-successful-cas': 'accepted a compare-and-set that should have failed',
  'wrong-value': 'returned an incorrect value',
  'impossible-version': 'returned an impossible version number',
  'version-went-back': 'returned an older version after a newer one',
  'impossible-count': 'returned an impossible count',
  'lost-add': 'lost an element',
  'incomparable-reads': 'showed two changes in opposite orders',
  'internal-inconsistency': 'returned inconsistent results within a transaction',
  'fractured-read': 'exposed only some of a transaction’s writes',
  overdrawn: 'overdrew an account',
  'wrong-total': 'did not preserve the total balance of all accounts',
  'wrong-empty': 'reported a non-empty collection as empty',
  'wrong-order': 'popped a value that was not on top of the stack',
  'queue-reordering': 'dequeued values out of order',
  'priority-inversion': 'returned a value while a smaller one was still queued',
  'held-twice': 'granted a lock that was already held',
  'released-without-holding': 'released a lock that was not held',
  'refused-acquire': 'refused to grant a free lock',
  'refused-release': 'refused to release a lock that was held',
  'wrong-presence': 'reported an absent element as present',
  'wrong-absence': 'reported a present element as absent',
  'released-twice': 'released a lock that was not held',
  'released-by-another': 'let a client release another client’s lock',
  'writes-reordered': 'reordered a client’s writes',
  'expired-early': 'expired a key too early',
  'expired-late': 'expired a key too late',
  'wrong-watch-events': 'reported wrong events to a watch',
  'wrong-committed-offset': 'listed an incorrect committed offset',
  unavailable: 'failed a request that had to succeed',
  'message-storm': 'caused a message storm',
  'node-crash': 'exited unexpectedly',
  'protocol-error': 'sent a message that violates the protocol',
};

/**
 * Descriptions for families of anomaly names, such as `dequeued-twice` and `value-never-pushed`.
 */
const PHRASES_BY_PATTERN: readonly (readonly [pattern: RegExp, description: string])[] = [
  [/^\w+-twice$/, 'returned the same value twice'],
  [/^value-never-\w+$/, 'returned a value that was never added'],
];

function findAnomalyPhrase(anomaly: string): string | undefined {
  if (anomaly.startsWith(RULE_PREFIX))
    return `violated the rule "${escapeInvisible(anomaly.slice(RULE_PREFIX.length))}"`;
  if (anomaly.startsWith(ISOLATION_PREFIX))
    return `allowed the anomaly ${escapeInvisible(anomaly.slice(ISOLATION_PREFIX.length))}`;
  return (
    ANOMALY_PHRASES[anomaly] ?? PHRASES_BY_PATTERN.find(([pattern]) => pattern.test(anomaly))?.[1]
  );
}

/** Descriptions of replica invariant violations, by invariant ID. */
const INVARIANT_PHRASES: Readonly<Record<string, string>> = {
  'chosen-once': 'chose two different commands for the same log slot',
  'promise-kept': 'let a replica break its promise to a leader',
  'same-state': 'left replicas with different data',
  'state-kept': 'let a replica revert to an older state',
  'applied-past-decided': 'executed a command before the previous slot was decided',
  'chosen-before-decided': 'treated a command as decided although no quorum had accepted it',
  'told-is-durable': 'let a replica lose state that it had already acknowledged',
  'result-kept': 'lost the result of a request that its client retried',
  'change-as-asked': 'applied a different cluster change than the one requested',
  'snapshot-whole': 'saved a snapshot that does not match its state at that time',
  'ends-as-asked': 'expired a key at a different time than requested',
  'changes-told': 'sent watch events that do not match its changes',
  'books-right': 'miscounted its resources or exceeded a resource limit',
  'answer-owed': 'left a client waiting although it could have responded',
  'range-is-state': 'returned a key range that does not match its stored data',
  'gets-on': 'stalled a replica that could have made progress',
  'reign-ends': 'let a replica act as leader after its term had ended',
  'leader-stays': 'started an election while still in contact with the leader',
  'limits-kept': 'enforced limits that differ from its settings',
  'own-folder': 'used a data directory without exclusive ownership',
  'ended-is-gone': 'kept an expired key',
};

/**
 * Describes an anomaly as a verb phrase that can follow the system's name, such as
 * `executed an append twice`.
 */
export function describeAnomaly(anomaly: string): string {
  if (anomaly.startsWith('invariant:')) {
    const id = anomaly.slice(10);
    return INVARIANT_PHRASES[id] ?? `violated the invariant ${escapeInvisible(id)}`;
  }
  if (anomaly.startsWith('guarantee:'))
    return `violated the ${escapeInvisible(anomaly.slice(10))} guarantee`;
  return findAnomalyPhrase(anomaly) ?? 'was not linearizable';
}

/** Returns the words that precede the summary of a violation, unless that summary names the check itself. */
export function introduceAnomaly(anomaly: string): string {
  const isNamed =
    anomaly.startsWith(RULE_PREFIX) ||
    (anomaly.startsWith('invariant:') && !(anomaly.slice(10) in INVARIANT_PHRASES));
  return isNamed ? '' : `${describeAnomaly(anomaly)}: `;
}

function guaranteeNames({ judgement }: RunRecord): string {
  return (judgement.guarantees ?? []).map(({ guarantee }) => guarantee).join(', ');
}

function describeCheckedProperty(record: RunRecord): string {
  if (record.property !== undefined)
    return `passed the check for ${escapeInvisible(record.property)}`;
  const names = guaranteeNames(record);
  return names === '' ? 'was linearizable' : `satisfied ${names}`;
}

/** Shortens the name of a system that is identified by its command line to the name of its program. */
export const systemTitle = (system: string): string =>
  escapeInvisible(/ --bin (?:[^\s'"]*\/)?([^\s'"/]+)(?: |$)/.exec(system)?.[1] ?? system);

/** States the verdict of a run in one sentence. */
export function verdictSentence(record: RunRecord): string {
  const system = systemTitle(record.system);
  const { verdict, anomaly } = record.judgement;
  switch (verdict) {
    case 'linearizable':
      return `${system} ${describeCheckedProperty(record)} in this run.`;
    case 'holds':
      return `${system} satisfied ${guaranteeNames(record)} in this run.`;
    case 'unknown':
      return `It is unknown whether ${system} ${describeCheckedProperty(record)} in this run.`;
    case 'violation': {
      const isSpecific =
        anomaly?.startsWith('invariant:') === true ||
        findAnomalyPhrase(anomaly ?? '') !== undefined;
      return `${system} ${describeAnomaly(anomaly ?? '')}${isSpecific ? '' : ' in this run'}.`;
    }
  }
}

/** Capitalizes the text and adds a period if it has no final punctuation. */
export function asSentence(text: string): string {
  const escaped = escapeInvisible(text.trim());
  const end = /[.!?]$/.test(escaped) ? '' : '.';
  return escaped.charAt(0).toUpperCase() + escaped.slice(1) + end;
}

/**
 * Like `asSentence`, but does not capitalize or punctuate text that starts with a client or replica
 * name such as `c0`.
 */
export const formatSummarySentence = (text: string): string =>
  startsWithName(text) ? escapeInvisible(text.trim()) : asSentence(text);

/** Strips the prefix and the citation from the description of a mutant's violated rule. */
export const extractRuleDescription = (description: string): string =>
  escapeInvisible(description.replace(/^Violated rule: /, '').replace(/ \(.*|\.$/s, ''));
