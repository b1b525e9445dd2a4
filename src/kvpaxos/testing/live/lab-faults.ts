// Injects a scenario's faults into a live cluster by signaling processes, controlling the proxies
// and sending reconfiguration requests to the leader. Times are real milliseconds since the start
// of the run.

import { unreachable } from '../../../base/assert.ts';
import type { Fault, FaultKind } from '../../../lab/faults/fault.ts';
import { missingSignalFor } from '../../../platform/host.ts';
import { Overlaps, beginPeriod } from '../../../systems/shared/fault-tracking.ts';
import type { DirectoryOwner } from '../faults.ts';
import { targetOf, resolveTarget } from '../../../lab/faults/fault.ts';
import { LIVE_FAULTS } from '../faults.ts';
import { createPartitionFilter } from '../../../lab/faults/partition-filter.ts';
import type { FaultPeriod } from '../../../lab/run/outcome.ts';
import type { OperatorFault } from '../operator-requests.ts';
import { isOperatorFault } from '../operator-requests.ts';
import { requestChange } from './operator.ts';
import type { LabCluster } from './lab-cluster.ts';
import { startOnWrongDirectory, startSecondProcess } from './directory-faults.ts';
import { faultDescriptorOf } from '../fault-descriptors.ts';

type LiveFault = Extract<Fault, { readonly kind: (typeof LIVE_FAULTS)[number] }>;

function isLive(fault: Fault): fault is LiveFault {
  return (LIVE_FAULTS as readonly FaultKind[]).includes(fault.kind);
}

/**
 * Describes the faults that the live host cannot inject, because their kind or trigger requires the
 * simulator.
 */
export function unsupportedLiveFaults(faults: readonly Fault[]): string[] {
  const unsupported = faults.flatMap((fault) => {
    if (!isLive(fault)) return [fault.kind];
    if (missingSignalFor(fault.kind) !== null) return [`${fault.kind} on Windows`];
    if (fault.after !== undefined) return [`${fault.kind} after "${fault.after.event}"`];
    for (const field of ['until', 'afterUpgrade'])
      if (field in fault) return [`${fault.kind} with ${field}`];
    return 'message' in fault && fault.message !== undefined ? [`${fault.kind} by message`] : [];
  });
  return [...new Set(unsupported)];
}

export class LiveFaultInjector {
  readonly #cluster: LabCluster;
  readonly #faults: readonly LiveFault[];
  readonly #timers = new Set<NodeJS.Timeout>();
  readonly #crashes = new Overlaps();
  readonly #pauses = new Overlaps();
  /** A promise chain per replica that serializes killing and starting its process. */
  readonly #processActions = new Map<number, Promise<void>>();
  readonly #periods: FaultPeriod[] = [];
  readonly #finishedRequests = new Set<Fault>();
  #directorySwaps = Promise.resolve();
  #isDone = false;
  #failure: unknown = null;

  constructor(cluster: LabCluster, faults: readonly Fault[]) {
    this.#cluster = cluster;
    this.#faults = faults.filter(isLive);
  }

  /** Number of faults that have started. */
  get startedCount(): number {
    return this.#periods.length;
  }

  /** The membership changes and transfers that the cluster has neither confirmed nor rejected. */
  get unfinishedRequests(): OperatorFault[] {
    return this.#faults
      .filter(isOperatorFault)
      .filter((fault) => !this.#finishedRequests.has(fault));
  }

  /** Returns the interval during which each fault was active, in milliseconds since `startedMs`. */
  periods(startedMs: number): FaultPeriod[] {
    return this.#periods.map(({ fault, fromMs, toMs }) => ({
      fault,
      fromMs: Math.max(0, fromMs - startedMs),
      toMs: toMs === null ? null : Math.max(0, toMs - startedMs),
    }));
  }

  /** Enables background network noise and schedules all faults relative to the current time. */
  start(): void {
    this.#cluster.links.startNoise();
    for (const [index, fault] of this.#faults.entries()) {
      this.#schedule(fault.atMs, () => this.#begin(index, fault));
    }
  }

  #schedule(ms: number, action: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      action();
    }, ms);
    this.#timers.add(timer);
  }

  #begin(index: number, fault: LiveFault): void {
    const cluster = this.#cluster;
    const endPeriod = beginPeriod(this.#periods, index, null, () => performance.now());
    const target = resolveTarget(targetOf(fault) ?? 0, cluster.size, {
      leader: () => cluster.leader() ?? 0,
      oldLeader: () => cluster.oldLeader() ?? 0,
    });
    this.#inject(index, fault, target);
    this.#schedule(fault.forMs, () => {
      endPeriod();
      this.#end(index, fault, target);
    });
  }

  #inject(index: number, fault: LiveFault, target: number): void {
    const { links, size } = this.#cluster;
    switch (fault.kind) {
      case 'partition':
        links.partition(index, createPartitionFilter(fault.shape, target, size), fault.connections);
        return;
      case 'crash':
        this.#crash(target);
        return;
      case 'change-settings':
        this.#crash(target);
        this.#enqueue(target, () => this.#cluster.changeSettings(target, fault.settings));
        return;
      case 'wrong-folder':
        this.#crash(target);
        this.#enqueue(target, () => this.#injectWrongDirectory(target, fault.of));
        return;
      case 'second-start':
        this.#enqueue(target, () => startSecondProcess(this.#cluster, target));
        return;
      case 'pause':
        if (this.#pauses.begin(target)) this.#cluster.replicas[target]?.pause();
        return;
      case 'reconfigure':
      case 'transfer': {
        const untilMs = performance.now() + fault.forMs;
        void requestChange(
          this.#cluster,
          fault,
          () => this.#isDone || performance.now() > untilMs,
        ).then((isFinished) => isFinished && this.#finishedRequests.add(fault));
        return;
      }
      case 'drop':
      case 'delay':
      case 'duplicate':
      case 'reorder':
        links.inject(index, fault, target);
        return;
    }
    unreachable(fault);
  }

  #end(index: number, fault: LiveFault, target: number): void {
    if (faultDescriptorOf(fault).state === 'down') this.#restart(target);
    else if (fault.kind === 'pause') this.#resume(target);
    else this.#cluster.links.heal(index);
  }

  /** Runs `action` after all earlier actions on the same replica's process have finished. */
  #enqueue(id: number, action: () => Promise<void>): void {
    const previous = this.#processActions.get(id) ?? Promise.resolve();
    const completion = previous.then(action).catch((error: unknown) => {
      this.#failure ??= error;
    });
    this.#processActions.set(id, completion);
  }

  /**
   * Runs wrong-directory faults one at a time, so that a fault never copies a directory that
   * another fault has temporarily swapped in.
   */
  #injectWrongDirectory(id: number, owner: DirectoryOwner): Promise<void> {
    this.#directorySwaps = this.#directorySwaps.then(() =>
      startOnWrongDirectory(this.#cluster, id, owner),
    );
    return this.#directorySwaps;
  }

  #crash(id: number): void {
    if (this.#crashes.begin(id)) this.#enqueue(id, async () => this.#cluster.replicas[id]?.kill());
  }

  #restart(id: number): void {
    if (!this.#crashes.end(id)) return;
    this.#enqueue(id, async () => {
      await this.#cluster.replicas[id]?.start();
      if (this.#pauses.has(id)) this.#cluster.replicas[id]?.pause();
    });
  }

  #resume(id: number): void {
    if (this.#pauses.end(id)) this.#cluster.replicas[id]?.resume();
  }

  /**
   * Ends all faults permanently. Resolves when every replica is running, and rejects if a replica
   * fails to start.
   */
  async healAll(): Promise<void> {
    this.#isDone = true;
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers.clear();
    this.#cluster.links.healAll();
    for (const { id } of this.#cluster.replicas) {
      while (this.#pauses.has(id)) this.#resume(id);
      while (this.#crashes.has(id)) this.#restart(id);
    }
    await this.settled();
  }

  /** Waits for all pending process actions. Rejects if any of them failed. */
  async settled(): Promise<void> {
    await Promise.all(this.#processActions.values());
    if (this.#failure !== null) throw this.#failure;
  }
}
