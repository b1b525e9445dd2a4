// The program of one node: a process group that can be killed, stopped and started again.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { quoted } from '../../base/shell.ts';
import { lastLinesOf, signalGroup } from './group.ts';
import { Printed } from './printed.ts';

/** Characters of its output that are kept, from its last start on. */
const OUTPUT_MAX = 64_000;

/** What has left the group and keeps the output open is waited for no longer than this. */
const STRAGGLERS_MS = 1000;

export interface ProgramOptions {
  /** A line for the shell, or a program and its arguments: asked for at each start. */
  readonly command: () => string | readonly string[];
  /** A program with its arguments that starts it in turn; empty where the lab does. */
  readonly entrance: readonly string[];
  readonly cwd: string | undefined;
  /** What it is told beside what the lab itself was. */
  readonly environment: NodeJS.ProcessEnv;
  /** A process group has begun or ended. */
  readonly onChange: () => void;
}

export class Program {
  readonly #options: ProgramOptions;
  #command: string | readonly string[] = '';
  #child: ChildProcess | null = null;
  #closed: Promise<void> = Promise.resolve();
  /** What it printed since its last start. */
  output = '';
  readonly printed = new Printed();
  /** How it ended although nobody ended it and it had no reason; null while it has not. */
  death: string | null = null;
  /** Whether it has a reason to end by itself. */
  mayEnd = false;

  constructor(options: ProgramOptions) {
    this.#options = options;
  }

  /** Its process group; null while it does not run. */
  get group(): number | null {
    return this.#child?.pid ?? null;
  }

  /** As one would type it. */
  get commandLine(): string {
    const command = this.#command;
    if (typeof command === 'string') return command;
    return command.map(quoted).join(' ');
  }

  start(): void {
    const { cwd, environment, entrance, onChange } = this.#options;
    const command = this.#options.command();
    this.#command = command;
    const words = typeof command === 'string' ? ['/bin/sh', '-c', command] : command;
    const [file = '', ...args] = [...entrance, ...words];
    const child = spawn(file, args, {
      ...{ cwd, env: { ...process.env, ...environment } },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    });
    this.#child = child;
    this.output = '';
    this.death = null;
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output = (this.output + text).slice(-OUTPUT_MAX);
        this.printed.hear(stream, text);
      });
    }
    this.#closed = new Promise((closed) => {
      child.once('error', (error) => {
        this.#onEnd(child, error.message);
        closed();
      });
      child.once('exit', (code, signal) => {
        this.#onEnd(child, signal === null ? `with exit code ${String(code)}` : `by ${signal}`);
        setTimeout(closed, STRAGGLERS_MS).unref();
      });
      child.once('close', () => closed());
    });
    onChange();
  }

  #onEnd(child: ChildProcess, how: string): void {
    if (child !== this.#child) return;
    signalGroup(this.group, 'SIGKILL');
    this.#child = null;
    if (!this.mayEnd) this.death = how;
    this.#options.onChange();
  }

  /** SIGKILL. Resolves when all of the group is gone. */
  async kill(): Promise<void> {
    signalGroup(this.group, 'SIGKILL');
    // From here on its end is nobody's surprise.
    this.#child = null;
    await this.#closed;
    this.#options.onChange();
  }

  pause(): void {
    signalGroup(this.group, 'SIGSTOP');
  }

  resume(): void {
    signalGroup(this.group, 'SIGCONT');
  }

  /** The end of its output, for people. */
  lastLines(): string {
    const text = lastLinesOf(this.output);
    return text === '' ? 'it printed nothing' : `it printed last:\n${text}`;
  }
}
