// The program of one node: a process tree that can be killed, paused and restarted.

import { shellQuote } from '../../base/shell.ts';
import { signalGroup } from '../../platform/group.ts';
import { OutputLog } from '../server/output-log.ts';
import type { ProcessTree } from '../../platform/process-tree.ts';
import { createTag } from '../../platform/process-tree.ts';
import type { Segment } from './shared-memory.ts';
import { removeSegments, segmentsCreatedBy } from './shared-memory.ts';
import { Child, shellCommand } from '../../platform/child.ts';
import type { Ending } from '../server/ending.ts';
import { decodeStatus } from '../server/ending.ts';
import { rememberEnvFiles } from '../shared/env-files.ts';
import { rememberSecrets } from '../../lab/run/secrets.ts';

export interface ProgramOptions {
  /** Returns a shell command or an argument array. Called at every start. */
  readonly command: () => string | readonly string[];
  /**
   * A wrapper command, such as `nsenter`, to prepend to the command. Empty if the program is
   * started directly.
   */
  readonly commandPrefix: readonly string[];
  readonly cwd: string | undefined;
  /** Returns the environment variables to add to those of the linlab process. */
  readonly environment: (commandLine: string) => NodeJS.ProcessEnv;
  /** Called when the process group starts or exits. */
  readonly onChange: () => void;
  /** Returns the stack of the uncaught exception that has ended the program, if that is known. */
  readonly takeCrashStack?: () => string | null;
  /** Called with each complete line of output. */
  readonly onLine?: ((line: string) => void) | undefined;
}

/** SIGKILL, directly or through a shell, and a shell's codes for a command that it cannot run. */
const EXTERNAL_STATUSES: readonly unknown[] = ['SIGKILL', 137, 126, 127];

export class Program {
  readonly #options: ProgramOptions;
  #command: string | readonly string[] = '';
  /** The most recently started process. */
  #child: Child | null = null;
  #isRunning = false;
  /** Settles when the processes of the last start have exited. */
  #killed: Promise<void> = Promise.resolve();
  #startedAtMs = 0;
  readonly #segments: Segment[] = [];
  /** Identifies this program's processes, across restarts. */
  readonly tag = createTag();
  readonly outputLog: OutputLog;
  /** Describes an unexpected exit, or is null if there was none. */
  exitReason: string | null = null;
  /** The stack of the uncaught exception that ended the last start, or null. */
  crashStack: string | null = null;
  /** Null unless the last start has ended by itself. */
  ending: Ending | null = null;
  #isTerminating = false;
  /** Whether the program is currently allowed to exit, for example because its disk is full. */
  mayExit = false;
  /** Whether an exit is no surprise, because a restart is in progress or the data is damaged. */
  isStarting = false;

  constructor(options: ProgramOptions) {
    this.#options = options;
    this.outputLog = new OutputLog(options.onLine);
  }

  /** The process group ID, or null if the program is not running. */
  get group(): number | null {
    return this.#isRunning ? (this.#child?.pid ?? null) : null;
  }

  /** The process tree, or null if the program is not running. */
  get tree(): ProcessTree | null {
    return this.#isRunning ? (this.#child?.tree ?? null) : null;
  }

  /** The program's stdout and stderr since its last start. */
  get output(): string {
    return this.#child?.output ?? '';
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
    rememberSecrets(command);
    rememberEnvFiles(command, cwd);
    const argv = typeof command === 'string' ? shellCommand(command) : command;
    const [file = '', ...args] = [...commandPrefix, ...argv];
    this.#startedAtMs = Date.now();
    this.exitReason = null;
    this.crashStack = null;
    this.ending = null;
    this.#isTerminating = false;
    this.#options.takeCrashStack?.();
    this.#isRunning = true;
    const child: Child = new Child(file, args, {
      cwd,
      env: { ...process.env, ...environment(this.commandLine) },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
      tag: this.tag,
      logsStdout: true,
      onOutput: (text, stream) => this.outputLog.append(stream, text),
      onExit: () => this.#onExit(child),
    });
    this.#child = child;
    onChange();
  }

  #onExit(child: Child): void {
    const status = child.process.signalCode ?? child.process.exitCode ?? 0;
    const { reason, signal } = decodeStatus(status);
    // A process may have crashed just before linlab killed it.
    if (child !== this.#child || (child.isKilled && !this.#isTerminating && signal === null))
      return;
    const stack = this.#options.takeCrashStack?.() ?? null;
    const isExternal = child.startError !== null || EXTERNAL_STATUSES.includes(status);
    const output = (): string => child.output;
    this.ending = { reason, signal, stack, output, isRequested: child.isKilled, isExternal };
    if (child.isKilled) return;
    this.#killTree();
    // `ProcessTree` stops signaling the process group once its leader has exited, in case the ID is
    // reused. The leader has only just exited, so killing the group here is safe.
    signalGroup(child.process.pid ?? null, 'SIGKILL');
    if (!this.mayExit) this.exitReason = child.exit;
    this.crashStack = stack;
    this.#options.onChange();
  }

  #killTree(): void {
    const { tree } = this;
    if (tree === null || this.#child === null) return;
    const { pids } = tree;
    this.#killed = this.#child.kill();
    // The next call to `kill` reports a failure.
    this.#killed.catch(() => undefined);
    this.#segments.push(...segmentsCreatedBy([...pids, ...tree.pids], this.#startedAtMs));
    this.#isRunning = false;
  }

  /** Resolves when all processes have exited. Rejects if one survives SIGKILL. */
  async kill(): Promise<void> {
    this.#killTree();
    await this.#killed;
    this.#options.onChange();
  }

  /** Sends SIGTERM. Resolves when all processes have exited, or after `withinMs`. Call `kill` next. */
  async terminate(withinMs: number): Promise<void> {
    const { tree } = this;
    const child = this.#child;
    if (tree === null || child === null) return;
    // A shell exits at once, which must not end the server that it started.
    child.isKilled = this.#isTerminating = true;
    await tree.terminate(withinMs);
  }

  /** Kills the program for the last time, and removes its shared memory. Never rejects. */
  async dispose(): Promise<void> {
    await this.kill().catch(({ message }: Error) => process.emitWarning(message));
    await removeSegments(this.#segments.splice(0));
  }

  /** Resolves when all processes have stopped. Rejects if one keeps running. */
  async pause(): Promise<void> {
    if (this.#isRunning) await this.#child?.pause();
  }

  resume(): void {
    if (this.#isRunning) this.#child?.resume();
  }

  /** Resolves when the output of a program that has exited has been read. */
  async untilDrained(): Promise<void> {
    if (!this.#isRunning) await this.#child?.ended;
  }

  /** Formats the last lines of output for an error message. */
  lastLines(): string {
    return this.#child?.lastLines() ?? '';
  }
}
