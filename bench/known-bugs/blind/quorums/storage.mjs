// A node's directory holds the file `epochs` and the files `log.N`. Each log file starts with a
// snapshot, so recovery needs only the newest one. A disk error ends the process.

import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';

const RETAINED_LOGS = 2;
const NO_EPOCHS = { acceptedEpoch: 0, acceptedLeader: null, currentEpoch: 0 };
const EMPTY_SNAPSHOT = { epoch: 0, index: 0, data: { values: [], requestIds: [] } };

const checksum = (text) => createHash('sha256').update(text).digest('hex').slice(0, 8);

function encode(record) {
  const text = JSON.stringify(record);
  return `${checksum(text)} ${text}\n`;
}

function syncDirectory(directory) {
  const file = fs.openSync(directory, 'r');
  fs.fsyncSync(file);
  fs.closeSync(file);
}

export class Storage {
  epochs = NO_EPOCHS;
  snapshot = EMPTY_SNAPSHOT;
  /** The entries after the snapshot, each `{ epoch, index, command }`. */
  entries = [];
  durableIndex = 0;
  /** Runs after each background sync. */
  onDurable = () => {};
  #directory;
  #generation;
  #file = null;
  #runningSync = null;

  constructor(directory) {
    this.#directory = directory;
    // The previous process may have crashed before it synced a rename.
    syncDirectory(directory);
    const path = join(directory, 'epochs');
    if (fs.existsSync(path)) this.epochs = JSON.parse(fs.readFileSync(path, 'utf8'));
    this.#generation = this.#listGenerations().at(-1) ?? 0;
    if (this.#generation === 0) this.rewrite(EMPTY_SNAPSHOT, []);
    else this.#recover(join(directory, `log.${this.#generation}`));
  }

  get last() {
    const { epoch, index } = this.entries.at(-1) ?? this.snapshot;
    return { epoch, index };
  }

  entryAt(index) {
    return this.entries[index - this.snapshot.index - 1];
  }

  saveEpochs(changes) {
    this.epochs = { ...this.epochs, ...changes };
    this.#replaceFile('epochs', JSON.stringify(this.epochs));
  }

  /** Returns before the entries are durable. Appends during one sync share the next. */
  append(entries) {
    if (entries.length === 0) return;
    this.entries.push(...entries);
    fs.appendFileSync(this.#file, entries.map((entry) => encode({ entry })).join(''));
    this.#syncInBackground();
  }

  /** Removes the entries after `index`. */
  truncate(index) {
    if (index === this.last.index) return;
    this.entries.length = index - this.snapshot.index;
    fs.appendFileSync(this.#file, encode({ truncate: index }));
    this.flush();
  }

  /** Returns once the whole log is durable. */
  flush() {
    fs.fdatasyncSync(this.#file);
    this.durableIndex = this.last.index;
    if (this.#runningSync) this.#runningSync.isObsolete = true;
  }

  /** Replaces the snapshot and the log in one atomic step. */
  rewrite(snapshot, entries) {
    const name = `log.${++this.#generation}`;
    const records = [{ snapshot }, ...entries.map((entry) => ({ entry }))];
    this.#replaceFile(name, records.map(encode).join(''));
    if (this.#file !== null && this.#file !== this.#runningSync?.file) fs.closeSync(this.#file);
    this.#file = fs.openSync(join(this.#directory, name), 'a');
    this.snapshot = snapshot;
    this.entries = entries;
    this.flush();
    for (const generation of this.#listGenerations().slice(0, -RETAINED_LOGS))
      fs.unlinkSync(join(this.#directory, `log.${generation}`));
  }

  #listGenerations() {
    const names = fs.readdirSync(this.#directory).filter((name) => /^log\.\d+$/.test(name));
    return names.map((name) => Number(name.slice(4))).sort((a, b) => a - b);
  }

  #recover(path) {
    let validBytes = 0;
    for (const line of fs.readFileSync(path, 'utf8').split('\n').slice(0, -1)) {
      const text = line.slice(9);
      // A power loss can damage only records that were never synced.
      if (line.slice(0, 8) !== checksum(text)) break;
      const { snapshot, entry, truncate } = JSON.parse(text);
      if (snapshot) this.snapshot = snapshot;
      else if (entry) this.entries.push(entry);
      else this.entries.length = truncate - this.snapshot.index;
      validBytes += Buffer.byteLength(line) + 1;
    }
    this.#file = fs.openSync(path, 'a');
    fs.ftruncateSync(this.#file, validBytes);
    this.flush();
  }

  #replaceFile(name, text) {
    const temporary = join(this.#directory, 'next.tmp');
    const file = fs.openSync(temporary, 'w');
    fs.writeFileSync(file, text);
    fs.fsyncSync(file);
    fs.closeSync(file);
    fs.renameSync(temporary, join(this.#directory, name));
    syncDirectory(this.#directory);
  }

  #syncInBackground() {
    if (this.#runningSync) return;
    const sync = { file: this.#file, index: this.last.index, isObsolete: false };
    this.#runningSync = sync;
    fs.fdatasync(sync.file, (error) => {
      if (error) throw error;
      this.#runningSync = null;
      if (sync.file !== this.#file) fs.closeSync(sync.file);
      if (!sync.isObsolete) this.durableIndex = sync.index;
      if (this.durableIndex < this.last.index) this.#syncInBackground();
      this.onDurable();
    });
  }
}
