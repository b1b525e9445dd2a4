// Supervises one replica of `kvpaxos dev`: runs `kvpaxos serve` in a child process and restarts the
// process when it exits.

import { assertZeromqWorks, hasSignals } from '../../platform/host.ts';
import { CliError } from '../../runner/errors.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { heapEnvironment, heapFlags } from './heap-flags.ts';
import { Child } from '../../platform/child.ts';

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
  #child: Child;
  #startedMs = 0;
  #earlyExits = 0;
  #lastStderr = '';
  #restartTimer: NodeJS.Timeout | undefined;
  #isStopping = false;
  #giveUp: (reason: CliError) => void = () => undefined;

  constructor(id: number, config: string, logLevel: string, log: (line: string) => void) {
    assertZeromqWorks();
    this.#id = id;
    this.#config = config;
    this.#logLevel = logLevel;
    this.#log = log;
    this.fatalError = new Promise((resolve) => (this.#giveUp = resolve));
    this.#child = this.#start();
  }

  get pid(): number {
    return this.#child.process.pid ?? -1;
  }

  #start(): Child {
    this.#startedMs = performance.now();
    const program = [...heapFlags(process.env), ...process.execArgv, process.argv[1] ?? ''];
    const child = new Child(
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
      {
        stdio: ['pipe', 'ignore', 'pipe'],
        detached: true,
        env: heapEnvironment(process.env),
        onOutput: (text) => this.#onStderr(text),
      },
    );
    this.#child = child;
    void child.ended.then(() => this.#onExit());
    return child;
  }

  #onStderr(text: string): void {
    this.#lastStderr = text.trim();
    if (!this.#isStopping) for (const line of this.#lastStderr.split('\n')) this.#log(line);
  }

  #onExit(): void {
    if (this.#isStopping) return;
    const cause = String(this.#child.exit);
    const isEarlyExit = performance.now() - this.#startedMs < EARLY_EXIT_MS;
    this.#earlyExits = isEarlyExit ? this.#earlyExits + 1 : 0;
    const name = `replica ${String(this.#id)}`;
    if (
      this.#child.process.exitCode === STORE_EXIT.refused ||
      this.#earlyExits >= EARLY_EXITS_MAX
    ) {
      const text = `${name} exited ${cause}: ${this.#lastStderr}`;
      this.#giveUp(new CliError('process-died', text, name, STORE_EXIT.internal));
      return;
    }
    this.#log(`${name} (process ${String(this.pid)}) exited ${cause}; restarting`);
    this.#restartTimer = setTimeout(() => this.#start(), RESTART_MS);
  }

  /** Stops the process gracefully, or kills it after a timeout. Safe to call twice. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    clearTimeout(this.#restartTimer);
    // With --with-parent, a replica also stops at the end of its input.
    if (hasSignals) this.#child.process.kill('SIGTERM');
    else this.#child.process.stdin?.end();
    // A suspended process cannot handle SIGTERM until it is resumed.
    this.#child.resume();
    const killTimer = setTimeout(() => void this.#child.kill(), STOP_TIMEOUT_MS);
    await this.#child.ended;
    clearTimeout(killTimer);
  }
}
