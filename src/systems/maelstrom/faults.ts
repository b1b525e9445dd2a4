// Injects a scenario's faults into Maelstrom nodes, in virtual time.

import type { Fault, FaultKind } from '../../lab/faults/fault.ts';
import { targetOf, resolveTarget } from '../../lab/faults/fault.ts';
import { createPartitionFilter } from '../../lab/faults/partition-filter.ts';
import type { FaultPeriod, IneffectiveFault } from '../../lab/run/outcome.ts';
import { HostError } from '../../lab/run/system.ts';
import { missingSignalFor } from '../../platform/host.ts';
import { Overlaps, SeenLeaders, beginPeriod } from '../shared/fault-tracking.ts';
import type { Scheduler } from './scheduler.ts';
import type { Nemesis } from './definition.ts';
import type { Triggers } from '../shared/triggers.ts';
import { requireTriggers } from '../shared/triggers.ts';
import { rejectSlowDisks } from '../../lab/run/slow-disks.ts';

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
  const missing = missingSignalFor(fault.kind);
  if (missing !== null) throw new HostError('unsupported', missing);
  if ('point' in fault)
    throw new HostError(
      'unsupported',
      'Maelstrom nodes have no crash points. Remove `point` from the fault',
    );
  rejectSlowDisks([fault], 'a Maelstrom node');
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
  readonly #overlaps = { crash: new Overlaps(), pause: new Overlaps() };
  readonly #leaders = new SeenLeaders((leader) => leader);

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

  async #begin(index: number): Promise<void> {
    const fault = this.#faults[index] as SupportedFault;
    const nodes = this.#nodes;
    const target = targetOf(fault);
    this.#leaders.see(nodes.leader());
    const node = resolveTarget(target ?? 0, nodes.size, this.#leaders);
    const endPeriod = beginPeriod(
      this.periods,
      index,
      target === null ? null : node,
      () => this.#scheduler.nowMs,
    );
    this.#healActions.set(index, async () => {
      if (fault.kind === 'partition') this.#partitions.delete(index);
      else if (this.#overlaps[fault.kind].end(node))
        await (fault.kind === 'crash' ? nodes.restart(node) : nodes.resume(node));
      endPeriod();
    });
    if (fault.kind === 'partition')
      this.#partitions.set(index, createPartitionFilter(fault.shape, node, nodes.size));
    else if (this.#overlaps[fault.kind].begin(node)) await nodes[fault.kind](node);
  }

  async #end(index: number): Promise<void> {
    const end = this.#healActions.get(index);
    this.#healActions.delete(index);
    await end?.();
  }
}
