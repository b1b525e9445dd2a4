/**
 * Traces a contradiction of the session guarantees back to the operations that it was derived from.
 * It follows the rules of `visibility.ts` backwards, along shortest paths.
 */

import { item } from '../base/ints.ts';
import type { Contradiction, SessionAnalysis } from './session-check.ts';
import { isIssuedBefore } from './sessions.ts';

/** The set of writes that are visible to an operation, or that precede it, on a path of rules. */
interface Step {
  readonly set: 'visible' | 'earlier';
  readonly id: number;
  /** The step whose set includes this one. */
  readonly next?: Step;
}

/**
 * Returns the IDs of the operations that a contradiction follows from. The list is a guide to a
 * core, and lacks the operations that only identify the write behind a value.
 */
export function traceContradiction(
  analysis: SessionAnalysis,
  contradiction: Contradiction,
): number[] {
  switch (contradiction.kind) {
    case 'never-written':
      return [contradiction.read];
    case 'not-seen':
      return findPath(analysis, contradiction.write, [{ set: 'visible', id: contradiction.read }]);
    case 'cycle':
      return contradiction.writes.flatMap((write, index, writes) =>
        traceOrder(analysis, write, item(writes, (index + 1) % writes.length)),
      );
  }
}

/** Returns the operations that force `write` to be applied before `next`. */
function traceOrder(analysis: SessionAnalysis, write: number, next: number): number[] {
  const { operations, observations, sessions } = analysis;
  const starts: Step[] = [{ set: 'earlier', id: next }];
  if (item(operations, write).input.key !== item(operations, next).input.key)
    return findPath(analysis, write, starts);
  if (isIssuedBefore(sessions, write, next)) return [write, next];
  for (const [id, observation] of observations) {
    if (observation.kind === 'absent' && id === next) starts.push({ set: 'visible', id });
    if (observation.kind !== 'writes') continue;
    const { chain } = observation;
    const index = chain.indexOf(write);
    if (index >= 0 && (chain[index + 1] ?? id) === next) return [id];
    if (index < 0 && chain[0] === next) starts.push({ set: 'visible', id });
  }
  return findPath(analysis, write, starts);
}

/** Returns the operations on a shortest path that puts `write` into one of the sets of `starts`. */
function findPath(analysis: SessionAnalysis, write: number, starts: readonly Step[]): number[] {
  const sourcesOf = newSourceFinder(analysis);
  const reached = { visible: new Set<number>(), earlier: new Set<number>() };
  const queue = [...starts];
  for (const next of queue) {
    for (const { set, id } of sourcesOf(next)) {
      if (set === 'earlier' && id === write) {
        const path = [write];
        for (let step: Step | undefined = next; step; step = step.next) path.push(step.id);
        return path;
      }
      if (reached[set].has(id)) continue;
      reached[set].add(id);
      queue.push({ set, id, next });
    }
  }
  return [];
}

/**
 * Returns a function that lists the sets which the rules add to a given one. It lists each part of
 * a session's past only once, so that a search takes linear time.
 */
function newSourceFinder(analysis: SessionAnalysis): (step: Step) => Generator<Step> {
  const { sessions, observations, guarantees, writes } = analysis;
  const places = new Map(
    sessions.flatMap(({ calls, returns, predecessorCounts }) => {
      const past = { returns, listed: { visible: 0, earlier: 0 } };
      return calls.map((id, index) => [id, { past, end: item(predecessorCounts, index) }] as const);
    }),
  );
  function* pastOf(later: number, set: Step['set']): Generator<Step> {
    const place = places.get(later);
    if (place === undefined) return;
    const { returns, listed } = place.past;
    for (let index = place.end - 1; index >= listed[set]; index--) {
      const id = item(returns, index);
      if (set === 'visible' ? observations.has(id) : item(writes.numberOf, id) >= 0)
        yield { set, id };
    }
    listed[set] = Math.max(listed[set], place.end);
  }
  return function* ({ set, id }) {
    const observation = observations.get(id);
    if (set === 'visible') {
      if (observation?.kind === 'writes')
        for (const write of observation.chain) yield { set: 'earlier', id: write };
      if (guarantees.has('read-your-writes')) yield* pastOf(id, 'earlier');
      if (guarantees.has('monotonic-reads')) yield* pastOf(id, 'visible');
      return;
    }
    if (guarantees.has('monotonic-writes')) yield* pastOf(id, 'earlier');
    if (!guarantees.has('writes-follow-reads')) return;
    if (observation !== undefined) yield { set: 'visible', id };
    yield* pastOf(id, 'visible');
  };
}
