// The program of one node: a process tree that can be killed, paused and restarted.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { shellQuote } from '../../base/shell.ts';
import { lastLinesOf, signalGroup } from '../../platform/group.ts';
import { OutputLog } from './output-log.ts';
import { createTag, ProcessTree, tagPrefix } from '../../platform/process-tree.ts';
import type { Segment } from './shared-memory.ts';
import { removeSegments, segmentsCreatedBy } from './shared-memory.ts';

/** The maximum number of recent output characters to keep. */
const OUTPUT_MAX = 64_000;

/** The longest wait for a process outside the tree to close the program's output. */
const OUTPUT_CLOSE_TIMEOUT_MS = 1000;

export interface ProgramOptions {
  /** Returns a shell command or an argument array. Called at every start. */
  readonly command: () => string | readonly string[];
  /**
   * A wrapper command, such as `nsenter`, to prepend to the command. Empty if the program is
   * started directly.
   */
  readonly commandPrefix: readonly string[];
  readonly cwd: string | undefined;
  /** Environment variables to add to those of the linlab process. */
  readonly environment: NodeJS.ProcessEnv;
  /** Called when the process group starts or exits. */
  readonly onChange: () => void;
}

function describeExit(code: number | null, signal: NodeJS.Signals | null): string {
  if (signal !== null) return `on signal ${signal}`;
  return `with exit code ${String(code)}${code === 127 ? ' (ENOENT: command not found)' : ''}`;
}

function expectNoSurvivors(pids: readonly number[], signal: NodeJS.Signals): void {
  if (pids.length === 0) return;
  throw new Error(
    `${signal} had no effect on process ${pids.join(', ')}; run the server as the same user as linlab`,
  );
}

export class Program {
  readonly #options: ProgramOptions;
  #command: string | readonly string[] = '';
  #child: ChildProcess | null = null;
  #closed: Promise<void> = Promise.resolve();
  #tree: ProcessTree | null = null;
  /** Resolves to the processes that survived the last kill. */
  #killed: Promise<readonly number[]> = Promise.resolve([]);
  #startedAtMs = 0;
  readonly #segments: Segment[] = [];
  /** Identifies this program's processes, across restarts. */
  readonly tag = createTag();
  /** The program's stdout and stderr since its last start. */
  output = '';
  readonly outputLog = new OutputLog();
  /** Describes an unexpected exit, or is null if there was none. */
  exitReason: string | null = null;
  /** Whether the program is currently allowed to exit, for example because its disk is full. */
  mayExit = false;

  constructor(options: ProgramOptions) {
    this.#options = options;
  }

  /** The process group ID, or null if the program is not running. */
  get group(): number | null {
    return this.#child?.pid ?? null;
  }

  /** The process tree, or null if the program is not running. */
  get tree(): ProcessTree | null {
    return this.#tree;
  }

  /** The command, quoted for a shell. */
  get commandLine(): string {
    const command = this.#command;
    if (typeof command === 'string') return command;
    return command.map(shellQuote).join(' ');
  }

  start(): void {
    const { cwd, environment, commandPrefix, onChange } = this.#options;
    const command = this.#options.command();
    this.#command = command;
    const argv = typeof command === 'string' ? ['/bin/sh', '-c', command] : command;
    const [file = '', ...args] = [...tagPrefix(this.tag), ...commandPrefix, ...argv];
    this.#startedAtMs = Date.now();
    const child = spawn(file, args, {
      cwd,
      env: { ...process.env, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    });
    this.#child = child;
    this.#tree = new ProcessTree(child, this.tag);
    this.output = '';
    this.exitReason = null;
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output = (this.output + text).slice(-OUTPUT_MAX);
        this.outputLog.append(stream, text);
      });
    }
    this.#closed = new Promise((closed) => {
      child.once('error', (error) => {
        this.#onExit(child, error.message);
        closed();
      });
      child.once('exit', (code, signal) => {
        this.#onExit(child, describeExit(code, signal));
        setTimeout(closed, OUTPUT_CLOSE_TIMEOUT_MS).unref();
      });
      child.once('close', () => closed());
    });
    onChange();
  }

  #onExit(child: ChildProcess, reason: string): void {
    if (child !== this.#child) return;
    const { group } = this;
    this.#killTree();
    // `ProcessTree` stops signaling the process group once its leader has exited, in case the ID is
    // reused. The leader has only just exited, so killing the group here is safe.
    signalGroup(group, 'SIGKILL');
    if (!this.mayExit) this.exitReason = reason;
    this.#options.onChange();
  }

  #killTree(): void {
    const tree = this.#tree;
    if (tree === null) return;
    const { pids } = tree;
    this.#killed = tree.kill();
    this.#segments.push(...segmentsCreatedBy([...pids, ...tree.pids], this.#startedAtMs));
    this.#child = this.#tree = null;
  }

  /** Resolves when all processes have exited. Rejects if one survives SIGKILL. */
  async kill(): Promise<void> {
    this.#killTree();
    expectNoSurvivors(await this.#killed, 'SIGKILL');
    await this.#closed;
    this.#options.onChange();
  }

  /** Kills the program for the last time, and removes its shared memory. Never rejects. */
  async dispose(): Promise<void> {
    await this.kill().catch(({ message }: Error) => process.emitWarning(message));
    await removeSegments(this.#segments.splice(0));
  }

  /** Resolves when all processes have stopped. Rejects if one keeps running. */
  async pause(): Promise<void> {
    expectNoSurvivors((await this.#tree?.pause()) ?? [], 'SIGSTOP');
  }

  resume(): void {
    this.#tree?.resume();
  }

  /** Formats the last lines of output for an error message. */
  lastLines(): string {
    const text = lastLinesOf(this.output);
    return text === '' ? 'the process printed no output' : `last lines of output:\n${text}`;
  }
}
