// The state that a Raft node must keep across a crash: its term, its vote, its log and a snapshot.
// A change is durable only after `save`. Snapshots keep the log short, so `save` rewrites one file.

import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

export class Storage {
  /** The highest term that this node has seen. It never falls. */
  term = 0;
  /** The candidate that has this node's vote in `term`. Only a new term resets it. */
  votedFor = null;
  /** The state machine's data after the entry with this index and term, which is committed. */
  snapshot = { index: 0, term: 0, data: {} };
  /** The entries `{ term, command }` that follow the snapshot. Their terms never fall. */
  entries = [];

  #file;
  #directory;

  constructor(directory) {
    this.#file = `${directory}/raft.json`;
    this.#directory = openSync(directory);
    // The previous process may have crashed between its rename and its sync.
    fsyncSync(this.#directory);
    if (existsSync(this.#file)) Object.assign(this, JSON.parse(readFileSync(this.#file, 'utf8')));
  }

  /** An error must end the process, because its memory is then ahead of its disk. */
  save() {
    const { term, votedFor, snapshot, entries } = this;
    const text = JSON.stringify({ term, votedFor, snapshot, entries });
    writeFileSync(`${this.#file}.new`, text, { flush: true });
    renameSync(`${this.#file}.new`, this.#file);
    fsyncSync(this.#directory); // Without this, a power loss can undo the rename.
  }

  get lastIndex() {
    return this.snapshot.index + this.entries.length;
  }

  get lastTerm() {
    return this.termAt(this.lastIndex);
  }

  /** The first entry of a new log has index 1. */
  entryAt(index) {
    return this.entries[index - this.snapshot.index - 1];
  }

  /** Returns undefined for an index before the snapshot or after the log. */
  termAt(index) {
    return index === this.snapshot.index ? this.snapshot.term : this.entryAt(index)?.term;
  }

  entriesAfter(index) {
    return this.entries.slice(index - this.snapshot.index);
  }

  /**
   * Places entries after `prevIndex`, and returns whether the log changed. Only a conflict truncates
   * the log, because a delayed message must not remove entries that a later one added (§5.3).
   */
  merge(prevIndex, entries) {
    const firstNew = entries.findIndex(({ term }, i) => this.termAt(prevIndex + 1 + i) !== term);
    if (firstNew < 0) return false;
    this.entries.length = prevIndex + firstNew - this.snapshot.index;
    this.entries.push(...entries.slice(firstNew));
    return true;
  }

  /** Keeps the entries after a newer snapshot only if the log agrees with that snapshot (§7). */
  compact(snapshot) {
    const agrees = this.termAt(snapshot.index) === snapshot.term;
    this.entries = agrees ? this.entriesAfter(snapshot.index) : [];
    this.snapshot = snapshot;
  }
}
