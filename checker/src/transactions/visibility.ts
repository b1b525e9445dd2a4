/**
 * Checks read atomicity and causal consistency. If a reader has observed a transaction that writes a
 * key, then the version of that key which it read must not precede that write. Monotonic atomic
 * view requires this only of the reads that follow the observation.
 *
 * Source: Biswas & Enea, "On the complexity of checking transactional consistency" (2019).
 */

import { at, item } from '../base/ints.ts';
import { addTo } from './columns.ts';
import { Components, findPath } from './cycles.ts';
import type { Graph } from './graph.ts';
import { EDGE, GraphBuilder, ORDER, kindOf } from './graph.ts';
import type { Inference } from './inference.ts';
import { NO_SOURCE } from './inference.ts';
import { NONE, STATUS, STEP } from './log.ts';
import type { Claim } from './verify.ts';

export type VisibilityLevel =
  | 'monotonic-atomic-view'
  | 'read-atomic'
  | 'strong-session-read-atomic'
  | 'causal';

/** Takes a step of a reader, and a write to the same key by a transaction that it has observed. */
type Visit = (step: number, write: number) => void;

const isFinalWrite = ({ log, isOverwritten, isCommitted }: Inference, step: number): boolean =>
  log.stepKind.get(step) === STEP.write &&
  isOverwritten[step] === 0 &&
  isCommitted[log.stepOwner.get(step)] === 1;

/**
 * A reader has observed the transactions that it read from. Pairs their writes with its steps on the
 * same keys that satisfy `isIncluded`: the last step on each key, or all `later` than the observation.
 */
export function visitSources(
  inference: Inference,
  isIncluded: (step: number) => boolean,
  visit: Visit,
  scope: 'last' | 'later' = 'last',
): void {
  const { log, source } = inference;
  const largeWriters = new Map<number, Map<number, number>>();
  const stepsOf = (id: number): number[] => {
    const steps = [];
    for (let step = log.firstStep.get(id); step < log.firstStep.get(id + 1); step++)
      steps.push(step);
    return steps;
  };
  const writesOf = (id: number): Map<number, number> => {
    const writes =
      largeWriters.get(id) ??
      new Map(
        stepsOf(id)
          .filter((step) => isFinalWrite(inference, step))
          .map((step) => [log.stepKey.get(step), step]),
      );
    if (log.firstStep.get(id + 1) - log.firstStep.get(id) > 16) largeWriters.set(id, writes);
    return writes;
  };
  for (let id = 0; id < log.count; id++) {
    const steps = stepsOf(id);
    const observations = steps.filter((step) => at(source, step) >= 0);
    if (steps.length < 2 || observations.length === 0) continue;
    const own = new Map<number, number[]>();
    const writers = new Set<number>();
    for (const step of steps) if (isIncluded(step)) addTo(own, log.stepKey.get(step), step);
    for (const observation of own.size === 0 ? [] : observations) {
      const writer = at(source, observation);
      if (writers.has(writer)) continue;
      writers.add(writer);
      const writes = writesOf(writer);
      for (const key of (writes.size < own.size ? writes : own).keys()) {
        const onKey = own.get(key);
        const write = writes.get(key);
        if (onKey === undefined || write === undefined) continue;
        for (const step of onKey)
          if (scope === 'last' ? step === onKey.at(-1) : step > observation) visit(step, write);
      }
    }
  }
}

/** A reader has observed the earlier transactions of its process. */
function visitSessions(inference: Inference, visit: Visit): void {
  const { log, source } = inference;
  const latest = new Map<number, number>();
  for (let step = 0; step < source.length; step++) {
    const owner = log.stepOwner.get(step);
    if (log.process.get(owner) === NONE) continue;
    const slot = log.process.get(owner) * log.keys.items.length + log.stepKey.get(step);
    const write = latest.get(slot);
    if (source[step] !== NO_SOURCE && write !== undefined) visit(step, write);
    if (isFinalWrite(inference, step) && log.status.get(owner) === STATUS.committed)
      latest.set(slot, step);
  }
}

function sortTopologically({ nodeCount, start, target }: Graph): number[] {
  const waiting = new Int32Array(nodeCount);
  for (const node of target) waiting[node] = at(waiting, node) + 1;
  const order = [...waiting.keys()].filter((node) => waiting[node] === 0);
  for (const node of order)
    for (let edge = at(start, node); edge < at(start, node + 1); edge++)
      if ((waiting[at(target, edge)] = at(waiting, at(target, edge)) - 1) === 0)
        order.push(at(target, edge));
  return order;
}

/** Groups the final writes into chains, in each of which every transaction has observed the earlier ones. */
export function findChains(inference: Inference): number[][] {
  const { log } = inference;
  const chains = new Map<number, number[]>();
  for (let step = 0; step < log.stepKind.length; step++) {
    const id = log.stepOwner.get(step);
    const isInSession = log.process.get(id) !== NONE && log.status.get(id) === STATUS.committed;
    if (isFinalWrite(inference, step))
      addTo(chains, isInSession ? log.process.get(id) : -1 - id, step);
  }
  return [...chains.values()];
}

/** A reader has observed every transaction from which a path of wr and process edges leads to it. */
function visitCausalPast(inference: Inference, graph: Graph, visit: Visit): void {
  const { log, source } = inference;
  const order = sortTopologically(graph);
  /** For each transaction, the latest transaction of the chain that it has observed or is. */
  const latest = new Int32Array(log.count);
  const observed = new Int32Array(log.count);
  for (const chain of findChains(inference)) {
    const writesByKey = new Map<number, number[]>();
    latest.fill(NONE);
    observed.fill(NONE);
    for (const write of chain) {
      latest[log.stepOwner.get(write)] = log.stepOwner.get(write);
      addTo(writesByKey, log.stepKey.get(write), write);
    }
    for (const node of order) {
      const known = (latest[node] = Math.max(at(latest, node), at(observed, node)));
      for (
        let edge = at(graph.start, node);
        known !== NONE && edge < at(graph.start, node + 1);
        edge++
      )
        observed[at(graph.target, edge)] = Math.max(known, at(observed, at(graph.target, edge)));
    }
    for (let read = 0; read < source.length; read++) {
      const limit = source[read] === NO_SOURCE ? NONE : at(observed, log.stepOwner.get(read));
      const writes = limit === NONE ? [] : (writesByKey.get(log.stepKey.get(read)) ?? []);
      let low = 0;
      let high = writes.length;
      while (low < high) {
        const middle = (low + high) >> 1;
        if (log.stepOwner.get(item(writes, middle)) <= limit) low = middle + 1;
        else high = middle;
      }
      const write = writes[low - 1];
      // The order is already known if the source has observed the write.
      if (
        write !== undefined &&
        (log.isList || (latest[at(source, read)] ?? NONE) < log.stepOwner.get(write))
      )
        visit(read, write);
    }
  }
}

/** Returns a cycle that violates `level`, or null. The next weaker levels must hold. */
export function findVisibilityCycle(inference: Inference, level: VisibilityLevel): Claim[] | null {
  const { log, source, position } = inference;
  const builder = new GraphBuilder(log.count);
  for (let step = 0; step < source.length; step++)
    if (at(source, step) >= 0) builder.add(at(source, step), log.stepOwner.get(step), EDGE.wr);
  const hasSessions = level === 'strong-session-read-atomic' || level === 'causal';
  const scope = level === 'monotonic-atomic-view' ? 'later' : 'last';
  if (hasSessions) inference.addProcessOrder(builder);
  const observations = level === 'causal' ? builder.build() : null;
  const visitAll = (visit: (read: number, write: number, writer: number) => void): void => {
    const filtered: Visit = (read, write) => {
      const writer = log.stepOwner.get(write);
      if (writer !== source[read] && writer !== log.stepOwner.get(read)) visit(read, write, writer);
    };
    if (observations !== null) return visitCausalPast(inference, observations, filtered);
    visitSources(inference, (step) => source[step] !== NO_SOURCE, filtered, scope);
    if (hasSessions) visitSessions(inference, filtered);
  };
  const pathOf = (writer: number, read: number): number[] =>
    observations === null
      ? [writer, log.stepOwner.get(read)]
      : findPath(observations, writer, log.stepOwner.get(read));
  const missed: number[][] = [];
  visitAll((read, write, writer) => {
    const isMissed = log.isList
      ? position[write] === NONE || at(position, write) >= log.stepValue.get(read)
      : source[read] === NONE;
    if (isMissed && missed.length === 0) missed.push(pathOf(writer, read));
    else if (!isMissed && !log.isList) builder.add(writer, at(source, read), EDGE.ww);
  });
  const [path] = missed;
  if (path !== undefined)
    return path.map((id, index) => ({ id, kind: index === path.length - 1 ? 'rw' : 'observed' }));
  const hops = new Components(
    builder.build(),
    { order: ORDER.process, hasWr: true, rw: 'none' },
    null,
  ).shortCycle();
  if (hops.length === 0) return null;
  const nextOf = new Map(
    hops.map(({ id }, index) => [id, item(hops, (index + 1) % hops.length).id]),
  );
  const reads = new Map<number, number>();
  visitAll(
    (read, _, writer) => void (nextOf.get(writer) === source[read] && reads.set(writer, read)),
  );
  return hops.map(({ id, label }): Claim => {
    if (kindOf(label) === EDGE.ww)
      return { id, kind: 'ww', observers: pathOf(id, reads.get(id) ?? NONE) };
    return { id, kind: kindOf(label) === EDGE.wr ? 'wr' : 'process' };
  });
}
