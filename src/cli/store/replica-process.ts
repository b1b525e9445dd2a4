// Supervises one replica of `kvpaxos dev`: runs `kvpaxos serve` in a child process and restarts the
// process when it exits.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { CliError } from '../io/errors.ts';
import { EXIT } from '../io/exit-codes.ts';
import { heapEnvironment, heapFlags } from './heap-flags.ts';

/** The delay before a replica that exited is restarted. */
const RESTART_MS = 300;

/**
 * An exit within this time of startup counts as an early exit. After `EARLY_EXITS_MAX` consecutive
 * early exits, the replica is not restarted.
 */
const EARLY_EXIT_MS = 3000;
const EARLY_EXITS_MAX = 3;

/** The time that a replica has to exit after SIGTERM before it receives SIGKILL. */
const STOP_TIMEOUT_MS = 5000;

export class ReplicaProcess {
  /** Resolves with the reason if the replica cannot be kept running. */
  readonly fatalError: Promise<CliError>;
  readonly #id: number;
  readonly #config: string;
  readonly #logLevel: string;
  readonly #log: (line: string) => void;
  #child: ChildProcess;
  #exited: Promise<void> = Promise.resolve();
  #startedMs = 0;
  #earlyExits = 0;
  #lastStderr = '';
  #restartTimer: NodeJS.Timeout | undefined;
  #isStopping = false;
  #giveUp: (reason: CliError) => void = () => undefined;

  constructor(id: number, config: string, logLevel: string, log: (line: string) => void) {
    this.#id = id;
    this.#config = config;
    this.#logLevel = logLevel;
    this.#log = log;
    this.fatalError = new Promise((resolve) => (this.#giveUp = resolve));
    this.#child = this.#start();
  }

  get pid(): number {
    return this.#child.pid ?? -1;
  }

  #start(): ChildProcess {
    this.#startedMs = performance.now();
    const program = [...heapFlags(process.env), ...process.execArgv, process.argv[1] ?? ''];
    const child = spawn(
      process.execPath,
      [
        ...program,
        'serve',
        '--with-parent',
        '--config',
        this.#config,
        '--log-level',
        this.#logLevel,
      ],
      // Use a separate process group, so that Ctrl-C reaches only the parent, which then stops the
      // replicas gracefully.
      { stdio: ['pipe', 'ignore', 'pipe'], detached: true, env: heapEnvironment(process.env) },
    );
    this.#child = child;
    child.stdin?.on('error', () => undefined);
    child.stderr?.on('data', (chunk: Buffer) => this.#onStderr(chunk.toString()));
    this.#exited = new Promise((resolve) => {
      child.once('close', () => resolve());
      child.once('error', (error) => {
        this.#onStderr(error.message);
        resolve();
      });
    });
    void this.#exited.then(() => this.#onExit());
    return child;
  }

  #onStderr(text: string): void {
    this.#lastStderr = text.trim();
    if (!this.#isStopping) for (const line of this.#lastStderr.split('\n')) this.#log(line);
  }

  #onExit(): void {
    if (this.#isStopping) return;
    const { signalCode, exitCode } = this.#child;
    const cause = signalCode === null ? `with code ${String(exitCode)}` : `on ${signalCode}`;
    const isEarlyExit = performance.now() - this.#startedMs < EARLY_EXIT_MS;
    this.#earlyExits = isEarlyExit ? this.#earlyExits + 1 : 0;
    const name = `replica ${String(this.#id)}`;
    if (exitCode === EXIT.refused || this.#earlyExits >= EARLY_EXITS_MAX) {
      const text = `${name} exited ${cause}: ${this.#lastStderr}`;
      this.#giveUp(new CliError('process-died', text, name, EXIT.internal));
      return;
    }
    this.#log(`${name} (process ${String(this.pid)}) exited ${cause}; restarting`);
    this.#restartTimer = setTimeout(() => this.#start(), RESTART_MS);
  }

  /** Stops the process gracefully, or kills it after a timeout. Safe to call twice. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    clearTimeout(this.#restartTimer);
    this.#child.kill('SIGTERM');
    // A suspended process cannot handle SIGTERM until it is resumed.
    this.#child.kill('SIGCONT');
    const killTimer = setTimeout(() => this.#child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await this.#exited;
    clearTimeout(killTimer);
  }
}
