// The file through which a simulated database server follows virtual time. It consists of records:
//
//   0      the time as a line of text, for libfaketime and the functions of `sql-clock.ts`
//   1      the time as a `struct timeval`, for PostgreSQL's preloaded library
//   pid    the `struct itimerval` of the timer that this process of PostgreSQL has set
//
// A process implements all of its timeouts with one `setitimer`, and checks them on SIGALRM
// (src/backend/utils/misc/timeout.c). The library only records the timer, and the lockstep sends the signal.

import {
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';

const RECORD_BYTES = 32;
const NO_RECORD = Buffer.alloc(RECORD_BYTES);
/** The offsets of the fields of `it_value`. */
const DELAY = { seconds: 16, micros: 24 } as const;
/** The offset of the digits after the decimal point in the line of text. */
const FRACTION = 20;

export class ClockFile {
  readonly path: string;
  /** The descriptor that must be the standard input of a server with the preloaded library. */
  readonly descriptor: number;
  readonly #time = Buffer.alloc(2 * RECORD_BYTES);
  readonly #timer = Buffer.alloc(RECORD_BYTES);
  #micros = 0;
  #seconds = NaN;

  constructor(folder: string) {
    const { O_CREAT, O_RDWR, O_NOATIME } = constants;
    this.path = join(folder, 'clock');
    // Otherwise, the first read after each write would go through the file system's journal.
    this.descriptor = openSync(this.path, O_CREAT | O_RDWR | O_NOATIME);
  }

  /** Whether the server has loaded the library. This is known after a login, which has a timeout. */
  get hasTimers(): boolean {
    return fstatSync(this.descriptor).size > this.#time.length;
  }

  /** The current time, as in `2025-01-01 00:00:00.000000`. */
  get timestamp(): string {
    return this.#time.toString('latin1', 0, FRACTION + 6);
  }

  /** The clock keeps this value until the next call. As on a real server, no two statements get the same time. */
  setTime(epochMs: number): void {
    const time = this.#time;
    const wanted = Math.round(epochMs * 1000);
    this.#micros =
      wanted <= this.#micros && wanted > this.#micros - 10_000 ? this.#micros + 1 : wanted;
    const seconds = Math.floor(this.#micros / 1e6);
    const micros = this.#micros - 1e6 * seconds;
    if (seconds !== this.#seconds) {
      time.write(new Date(1000 * seconds).toISOString().replace('T', ' '), 0, FRACTION, 'latin1');
      time.writeBigInt64LE(BigInt(seconds), RECORD_BYTES);
      this.#seconds = seconds;
    }
    // libfaketime rounds the fraction down, so it gets half a microsecond more.
    time.write(`${String(micros).padStart(6, '0')}5\n`, FRACTION, 'latin1');
    time.writeUInt32LE(micros, RECORD_BYTES + 8);
    writeSync(this.descriptor, time, 0, time.length, 0);
  }

  /** Returns the delay of the timer that a process has set since the last call, or null if it has set none. */
  takeTimerMs(pid: number): number | null {
    const timer = this.#timer;
    const offset = pid * RECORD_BYTES;
    const length = readSync(this.descriptor, timer, 0, RECORD_BYTES, offset);
    if (length === 0 || timer.equals(NO_RECORD)) return null;
    writeSync(this.descriptor, NO_RECORD, 0, RECORD_BYTES, offset);
    return 1000 * timer.readUInt32LE(DELAY.seconds) + timer.readUInt32LE(DELAY.micros) / 1000;
  }

  /** Forgets the time and the timers of an earlier server. */
  reset(epochMs: number): void {
    ftruncateSync(this.descriptor);
    this.#micros = 0;
    this.setTime(epochMs);
  }

  close(): void {
    closeSync(this.descriptor);
  }
}
