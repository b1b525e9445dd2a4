/** The facts that the steps of either workload reveal, and the anomalies that need no cycle. */

import { at } from '../base/ints.ts';
import type { Graph } from './graph.ts';
import { EDGE, GraphBuilder, ORDER } from './graph.ts';
import type { TransactionLog } from './log.ts';
import { NONE, STATUS, STEP } from './log.ts';

/** The anomalies of single reads and writes. */
export type DirectName =
  | 'never-written'
  | 'duplicate-element'
  | 'G1a'
  | 'G1b'
  | 'future-read'
  | 'incompatible-order'
  | 'reordered-appends'
  | 'internal'
  | 'lost-update';

/** The `source` of a step that is not a read of a committed version. */
export const NO_SOURCE = -2;

export class Inference {
  readonly log: TransactionLog;
  readonly graph: GraphBuilder;
  /** For each transaction, whether it committed. An indeterminate one did if a write of it was read. */
  readonly isCommitted: Uint8Array;
  /** For each write, its transaction's previous write to the same key, or NONE. */
  readonly previousWrite: Int32Array;
  /** For each write, whether its transaction writes the key again. */
  readonly isOverwritten: Uint8Array;
  /** For each read, the other transaction whose version it returned, or NONE for the initial version. */
  readonly source: Int32Array;
  /** For each append, its index in the longest read of its key, or NONE. */
  readonly position: Int32Array;
  /** For each anomaly, the steps of its first example. */
  readonly findings = new Map<
    DirectName,
    readonly [step: number, other: number, element?: unknown]
  >();
  /** Whether the order of some committed writes to one key is unknown. */
  hasUnorderedWrites = false;

  constructor(log: TransactionLog) {
    const stepCount = log.stepKind.length;
    this.log = log;
    this.graph = new GraphBuilder(log.count);
    this.isCommitted = new Uint8Array(log.count).map((_, id) =>
      Number(log.status.get(id) === STATUS.committed),
    );
    this.previousWrite = new Int32Array(stepCount).fill(NONE);
    this.isOverwritten = new Uint8Array(stepCount);
    this.source = new Int32Array(stepCount).fill(NO_SOURCE);
    this.position = new Int32Array(log.isList ? stepCount : 0).fill(NONE);
    const lastWrite = new Int32Array(log.keys.items.length).fill(NONE);
    for (let step = 0; step < stepCount; step++) {
      const key = log.stepKey.get(step);
      const last = at(lastWrite, key);
      if (last >= log.firstStep.get(log.stepOwner.get(step))) this.previousWrite[step] = last;
      if (log.stepKind.get(step) !== STEP.write) continue;
      if (this.previousWrite[step] !== NONE) this.isOverwritten[last] = 1;
      lastWrite[key] = step;
    }
  }

  report(name: DirectName, step: number, other = NONE, element?: unknown): void {
    if (!this.findings.has(name)) this.findings.set(name, [step, other, element]);
  }

  /** Records that a committed transaction read the value of the step `write`. Returns false if it aborted. */
  observe(read: number, write: number): boolean {
    const writer = this.log.stepOwner.get(write);
    if (this.log.status.get(writer) === STATUS.aborted) this.report('G1a', read, write);
    else this.isCommitted[writer] = 1;
    return this.isCommitted[writer] === 1;
  }

  /** Records that `write`, which belongs to another transaction, is the version that `read` returned. */
  addSource(read: number, write: number): void {
    const { stepOwner } = this.log;
    if (this.isCommitted[stepOwner.get(write)] === 0) return;
    if (this.isOverwritten[write] === 1) this.report('G1b', read, write);
    this.source[read] = stepOwner.get(write);
    this.graph.add(stepOwner.get(write), stepOwner.get(read), EDGE.wr);
  }

  /** No edge leaves an indeterminate transaction, because it may have committed much later. */
  addProcessOrder(graph: GraphBuilder): void {
    const { log } = this;
    const latest = new Int32Array(log.processes.items.length).fill(NONE);
    for (let id = 0; id < log.count; id++) {
      const process = log.process.get(id);
      if (process === NONE || this.isCommitted[id] === 0) continue;
      if (latest[process] !== NONE) graph.add(at(latest, process), id, EDGE.process, ORDER.process);
      if (log.status.get(id) === STATUS.committed) latest[process] = id;
    }
  }

  /** Completes the graph with the process order and the real-time order. */
  buildGraph(): Graph {
    this.addProcessOrder(this.graph);
    this.#addRealTimeOrder();
    return this.graph.build();
  }

  /** Links the completions into a chain. Each transaction follows the last one before its invocation. */
  #addRealTimeOrder(): void {
    const { log, graph } = this;
    const times = new Int32Array(log.count);
    const nodes = new Int32Array(log.count);
    let count = 0;
    for (let id = 0; id < log.count; id++) {
      if (this.isCommitted[id] === 0) continue;
      let low = 0;
      let high = count;
      while (low < high) {
        const middle = (low + high) >> 1;
        if (at(times, middle) < log.invokeIndex.get(id)) low = middle + 1;
        else high = middle;
      }
      if (low > 0) graph.add(at(nodes, low - 1), id, EDGE.realtime, ORDER.realtime);
      if (log.status.get(id) !== STATUS.committed) continue;
      const node = graph.addNode();
      graph.add(id, node, EDGE.realtime, ORDER.realtime);
      if (count > 0) graph.add(at(nodes, count - 1), node, EDGE.realtime, ORDER.realtime);
      times[count] = log.completeIndex.get(id);
      nodes[count++] = node;
    }
  }
}
