// Injects a scenario's faults into running processes. Times are real milliseconds since the start
// of the run.

import { setMaxListeners } from 'node:events';
import type { Fault, FaultKind, Target, Trigger } from '../../lab/faults/fault.ts';
import { CRASH_KINDS, targetOf, resolveTarget } from '../../lab/faults/fault.ts';
import { createPartitionFilter, defaultConnectionMode } from '../../lab/faults/partition-filter.ts';
import type { FaultPeriod, IneffectiveFault } from '../../lab/run/outcome.ts';
import { HostError } from '../../lab/run/system.ts';
import { SeenLeaders, beginPeriod } from '../shared/fault-tracking.ts';
import type { Cluster } from './cluster.ts';
import type { RunningNode } from './platform.ts';
import type { ProcessFault } from './definition.ts';
import { PROCESS_FAULTS } from './definition.ts';
import { bypassesFaketime } from './faketime.ts';
import { hasFiles, wipe } from './data-directory.ts';
import type { Sequencer } from './sequencer.ts';
import type { Triggers } from '../shared/triggers.ts';
import { requireTriggers } from '../shared/triggers.ts';
import { NO_EFFECT, NodeFaultState } from './node-faults.ts';

type SupportedFault = Extract<Fault, { readonly kind: ProcessFault }>;

const isSupported = (fault: Fault): fault is SupportedFault =>
  (PROCESS_FAULTS as readonly FaultKind[]).includes(fault.kind);

/**
 * Returns the faults unchanged, or throws a HostError if any cannot be injected into external
 * processes.
 */
export function requireSupportedFaults(faults: readonly Fault[]): readonly SupportedFault[] {
  return faults.map((fault) => {
    if (!isSupported(fault)) {
      throw new HostError('unsupported', `process systems do not support the fault ${fault.kind}`);
    }
    requireTriggers([fault], ['answers', 'leads', 'marks']);
    if (fault.kind === 'disk-full' && fault.io === true) {
      throw new HostError(
        'unsupported',
        'process systems do not support disk I/O errors. Remove `io` from the disk-full fault',
      );
    }
    return fault;
  });
}

const DISK_FAULTS: readonly ProcessFault[] = ['wipe', 'tear', 'disk-full'];

/** Returns whether a fault makes the initial leader unreachable for a majority of the cluster. */
function isolatesLeader(
  fault: SupportedFault,
  targetIndex: number,
  { nodes, mainCount: size }: Cluster,
): boolean {
  if (fault.kind !== 'partition')
    return targetIndex === 0 && [...CRASH_KINDS, 'pause'].includes(fault.kind);
  const isCut = createPartitionFilter(fault.shape, targetIndex, nodes.length);
  const others = Array.from({ length: size - 1 }, (_, nth) => nth + 1);
  return 2 * others.filter((other) => isCut(0, other) || isCut(other, 0)).length >= size;
}

/** The longest that a fault continues after the clients have finished. */
const FAULT_GRACE_MS = 3000;
const LEADER_DURING_FAULT_MS = 200;

export class FaultInjector {
  readonly periods: FaultPeriod[] = [];
  /** The first error from injecting a fault or recovering a node, or null. */
  firstError: string | null = null;
  readonly #cluster: Cluster;
  readonly #nodeStates: readonly NodeFaultState[];
  readonly #clientsDone = new AbortController();
  readonly #seed: number;
  readonly #nowMs: () => number;
  readonly #sequencer: Sequencer;
  readonly #triggers: Triggers;
  /** The number of faults that have started and not yet begun to heal. */
  #activeCount = 0;
  /** Called with the scenario index of a node whose data was erased. */
  onWipe: (index: number) => void = () => undefined;
  readonly #ineffective: IneffectiveFault[] = [];
  /** The disk faults that found the node's data directory empty, keyed by fault index. */
  readonly #emptyFolders = new Map<number, RunningNode>();
  readonly #leaders = new SeenLeaders((leader) => (leader + 1) % this.#cluster.nodes.length);

  constructor(
    cluster: Cluster,
    seed: number,
    nowMs: () => number,
    sequencer: Sequencer,
    triggers: Triggers,
  ) {
    this.#triggers = triggers;
    this.#sequencer = sequencer;
    this.#seed = seed;
    this.#cluster = cluster;
    this.#nowMs = nowMs;
    this.#nodeStates = cluster.nodes.map(
      (_, index) => new NodeFaultState(cluster, cluster.nodeAt(index), () => this.#activeCount > 0),
    );
    // Each fault adds a listener, so disable the listener limit.
    setMaxListeners(0, this.#clientsDone.signal);
  }

  /**
   * Lists the faults that had no effect. Call this after the run, because a disk fault is listed
   * only if the node's data directory is still empty then.
   */
  ineffective(): IneffectiveFault[] {
    const unused = [...this.#emptyFolders].filter(([, node]) => !hasFiles(node.dir));
    return [...this.#ineffective, ...unused.map(([fault]) => ({ fault, reason: NO_EFFECT.disk }))];
  }

  /**
   * Injects all faults on schedule. Resolves when every fault has ended and the nodes have
   * recovered.
   */
  async injectAll(faults: readonly SupportedFault[]): Promise<void> {
    await Promise.all(faults.map((fault, index) => this.#inject(fault, index)));
  }

  /**
   * Signals that the clients have finished. Active faults keep their scheduled end, up to a few
   * seconds from now, so that their effect does not depend on how long the clients ran. Pending
   * crashes are injected immediately, because acknowledged operations must survive those too.
   */
  windDown(): void {
    this.#triggers.close();
    this.#clientsDone.abort();
  }

  async #inject(fault: SupportedFault, index: number): Promise<void> {
    const { kind, after, atMs, forMs } = fault;
    if (after !== undefined && !(await this.#untilTriggered(after))) return;
    // The times of a triggered fault are relative, so it takes no part in the recorded order.
    const sequencer = after === undefined ? this.#sequencer : null;
    await this.#wait(atMs);
    await sequencer?.waitForEarlier(atMs);
    const isTooLate = this.#clientsDone.signal.aborted && !CRASH_KINDS.includes(kind);
    const end = isTooLate ? null : await this.#recordError(this.#beginPeriod(fault, index));
    sequencer?.markDone(atMs);
    if (end !== null) {
      this.#activeCount++;
      await this.#wait(forMs, FAULT_GRACE_MS);
    }
    await sequencer?.waitForEarlier(atMs + forMs);
    if (end !== null) this.#activeCount--;
    const ended = end === null ? null : this.#recordError(end());
    // A restarting node may not become ready until another fault ends, so that must not wait for it.
    if (this.#activeCount === 0) await ended;
    sequencer?.markDone(atMs + forMs);
    await ended;
  }

  /** Resolves to false if the clients finish before the trigger fires. */
  #untilTriggered(trigger: Trigger): Promise<boolean> {
    return new Promise((resolve) => {
      this.#triggers.when(trigger, () => resolve(true));
      this.#clientsDone.signal.addEventListener('abort', () => resolve(false));
    });
  }

  async #recordError<T>(action: Promise<T>): Promise<T | null> {
    try {
      return await action;
    } catch (error) {
      this.firstError ??= error instanceof Error ? error.message : String(error);
      return null;
    }
  }

  /** Starts a fault and records its period. Returns a function that ends the fault. */
  async #beginPeriod(fault: SupportedFault, index: number): Promise<() => Promise<void>> {
    const target = targetOf(fault);
    const targetIndex = await this.#resolveTarget(target ?? 0);
    const end = await this.#begin(fault, index, targetIndex);
    const endPeriod = beginPeriod(
      this.periods,
      index,
      target === null ? null : targetIndex,
      this.#nowMs,
    );
    const isLeaderLost = isolatesLeader(fault, targetIndex, this.#cluster);
    const cancelFailover = isLeaderLost ? this.#cluster.scheduleFailover() : null;
    return async () => {
      const recoveries = [cancelFailover?.(), end()];
      // Wait for a restarting node even if the failover failed.
      await Promise.allSettled(recoveries);
      await Promise.all(recoveries);
      endPeriod();
    };
  }

  /** Waits for `ms`, but no longer than `graceMs` after the clients have finished. */
  async #wait(ms: number, graceMs = 0): Promise<void> {
    const { signal } = this.#clientsDone;
    const dueMs = performance.now() + ms;
    await new Promise<void>((resolve) => {
      const shortenWait = (): void => {
        clearTimeout(timer);
        timer = setTimeout(end, Math.min(dueMs - performance.now(), graceMs));
      };
      const end = (): void => {
        signal.removeEventListener('abort', shortenWait);
        resolve();
      };
      let timer = setTimeout(end, signal.aborted ? Math.min(ms, graceMs) : ms);
      signal.addEventListener('abort', shortenWait);
    });
  }

  async #resolveTarget(target: Target): Promise<number> {
    const size = this.#cluster.nodes.length;
    if (typeof target === 'number') return resolveTarget(target, size, this.#leaders);
    // Another fault may prevent an election, so do not wait long for one.
    const leader = await (this.#activeCount === 0
      ? this.#cluster.leader()
      : this.#cluster.leader(LEADER_DURING_FAULT_MS).catch(() => this.#leaders.leader()));
    this.#leaders.see(leader);
    return resolveTarget(target, size, this.#leaders);
  }

  /** Applies a fault and returns a function that heals it. */
  async #begin(
    fault: SupportedFault,
    index: number,
    targetIndex: number,
  ): Promise<() => Promise<void> | void> {
    const { network, nodes } = this.#cluster;
    const state = this.#nodeStates[targetIndex] as NodeFaultState;
    const node = this.#cluster.nodeAt(targetIndex);
    const reportNoEffect = (reason: string): void =>
      void this.#ineffective.push({ fault: index, reason });
    const heal = (): Promise<void> | void => {
      if (!network.sawTraffic(index)) reportNoEffect(NO_EFFECT.network);
      return network.heal(index);
    };
    if (DISK_FAULTS.includes(fault.kind) && !hasFiles(node.dir))
      this.#emptyFolders.set(index, node);
    switch (fault.kind) {
      case 'crash':
        await state.crash(() => undefined);
        return () => state.restart();
      case 'wipe':
        await state.crash(() => wipe(node.dir));
        this.onWipe(targetIndex);
        return () => state.restart();
      case 'tear': {
        const { id } = node.address;
        // The seed does not depend on the fault's index, so the data loss stays equally severe
        // while the scenario is shrunk.
        await state.crash(() => this.#cluster.disks?.cutPower?.(id, this.#seed));
        return () => state.restart();
      }
      case 'pause':
        await state.pause();
        if (node.hasForeignServer) reportNoEffect(NO_EFFECT.signal);
        return () => state.resume();
      case 'disk-full':
        await state.fillDisk();
        return async () => {
          if ((await this.#cluster.disks?.wasFullNoticed?.(node.address.id)) === false) {
            reportNoEffect(NO_EFFECT.full);
          }
          await state.freeDisk();
        };
      case 'clock': {
        const restore = node.clock?.injectFault(fault);
        return async () => {
          if (restore?.() === true) return;
          // If the server loaded libfaketime but never read the skewed clock, the fault still
          // counts as injected.
          const pids = node.program.tree?.scan() ?? [];
          if (await bypassesFaketime(pids, node.address.port)) reportNoEffect(NO_EFFECT.clock);
        };
      }
      case 'partition':
        await network.partition(index, {
          isCut: createPartitionFilter(fault.shape, targetIndex, nodes.length),
          resetsConnections:
            (fault.connections ?? defaultConnectionMode(this.#seed, index)) === 'reset',
        });
        return heal;
      case 'drop':
      case 'delay':
        await network.degrade(index, fault, targetIndex, this.#seed);
        return heal;
    }
  }
}
