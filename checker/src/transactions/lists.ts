/**
 * Infers the dependencies of a list-append history. The longest read of a key gives the order of its
 * appends. Committed appends that no read returned follow all of them, in an unknown order.
 *
 * Source: Kingsbury & Alvaro, "Elle: inferring isolation anomalies from experimental observations" (2020).
 */

import { at, item } from '../base/ints.ts';
import type { Scalar } from '../models/scalar.ts';
import { addTo } from './columns.ts';
import { EDGE } from './graph.ts';
import type { Inference } from './inference.ts';
import { NONE, STEP } from './log.ts';

/** The appends of all keys in list order. Those of key `k` start at the index `start[k]`. */
interface VersionOrders {
  readonly start: Int32Array;
  readonly writes: Int32Array;
  /** For each key, whether its reads contradict each other, so that they imply no order. */
  readonly isUnreliable: Uint8Array;
}

/** Returns the write step of each element that `read` returned. */
function findWrites(inference: Inference, read: number, elements: readonly Scalar[]): number[] {
  const { log } = inference;
  const seen = new Set<number>();
  return elements.map((element) => {
    const write = log.findWrite(log.stepKey.get(read), log.values.idOf(element));
    if (write === NONE) inference.report('never-written', read, NONE, element);
    else if (seen.has(write)) inference.report('duplicate-element', read, write);
    else if (seen.add(write) && inference.observe(read, write)) return write;
    return NONE;
  });
}

function findVersionOrders(inference: Inference): VersionOrders {
  const { log, position, previousWrite } = inference;
  const keyCount = log.longest.length;
  const start = new Int32Array(keyCount + 1);
  for (let key = 0; key < keyCount; key++)
    start[key + 1] = at(start, key) + item(log.longest, key).length;
  const writes = new Int32Array(at(start, keyCount));
  const isUnreliable = new Uint8Array(keyCount);
  const longestRead = new Int32Array(keyCount).fill(NONE);
  for (let step = 0; step < log.stepKind.length; step++) {
    const kind = log.stepKind.get(step);
    const key = log.stepKey.get(step);
    const value = log.stepValue.get(step);
    if (
      kind === STEP.read &&
      longestRead[key] === NONE &&
      value === item(log.longest, key).length
    ) {
      longestRead[key] = step;
      writes.set(findWrites(inference, step, item(log.longest, key)), at(start, key));
    }
  }
  for (let step = 0; step < log.stepKind.length && log.divergentReads.length > 0; step++) {
    if (log.stepKind.get(step) !== STEP.divergentRead) continue;
    findWrites(inference, step, item(log.divergentReads, log.stepValue.get(step)));
    inference.report('incompatible-order', step, at(longestRead, log.stepKey.get(step)));
    isUnreliable[log.stepKey.get(step)] = 1;
  }
  for (let key = 0; key < keyCount; key++) {
    for (let index = 0; index < item(log.longest, key).length; index++) {
      const write = at(writes, at(start, key) + index);
      if (write === NONE) continue;
      position[write] = index;
      if (previousWrite[write] !== NONE && position[at(previousWrite, write)] === NONE)
        inference.report('reordered-appends', at(longestRead, key), write);
    }
  }
  return { start, writes, isUnreliable };
}

/** Adds the ww edges. Returns, for each key, the committed transactions with an append that no read returned. */
function addWriteOrder(
  inference: Inference,
  { start, writes, isUnreliable }: VersionOrders,
): Map<number, number[]> {
  const { log, graph } = inference;
  const unread = new Map<number, number[]>();
  for (let step = 0; step < log.stepKind.length; step++) {
    const isUnread = log.stepKind.get(step) === STEP.write && inference.position[step] === NONE;
    if (isUnread && inference.isCommitted[log.stepOwner.get(step)] === 1)
      addTo(unread, log.stepKey.get(step), log.stepOwner.get(step));
  }
  for (let key = 0; key < isUnreliable.length; key++) {
    if (isUnreliable[key] === 1) continue;
    let previous = NONE;
    for (let index = at(start, key); index < at(start, key + 1); index++) {
      if (writes[index] === NONE) continue;
      const writer = log.stepOwner.get(at(writes, index));
      if (previous !== NONE) graph.add(previous, writer, EDGE.ww);
      previous = writer;
    }
    const writers = unread.get(key) ?? [];
    inference.hasUnorderedWrites ||= writers.length > 1;
    if (previous !== NONE) for (const writer of writers) graph.add(previous, writer, EDGE.ww);
  }
  return unread;
}

export function inferLists(inference: Inference): void {
  const { log, graph, position, previousWrite } = inference;
  const orders = findVersionOrders(inference);
  const unread = addWriteOrder(inference, orders);
  const { start, writes, isUnreliable } = orders;
  const finalReaders = new Map<number, number[]>();
  /** For each key, the current transaction's longest read, and how many of its elements others appended. */
  const ownRead = new Int32Array(isUnreliable.length).fill(NONE);
  const ownForeign = new Int32Array(isUnreliable.length);
  /** For each version, a read of it that its transaction followed with an append. */
  const updatedFrom = new Int32Array(writes.length + isUnreliable.length).fill(NONE);
  for (let step = 0; step < log.stepKind.length; step++) {
    const kind = log.stepKind.get(step);
    const key = log.stepKey.get(step);
    const owner = log.stepOwner.get(step);
    if (isUnreliable[key] === 1 || kind === STEP.unknownRead) continue;
    const earlierRead = at(ownRead, key) >= log.firstStep.get(owner) ? at(ownRead, key) : NONE;
    const base = at(start, key);
    if (kind === STEP.write) {
      if (earlierRead === NONE) continue;
      const isFuture =
        position[step] !== NONE && at(position, step) < log.stepValue.get(earlierRead);
      if (isFuture) inference.report('future-read', earlierRead, step);
      if (isFuture || previousWrite[step] !== NONE) continue;
      const version = base + key + at(ownForeign, key);
      if (updatedFrom[version] !== NONE)
        inference.report('lost-update', at(updatedFrom, version), earlierRead);
      updatedFrom[version] = earlierRead;
      continue;
    }
    const length = Math.max(0, log.stepValue.get(step));
    // The read must end with the transaction's own appends.
    let foreign = length;
    for (let own = at(previousWrite, step); own !== NONE; own = at(previousWrite, own)) {
      if (foreign > 0 && position[own] === foreign - 1) foreign--;
      else inference.report('internal', step, own);
    }
    if (earlierRead !== NONE && foreign !== ownForeign[key])
      inference.report('internal', step, earlierRead);
    if (earlierRead === NONE || length > log.stepValue.get(earlierRead)) {
      ownRead[key] = step;
      ownForeign[key] = foreign;
    }
    const last = foreign === 0 ? NONE : at(writes, base + foreign - 1);
    if (foreign === 0) inference.source[step] = NONE;
    else if (last !== NONE && log.stepOwner.get(last) !== owner) inference.addSource(step, last);
    if (base + length === start[key + 1]) {
      if (unread.has(key)) addTo(finalReaders, key, owner);
    } else if (writes[base + length] !== NONE)
      graph.add(owner, log.stepOwner.get(at(writes, base + length)), EDGE.rw);
  }
  for (const [key, readers] of finalReaders) graph.addOverwrites(readers, unread.get(key) ?? []);
}
