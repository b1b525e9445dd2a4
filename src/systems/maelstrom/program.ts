// The program of one node. It says one message a line on its standard output, which is a file: once the
// program sleeps, all that it had to say can be read there.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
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
import { lastLinesOf, signalGroup } from '../process/group.ts';
import { childrenOf } from '../process/proc.ts';
import { ProcessTree } from '../process/process-tree.ts';
import { Sleeper, tellsSleep } from './asleep.ts';
import { clockScript } from './clock-script.ts';

/** What gives programs the lab's time, by their languages. */
const pathOf = (name: string): string =>
  fileURLToPath(new URL(`../../../src/systems/maelstrom/${name}`, import.meta.url));
const CLOCK = pathOf('clock.cjs');
const PYTHON = pathOf('python');

/** What a node does with one message takes no longer than this, or it never ends. */
const BUSY_MS_MAX = 10_000;

/** Between two looks at a node that is busy, at least and at most. */
const LOOK_AGAIN_MS = 0.05;
const LOOK_AGAIN_MS_MAX = 5;

/** Looks take the processor from those who are looked at: who has been busy for long is looked at seldom. */
const napAfter = (busyMs: number): number =>
  Math.min(Math.max(LOOK_AGAIN_MS, busyMs / 8), LOOK_AGAIN_MS_MAX);

/** The lab hears nobody, not even Ctrl-C, for so long. */
const DEAF_MS_MAX = 20;

/** Where nobody tells whether a program sleeps, one that is silent for so long is taken to. */
const SILENT_MS = 4;

const napping = new Int32Array(new SharedArrayBuffer(4));

/** Leaves the processor to others. */
const nap = (ms: number): void => void Atomics.wait(napping, 0, 0, ms);

/** Lets the events of this process happen. */
export const turn = (): Promise<void> => new Promise((done) => setImmediate(done));

export interface Command {
  readonly file: string;
  readonly args: readonly string[];
}

/** What a program that has the lab's time is told beside its messages. */
const WORDS = { wake: '.', seed: 's', again: 'a' } as const;

/** Where the numbers lie in the file that a node has for a clock. */
const CLOCK_FILE = { now: 0, seed: 8, wake: 16, pid: 24, size: 32 } as const;

export class Program {
  /** How it ended although nobody ended it; null while it has not. */
  death: string | null = null;
  /** Milliseconds until it wakes by itself in real time; Infinity where it does not. */
  wakesInMs = Infinity;
  readonly #child: ChildProcess;
  readonly #sleeper: Sleeper | null;
  readonly #closed: Promise<void>;
  readonly #path: string;
  readonly #tree: ProcessTree;
  readonly #output: number;
  readonly #clock: number;
  readonly #number = new Float64Array(1);
  readonly #bytes = Buffer.from(this.#number.buffer);
  #read = 0;
  #rest = '';
  #isKilled = false;

  /**
   * Starts it. `path`: its folder; what it says lies beside it. `seed`: of what it draws while it is being loaded.
   * `onChange`: its group has ended.
   */
  constructor({ file, args }: Command, path: string, seed: number, onChange: () => void) {
    this.#path = path;
    mkdirSync(path, { recursive: true });
    writeFileSync(`${path}.clock`, new Uint8Array(CLOCK_FILE.size));
    this.#clock = openSync(`${path}.clock`, 'r+');
    this.#write(CLOCK_FILE.seed, seed);
    this.#output = openSync(`${path}.out`, 'a+');
    this.#read = fstatSync(this.#output).size;
    const errors = openSync(`${path}.err`, 'a');
    const options = process.env.NODE_OPTIONS ?? '';
    this.#child = spawn(file, args, {
      cwd: path,
      stdio: ['pipe', this.#output, errors, 'pipe'],
      detached: true,
      env: {
        ...process.env,
        NODE_OPTIONS: `${options} --v8-pool-size=1 --require ${JSON.stringify(CLOCK)}`.trim(),
        LINLAB_CLOCK: `${path}.clock`,
        LINLAB_CLOCK_SCRIPT: clockScript(),
        PYTHONPATH: [PYTHON, process.env.PYTHONPATH ?? []].flat().join(delimiter),
        // Sets come in the same order each time.
        PYTHONHASHSEED: '0',
        // Node.js reads these certificates for longer than all else takes; nodes speak to the lab alone.
        NODE_EXTRA_CA_CERTS: '',
      },
    });
    this.#tree = new ProcessTree(this.#child);
    closeSync(errors);
    for (const stream of [this.#child.stdin, this.#child.stdio[3]]) {
      stream?.on('error', () => undefined);
    }
    this.#closed = new Promise((closed) => {
      const end = (how: string): void => {
        if (!this.#isKilled) this.death ??= how;
        onChange();
        closed();
      };
      this.#child.once('error', (error: NodeJS.ErrnoException) => {
        end(
          error.code === 'EACCES'
            ? `at once: it may not be executed; allow it with chmod +x ${file}`
            : `at once: ${error.message}`,
        );
      });
      this.#child.once('exit', (code, signal) => {
        end(signal === null ? `with exit code ${String(code)}` : `by ${signal}`);
      });
    });
    const { pid } = this.#child;
    this.#sleeper = pid === undefined || !tellsSleep ? null : new Sleeper(pid);
  }

  /** Its process group; null where it has ended. */
  get group(): number | null {
    const { pid, exitCode, signalCode } = this.#child;
    return pid === undefined || exitCode !== null || signalCode !== null ? null : pid;
  }

  /** Chance, for programs that have it from the lab. Settle before the first message. */
  seed(seed: number): void {
    this.#write(CLOCK_FILE.seed, seed);
    this.#say('seed');
  }

  /** When it wants to be woken, by the lab's time; null where it has a clock of its own. */
  get alarmMs(): number | null {
    const ms = this.#readNumber(CLOCK_FILE.wake);
    return ms === 0 ? null : ms;
  }

  #readNumber(at: number): number {
    readSync(this.#clock, this.#bytes, 0, 8, at);
    return this.#number[0] ?? 0;
  }

  #write(at: number, value: number): void {
    this.#number[0] = value;
    writeSync(this.#clock, this.#bytes, 0, 8, at);
  }

  /** Its timers are due. */
  wake(nowMs: number): void {
    this.#write(CLOCK_FILE.now, nowMs);
    this.#say('wake');
  }

  #say(word: keyof typeof WORDS): void {
    (this.#child.stdio[3] as Writable).write(WORDS[word]);
  }

  /** Lets it begin again, as new, once it has settled; one that cannot ends. `seed`: as at a start. */
  beginAgain(seed: number): void {
    this.#write(CLOCK_FILE.now, 0);
    this.#write(CLOCK_FILE.seed, seed);
    for (const end of ['.out', '.err']) truncateSync(this.#path + end);
    this.#read = 0;
    this.#rest = '';
    this.#say('again');
  }

  tell(line: string, nowMs: number): void {
    this.#write(CLOCK_FILE.now, nowMs);
    this.#child.stdin?.write(`${line}\n`);
  }

  /** The lines that it has said since it was asked last. */
  hear(): string[] {
    const { size } = fstatSync(this.#output);
    if (size === this.#read) return [];
    const bytes = Buffer.alloc(size - this.#read);
    this.#read += readSync(this.#output, bytes, 0, bytes.length, this.#read);
    const lines = (this.#rest + bytes.toString('utf8')).split('\n');
    this.#rest = lines.pop() ?? '';
    return lines;
  }

  /** Resolves when it sleeps, or is dead. Throws HostError where it never does. */
  async settle(): Promise<void> {
    if (this.#sleeper === null) return this.#untilSilent();
    const begunMs = performance.now();
    let heardMs = begunMs;
    while (this.group !== null) {
      const ms = this.#look(this.#sleeper);
      if (ms !== null && this.#child.stdin?.writableLength === 0) {
        this.wakesInMs = ms;
        return;
      }
      nap(napAfter(performance.now() - begunMs));
      const nowMs = performance.now();
      if (nowMs - begunMs > BUSY_MS_MAX) throw this.#busy();
      if (nowMs - heardMs < DEAF_MS_MAX) continue;
      await turn();
      heardMs = performance.now();
    }
  }

  #busy(): HostError {
    const text = `it has been busy for ${String(BUSY_MS_MAX / 1000)} s and does not come to rest`;
    return new HostError('timeout', text);
  }

  #look(sleeper: Sleeper): number | null {
    try {
      return sleeper.look(this.#readNumber(CLOCK_FILE.pid));
    } catch {
      // It is dying; the event that says so comes soon.
      return null;
    }
  }

  async #untilSilent(): Promise<void> {
    let { size } = fstatSync(this.#output);
    for (let sinceMs = performance.now(); performance.now() - sinceMs < SILENT_MS; await turn()) {
      nap(LOOK_AGAIN_MS);
      const now = fstatSync(this.#output).size;
      if (now !== size) sinceMs = performance.now();
      size = now;
    }
    // Nobody knows when it wakes, unless by the lab's time: time passes as it does for it.
    this.wakesInMs = this.alarmMs === null ? 0 : Infinity;
  }

  /** Most nodes are one process, and a scan for descendants would slow down each of their runs. */
  get #hasChildren(): boolean {
    return this.group !== null && childrenOf(this.group).length > 0;
  }

  pause(): void {
    if (this.#hasChildren) this.#tree.stop();
    else signalGroup(this.group, 'SIGSTOP');
  }

  resume(): void {
    if (this.#hasChildren) this.#tree.resume();
    else signalGroup(this.group, 'SIGCONT');
  }

  /** SIGKILL. Resolves when it is gone. */
  async kill(): Promise<void> {
    this.#isKilled = true;
    if (this.#hasChildren) await this.#tree.kill();
    else signalGroup(this.group, 'SIGKILL');
    await this.#closed;
    this.#sleeper?.close();
    closeSync(this.#output);
    closeSync(this.#clock);
  }

  /** The end of what it wrote on its standard error, for people. */
  lastWords(): string {
    const text = lastLinesOf(readFileSync(`${this.#path}.err`, 'utf8'));
    if (text === '') return 'it wrote nothing on its standard error';
    return `on its standard error it wrote last:\n${text}`;
  }
}
