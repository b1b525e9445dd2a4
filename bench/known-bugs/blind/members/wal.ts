// An append-only file with group commit. Its first record may be a snapshot, and an entry replaces all
// earlier entries from its index on. The term and the vote have their own file.

import { createHash } from 'node:crypto';
import fs from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { open, rename } from 'node:fs/promises';
import type { Entry, Snapshot, Vote } from './messages.ts';

type LogRecord = Entry | Snapshot;

const CHECKSUM_LENGTH = 8;

const checksumOf = (text: string): string =>
  createHash('md5').update(text).digest('hex').slice(0, CHECKSUM_LENGTH);

function encode(records: readonly object[]): string {
  const texts = records.map((record) => JSON.stringify(record));
  return texts.map((text) => `${checksumOf(text)} ${text}\n`).join('');
}

/** Reads the valid records, cuts off a torn tail, and makes the rest durable. */
function recover<T>(path: string): { fd: number; records: T[] } {
  const fd = fs.openSync(path, 'a+');
  const records: T[] = [];
  let size = 0;
  for (const line of fs.readFileSync(path, 'latin1').split('\n').slice(0, -1)) {
    const text = line.slice(CHECKSUM_LENGTH + 1);
    if (line.slice(0, CHECKSUM_LENGTH) !== checksumOf(text)) break;
    records.push(JSON.parse(text) as T);
    size += line.length + 1;
  }
  fs.ftruncateSync(fd, size);
  fs.fsyncSync(fd);
  return { fd, records };
}

interface Files {
  readonly dir: string;
  readonly folder: FileHandle;
  readonly voteFd: number;
  log: FileHandle;
}

interface Job {
  readonly text: string;
  readonly startsFile: boolean;
  readonly onDurable: () => void;
}

export class Wal {
  /** The contents of the files at startup. */
  readonly vote: Vote;
  readonly records: readonly LogRecord[];
  readonly #files: Files;
  readonly #queue: Job[] = [];
  #isDraining = false;

  private constructor(files: Files, vote: Vote, records: readonly LogRecord[]) {
    this.#files = files;
    this.vote = vote;
    this.records = records;
  }

  static async open(dir: string): Promise<Wal> {
    const votes = recover<Vote>(`${dir}/vote`);
    const { fd, records } = recover<LogRecord>(`${dir}/wal`);
    fs.closeSync(fd);
    const folder = await open(dir, 'r');
    await folder.sync();
    const log = await open(`${dir}/wal`, 'a');
    const vote = votes.records.at(-1) ?? { term: 0, votedFor: null };
    return new Wal({ dir, folder, voteFd: votes.fd, log }, vote, records);
  }

  saveVote(vote: Vote): void {
    fs.writeSync(this.#files.voteFd, encode([vote]));
    fs.fdatasyncSync(this.#files.voteFd);
  }

  /** Queues records. Of the writes that share a sync, only the last one gets its `onDurable` call. */
  write(records: readonly LogRecord[], startsFile: boolean, onDurable: () => void): void {
    this.#queue.push({ text: encode(records), startsFile, onDurable });
    if (!this.#isDraining) void this.#drain();
  }

  async #drain(): Promise<void> {
    const files = this.#files;
    this.#isDraining = true;
    while (this.#queue.length > 0) {
      const batch = this.#queue.splice(0);
      const start = batch.findLastIndex((job) => job.startsFile);
      const isNewFile = start >= 0;
      const jobs = isNewFile ? batch.slice(start) : batch;
      const file = isNewFile ? await open(`${files.dir}/wal.new`, 'w') : files.log;
      await file.write(jobs.map((job) => job.text).join(''));
      await file.datasync();
      if (isNewFile) {
        await rename(`${files.dir}/wal.new`, `${files.dir}/wal`);
        await files.folder.sync();
        await files.log.close();
        files.log = file;
      }
      batch.at(-1)?.onDurable();
    }
    this.#isDraining = false;
  }
}
