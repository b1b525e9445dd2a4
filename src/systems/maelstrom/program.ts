// Controls the process of one Maelstrom node: its input and output, its virtual clock, and waiting
// until it is idle.

import {
  closeSync,
  mkdirSync,
  openSync,
  readSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { delimiter } from 'node:path';
import type { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { GoClock } from './go-clock.ts';
import type { OutputPipe } from './output-pipe.ts';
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

/** The most that a node may print in response to one message. */
const OUTPUT_BYTES_MAX = 64 * 2 ** 20;

/** No pipe is smaller. After a read of this size, the node may have been waiting for free space. */
const PIPE_BYTES_MIN = 4096;

/** After each message, this many of a Python node's short waits last no longer than requested. */
const PROMPT_WAKES = 4;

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

const sleepBuffer = new Int32Array(new SharedArrayBuffer(4));

/** Blocks this thread without using the CPU. */
const sleepSync = (ms: number): void => void Atomics.wait(sleepBuffer, 0, 0, ms);

export const yieldToEventLoop = (): Promise<void> => new Promise((done) => setImmediate(done));

export interface Command {
  readonly file: string;
  readonly args: readonly string[];
  /** If true, the program gets no virtual clock. Default: `false`. */
  readonly isRealTime?: boolean;
}

/** Thrown if a process does not become idle. The message continues a sentence about the node. */
export class BusyError extends Error {}

/** One-byte commands sent over the control pipe to a process that uses virtual time. */
const CONTROL_CODES = { wake: '.', seed: 's', reload: 'a' } as const;

/** The byte offsets of the fields in a node's clock file, and the file's total size. */
const CLOCK_FILE = { now: 0, seed: 8, wake: 16, pid: 24, promptWake: 32, size: 40 } as const;

/** Without idle detection, virtual time would pass while a node is still working. */
const hasVirtualTime = ({ isRealTime = false }: Command): boolean => canDetectIdle && !isRealTime;

function environmentFor(command: Command, path: string): NodeJS.ProcessEnv {
  if (!hasVirtualTime(command)) return process.env;
  const options = process.env.NODE_OPTIONS ?? '';
  return {
    ...process.env,
    NODE_OPTIONS: `${options} --v8-pool-size=1 --require ${JSON.stringify(CLOCK)}`.trim(),
    LINLAB_CLOCK: `${path}.clock`,
    LINLAB_CLOCK_SCRIPT: clockScript(),
    PYTHONPATH: [PYTHON, process.env.PYTHONPATH ?? []].flat().join(delimiter),
    // Make the iteration order of Python sets deterministic.
    PYTHONHASHSEED: '0',
    // With one processor, goroutines wait behind a blocked read of stdin while the process looks
    // idle. With many, there are more threads to inspect.
    GOMAXPROCS: '2',
    // Loading extra certificates would dominate Node.js startup time, and nodes communicate only
    // with linlab.
    NODE_EXTRA_CA_CERTS: '',
  };
}

export class Program {
  /** Milliseconds until the process's next real-time timer, or Infinity if it has none. */
  wakesInMs = Infinity;
  /** The file that receives stderr. */
  readonly logPath: string;
  readonly #child: Child;
  readonly #idleDetector: IdleDetector | null;
  readonly #output: OutputPipe;
  readonly #clock: number;
  readonly #number = new Float64Array(1);
  readonly #bytes = Buffer.from(this.#number.buffer);
  #goClock: GoClock | null = null;
  #nowMs = 0;
  #promptWakes = 0;
  #areFilesClosed = false;

  /**
   * Starts the process in the directory `path`. Its other files are created next to that
   * directory. `seed` determines the random numbers used while the program loads. `onExit` is
   * called when the process exits.
   */
  constructor(
    command: Command,
    path: string,
    seed: number,
    output: OutputPipe,
    onExit: () => void,
  ) {
    mkdirSync(path, { recursive: true });
    writeFileSync(`${path}.clock`, new Uint8Array(CLOCK_FILE.size));
    this.#clock = openSync(`${path}.clock`, 'r+');
    this.#write(CLOCK_FILE.seed, seed);
    this.#output = output;
    this.logPath = `${path}.err`;
    const errors = openSync(this.logPath, 'a');
    this.#child = new Child(command.file, command.args, {
      onExit,
      cwd: path,
      stdio: ['pipe', output.writeEnd, errors, 'pipe'],
      detached: true,
      env: environmentFor(command, path),
    });
    closeSync(errors);
    closeSync(output.writeEnd);
    const { pid } = this.#child;
    const isDetectable = pid !== null && hasVirtualTime(command);
    this.#idleDetector = isDetectable ? new IdleDetector(pid) : null;
  }

  /** The process group ID, or null if the process has exited. */
  get group(): number | null {
    return this.#child.pid;
  }

  /** Describes an unexpected exit. Null if the process is running or linlab killed it. */
  get exitReason(): string | null {
    return this.#child.unexpectedExit;
  }

  /** Whether the process loaded linlab's script for Node.js or Python. */
  get hasPreload(): boolean {
    return this.#readNumber(CLOCK_FILE.wake) !== 0;
  }

  /**
   * Prepares the idle process for a run, by seeding its random numbers or taking over its clock.
   * The wall clock of a Go program shows `epochMs` at virtual time 0. Await `settle()` before
   * sending the first message.
   */
  prepare(seed: number, epochMs: number, nowMs: number): void {
    this.#write(CLOCK_FILE.seed, seed);
    this.#sendControl('seed');
    if (this.#idleDetector === null || this.group === null || this.hasPreload) return;
    this.#goClock = GoClock.install(this.group, epochMs, nowMs);
    this.#idleDetector.goPid = this.#goClock?.pid ?? null;
    this.#nowMs = nowMs;
  }

  /** The virtual time of the next timer, or Infinity if there is none. */
  get alarmMs(): number {
    if (this.#goClock !== null) return this.#nowMs + (this.#idleDetector?.goTimer?.ms ?? Infinity);
    const promptMs = this.#promptWakes > 0 ? this.#readNumber(CLOCK_FILE.promptWake) : 0;
    return promptMs || this.#readNumber(CLOCK_FILE.wake) || Infinity;
  }

  #readNumber(offset: number): number {
    readSync(this.#clock, this.#bytes, 0, 8, offset);
    return this.#number[0] ?? 0;
  }

  #write(offset: number, value: number): void {
    this.#number[0] = value;
    writeSync(this.#clock, this.#bytes, 0, 8, offset);
  }

  #setTime(nowMs: number): void {
    if (this.#goClock === null) return this.#write(CLOCK_FILE.now, nowMs);
    const timer = this.#idleDetector?.goTimer ?? null;
    try {
      this.#goClock.advanceTo(nowMs);
      if (timer !== null && nowMs !== this.#nowMs) this.#goClock.interrupt(timer.thread);
    } catch {
      // The process has exited, which `exitReason` reports.
    }
    this.#nowMs = nowMs;
  }

  /** Advances the process's clock to `nowMs` and fires its due timers. */
  wake(nowMs: number): void {
    this.#setTime(nowMs);
    this.#promptWakes = Math.max(0, this.#promptWakes - 1);
    if (this.#goClock === null) this.#sendControl('wake');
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
    truncateSync(this.logPath);
    this.#output.discard();
    this.#sendControl('reload');
  }

  writeLine(line: string, nowMs: number): void {
    this.#setTime(nowMs);
    this.#promptWakes += PROMPT_WAKES;
    this.#child.process.stdin?.write(`${line}\n`);
  }

  /** Returns the complete lines that `settle` and `poll` have read since the previous call. */
  takeLines(): string[] {
    return this.#output.takeLines();
  }

  /**
   * Reads the output of a process that runs in real time, and returns whether there was any.
   * `inspects` also updates `wakesInMs`.
   */
  poll(inspects: boolean): boolean {
    if (inspects && this.#idleDetector !== null)
      this.wakesInMs = this.#pollIdle(this.#idleDetector) ?? 0;
    const bytes = this.#output.read();
    if (bytes >= PIPE_BYTES_MIN) this.wakesInMs = 0;
    return bytes > 0;
  }

  /** Waits until the process is idle or has exited. Throws a BusyError if that takes too long. */
  async settle(): Promise<void> {
    if (this.#idleDetector === null) {
      // A process without virtual time may wake at any moment, so the run must follow real time.
      this.wakesInMs = 0;
      return void this.#output.read();
    }
    const startMs = performance.now();
    let lastYieldMs = startMs;
    while (this.group !== null) {
      const ms = this.#pollIdle(this.#idleDetector);
      const hasInput = this.#child.process.stdin?.writableLength !== 0;
      const wasFull = this.#output.read() >= PIPE_BYTES_MIN;
      if (ms !== null && !hasInput && !wasFull) {
        this.wakesInMs = ms;
        return;
      }
      if (!wasFull) sleepSync(pollIntervalMs(performance.now() - startMs));
      const nowMs = performance.now();
      if (this.#output.pendingBytes > OUTPUT_BYTES_MAX)
        throw new BusyError('keeps printing messages without a pause. Check it for a loop');
      if (nowMs - startMs > BUSY_MS_MAX)
        throw new BusyError(
          `has been busy for ${String(BUSY_MS_MAX / 1000)} s. Check it for an infinite loop, or use --real-time if it polls on purpose`,
        );
      if (!hasInput && nowMs - lastYieldMs < BLOCKING_MS_MAX) continue;
      await yieldToEventLoop();
      lastYieldMs = performance.now();
    }
    this.#output.read();
  }

  #pollIdle(detector: IdleDetector): number | null {
    try {
      return detector.idleForMs(this.#goClock?.pid ?? this.#readNumber(CLOCK_FILE.pid));
    } catch {
      // The process is exiting, and its exit event will arrive shortly.
      return null;
    }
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
    this.#goClock?.close();
    this.#output.close();
    closeSync(this.#clock);
  }
}
