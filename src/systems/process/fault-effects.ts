// Applies each kind of fault to the nodes, disks and network of a cluster.

import type { Fault } from '../../lab/faults/fault.ts';
import { createPartitionFilter, defaultConnectionMode } from '../../lab/faults/partition-filter.ts';
import type { IneffectiveFault } from '../../lab/run/outcome.ts';
import { ClientLink } from './client-link.ts';
import type { Cluster } from './cluster.ts';
import { hasFiles, wipe } from './data-directory.ts';
import type { NodeAddress, ProcessFault } from './definition.ts';
import { bypassesFaketime } from './faketime.ts';
import { NodeFaultState, NO_EFFECT } from './node-faults.ts';
import type { RunningNode } from './platform.ts';

export type SupportedFault = Extract<Fault, { readonly kind: ProcessFault }>;

/** Ends a fault. It may return false to say that the fault never affected anything. */
export type Heal = () => Promise<void> | void | boolean;

const DISK_FAULTS: readonly ProcessFault[] = ['wipe', 'tear', 'disk-full', 'io-error'];

/** Returns whether a fault leaves connections half open. */
export const isSilent = (fault: Fault): boolean =>
  fault.kind === 'silent-crash' ||
  fault.kind === 'power-loss' ||
  (fault.kind === 'tear' && fault.silent === true);

/**
 * Has an effect only for a power loss. The seed does not depend on the fault's index, so the loss stays
 * equally severe while the scenario is shrunk.
 */
export const loseUnsyncedWrites = (
  { disks }: Cluster,
  fault: Fault,
  id: number,
  seed: number,
): Promise<void> | void =>
  fault.kind === 'tear' || fault.kind === 'power-loss'
    ? disks?.cutPower?.(id, fault.seed ?? seed, {
        isPortable: fault.seed !== undefined,
        keepsEntries: fault.kind === 'power-loss',
        lost: fault.lost,
      })
    : undefined;

export class FaultEffects {
  /** Called with the scenario index of a node whose data was erased. */
  onWipe: (index: number) => void = () => undefined;
  readonly #ineffective: IneffectiveFault[] = [];
  /** The disk faults that found the node's data directory empty, keyed by fault index. */
  readonly #emptyFolders = new Map<number, RunningNode>();
  /** One promise for each active idle period, which resolves at its end. */
  readonly idlePeriods = new Set<Promise<void>>();
  readonly #cluster: Cluster;
  readonly #seed: number;
  readonly #nodeStates: readonly NodeFaultState[];
  /** Resolves when the node of the last graceful restart is ready again. */
  #lastRestart: Promise<unknown> = Promise.resolve();

  constructor(cluster: Cluster, seed: number, hasActiveFaults: () => boolean) {
    [this.#cluster, this.#seed] = [cluster, seed];
    this.#nodeStates = cluster.nodes.map(
      (_, index) => new NodeFaultState(cluster, cluster.nodeAt(index), hasActiveFaults),
    );
  }

  /**
   * Lists the faults that had no effect. Call this after the run, because a disk fault is listed
   * only if the node's data directory is still empty then.
   */
  ineffective(): IneffectiveFault[] {
    const unused = [...this.#emptyFolders].filter(([, node]) => !hasFiles(node.dir));
    return [...this.#ineffective, ...unused.map(([fault]) => ({ fault, reason: NO_EFFECT.disk }))];
  }

  /** Applies a fault and returns a function that heals it. */
  async begin(fault: SupportedFault, index: number, targetIndex: number): Promise<Heal> {
    const state = this.#nodeStates[targetIndex] as NodeFaultState;
    const node = this.#cluster.nodeAt(targetIndex);
    const reportNoEffect = (reason: string): void =>
      void this.#ineffective.push({ fault: index, reason });
    if (DISK_FAULTS.includes(fault.kind) && !hasFiles(node.dir))
      this.#emptyFolders.set(index, node);
    switch (fault.kind) {
      case 'crash':
      case 'silent-crash':
      case 'power-loss':
      case 'tear':
        return this.#crash(fault, index, node.address.id, state);
      case 'wipe':
        await state.crash(() => wipe(node.dir));
        this.onWipe(targetIndex);
        return () => state.restart();
      case 'restart':
        return this.#restart(state);
      case 'idle': {
        let end = (): void => undefined;
        const period = new Promise<void>((resolve) => (end = resolve));
        this.idlePeriods.add(period);
        return () => {
          this.idlePeriods.delete(period);
          end();
        };
      }
      case 'io-error':
        await state.breakDisk(fault.call);
        return () => state.repairDisk();
      case 'pause':
        await state.pause();
        if (node.hasForeignServer) reportNoEffect(NO_EFFECT.signal);
        return () => state.resume();
      case 'disk-full':
        await state.breakDisk();
        return async () => {
          if ((await this.#cluster.disks?.wasFullNoticed?.(node.address.id)) === false) {
            reportNoEffect(NO_EFFECT.full);
          }
          await state.repairDisk();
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
      case 'drop':
      case 'delay':
      case 'client-link':
      case 'slow-reader':
        return this.#disturbNetwork(fault, index, targetIndex);
    }
  }

  async #crash(fault: Fault, index: number, id: number, state: NodeFaultState): Promise<Heal> {
    const { network } = this.#cluster;
    if (isSilent(fault)) await network.silence(index, id);
    await state.crash(() => loseUnsyncedWrites(this.#cluster, fault, id, this.#seed));
    return async () => {
      if (isSilent(fault)) await network.heal(index);
      await state.restart();
    };
  }

  /** As in a rolling restart, a node stops only when the previous one is ready again. */
  #restart(state: NodeFaultState): Heal {
    const previous = this.#lastRestart;
    let onReady = (): void => undefined;
    this.#lastRestart = new Promise<void>((resolve) => (onReady = resolve));
    // Clients keep sending requests while the node shuts down, so the fault has begun before that ends.
    const stopped = previous.then(() => state.terminate());
    stopped.catch(() => undefined);
    return () => stopped.then(() => state.restart()).finally(onReady);
  }

  #stopReading(index: number, address: NodeAddress): Heal | Promise<Heal> {
    const { network, nodes } = this.#cluster;
    const held = network.stopReading(index, address.id);
    if (held === undefined) return () => network.heal(index);
    return held.then((peers) => {
      const link = new ClientLink({ direction: 'in', connections: 'hold' }, address, false);
      const ends = [
        network.disturbClients(link),
        ...nodes.map(({ calls }) => calls.blockWrites?.(peers)),
      ];
      return () => {
        for (const end of ends) end?.();
        return network.heal(index);
      };
    });
  }

  async #disturbNetwork(
    fault: Extract<Fault, { kind: 'partition' | 'drop' | 'delay' | 'client-link' | 'slow-reader' }>,
    index: number,
    targetIndex: number,
  ): Promise<Heal> {
    const { network, nodes } = this.#cluster;
    const { address, role } = this.#cluster.nodeAt(targetIndex);
    const heal = (): Promise<void> | void => {
      if (!network.sawTraffic(index))
        this.#ineffective.push({ fault: index, reason: NO_EFFECT.network });
      return network.heal(index);
    };
    switch (fault.kind) {
      case 'client-link': {
        const link = new ClientLink(fault, address, role !== null);
        const end = network.disturbClients(link);
        return () => {
          end();
          return link.affected.size > 0;
        };
      }
      case 'slow-reader':
        return this.#stopReading(index, address);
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
