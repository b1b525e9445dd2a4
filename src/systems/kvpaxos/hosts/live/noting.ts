// When a replica counts a change of its folder, and writes down what is chosen. While records are written it does
// so once a second: a copy of the folder is soon an old one. Called by the replica server.

import { IN_FLIGHT_UNITS, weightOf } from '../../protocol/limits.ts';
import type { Chosen } from '../../protocol/record.ts';
import type { Replica } from '../../replica/replica.ts';
import type { DiskWrite } from '../../storage/disk.ts';
import { Decisions } from './decisions.ts';

const NOTE_EVERY_MS = 1000;

/** Decisions of commands that weigh this much are noted at once: all that is not must be told in elections. */
const NOTE_EVERY_UNITS = IN_FLIGHT_UNITS / 2;

export class Noting {
  readonly #decisions: Decisions;
  readonly #write: (chosen: Chosen | null) => Promise<void>;
  #timer: NodeJS.Timeout | undefined;
  #noted: Chosen | null = null;
  /** Whether anything was written since the last change of the folder was counted, and what it weighs. */
  #hasWritten = false;
  #unitsWritten = 0;

  constructor(replica: Replica, write: (chosen: Chosen | null) => Promise<void>) {
    this.#decisions = new Decisions(replica);
    this.#write = write;
  }

  start(): void {
    this.#decisions.certain();
    this.#timer = setInterval(() => {
      // What was written last is certain only afterwards.
      const isNews = this.#noted?.upTo !== this.#decisions.certain()?.upTo;
      if (this.#hasWritten || isNews) void this.#note();
    }, NOTE_EVERY_MS);
  }

  onWrite(write: DiskWrite): void {
    this.#hasWritten = true;
    if (write.kind === 'persist') this.#unitsWritten += weightOf(write.records);
  }

  onDurable(): void {
    this.#decisions.certain();
    if (this.#unitsWritten >= NOTE_EVERY_UNITS) void this.#note();
  }

  async end(): Promise<void> {
    clearInterval(this.#timer);
    if (this.#hasWritten) await this.#note();
  }

  async #note(): Promise<void> {
    this.#hasWritten = false;
    this.#unitsWritten = 0;
    this.#noted = this.#decisions.certain();
    await this.#write(this.#noted);
  }
}
