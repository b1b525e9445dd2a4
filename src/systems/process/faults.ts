// Carries the faults of a scenario out on running processes. Times are real milliseconds from the start
// of the run.

import { setMaxListeners } from 'node:events';
import { saltedUnit } from '../../base/hash.ts';
import type { Fault, FaultKind, Target } from '../../lab/faults/fault.ts';
import { CRASH_KINDS, targetOf } from '../../lab/faults/fault.ts';
import { separates } from '../../lab/faults/separates.ts';
import type { FaultPeriod, IneffectiveFault } from '../../lab/run/outcome.ts';
import { HostError } from '../../lab/run/system.ts';
import type { Cluster, RunningNode } from './cluster.ts';
import type { ProcessFault } from './definition.ts';
import { PROCESS_FAULTS } from './definition.ts';
import { bypassesFaketime } from './faketime.ts';
import { hasFiles, wipe } from './folder.ts';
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

const DISK_FAULTS: readonly ProcessFault[] = ['wipe', 'tear', 'disk-full'];

/** Whether a fault keeps the node that led at first from most of its cluster. */
function takesLeader(fault: Inflicted, hit: number, size: number): boolean {
  if (fault.kind !== 'partition')
    return hit === 0 && [...CRASH_KINDS, 'pause'].includes(fault.kind);
  const isCut = separates(fault.shape, hit, size);
  const others = Array.from({ length: size - 1 }, (_, nth) => nth + 1);
  return 2 * others.filter((other) => isCut(0, other) || isCut(other, 0)).length >= size;
}

/** After the last question a fault lasts no longer than this. */
const LAST_MS = 3000;

/** The reasons why a fault can have no effect, each with its remedy. */
const NO_EFFECT = {
  signal:
    "the process on the node's port is not a descendant of `command`; start the server directly, not through Docker or a service manager",
  disk: "the node's folder is empty; store its data in {dir}, or leave this fault out",
  full: 'the node needed no new space in {dir} while its disk was full; run more cases, write larger values, or leave this fault out',
  clock:
    'the server has not loaded libfaketime; pass the environment on to it, or leave this fault out',
  network:
    'no traffic between nodes passed through the lab; give each node the peer addresses from `nodes` in `command`, or leave this fault out',
} as const;

/** What several faults at once do to one node. */
class Sufferer {
  readonly #cluster: Cluster;
  readonly #node: RunningNode;
  #crashes = 0;
  #pauses = 0;
  #fulls = 0;
  /** Pauses and resumptions, in order. They do not wait for a restart. */
  #signals: Promise<void> = Promise.resolve();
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
      const { address } = this.#node;
      if (await this.#cluster.links.accepts(address.id)) {
        throw new Error(
          `node ${String(address.id)} still accepts connections after it was killed: ${NO_EFFECT.signal}`,
        );
      }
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
      // A program that exited by itself may have left processes that are still dying.
      await program.kill();
      this.#cluster.launch(this.#node);
      await this.#cluster.untilReady(this.#node);
      if (this.#pauses > 0) await this.#applyPauses();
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
    const { address, program } = this.#node;
    await this.#cluster.disks?.free(address.id);
    // A program that is exiting because of the full disk closes its port before the lab learns of the exit.
    await this.#inTurn(async () => {
      if (this.#pauses === 0 && !(await this.#cluster.links.accepts(address.id)))
        await program.kill();
    });
    program.mayEnd = this.#fulls > 0;
    await this.#start();
  }

  pause(): Promise<void> {
    this.#pauses++;
    return this.#applyPauses();
  }

  resume(): Promise<void> {
    this.#pauses--;
    return this.#applyPauses();
  }

  #applyPauses(): Promise<void> {
    const { program } = this.#node;
    this.#signals = this.#signals.then(() =>
      this.#pauses > 0 ? program.pause() : program.resume(),
    );
    return this.#signals;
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
  readonly #ineffective: IneffectiveFault[] = [];
  /** The disk faults that found the node's folder empty, by index. */
  readonly #emptyFolders = new Map<number, RunningNode>();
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

  /** Lists the faults that had no effect. Call it after the run: a node may create its first file late. */
  ineffective(): IneffectiveFault[] {
    const unused = [...this.#emptyFolders].filter(([, node]) => !hasFiles(node.dir));
    return [...this.#ineffective, ...unused.map(([fault]) => ({ fault, reason: NO_EFFECT.disk }))];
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
      const isTooLate = this.#over.signal.aborted && !CRASH_KINDS.includes(kind);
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
    const node = this.#cluster.nodeAt(hit);
    const reportNoEffect = (reason: string): void =>
      void this.#ineffective.push({ fault: index, reason });
    const heal = (): Promise<void> | void => {
      if (!links.sawTraffic(index)) reportNoEffect(NO_EFFECT.network);
      return links.heal(index);
    };
    if (DISK_FAULTS.includes(fault.kind) && !hasFiles(node.dir))
      this.#emptyFolders.set(index, node);
    switch (fault.kind) {
      case 'crash':
        await sufferer.crash(() => undefined);
        return () => sufferer.restart();
      case 'wipe':
        await sufferer.crash(() => wipe(node.dir));
        return () => sufferer.restart();
      case 'tear': {
        const { id } = node.address;
        // As hard in each smaller scenario that a failure is reduced to.
        await sufferer.crash(() => this.#cluster.disks?.cutPower?.(id, this.#seed));
        return () => sufferer.restart();
      }
      case 'pause':
        await sufferer.pause();
        if (node.hasForeignServer) reportNoEffect(NO_EFFECT.signal);
        return () => sufferer.resume();
      case 'disk-full':
        await sufferer.fillDisk();
        return async () => {
          if ((await this.#cluster.disks?.wasFullNoticed?.(node.address.id)) === false) {
            reportNoEffect(NO_EFFECT.full);
          }
          await sufferer.freeDisk();
        };
      case 'clock': {
        const restore = node.clock?.hurt(fault);
        return async () => {
          if (restore?.() === true) return;
          // A server that had the wrong time and did not need it has passed the test.
          const pids = node.program.tree?.scan() ?? [];
          if (await bypassesFaketime(pids, node.address.port)) reportNoEffect(NO_EFFECT.clock);
        };
      }
      case 'partition':
        // Both happen out there: packets that vanish, connections that are reset.
        await links.cut(index, {
          isCut: separates(fault.shape, hit, nodes.length),
          breaksOff: saltedUnit(this.#seed, index) < 0.5,
        });
        return heal;
      case 'drop':
      case 'delay':
        await links.hurt(index, fault, hit, this.#seed);
        return heal;
    }
  }
}
