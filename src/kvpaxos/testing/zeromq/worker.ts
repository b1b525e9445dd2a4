// The controller's handle to one worker process.

import { HostError } from '../../../lab/run/system.ts';
import { Child } from '../../../platform/child.ts';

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
  /** Number of frames that the worker failed to decode, as of its last report. */
  undecodable = 0;
  readonly #child: Child;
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
    this.#child = new Child(process.execPath, ['--v8-pool-size=1', file, id, controlEndpoint], {
      stdio: ['pipe', 'ignore', 'pipe'],
    });
    this.ended = this.#child.ended;
    void this.ended.then(() => this.#rejectReady(this.exitError()));
  }

  get pid(): number {
    return this.#child.process.pid ?? -1;
  }

  /** Whether the controller killed the worker on purpose. */
  get isKilled(): boolean {
    return this.#child.isKilled;
  }

  get isDead(): boolean {
    return this.#child.exit !== null;
  }

  /** Ctrl-C reaches all processes, and a worker ignores it only once it has started. */
  get wasInterrupted(): boolean {
    return this.#child.process.signalCode === 'SIGINT';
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
    this.serving = false;
    void this.#child.kill();
  }

  /**
   * Returns an error that describes how the process exited, including the end of its stderr output.
   */
  exitError(): HostError {
    const message = `process ${this.id} exited ${String(this.#child.exit)}; ${this.#child.lastLines()}`;
    return new HostError('process-died', message);
  }
}
