// Injects a scenario's faults into Maelstrom nodes, in virtual time.

import type { Fault, FaultKind, Target } from '../../lab/faults/fault.ts';
import { targetOf } from '../../lab/faults/fault.ts';
import { createPartitionFilter } from '../../lab/faults/partition-filter.ts';
import type { FaultPeriod, IneffectiveFault } from '../../lab/run/outcome.ts';
import { HostError } from '../../lab/run/system.ts';
import type { Scheduler } from './scheduler.ts';
import type { Nemesis } from './definition.ts';
import type { Triggers } from '../shared/triggers.ts';
import { requireTriggers } from '../shared/triggers.ts';

/**
 * Maps `--nemesis` values to fault kinds. `drop` and `duplicate` are absent, because the network
 * applies them at random to individual messages.
 */
export const FAULT_KIND_BY_NEMESIS: Readonly<Partial<Record<Nemesis, FaultKind>>> = {
  partition: 'partition',
  kill: 'crash',
  pause: 'pause',
};

type SupportedFault = Extract<Fault, { readonly kind: 'partition' | 'crash' | 'pause' }>;

function requireSupported(fault: Fault): SupportedFault {
  if (fault.kind !== 'partition' && fault.kind !== 'crash' && fault.kind !== 'pause') {
    throw new HostError(
      'unsupported',
      `Maelstrom nodes do not support the fault ${fault.kind}. Use partition, crash or pause`,
    );
  }
  requireTriggers([fault], ['answers']);
  return fault;
}

/** The node operations needed to inject faults. */
export interface NodeControls {
  readonly size: number;
  /** Returns the presumed leader: the node that has sent the most messages. */
  leader(): number;
  crash(node: number): Promise<void>;
  restart(node: number): Promise<void>;
  pause(node: number): Promise<void>;
  resume(node: number): Promise<void>;
}

export class FaultInjector {
  readonly periods: FaultPeriod[] = [];
  readonly #faults: readonly SupportedFault[];
  readonly #scheduler: Scheduler;
  readonly #nodes: NodeControls;
  readonly #triggers: Triggers;
  readonly #pending: Set<number>;
  readonly #healActions = new Map<number, () => Promise<void> | void>();
  readonly #partitions = new Map<number, (from: number, to: number) => boolean>();
  /**
   * The number of active faults per node. A node recovers only when its last overlapping fault
   * ends.
   */
  readonly #crashes = new Map<number, number>();
  readonly #pauses = new Map<number, number>();
  #leaders: readonly number[] = [];

  constructor(
    faults: readonly Fault[],
    scheduler: Scheduler,
    triggers: Triggers,
    nodes: NodeControls,
  ) {
    this.#faults = faults.map(requireSupported);
    this.#scheduler = scheduler;
    this.#nodes = nodes;
    this.#triggers = triggers;
    this.#pending = new Set();
    for (const [index, { after, atMs, forMs }] of this.#faults.entries()) {
      triggers.when(after, () => {
        this.#pending.add(index);
        scheduler.add(atMs, async () => {
          if (!this.#pending.delete(index)) return;
          await this.#begin(index);
          scheduler.add(forMs, () => this.#end(index));
        });
      });
    }
  }

  /** Returns the partitions that had no effect because the cluster has only one node. */
  ineffective(): IneffectiveFault[] {
    if (this.#nodes.size > 1) return [];
    const reason = 'one node has no links to cut, so raise --node-count or remove this nemesis';
    return this.periods
      .filter(({ fault }) => this.#faults[fault]?.kind === 'partition')
      .map(({ fault }) => ({ fault, reason }));
  }

  isPartitioned(from: number, to: number): boolean {
    return [...this.#partitions.values()].some((cuts) => cuts(from, to));
  }

  /**
   * Ends all faults. Crashes that have not started yet are injected first, because acknowledged
   * operations must survive those too.
   */
  async heal(): Promise<void> {
    this.#triggers.close();
    for (const index of this.#pending)
      if (this.#faults[index]?.kind === 'crash') await this.#begin(index);
    this.#pending.clear();
    for (const index of [...this.#healActions.keys()]) await this.#end(index);
  }

  #resolveTarget(target: Target): number {
    const leader = this.#nodes.leader();
    if (this.#leaders[0] !== leader) this.#leaders = [leader, ...this.#leaders];
    if (target === 'leader') return leader;
    return target === 'old-leader' ? (this.#leaders[1] ?? leader) : target % this.#nodes.size;
  }

  async #begin(index: number): Promise<void> {
    const fault = this.#faults[index] as SupportedFault;
    const target = targetOf(fault);
    const node = this.#resolveTarget(target ?? 0);
    const replica = target === null ? null : node;
    this.periods.push({ fault: index, fromMs: this.#scheduler.nowMs, toMs: null, replica });
    switch (fault.kind) {
      case 'partition':
        this.#partitions.set(index, createPartitionFilter(fault.shape, node, this.#nodes.size));
        this.#healActions.set(index, () => void this.#partitions.delete(index));
        return;
      case 'crash':
        this.#healActions.set(index, () =>
          this.#decrement(this.#crashes, node, () => this.#nodes.restart(node)),
        );
        return this.#increment(this.#crashes, node, () => this.#nodes.crash(node));
      case 'pause':
        this.#healActions.set(index, () =>
          this.#decrement(this.#pauses, node, () => this.#nodes.resume(node)),
        );
        return this.#increment(this.#pauses, node, () => this.#nodes.pause(node));
    }
  }

  async #increment(
    counts: Map<number, number>,
    node: number,
    onFirst: () => unknown,
  ): Promise<void> {
    const count = (counts.get(node) ?? 0) + 1;
    counts.set(node, count);
    if (count === 1) await onFirst();
  }

  async #decrement(
    counts: Map<number, number>,
    node: number,
    onLast: () => unknown,
  ): Promise<void> {
    const count = (counts.get(node) ?? 0) - 1;
    counts.set(node, count);
    if (count === 0) await onLast();
  }

  async #end(index: number): Promise<void> {
    const end = this.#healActions.get(index);
    if (end === undefined) return;
    this.#healActions.delete(index);
    await end();
    const at = this.periods.findIndex(({ fault }) => fault === index);
    const period = this.periods[at];
    if (period !== undefined) this.periods[at] = { ...period, toMs: this.#scheduler.nowMs };
  }
}
