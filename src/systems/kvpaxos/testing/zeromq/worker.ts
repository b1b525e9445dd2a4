// The controller's handle to one worker process.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { HostError } from '../../../../lab/run/system.ts';

/** Number of trailing stderr characters kept for the error message when a worker exits. */
const STDERR_TAIL_LENGTH = 2000;

export class Worker {
  readonly id: string;
  /** Resolves when the worker sends `hello`. Rejects if the worker exits first. */
  readonly ready: Promise<void>;
  /** Resolves when the process has exited. */
  readonly ended: Promise<void>;
  /** The address of the worker's data socket, or null until the worker sends `hello`. */
  endpoint: string | null = null;
  /** Whether the worker is assigned to the current run. */
  serving = false;
  /** Whether the controller killed the worker on purpose. */
  isKilled = false;
  isDead = false;
  /** Number of frames that the worker failed to decode, as of its last report. */
  undecodable = 0;
  readonly #child: ChildProcess;
  #stderrTail = '';
  #resolveReady: () => void = () => undefined;
  #rejectReady: (error: HostError) => void = () => undefined;

  constructor(id: string, file: string, controlEndpoint: string) {
    this.id = id;
    this.ready = new Promise((resolve, reject) => {
      this.#resolveReady = resolve;
      this.#rejectReady = reject;
    });
    // Avoid an unhandled rejection if `ready` is never awaited. Callers that await it still receive
    // the error.
    this.ready.catch(() => undefined);
    this.#child = spawn(process.execPath, ['--v8-pool-size=1', file, id, controlEndpoint], {
      stdio: ['pipe', 'ignore', 'pipe'],
    });
    this.#child.stdin?.on('error', () => undefined);
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      this.#stderrTail = (this.#stderrTail + chunk.toString()).slice(-STDERR_TAIL_LENGTH);
    });
    this.ended = new Promise((resolve) => {
      this.#child.once('close', () => resolve());
      this.#child.once('error', (error) => {
        this.#stderrTail += error.message;
        resolve();
      });
    });
    void this.ended.then(() => {
      this.isDead = true;
      this.#rejectReady(this.exitError());
    });
  }

  get pid(): number {
    return this.#child.pid ?? -1;
  }

  get isReady(): boolean {
    return this.endpoint !== null && !this.isDead && !this.isKilled;
  }

  /** Marks the worker as ready after its `hello` report. */
  markReady(endpoint: string): void {
    this.endpoint = endpoint;
    this.#resolveReady();
  }

  /** Rejects `ready` with a startup error and kills the process. */
  failStartup(error: HostError): void {
    this.#rejectReady(error);
    this.kill();
  }

  /** Kills the process immediately with SIGKILL. */
  kill(): void {
    this.isKilled = true;
    this.serving = false;
    this.#child.kill('SIGKILL');
  }

  /**
   * Returns an error that describes how the process exited, including the end of its stderr output.
   */
  exitError(): HostError {
    const { signalCode, exitCode } = this.#child;
    const cause =
      signalCode === null ? `with exit code ${String(exitCode)}` : `by signal ${signalCode}`;
    const stderr = this.#stderrTail.trim();
    const stderrSuffix = stderr === '' ? '' : `; last stderr output: ${stderr}`;
    return new HostError('process-died', `process ${this.id} terminated ${cause}${stderrSuffix}`);
  }
}
