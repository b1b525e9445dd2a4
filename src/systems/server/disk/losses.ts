// Describes the losses of a power cut. It names only a few files, so those that the program has
// looked for since then come first.

import { joinWithAnd } from '../../../lab/faults/describe.ts';

export interface UndoneChange {
  readonly noun: 'creation' | 'removal' | 'rename' | 'exchange' | 'truncation';
  readonly paths: readonly string[];
}

export interface LossReport {
  /** A clause for each kind of loss, which names the missing sync. */
  readonly losses: string[];
  readonly lostFiles: string[];
}

/** A clause names this many changes or files. */
const NAMED_MAX = 2;

function listOf(names: readonly string[]): string {
  const more = names.length > NAMED_MAX ? [`${String(names.length - NAMED_MAX)} more`] : [];
  return joinWithAnd([...names.slice(0, NAMED_MAX), ...more]);
}

/** Recognizes the log by its name and its neighbors. RocksDB and Pebble also have an OPTIONS file. */
function isLevelDbLog(path: string, paths: readonly string[]): boolean {
  const [, directory] = /^(.*\/)\d{6,}\.log$/.exec(path) ?? [];
  const has = (name: string): boolean =>
    directory !== undefined && paths.some((other) => other.startsWith(directory + name));
  return has('CURRENT') && has('LOCK') && !has('OPTIONS-');
}

const describeChange = ({ noun, paths }: UndoneChange): string =>
  `the ${noun} of ${paths.join(noun === 'rename' ? ' to ' : ' and ')}`;

export class Losses {
  readonly #undone: readonly UndoneChange[];
  readonly #damaged: readonly string[];
  readonly #logs: ReadonlySet<string>;
  readonly #paths: readonly string[];
  readonly #names: ReadonlySet<string | undefined>;
  /** For each path, the number of its latest lookup. */
  readonly #lookups = new Map<string, number>();
  #lookupCount = 0;

  /** `damaged` has the files that lost writes, and `remaining` all files on the disk. */
  constructor(
    undone: readonly UndoneChange[],
    damaged: readonly string[],
    remaining: readonly string[],
  ) {
    this.#undone = undone;
    this.#damaged = damaged;
    this.#logs = new Set(damaged.filter((path) => isLevelDbLog(path, remaining)));
    this.#paths = [...new Set([...damaged, ...undone.flatMap(({ paths }) => paths)])];
    this.#names = new Set(this.#paths.map((path) => path.split('/').at(-1)));
  }

  hasName(name: string): boolean {
    return this.#names.has(name);
  }

  noteLookup(path: string): void {
    this.#lookups.set(path, ++this.#lookupCount);
  }

  /** A program that fails to start has looked last at the file that stopped it. */
  #latestFirst<T>(items: readonly T[], pathsOf: (item: T) => readonly string[]): T[] {
    const rankOf = (item: T): number =>
      Math.max(...pathsOf(item).map((path) => this.#lookups.get(path) ?? 0));
    return items.toSorted((left, right) => rankOf(right) - rankOf(left));
  }

  describe(): LossReport {
    const changes = this.#latestFirst(this.#undone, ({ paths }) => paths).map(describeChange);
    const damaged = this.#latestFirst(this.#damaged, (path) => [path]);
    const logs = damaged.filter((path) => this.#logs.has(path));
    const others = damaged.filter((path) => !this.#logs.has(path));
    const losses = [
      changes.length > 0 &&
        `it undoes ${listOf([...new Set(changes)])}, because no fsync of the directory had followed`,
      others.length > 0 &&
        `it loses writes to ${listOf(others)}, because no fsync of the file had followed`,
      logs.length > 0 &&
        `it loses writes to ${listOf(logs)}, because no LevelDB write with \`sync: true\` had followed`,
    ].filter((clause) => clause !== false);
    return { losses, lostFiles: this.#latestFirst(this.#paths, (path) => [path]) };
  }
}
