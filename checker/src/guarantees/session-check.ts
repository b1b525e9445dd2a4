/**
 * Decides whether a key-value history satisfies a set of session guarantees. It does if there is a
 * total order of writes, and a set of visible writes for each read, such that the guarantees hold
 * and each read returns the last visible write to its key.
 *
 * The check starts from the minimal visibility sets and derives ordering constraints. A write that
 * is visible to a read but not reflected in its result must precede the writes that the read saw. A
 * session's writes to one key keep their issue order, whichever guarantees are requested. A total
 * order exists if and only if these constraints have no cycle.
 */

import { item } from '../base/ints.ts';
import type { Bits } from './bits.ts';
import { addBit, copyRange, findMember, hasBit, newBits, removeBit, unionInto } from './bits.ts';
import type { GuaranteeOptions, SessionGuarantee } from './guarantee.ts';
import type { KvHistoryOperation, Observation } from './observations.ts';
import { observationOf, indexWritesByKey } from './observations.ts';
import { sessionsOf } from './sessions.ts';
import type { SessionHistory, Visibility } from './visibility.ts';
import { computeVisibility, numberWrites } from './visibility.ts';
import { orderWrites } from './write-order.ts';

/** The reason why the guarantees are violated. All numbers are operation IDs. */
export type Contradiction =
  /** No combination of writes produces the value that `read` returned. */
  | { readonly kind: 'never-written'; readonly read: number }
  /** `write` must be visible to `read`, but its result does not reflect that. */
  | { readonly kind: 'not-seen'; readonly read: number; readonly write: number }
  /** Each write must precede the next, and the last must precede the first. */
  | { readonly kind: 'cycle'; readonly writes: readonly number[] };

export interface ViolationDecision {
  readonly kind: 'violation';
  readonly contradiction: Contradiction;
  readonly analysis: SessionAnalysis;
}

export type Decision =
  | { readonly kind: 'holds'; readonly writeOrder: readonly number[] }
  | ViolationDecision
  | { readonly kind: 'ambiguous'; readonly reason: string }
  | { readonly kind: 'stopped' };

/** An indexed history together with the visibility constraints derived from it. */
export interface SessionAnalysis extends SessionHistory, Visibility {}

/**
 * Decides whether the guarantees hold. `chargeStep` is called before each step and returns false to
 * stop the check.
 */
export function decideSessionGuarantees(
  operations: readonly KvHistoryOperation[],
  guarantees: readonly SessionGuarantee[],
  sessionOf: GuaranteeOptions['sessionOf'],
  chargeStep: () => boolean,
): Decision {
  const observations = observationsOf(operations);
  const ambiguities: string[] = [];
  for (const [id, observation] of observations) {
    if (observation.kind === 'ambiguous') ambiguities.push(observation.reason);
    else if (observation.kind === 'impossible' && item(operations, id).return !== null) {
      return neverWrittenViolation(id, operations, observations);
    }
  }
  const history: SessionHistory = {
    operations,
    observations,
    guarantees: new Set(guarantees),
    writes: numberWrites(operations),
    sessions: sessionsOf(operations, sessionOf),
  };
  for (;;) {
    const visibility = computeVisibility(history, chargeStep);
    if (visibility === null) return { kind: 'stopped' };
    const analysis = { ...history, ...visibility };
    const unresolved = [...observations].filter(([id, observation]) =>
      isUnresolved(analysis, id, observation),
    );
    if (resolveUniqueDeletes(unresolved, observations)) continue;
    return decideWriteOrder(analysis, [
      ...ambiguities,
      ...unresolved.map(([id]) => describeAmbiguity(operations, id)),
    ]);
  }
}

function neverWrittenViolation(
  read: number,
  operations: readonly KvHistoryOperation[],
  observations: ReadonlyMap<number, Observation>,
): Decision {
  const emptyAnalysis: SessionAnalysis = {
    operations,
    observations,
    guarantees: new Set(),
    sessions: [],
    writes: numberWrites(operations),
    visibleWrites: new Map(),
    predecessors: [],
  };
  return {
    kind: 'violation',
    contradiction: { kind: 'never-written', read },
    analysis: emptyAnalysis,
  };
}

/**
 * Returns the observations by operation ID. A pending compare-and-set is included only if another
 * operation saw its write.
 */
function observationsOf(operations: readonly KvHistoryOperation[]): Map<number, Observation> {
  const writesByKey = indexWritesByKey(operations);
  const observations = new Map<number, Observation>();
  const queue = operations.flatMap(({ return: end }, id) => (end === null ? [] : [id]));
  for (const id of queue) {
    if (observations.has(id)) continue;
    const observation = observationOf(writesByKey, item(operations, id));
    if (observation === null) continue;
    observations.set(id, observation);
    if (observation.kind !== 'writes') continue;
    queue.push(...observation.chain.filter((write) => item(operations, write).return === null));
  }
  return observations;
}

/** Returns the numbers of the writes that are visible to operation `id` and affect its key. */
function visibleTo({ writes, visibleWrites, operations }: SessionAnalysis, id: number): Bits {
  const [from, to] = writes.rangeOf.get(item(operations, id).input.key) ?? [0, 0];
  return copyRange(visibleWrites.get(id) ?? newBits(0), from, to);
}

function isDelete({ writes, operations }: SessionAnalysis, number: number): boolean {
  return item(operations, item(writes.ids, number)).input.kind === 'delete';
}

/**
 * Returns true if operation `id` may have to see a further, unidentified write to explain its
 * result. For example, a read that found the key absent despite a visible put must also have seen a
 * delete.
 */
function isUnresolved(analysis: SessionAnalysis, id: number, observation: Observation): boolean {
  switch (observation.kind) {
    case 'absent':
      return (
        observation.deletes.length > 0 &&
        findMember(visibleTo(analysis, id), (number) => !isDelete(analysis, number)) >= 0
      );
    case 'other-than':
      return canExplain(analysis, id, observation.expected);
    case 'writes':
    case 'impossible':
    case 'ambiguous':
      return false;
  }
}

/** Returns true if the writes known to be visible to operation `id` could produce `observation`. */
function canExplain(analysis: SessionAnalysis, id: number, observation: Observation): boolean {
  const visible = visibleTo(analysis, id);
  switch (observation.kind) {
    case 'writes': {
      const numbers = observation.chain.map((write) => item(analysis.writes.numberOf, write));
      return numbers.every((number) => hasBit(visible, number));
    }
    case 'absent':
      return (
        findMember(visible) < 0 ||
        (observation.deletes.length > 0 &&
          findMember(visible, (number) => isDelete(analysis, number)) >= 0)
      );
    case 'impossible':
      return false;
    case 'other-than':
    case 'ambiguous':
      return true;
  }
}

/**
 * Attributes each unresolved read of an absent key to the key's delete, if there is only one
 * delete. Returns true if any observation changed.
 */
function resolveUniqueDeletes(
  unresolved: readonly (readonly [number, Observation])[],
  observations: Map<number, Observation>,
): boolean {
  let hasChanged = false;
  for (const [id, observation] of unresolved) {
    if (observation.kind !== 'absent' || observation.deletes.length > 1) continue;
    observations.set(id, { kind: 'writes', chain: observation.deletes, startsFromAbsent: false });
    hasChanged = true;
  }
  return hasChanged;
}

function describeAmbiguity(operations: readonly KvHistoryOperation[], id: number): string {
  const { kind, key } = item(operations, id).input;
  return kind === 'cas'
    ? `the value that a failed cas on ${JSON.stringify(key)} saw is unknown`
    : `more than one delete could have removed ${JSON.stringify(key)}`;
}

function decideWriteOrder(analysis: SessionAnalysis, ambiguities: readonly string[]): Decision {
  const { writes, predecessors, observations } = analysis;
  const constraints = predecessors.map((bits) => bits.slice());
  addSessionOrder(analysis, constraints);
  for (const [id, observation] of observations) {
    const unseen = addObservation(analysis, constraints, id, observation);
    if (unseen < 0) continue;
    const contradiction = { kind: 'not-seen', read: id, write: item(writes.ids, unseen) } as const;
    return { kind: 'violation', contradiction, analysis };
  }
  const sorted = orderWrites(constraints);
  if (sorted.kind === 'cycle') {
    const ids = sorted.numbers.map((number) => item(writes.ids, number));
    return { kind: 'violation', contradiction: { kind: 'cycle', writes: ids }, analysis };
  }
  const [reason] = ambiguities;
  if (reason !== undefined) return { kind: 'ambiguous', reason };
  return { kind: 'holds', writeOrder: sorted.numbers.map((number) => item(writes.ids, number)) };
}

/** Adds the constraint that a session's writes to the same key are applied in issue order. */
function addSessionOrder(
  { sessions, writes, operations }: SessionAnalysis,
  constraints: readonly Bits[],
): void {
  for (const { calls, returns, predecessorCounts } of sessions) {
    const writesByKey = new Map<string, Bits>();
    let returnCount = 0;
    for (const [index, id] of calls.entries()) {
      for (; returnCount < item(predecessorCounts, index); returnCount++) {
        const earlier = item(returns, returnCount);
        const number = item(writes.numberOf, earlier);
        if (number < 0) continue;
        const { key } = item(operations, earlier).input;
        const earlierWrites = writesByKey.get(key) ?? newBits(writes.ids.length);
        addBit(earlierWrites, number);
        writesByKey.set(key, earlierWrites);
      }
      const number = item(writes.numberOf, id);
      const earlierWrites = writesByKey.get(item(operations, id).input.key);
      if (number >= 0 && earlierWrites !== undefined)
        unionInto(item(constraints, number), earlierWrites);
    }
  }
}

/**
 * Adds the ordering constraints implied by an observation. Returns the number of a visible write
 * that contradicts the observation, or -1 if there is none.
 */
function addObservation(
  analysis: SessionAnalysis,
  constraints: readonly Bits[],
  id: number,
  observation: Observation,
): number {
  const { numberOf } = analysis.writes;
  const ownNumber = item(numberOf, id);
  if (observation.kind === 'absent') {
    if (observation.deletes.length === 0) return findMember(visibleTo(analysis, id));
    if (ownNumber >= 0) unionInto(item(constraints, ownNumber), visibleTo(analysis, id));
  }
  if (observation.kind !== 'writes') return -1;
  const chain = observation.chain.map((write) => item(numberOf, write));
  const others = visibleTo(analysis, id);
  for (const number of chain) removeBit(others, number);
  const unseen = observation.startsFromAbsent ? findMember(others) : -1;
  if (unseen >= 0) return unseen;
  unionInto(item(constraints, item(chain, 0)), others);
  const sequence = ownNumber < 0 ? chain : [...chain, ownNumber];
  sequence.forEach((number, index) => {
    if (index > 0) addBit(item(constraints, number), item(sequence, index - 1));
  });
  return -1;
}
