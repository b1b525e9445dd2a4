// Supervises one child process: starts it, keeps its recent output, signals it together with its
// descendants, and reports how it ended.

import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import type { Readable } from 'node:stream';
import { lastLinesOf, signalGroup } from './group.ts';
import { hasProc, hasSignals, isWindows } from './host.ts';
import { childrenOf } from './proc.ts';
import { ProcessTree, tagPrefix } from './process-tree.ts';
import { spawnOnWindows, splitCommand } from './windows-command.ts';

/** The maximum number of recent output characters to keep. */
const OUTPUT_MAX = 64_000;
/** The longest wait for a surviving descendant to close the output of a process that has exited. */
const OUTPUT_CLOSE_TIMEOUT_MS = 1000;

/** With `detached`, signals also reach the descendants of the process. */
export interface ChildOptions extends SpawnOptions {
  /** Marks the descendants, so that those which leave the process group are found. See `createTag`. */
  readonly tag?: number;
  /** Whether stdout is log output like stderr. Otherwise the caller reads it. Default: `false`. */
  readonly logsStdout?: boolean;
  readonly onOutput?: (text: string, stream: Readable) => void;
  /** Called as soon as the process has exited or failed to start. */
  readonly onExit?: () => void;
}

function expectNoSurvivors(pids: readonly number[], signal: NodeJS.Signals): void {
  if (pids.length === 0) return;
  throw new Error(
    `${signal} had no effect on process ${pids.join(', ')}; run the server as the same user as linlab`,
  );
}

function describeStartError({ code, message }: NodeJS.ErrnoException, file: string): string {
  if (code === 'EACCES') return `the file is not executable. Run chmod +x ${file}`;
  if (code !== 'ENOENT' || !isAbsolute(file) || !existsSync(file)) return message;
  return `${message}. The file exists, so check the interpreter in its #! line`;
}

/** Returns the arguments that run a POSIX command line. Throws a HostError if this machine cannot. */
export const shellCommand = (line: string): string[] =>
  isWindows ? splitCommand(line) : ['/bin/sh', '-c', line];

function spawnProgram(words: readonly string[], options: SpawnOptions): ChildProcess {
  const [file = '', ...args] = words;
  return isWindows
    ? spawnOnWindows(words, { ...options, windowsHide: true })
    : spawn(file, args, options);
}

export class Child {
  readonly process: ChildProcess;
  /** Null unless the process is detached. */
  readonly tree: ProcessTree | null;
  /** Resolves when the process has exited and its output has been read. */
  readonly ended: Promise<void>;
  /** The end of the log output. */
  output = '';
  /** Completes the phrase "the process exited", or is null while the process runs. */
  exit: string | null = null;
  /** The error that prevented the process from starting, or null. */
  startError: Error | null = null;
  isKilled = false;
  readonly #isTagged: boolean;

  constructor(file: string, args: readonly string[], options: ChildOptions = {}) {
    const { tag, logsStdout = false, onOutput, onExit, ...spawnOptions } = options;
    const argv = [...(tag === undefined ? [] : tagPrefix(tag)), file, ...args];
    const child = (this.process = spawnProgram(argv, spawnOptions));
    this.#isTagged = tag !== undefined;
    this.tree = options.detached === true ? new ProcessTree(child, tag) : null;
    // A write fails when the process has just exited, which `exit` reports.
    for (const stream of child.stdio ?? []) stream?.on('error', () => undefined);
    for (const stream of [child.stderr, logsStdout ? child.stdout : null]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.output = (this.output + text).slice(-OUTPUT_MAX);
        onOutput?.(text, stream);
      });
    }
    const recordExit = (text: string): void => {
      this.exit = text;
      onExit?.();
    };
    this.ended = new Promise((resolve) => {
      child.on('error', (error: NodeJS.ErrnoException) => {
        if (child.pid !== undefined) return;
        this.startError = error;
        recordExit(`at startup: ${describeStartError(error, file)}`);
        resolve();
      });
      child.once('exit', (code, signal) => {
        const hint = code === 127 ? ' (ENOENT: command not found)' : '';
        recordExit(
          signal === null ? `with exit code ${String(code)}${hint}` : `on signal ${signal}`,
        );
        setTimeout(resolve, OUTPUT_CLOSE_TIMEOUT_MS).unref();
      });
      child.once('close', () => resolve());
    });
  }

  /** The process ID, or null once the process has exited. */
  get pid(): number | null {
    return this.exit === null ? (this.process.pid ?? null) : null;
  }

  /** Describes an exit that `kill` did not cause, or is null if there was none. */
  get unexpectedExit(): string | null {
    return this.isKilled ? null : this.exit;
  }

  /** The tree, if signaling the process group may not be enough. Scanning a tree is slow. */
  get #descendants(): ProcessTree | null {
    if (this.tree === null) return null;
    return this.#isTagged || (this.pid !== null && (!hasProc || childrenOf(this.pid).length > 0))
      ? this.tree
      : null;
  }

  #signal(signal: NodeJS.Signals): void {
    if (this.tree === null) this.process.kill(signal);
    else signalGroup(this.pid, signal);
  }

  /** Resolves when all processes have stopped. Rejects if one keeps running. */
  async pause(): Promise<void> {
    const tree = this.#descendants;
    if (tree === null) this.#signal('SIGSTOP');
    else expectNoSurvivors(await tree.pause(), 'SIGSTOP');
  }

  resume(): void {
    if (!hasSignals) return;
    const tree = this.#descendants;
    if (tree === null) this.#signal('SIGCONT');
    else tree.resume();
  }

  /** Sends SIGKILL and resolves when all processes have exited. Rejects if one survives. */
  async kill(): Promise<void> {
    this.isKilled ||= this.exit === null;
    const tree = this.#descendants;
    if (tree === null) this.#signal('SIGKILL');
    else expectNoSurvivors(await tree.kill(), 'SIGKILL');
    await this.ended;
  }

  /** Formats the last lines of output for an error message. */
  lastLines(): string {
    const text = lastLinesOf(this.output);
    return text === '' ? 'the process printed no output' : `last lines of output:\n${text}`;
  }
}
