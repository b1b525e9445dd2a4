// Carries the faults of a scenario out on running processes. Times are real milliseconds from the start
// of the run.

import { setMaxListeners } from 'node:events';
import { saltedUnit } from '../../base/hash.ts';
import type { Fault, FaultKind, Target } from '../../lab/faults/fault.ts';
import { targetOf } from '../../lab/faults/fault.ts';
import { separates } from '../../lab/faults/separates.ts';
import type { FaultPeriod } from '../../lab/run/outcome.ts';
import { HostError } from '../../lab/run/system.ts';
import type { Cluster, RunningNode } from './cluster.ts';
import type { ProcessFault } from './definition.ts';
import { PROCESS_FAULTS } from './definition.ts';
import type { Turns } from './turns.ts';

type Inflicted = Extract<Fault, { readonly kind: ProcessFault }>;

const isInflicted = (fault: Fault): fault is Inflicted =>
  (PROCESS_FAULTS as readonly FaultKind[]).includes(fault.kind);

/** Throws for what cannot be inflicted on processes from outside. */
export function inflictable(faults: readonly Fault[]): readonly Inflicted[] {
  return faults.map((fault) => {
    if (!isInflicted(fault)) {
      throw new HostError('unsupported', `processes cannot be hurt by the fault ${fault.kind}`);
    }
    if (fault.after !== undefined) {
      const text = `the fault ${fault.kind} waits for an event, which nobody sees in processes`;
      throw new HostError('unsupported', text);
    }
    if (fault.kind === 'disk-full' && fault.io === true) {
      throw new HostError('unsupported', 'disks of processes can be full, but have no errors (io)');
    }
    return fault;
  });
}

/** A node's program is killed by them. */
const CRASHES: readonly ProcessFault[] = ['crash', 'wipe', 'tear'];

/** Whether a fault keeps the node that led at first from most of its cluster. */
function takesLeader(fault: Inflicted, hit: number, size: number): boolean {
  if (fault.kind !== 'partition') return hit === 0 && [...CRASHES, 'pause'].includes(fault.kind);
  const isCut = separates(fault.shape, hit, size);
  const others = Array.from({ length: size - 1 }, (_, nth) => nth + 1);
  return 2 * others.filter((other) => isCut(0, other) || isCut(other, 0)).length >= size;
}

/** After the last question a fault lasts no longer than this. */
const LAST_MS = 3000;

/** What several faults at once do to one node. */
class Sufferer {
  readonly #cluster: Cluster;
  readonly #node: RunningNode;
  #crashes = 0;
  #pauses = 0;
  #fulls = 0;
  /** Kills and starts, one after the other. */
  #life: Promise<void> = Promise.resolve();

  constructor(cluster: Cluster, node: RunningNode) {
    this.#cluster = cluster;
    this.#node = node;
  }

  #inTurn(act: () => Promise<void> | void): Promise<void> {
    const acted = this.#life.then(act);
    this.#life = acted.catch(() => undefined);
    return acted;
  }

  /** `lose`: what happens to its disk while it is down. */
  crash(lose: () => Promise<void> | void): Promise<void> {
    this.#crashes++;
    return this.#inTurn(async () => {
      await this.#node.program.kill();
      await lose();
    });
  }

  restart(): Promise<void> {
    this.#crashes--;
    return this.#start();
  }

  /** Starts the program where it does not run and nothing keeps it from that. */
  #start(): Promise<void> {
    return this.#inTurn(async () => {
      const { program } = this.#node;
      if (this.#crashes > 0 || this.#fulls > 0 || program.group !== null) return;
      this.#cluster.launch(this.#node);
      await this.#cluster.untilReady(this.#node);
      if (this.#pauses > 0) program.pause();
    });
  }

  /** A program that cannot write may end by itself. */
  async fillDisk(): Promise<void> {
    this.#fulls++;
    this.#node.program.mayEnd = true;
    await this.#cluster.disks?.fill(this.#node.address.id);
  }

  async freeDisk(): Promise<void> {
    if (--this.#fulls > 0) return;
    await this.#cluster.disks?.free(this.#node.address.id);
    this.#node.program.mayEnd = false;
    await this.#start();
  }

  pause(): void {
    this.#pauses++;
    this.#node.program.pause();
  }

  resume(): void {
    if (--this.#pauses === 0) this.#node.program.resume();
  }
}

export class Faults {
  readonly periods: FaultPeriod[] = [];
  /** Why a fault did not take place as it should, or a node did not come back; null where all is well. */
  trouble: string | null = null;
  readonly #cluster: Cluster;
  readonly #sufferers: readonly Sufferer[];
  readonly #over = new AbortController();
  readonly #seed: number;
  readonly #nowMs: () => number;
  readonly #turns: Turns;
  #leader: number | null = null;
  #oldLeader: number | null = null;

  constructor(cluster: Cluster, seed: number, nowMs: () => number, turns: Turns) {
    this.#turns = turns;
    this.#seed = seed;
    this.#cluster = cluster;
    this.#nowMs = nowMs;
    this.#sufferers = cluster.nodes.map((_, place) => new Sufferer(cluster, cluster.nodeAt(place)));
    // Every fault listens.
    setMaxListeners(0, this.#over.signal);
  }

  /** Resolves when all have been and everything is well again. */
  async inflict(faults: readonly Inflicted[]): Promise<void> {
    await Promise.all(faults.map((fault, index) => this.#inflict(fault, index)));
  }

  /**
   * Nobody asks any more. What is under way ends in its time, or a few seconds from now: what comes of it is
   * to depend on the fault, not on how long clients went on. Crashes that were to come happen now, since what a
   * client was promised has to outlive them too.
   */
  hurry(): void {
    this.#over.abort();
  }

  async #inflict(fault: Inflicted, index: number): Promise<void> {
    const { kind, atMs, forMs } = fault;
    await this.#wait(atMs);
    const end = await this.#inTurn(atMs, async () => {
      const isTooLate = this.#over.signal.aborted && !CRASHES.includes(kind);
      return isTooLate ? null : this.#beginPeriod(fault, index);
    });
    if (end !== null) await this.#wait(forMs, LAST_MS);
    await this.#inTurn(atMs + forMs, async () => end?.());
  }

  /** Null where it went wrong: its turn is over all the same. */
  async #inTurn<T>(ms: number, act: () => Promise<T>): Promise<T | null> {
    await this.#turns.until(ms);
    try {
      return await act();
    } catch (error) {
      this.trouble ??= error instanceof Error ? error.message : String(error);
      return null;
    } finally {
      this.#turns.passed(ms);
    }
  }

  /** Resolves to what ends it. */
  async #beginPeriod(fault: Inflicted, index: number): Promise<() => Promise<void>> {
    const target = targetOf(fault);
    const hit = await this.#resolve(target ?? 0);
    const end = await this.#begin(fault, index, hit);
    const period = { fault: index, fromMs: this.#nowMs(), replica: target === null ? null : hit };
    const nth = this.periods.push({ ...period, toMs: null }) - 1;
    const isLost = takesLeader(fault, hit, this.#cluster.nodes.length);
    const endAlert = isLost ? this.#cluster.alertOperator() : null;
    return async () => {
      const ended = [endAlert?.(), end()];
      // A node that is being started is waited for, whatever became of the failover.
      await Promise.allSettled(ended);
      await Promise.all(ended);
      this.periods[nth] = { ...period, toMs: this.#nowMs() };
    };
  }

  /** Resolves after so many milliseconds; at most so many after the last question. */
  async #wait(ms: number, lastMs = 0): Promise<void> {
    const { signal } = this.#over;
    const dueMs = performance.now() + ms;
    await new Promise<void>((resolve) => {
      const hurry = (): void => {
        clearTimeout(timer);
        timer = setTimeout(end, Math.min(dueMs - performance.now(), lastMs));
      };
      const end = (): void => {
        signal.removeEventListener('abort', hurry);
        resolve();
      };
      let timer = setTimeout(end, signal.aborted ? Math.min(ms, lastMs) : ms);
      signal.addEventListener('abort', hurry);
    });
  }

  async #resolve(target: Target): Promise<number> {
    const size = this.#cluster.nodes.length;
    if (typeof target === 'number') return target % size;
    const leader = await this.#cluster.leader();
    if (leader !== this.#leader) {
      this.#oldLeader = this.#leader;
      this.#leader = leader;
    }
    return target === 'leader' ? leader : (this.#oldLeader ?? (leader + 1) % size);
  }

  /** Resolves to what ends it. */
  async #begin(fault: Inflicted, index: number, hit: number): Promise<() => Promise<void> | void> {
    const { links, nodes } = this.#cluster;
    const sufferer = this.#sufferers[hit] as Sufferer;
    switch (fault.kind) {
      case 'crash':
        await sufferer.crash(() => undefined);
        return () => sufferer.restart();
      case 'wipe':
        await sufferer.crash(() => this.#cluster.wipe(this.#cluster.nodeAt(hit)));
        return () => sufferer.restart();
      case 'tear': {
        const { id } = this.#cluster.nodeAt(hit).address;
        // As hard in each smaller scenario that a failure is reduced to.
        await sufferer.crash(() => this.#cluster.disks?.cutPower?.(id, this.#seed));
        return () => sufferer.restart();
      }
      case 'pause':
        sufferer.pause();
        return () => sufferer.resume();
      case 'disk-full':
        await sufferer.fillDisk();
        return () => sufferer.freeDisk();
      case 'clock':
        return this.#cluster.nodeAt(hit).clock?.hurt(fault) ?? (() => undefined);
      case 'partition':
        // Both happen out there: packets that vanish, connections that are reset.
        await links.cut(index, {
          isCut: separates(fault.shape, hit, nodes.length),
          breaksOff: saltedUnit(this.#seed, index) < 0.5,
        });
        return () => links.heal(index);
      case 'drop':
      case 'delay':
        await links.hurt(index, fault, hit, this.#seed);
        return () => links.heal(index);
    }
  }
}
