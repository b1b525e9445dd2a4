// A node's snapshot and entries, with the configuration and the state that follow from them.
// Changes take effect in memory at once, and reach the disk in the background.

import type { Result } from './machine.ts';
import { Machine } from './machine.ts';
import type { Config, Entry, Snapshot } from './messages.ts';
import type { Wal } from './wal.ts';

const SNAPSHOT_EVERY = 16;

export class Log {
  snapshot: Snapshot;
  machine: Machine;
  /** A configuration takes effect as soon as it is in the log. */
  config: Config;
  commit: number;
  /** The last index that is synced. */
  durable: number;
  #entries: Entry[] = [];
  /** Counts the truncations, which outdate the writes in progress. */
  #epoch = 0;
  readonly #wal: Wal;
  readonly #onDurable: () => void;

  constructor(wal: Wal, voters: readonly number[], onDurable: () => void) {
    this.#wal = wal;
    this.#onDurable = onDurable;
    this.snapshot = { index: 0, term: 0, config: { index: 0, voters, learners: [] }, state: '{}' };
    for (const record of wal.records) {
      if ('state' in record) this.snapshot = record;
      else this.#entries.splice(this.#positionOf(record.index), Infinity, record);
    }
    this.machine = new Machine(this.snapshot.state);
    this.commit = this.snapshot.index;
    this.durable = this.last;
    this.config = this.configAt(this.last);
  }

  get last(): number {
    return this.snapshot.index + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.snapshot.term;
  }

  get isConfigCommitted(): boolean {
    return this.config.index <= this.commit;
  }

  termAt(index: number): number | undefined {
    if (index === this.snapshot.index) return this.snapshot.term;
    return this.#entries[this.#positionOf(index)]?.term;
  }

  configAt(index: number): Config {
    const change = this.#entries.findLast((entry) => entry.config && entry.index <= index);
    return change?.config ?? this.snapshot.config;
  }

  entriesAfter(index: number, countMax = Infinity): Entry[] {
    const start = this.#positionOf(index + 1);
    return this.#entries.slice(start, start + countMax);
  }

  /** Adds an entry of this node as the leader. */
  appendOwn(entry: Entry): void {
    this.#entries.push(entry);
    if (entry.config) this.config = entry.config;
    this.#persist([entry]);
  }

  /** Adds a leader's entries, in place of all those from the index `from` on. */
  replaceFrom(from: number, entries: readonly Entry[]): void {
    if (from <= this.last) this.#truncate(from);
    this.#entries.push(...entries);
    this.#refreshConfig();
    this.#persist(entries);
  }

  /** Commits and applies one more entry. */
  applyNext(): Result {
    this.commit++;
    return this.machine.apply(this.#entries[this.#positionOf(this.commit)] as Entry);
  }

  compactIfDue(): void {
    const index = this.commit;
    if (index - this.snapshot.index < SNAPSHOT_EVERY) return;
    const term = this.termAt(index) as number;
    const config = this.configAt(index);
    this.#entries = this.entriesAfter(index);
    this.snapshot = { index, term, config, state: JSON.stringify(this.machine) };
    this.#persistAll();
  }

  install(snapshot: Snapshot): void {
    if (this.termAt(snapshot.index) === snapshot.term) {
      this.#entries = this.entriesAfter(snapshot.index);
    } else {
      this.#entries = [];
      this.#epoch++;
      this.durable = Math.min(this.durable, this.commit);
    }
    this.snapshot = snapshot;
    this.commit = snapshot.index;
    this.machine = new Machine(snapshot.state);
    this.#refreshConfig();
    this.#persistAll();
  }

  #positionOf(index: number): number {
    return index - this.snapshot.index - 1;
  }

  #truncate(from: number): void {
    if (from <= this.commit)
      throw new Error(`entry ${from} conflicts, but ${this.commit} is committed`);
    console.log(`truncates its log from ${from}`);
    this.#entries.length = this.#positionOf(from);
    this.#epoch++;
    this.durable = Math.min(this.durable, from - 1);
  }

  #refreshConfig(): void {
    const latest = this.configAt(this.last);
    this.config = latest;
  }

  #persistAll(): void {
    this.#persist([this.snapshot, ...this.#entries], true);
  }

  #persist(records: readonly (Entry | Snapshot)[], startsFile = false): void {
    const epoch = this.#epoch;
    const { last } = this;
    this.#wal.write(records, startsFile, () => {
      if (epoch !== this.#epoch) return;
      this.durable = last;
      this.#onDurable();
    });
  }
}
