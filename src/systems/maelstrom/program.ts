// Controls the process of one Maelstrom node. The node prints one message per line to stdout, which
// is redirected to a file. Once the process is idle, that file contains all its output.

import {
  closeSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { delimiter } from 'node:path';
import type { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { HostError } from '../../lab/run/system.ts';
import { lastLinesOf } from '../../platform/group.ts';
import { IdleDetector, canDetectIdle } from './idle-detector.ts';
import { clockScript } from './clock-script.ts';
import { Child } from '../../platform/child.ts';

/** Resolves the path of a language-specific preload script that installs virtual time. */
const pathOf = (name: string): string =>
  fileURLToPath(new URL(`../../../src/systems/maelstrom/${name}`, import.meta.url));
const CLOCK = pathOf('clock.cjs');
const PYTHON = pathOf('python');

/** A node that stays busy with one message for longer than this is considered stuck. */
const BUSY_MS_MAX = 10_000;

/** The minimum and maximum intervals for polling a busy node. */
const POLL_MS_MIN = 0.05;
const POLL_MS_MAX = 5;

/**
 * Polling takes CPU time away from the node, so the interval grows the longer the node stays busy.
 */
const pollIntervalMs = (busyMs: number): number =>
  Math.min(Math.max(POLL_MS_MIN, busyMs / 8), POLL_MS_MAX);

/** The longest that polling may block the event loop, which also delays the handling of Ctrl-C. */
const BLOCKING_MS_MAX = 20;

/** Without idle detection, a process counts as idle after printing nothing for this long. */
const SILENT_MS = 4;

const sleepBuffer = new Int32Array(new SharedArrayBuffer(4));

/** Blocks this thread without using the CPU. */
const sleepSync = (ms: number): void => void Atomics.wait(sleepBuffer, 0, 0, ms);

export const yieldToEventLoop = (): Promise<void> => new Promise((done) => setImmediate(done));

export interface Command {
  readonly file: string;
  readonly args: readonly string[];
}

/** One-byte commands sent over the control pipe to a process that uses virtual time. */
const CONTROL_CODES = { wake: '.', seed: 's', reload: 'a' } as const;

/** The byte offsets of the fields in a node's clock file, and the file's total size. */
const CLOCK_FILE = { now: 0, seed: 8, wake: 16, pid: 24, size: 32 } as const;

export class Program {
  /** Milliseconds until the process's next real-time timer, or Infinity if it has none. */
  wakesInMs = Infinity;
  readonly #child: Child;
  readonly #idleDetector: IdleDetector | null;
  readonly #path: string;
  readonly #output: number;
  readonly #clock: number;
  readonly #number = new Float64Array(1);
  readonly #bytes = Buffer.from(this.#number.buffer);
  #readOffset = 0;
  #partialLine = '';
  #areFilesClosed = false;

  /**
   * Starts the process in the directory `path`. Its output files are created next to that
   * directory. `seed` determines the random numbers used while the program loads. `onExit` is
   * called when the process exits.
   */
  constructor({ file, args }: Command, path: string, seed: number, onExit: () => void) {
    this.#path = path;
    mkdirSync(path, { recursive: true });
    writeFileSync(`${path}.clock`, new Uint8Array(CLOCK_FILE.size));
    this.#clock = openSync(`${path}.clock`, 'r+');
    this.#write(CLOCK_FILE.seed, seed);
    this.#output = openSync(`${path}.out`, 'a+');
    this.#readOffset = fstatSync(this.#output).size;
    const errors = openSync(`${path}.err`, 'a');
    const options = process.env.NODE_OPTIONS ?? '';
    this.#child = new Child(file, args, {
      onExit,
      cwd: path,
      stdio: ['pipe', this.#output, errors, 'pipe'],
      detached: true,
      env: {
        ...process.env,
        NODE_OPTIONS: `${options} --v8-pool-size=1 --require ${JSON.stringify(CLOCK)}`.trim(),
        LINLAB_CLOCK: `${path}.clock`,
        LINLAB_CLOCK_SCRIPT: clockScript(),
        PYTHONPATH: [PYTHON, process.env.PYTHONPATH ?? []].flat().join(delimiter),
        // Make the iteration order of Python sets deterministic.
        PYTHONHASHSEED: '0',
        // Loading extra certificates would dominate Node.js startup time, and nodes communicate
        // only with linlab.
        NODE_EXTRA_CA_CERTS: '',
      },
    });
    closeSync(errors);
    const { pid } = this.#child;
    this.#idleDetector = pid === null || !canDetectIdle ? null : new IdleDetector(pid);
  }

  /** The process group ID, or null if the process has exited. */
  get group(): number | null {
    return this.#child.pid;
  }

  /** Describes an unexpected exit. Null if the process is running or linlab killed it. */
  get exitReason(): string | null {
    return this.#child.unexpectedExit;
  }

  /**
   * Reseeds the random number generator that linlab installed, if any. Await `settle()` before
   * sending the first message.
   */
  seed(seed: number): void {
    this.#write(CLOCK_FILE.seed, seed);
    this.#sendControl('seed');
  }

  /** The virtual time of the next timer, or null if the process does not use virtual time. */
  get alarmMs(): number | null {
    const ms = this.#readNumber(CLOCK_FILE.wake);
    return ms === 0 ? null : ms;
  }

  #readNumber(offset: number): number {
    readSync(this.#clock, this.#bytes, 0, 8, offset);
    return this.#number[0] ?? 0;
  }

  #write(offset: number, value: number): void {
    this.#number[0] = value;
    writeSync(this.#clock, this.#bytes, 0, 8, offset);
  }

  /** Advances the process's clock to `nowMs` and fires its due timers. */
  wake(nowMs: number): void {
    this.#write(CLOCK_FILE.now, nowMs);
    this.#sendControl('wake');
  }

  #sendControl(command: keyof typeof CONTROL_CODES): void {
    (this.#child.process.stdio[3] as Writable).write(CONTROL_CODES[command]);
  }

  /**
   * Reloads the program in its idle process. The process exits if it cannot reload. `seed` has the
   * same meaning as in the constructor.
   */
  reload(seed: number): void {
    this.#write(CLOCK_FILE.now, 0);
    this.#write(CLOCK_FILE.seed, seed);
    for (const extension of ['.out', '.err']) truncateSync(this.#path + extension);
    this.#readOffset = 0;
    this.#partialLine = '';
    this.#sendControl('reload');
  }

  writeLine(line: string, nowMs: number): void {
    this.#write(CLOCK_FILE.now, nowMs);
    this.#child.process.stdin?.write(`${line}\n`);
  }

  /** Returns the complete lines printed since the previous call. */
  readLines(): string[] {
    const { size } = fstatSync(this.#output);
    if (size === this.#readOffset) return [];
    const bytes = Buffer.alloc(size - this.#readOffset);
    this.#readOffset += readSync(this.#output, bytes, 0, bytes.length, this.#readOffset);
    const lines = (this.#partialLine + bytes.toString('utf8')).split('\n');
    this.#partialLine = lines.pop() ?? '';
    return lines;
  }

  /**
   * Waits until the process is idle or has exited. Throws a HostError if it stays busy for too
   * long.
   */
  async settle(): Promise<void> {
    if (this.#idleDetector === null) return this.#untilSilent();
    const startMs = performance.now();
    let lastYieldMs = startMs;
    while (this.group !== null) {
      const ms = this.#pollIdle(this.#idleDetector);
      if (ms !== null && this.#child.process.stdin?.writableLength === 0) {
        this.wakesInMs = ms;
        return;
      }
      sleepSync(pollIntervalMs(performance.now() - startMs));
      const nowMs = performance.now();
      if (nowMs - startMs > BUSY_MS_MAX) throw this.#busyError();
      if (nowMs - lastYieldMs < BLOCKING_MS_MAX) continue;
      await yieldToEventLoop();
      lastYieldMs = performance.now();
    }
  }

  #busyError(): HostError {
    const text = `a node has been busy for ${String(BUSY_MS_MAX / 1000)} s without becoming idle. Check it for an infinite loop`;
    return new HostError('timeout', text);
  }

  #pollIdle(detector: IdleDetector): number | null {
    try {
      return detector.idleForMs(this.#readNumber(CLOCK_FILE.pid));
    } catch {
      // The process is exiting, and its exit event will arrive shortly.
      return null;
    }
  }

  async #untilSilent(): Promise<void> {
    let { size } = fstatSync(this.#output);
    for (
      let sinceMs = performance.now();
      performance.now() - sinceMs < SILENT_MS;
      await yieldToEventLoop()
    ) {
      sleepSync(POLL_MS_MIN);
      const currentSize = fstatSync(this.#output).size;
      if (currentSize !== size) sinceMs = performance.now();
      size = currentSize;
    }
    // A process that does not use virtual time may wake at any time, so the run must follow real
    // time.
    this.wakesInMs = this.alarmMs === null ? 0 : Infinity;
  }

  pause(): Promise<void> {
    return this.#child.pause();
  }

  resume(): void {
    this.#child.resume();
  }

  /** Kills the process with SIGKILL and waits for it to exit. Safe to call more than once. */
  async kill(): Promise<void> {
    await this.#child.kill();
    // A closed descriptor's number may already belong to another file.
    if (this.#areFilesClosed) return;
    this.#areFilesClosed = true;
    this.#idleDetector?.close();
    closeSync(this.#output);
    closeSync(this.#clock);
  }

  /** Formats the last lines of stderr for an error message. */
  describeStderr(): string {
    const text = lastLinesOf(readFileSync(`${this.#path}.err`, 'utf8'));
    if (text === '') return 'stderr was empty';
    return `last lines of stderr:\n${text}`;
  }
}
