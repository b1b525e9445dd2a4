/**
 * States a history as known edges and open choices, as Cobra and PolySI do. Under snapshot
 * isolation, a transaction has one node for its snapshot and one for its commit. Under serializability
 * they are the same node. The level holds if the chains of each key can be ordered without a cycle.
 */

import { at, item } from '../../base/ints.ts';
import type { Graph } from '../graph.ts';
import { EDGE, kindOf, orderOf } from '../graph.ts';
import type { Inference } from '../inference.ts';
import { NO_SOURCE } from '../inference.ts';
import { NONE, STEP } from '../log.ts';
import { SortedGraph } from './sorted-graph.ts';

export interface Rules {
  readonly hasSnapshots: boolean;
  /** The strongest `ORDER` that an execution must respect. */
  readonly order: number;
}

/** Each of the `sources` must precede the `target`. */
export type Requirement = readonly [sources: readonly number[], target: number];

/**
 * A version is a write step, or the number of steps plus a key for that key's initial version. A chain
 * is a run of versions in which each writer read the previous one, so that no other write can come
 * between them. The appends that a list shows form one chain. Its first version identifies it.
 * The commit node of a transaction is its ID.
 */
export class Polygraph {
  readonly inference: Inference;
  readonly graph: SortedGraph;
  /** For each key, the chains that start with a blind write. */
  readonly chains: number[][];
  readonly #rules: Rules;
  /** The first of the nodes that end the initial chain of each key. */
  readonly #firstKeyNode: number;
  readonly #snapshotOffset: number;
  readonly #nextVersion: Int32Array;
  readonly #lastVersion: Int32Array;
  /** Links each version to a read of it, and each read to another read of the same version. */
  readonly #nextRead: Int32Array;

  /** The history must have no anomaly of single reads and writes, such as a lost update. */
  constructor(inference: Inference, dependencies: Graph, rules: Rules) {
    const { log } = inference;
    const stepCount = log.stepKind.length;
    const keyCount = log.keys.items.length;
    this.inference = inference;
    this.#rules = rules;
    this.#firstKeyNode = dependencies.nodeCount;
    this.#snapshotOffset = rules.hasSnapshots ? this.#firstKeyNode + keyCount : 0;
    this.graph = new SortedGraph(
      this.#firstKeyNode + keyCount + (rules.hasSnapshots ? log.count : 0),
    );
    this.chains = log.keys.items.map(() => []);
    this.#nextVersion = new Int32Array(stepCount + keyCount).fill(NONE);
    this.#lastVersion = this.#nextVersion.slice();
    this.#nextRead = this.#nextVersion.slice();
    this.#addDependencies(dependencies);
    this.#linkVersions();
    for (const [key, chains] of this.chains.entries()) {
      for (const chain of [stepCount + key, ...chains]) this.#addChain(chain);
      const last = at(this.#lastVersion, stepCount + key);
      const end = this.#firstKeyNode + key;
      for (const reader of this.#readersOf(last)) this.graph.add(reader, end);
      for (const chain of chains) {
        this.graph.add(end, this.writerOf(chain));
        if (last < stepCount)
          this.graph.add(this.writerOf(last), this.snapshotOf(this.writerOf(chain)));
      }
    }
  }

  writerOf(version: number): number {
    return this.inference.log.stepOwner.get(version);
  }

  snapshotOf(id: number): number {
    return id + this.#snapshotOffset;
  }

  /** Returns the transaction of a node, or NONE for a helper node. */
  transactionAt(node: number): number {
    const id = node >= this.#snapshotOffset ? node - this.#snapshotOffset : node;
    return id < this.inference.log.count ? id : NONE;
  }

  /** Returns the writers of a chain. */
  writersOf(chain: number): number[] {
    const writers = [];
    for (let version = chain; version !== NONE; version = at(this.#nextVersion, version))
      if (version < this.inference.source.length) writers.push(this.writerOf(version));
    return writers;
  }

  /** Returns the edges that put the chain `earlier` before the chain `later`. */
  requirements(earlier: number, later: number): Requirement[] {
    const last = at(this.#lastVersion, earlier);
    const writer = this.writerOf(later);
    return [
      [[this.writerOf(last)], this.snapshotOf(writer)],
      [this.#readersOf(last), writer],
    ];
  }

  #readersOf(version: number): number[] {
    const nodes = [];
    for (let read = at(this.#nextRead, version); read !== NONE; read = at(this.#nextRead, read))
      nodes.push(this.snapshotOf(this.inference.log.stepOwner.get(read)));
    this.graph.steps += 1 + nodes.length;
    return nodes;
  }

  #addDependencies({ nodeCount, transactionCount, start, target, label }: Graph): void {
    const kinds: readonly number[] = [EDGE.wr, EDGE.process, EDGE.realtime];
    for (let node = 0; node < nodeCount; node++) {
      if (this.#rules.hasSnapshots && node < transactionCount)
        this.graph.add(this.snapshotOf(node), node);
      for (let edge = at(start, node); edge < at(start, node + 1); edge++) {
        const to = at(target, edge);
        if (
          kinds.includes(kindOf(item(label, edge))) &&
          orderOf(item(label, edge)) <= this.#rules.order
        )
          this.graph.add(node, to < transactionCount ? this.snapshotOf(to) : to);
      }
    }
  }

  #linkVersions(): void {
    const { log, source, isCommitted, isOverwritten } = this.inference;
    const lastReader = new Int32Array(this.chains.length).fill(NONE);
    const versionRead = new Int32Array(this.chains.length);
    for (let step = 0; step < source.length; step++) {
      const key = log.stepKey.get(step);
      const id = log.stepOwner.get(step);
      if (source[step] !== NO_SOURCE) {
        const version =
          source[step] === NONE
            ? source.length + key
            : log.isList
              ? this.#versionBefore(step)
              : log.findWrite(key, log.stepValue.get(step));
        this.#nextRead[step] = at(this.#nextRead, version);
        this.#nextRead[version] = step;
        lastReader[key] = id;
        versionRead[key] = version;
      } else if (log.stepKind.get(step) === STEP.write && isCommitted[id] && !isOverwritten[step]) {
        const previous = log.isList ? this.#versionBefore(step) : NONE;
        if (previous !== NONE) this.#nextVersion[previous] = step;
        else if (lastReader[key] === id) this.#nextVersion[at(versionRead, key)] = step;
        else item(this.chains, key).push(step);
      }
    }
  }

  /** Returns the version of a list that the transaction of `step` found, or NONE if no read shows it. */
  #versionBefore(step: number): number {
    const { log, source, position, previousWrite } = this.inference;
    let first = step;
    while (previousWrite[first] !== NONE) first = at(previousWrite, first);
    const key = log.stepKey.get(step);
    const length =
      log.stepKind.get(first) === STEP.write ? at(position, first) : log.stepValue.get(first);
    if (length === NONE) return NONE;
    if (length === 0) return source.length + key;
    return log.findWrite(key, log.values.idOf(item(item(log.longest, key), length - 1)));
  }

  #addChain(chain: number): void {
    let version = chain;
    for (let next; (next = at(this.#nextVersion, version)) !== NONE; version = next) {
      // In a register, the read of the previous version has added this edge.
      if (this.inference.log.isList && version < this.inference.source.length)
        this.graph.add(this.writerOf(version), this.snapshotOf(this.writerOf(next)));
      for (const reader of this.#readersOf(version))
        if (reader !== this.writerOf(next)) this.graph.add(reader, this.writerOf(next));
    }
    this.#lastVersion[chain] = version;
  }
}
