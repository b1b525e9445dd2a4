// Tracks the descendants of this process and their CPU time. It needs Linux.

import { readdirSync, readFileSync } from 'node:fs';

const TICKS_PER_SECOND = 100;

interface Stat {
  /** Includes the start time, because Linux reuses process IDs. */
  readonly key: string;
  readonly pid: number;
  readonly parent: number;
  readonly isZombie: boolean;
  readonly ownTicks: number;
  readonly reapedTicks: number;
}

function readStat(pid: string): Stat[] {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/.*\) /s, '').split(' ');
    const at = (index: number): number => Number(fields[index]);
    const ticks = { ownTicks: at(11) + at(12), reapedTicks: at(13) + at(14) };
    const isZombie = fields[0] === 'Z';
    return [{ key: `${pid}/${at(19)}`, pid: Number(pid), parent: at(1), isZombie, ...ticks }];
  } catch {
    return []; // The process has just exited.
  }
}

interface Entry {
  stat: Stat;
  exists: boolean;
  /** An orphan stays with its first parent. */
  readonly children: Entry[];
}

/** The kernel's total omits orphans, and samples omit short processes, so the larger one counts. */
function ticksBelow({ stat, children }: Entry): number {
  const sum = (exists: boolean): number =>
    children
      .filter((child) => child.exists === exists)
      .reduce((ticks, child) => ticks + child.stat.ownTicks + ticksBelow(child), 0);
  return sum(true) + Math.max(stat.reapedTicks, sum(false));
}

const flatten = (entry: Entry): Entry[] => [entry, ...entry.children.flatMap(flatten)];

export class Descendants {
  readonly #root: Entry = {
    stat: readStat(`${process.pid}`)[0] as Stat,
    exists: true,
    children: [],
  };
  readonly #startTicks = ticksBelow(this.#scan());

  #scan(): Entry {
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
    const unknown = new Map(pids.flatMap(readStat).map((stat) => [stat.key, stat]));
    const entries = flatten(this.#root);
    for (const entry of entries) {
      entry.stat = unknown.get(entry.stat.key) ?? entry.stat;
      entry.exists = unknown.delete(entry.stat.key);
    }
    for (const parent of entries) {
      for (const stat of parent.exists ? unknown.values() : []) {
        if (stat.parent !== parent.stat.pid) continue;
        const child = { stat, exists: true, children: [] };
        parent.children.push(child);
        entries.push(child);
      }
    }
    return this.#root;
  }

  /** Returns the CPU time since construction. Call it regularly, so that it sees each process. */
  cpuSeconds(): number {
    return (ticksBelow(this.#scan()) - this.#startTicks) / TICKS_PER_SECOND;
  }

  /** Returns the IDs of the processes that remain of one child and its descendants. */
  remainsOf(child: number | undefined): number[] {
    return this.#scan()
      .children.filter(({ stat }) => stat.pid === child)
      .flatMap(flatten)
      .flatMap(({ stat, exists }) => (exists && !stat.isZombie ? stat.pid : []));
  }
}
