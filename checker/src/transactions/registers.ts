/**
 * Infers the dependencies of an rw-register history. The order of versions is only partly known: the
 * initial version comes first, and a transaction's writes follow those of the transactions that it read
 * from. At levels that respect process order or real time, a later transaction also cannot go back to
 * an earlier version.
 */

import { at } from '../base/ints.ts';
import { addTo } from './columns.ts';
import { EDGE, ORDER } from './graph.ts';
import type { Inference } from './inference.ts';
import { NONE, STATUS, STEP } from './log.ts';
import { visitSources } from './visibility.ts';

/** The first and last version of a key that a transaction used. A version is a write step. */
interface Access {
  readonly id: number;
  readonly first: number;
  last: number;
}

/** Returns the version of an absent key, which is no step. */
const absentVersion = (key: number): number => -1 - key;

/** Checks each read. Returns, for each read before its transaction's own write, the version. */
function checkReads(inference: Inference): Map<number, number> {
  const { log, previousWrite } = inference;
  const versions = new Map<number, number>();
  const lastRead = new Int32Array(log.keys.items.length).fill(NONE);
  for (let step = 0; step < log.stepKind.length; step++) {
    if (log.stepKind.get(step) !== STEP.read) continue;
    const key = log.stepKey.get(step);
    const value = log.stepValue.get(step);
    const owner = log.stepOwner.get(step);
    const write = value === NONE ? NONE : log.findWrite(key, value);
    const own = at(previousWrite, step);
    const earlier =
      own === NONE && at(lastRead, key) >= log.firstStep.get(owner) ? at(lastRead, key) : own;
    lastRead[key] = step;
    if (earlier !== NONE && log.stepValue.get(earlier) !== value)
      inference.report('internal', step, earlier);
    if (value === NONE) {
      if (own !== NONE) continue;
      inference.source[step] = NONE;
      versions.set(step, absentVersion(key));
    } else if (write === NONE)
      inference.report('never-written', step, NONE, log.values.items[value]);
    else if (log.stepOwner.get(write) === owner) {
      if (write > step) inference.report('future-read', step, write);
    } else if (inference.observe(step, write)) {
      inference.addSource(step, write);
      if (own === NONE) versions.set(step, write);
    }
  }
  return versions;
}

export function inferRegisters(inference: Inference): void {
  const { log, graph } = inference;
  const versions = checkReads(inference);
  const readers = new Map<number, number[]>();
  const overwriters = new Map<number, number[]>();
  const updatedFrom = new Map<number, number>();
  const lastRead = new Map<number, number>();
  const accesses: Access[][] = log.keys.items.map(() => []);
  for (let step = 0; step < log.stepKind.length; step++) {
    const key = log.stepKey.get(step);
    const id = log.stepOwner.get(step);
    const isWrite = log.stepKind.get(step) === STEP.write;
    const version = isWrite ? step : versions.get(step);
    if (version === undefined || inference.isCommitted[id] === 0) continue;
    const access = accesses[key]?.at(-1);
    if (access?.id === id) access.last = version;
    else accesses[key]?.push({ id, first: version, last: version });
    if (!isWrite) {
      addTo(readers, version, id);
      lastRead.set(key, step);
      continue;
    }
    addTo(overwriters, absentVersion(key), id);
    const read = lastRead.get(key) ?? NONE;
    const before = versions.get(read);
    if (
      before === undefined ||
      read < log.firstStep.get(id) ||
      inference.previousWrite[step] !== NONE
    )
      continue;
    const rival = updatedFrom.get(before);
    if (rival !== undefined) inference.report('lost-update', rival, read);
    updatedFrom.set(before, read);
  }
  visitSources(
    inference,
    (step) => log.stepKind.get(step) === STEP.write,
    (write, version) => {
      const id = log.stepOwner.get(write);
      if (readers.has(version)) addTo(overwriters, version, id);
    },
  );
  const link = (successors: ReadonlyMap<number, number[]>, order: number): void => {
    for (const [version, writers] of successors)
      graph.addOverwrites(readers.get(version) ?? [], writers, order);
  };
  link(overwriters, ORDER.none);
  for (const order of [ORDER.process, ORDER.realtime])
    for (const list of accesses) link(findSuccessors(inference, list, order, readers), order);
}

/**
 * Adds a ww edge wherever a transaction wrote a key after reading another's value of it. A read after
 * its own write implies no order, because a store that buffers writes may return an older value.
 */
export function addWriteOrder({ log, graph, source }: Inference): void {
  /** For each key, the owner of its next write. */
  const nextWriter = new Int32Array(log.keys.items.length).fill(NONE);
  for (let step = source.length - 1; step >= 0; step--) {
    const key = log.stepKey.get(step);
    const id = log.stepOwner.get(step);
    const writer = at(source, step);
    if (log.stepKind.get(step) === STEP.write) nextWriter[key] = id;
    // A dirty read does not show that an indeterminate writer committed.
    else if (nextWriter[key] === id && writer >= 0 && log.status.get(writer) === STATUS.committed)
      graph.add(writer, id, EDGE.ww);
  }
}

/**
 * The number of concurrent transactions that a transaction is compared with. Leaving out others can
 * only hide an anomaly, and keeps the cost linear.
 */
const PREDECESSORS_MAX = 32;

/** Returns, for each version of one key that was read, the writers of versions that follow it in `order`. */
function findSuccessors(
  { log }: Inference,
  accesses: readonly Access[],
  order: number,
  readers: ReadonlyMap<number, unknown>,
): Map<number, number[]> {
  const successors = new Map<number, number[]>();
  const add = ({ last }: Access, { first }: Access): void => {
    if (
      last >= 0 &&
      first >= 0 &&
      readers.has(last) &&
      log.stepOwner.get(last) !== log.stepOwner.get(first)
    )
      addTo(successors, last, log.stepOwner.get(first));
  };
  const isAcknowledged = ({ id }: Access): boolean => log.status.get(id) === STATUS.committed;
  if (order === ORDER.process) {
    const latest = new Map<number, Access>();
    for (const access of accesses) {
      const process = log.process.get(access.id);
      const previous = latest.get(process);
      if (previous !== undefined) add(previous, access);
      if (process !== NONE && isAcknowledged(access)) latest.set(process, access);
    }
    return successors;
  }
  const completed = accesses.filter(isAcknowledged);
  let frontier: Access[] = [];
  let next = 0;
  for (const access of accesses.toSorted(
    (a, b) => log.invokeIndex.get(a.id) - log.invokeIndex.get(b.id),
  )) {
    for (
      let done;
      (done = completed[next]) && log.completeIndex.get(done.id) < log.invokeIndex.get(access.id);
      next++
    ) {
      const invokeIndex = log.invokeIndex.get(done.id);
      frontier = [
        ...frontier.filter(({ id }) => log.completeIndex.get(id) > invokeIndex),
        done,
      ].slice(-PREDECESSORS_MAX);
    }
    for (const previous of frontier) add(previous, access);
  }
  return successors;
}
