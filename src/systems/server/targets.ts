// Resolves the targets of faults and operations to the scenario indexes of nodes.

import type { Target } from '../../lab/faults/fault.ts';
import { resolveTarget } from '../../lab/faults/fault.ts';
import { SeenLeaders } from '../shared/fault-tracking.ts';
import type { Cluster } from './cluster.ts';

const LEADER_DURING_FAULT_MS = 200;

export class Targets {
  readonly #cluster: Cluster;
  readonly #awaitsElections: boolean;
  /** The leaders that faults have found. Saved scenarios depend on their separation from the observer's. */
  readonly #found: SeenLeaders;
  readonly #observed: SeenLeaders;
  /** The node of each active fault that has a target, by the fault's index. */
  readonly #struck = new Map<number, number>();

  constructor(cluster: Cluster, awaitsElections: boolean) {
    this.#cluster = cluster;
    this.#awaitsElections = awaitsElections;
    const nodeAfter = (leader: number): number => {
      const next = (leader + 1) % cluster.nodes.length;
      return cluster.isSpare(next) ? 0 : next;
    };
    this.#found = new SeenLeaders(nodeAfter);
    this.#observed = new SeenLeaders(nodeAfter);
    this.#observed.see(0);
  }

  readonly observe = (leader: number): void => this.#observed.see(leader);

  /** Sends no request, because it uses the last leader that the observer has seen. */
  ofOperation(target: Target): number {
    return this.#resolve(target, this.#observed);
  }

  /**
   * Asks the nodes for their leader if the target depends on it. The node counts as struck until `release`,
   * so that simultaneous faults find different followers.
   */
  async claim(fault: number, target: Target | null, isDisturbed: boolean): Promise<number> {
    if (typeof target === 'string')
      this.#found.see((await this.#findLeader(isDisturbed)) ?? this.#found.leader());
    const node = this.#resolve(target ?? 0, this.#found);
    if (target !== null) this.#struck.set(fault, node);
    return node;
  }

  release(fault: number): void {
    this.#struck.delete(fault);
  }

  #resolve(target: Target, leaders: SeenLeaders): number {
    return resolveTarget(target, this.#cluster.nodes.length, {
      leader: () => leaders.leader(),
      oldLeader: () => leaders.oldLeader(),
      follower: () => this.#followerOf(leaders.leader()),
    });
  }

  #followerOf(leader: number): number {
    const followers = [...Array(this.#cluster.memberCount).keys()].filter((id) => id !== leader);
    const struck = new Set(this.#struck.values());
    return followers.find((id) => !struck.has(id)) ?? followers[0] ?? 0;
  }

  #findLeader(isDisturbed: boolean): Promise<number | null> {
    if (!this.#awaitsElections) return this.#cluster.probeLeader().catch(() => null);
    // Another fault may prevent an election, so do not wait long for one.
    if (isDisturbed) return this.#cluster.leader(LEADER_DURING_FAULT_MS).catch(() => null);
    // The run continues without a leader, so that its final checks can judge the cluster.
    return this.#cluster.leader().catch(() => null);
  }
}
