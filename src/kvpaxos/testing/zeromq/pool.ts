// A pool of named worker processes that are reused across runs and replaced when they exit. One
// ROUTER socket controls all workers, and each worker connects to all others before it is used.

import { Router } from 'zeromq';
import { HostError } from '../../../lab/run/system.ts';
import type { ControlCommand, FollowCommand, Mismatch, Report } from './control.ts';
import { parseReport, TICK_MS } from './control.ts';
import { OutQueue } from './out-queue.ts';
import { Worker } from './worker.ts';

export interface PoolOptions {
  /**
   * The time after which a silent worker fails the current runs. A frame counts as lost when all
   * unfinished workers have waited for half as long.
   */
  readonly ackTimeoutMs: number;
  /** Maximum time for a worker to start. */
  readonly startTimeoutMs: number;
  /** Port of the control socket, or 0 to use any free port. */
  readonly controlPort: number;
}

/** Durations are counted in ticks, so that a suspended or busy controller causes no timeout. */
interface PendingRequest {
  readonly worker: Worker;
  readonly resolve: (mismatches: readonly Mismatch[]) => void;
  readonly reject: (error: HostError) => void;
  /** The time since the worker's last report. */
  silentMs: number;
  /** The time for which the worker has waited since any worker last took a step. */
  waitingMs: number;
}

export const stoppedError = (): HostError => new HostError('socket', 'the host was stopped');

/** Time allowed for a worker's exit to be detected after a failed send. */
const GRACE_MS = 200;

export class ProcessPool {
  readonly #options: PoolOptions;
  readonly #file: string;
  readonly #router: Router;
  readonly #sendQueue: OutQueue<string[]>;
  readonly #workers = new Map<string, Worker>();
  readonly #named = new Map<string, Worker>();
  readonly #pendingRequests = new Map<number, PendingRequest>();
  readonly #timeoutTimer: NodeJS.Timeout;
  #endpoint = '';
  #spawnCount = 0;
  #lastSerial = 0;
  #closed = false;
  /** The error that aborted the current run, if any. */
  #failure: HostError | null = null;

  private constructor(file: string, options: PoolOptions) {
    this.#file = file;
    this.#options = options;
    this.#router = new Router({
      linger: 0,
      sendHighWaterMark: 0,
      receiveHighWaterMark: 0,
      mandatory: true,
      handover: true,
    });
    this.#sendQueue = new OutQueue<string[]>(this.#router, (error, [id = '']) =>
      this.#onSendError(error, id),
    );
    this.#timeoutTimer = setInterval(() => this.#checkTimeout(), TICK_MS);
    this.#timeoutTimer.unref();
  }

  /**
   * Opens the control socket without starting any workers. Rejects with a `HostError` whose code is
   * `port`.
   */
  static async open(file: string, options: PoolOptions): Promise<ProcessPool> {
    const pool = new ProcessPool(file, options);
    const { controlPort } = options;
    try {
      await pool.#router.bind(`tcp://127.0.0.1:${controlPort === 0 ? '*' : String(controlPort)}`);
    } catch (error) {
      await pool.close();
      const reason = error instanceof Error ? error.message : String(error);
      throw new HostError('port', `cannot open the control socket: ${reason}`, error);
    }
    pool.#endpoint = pool.#router.lastEndpoint ?? '';
    void pool.#readReports();
    return pool;
  }

  /** The running workers, oldest first. */
  get workers(): readonly Worker[] {
    return [...this.#workers.values()];
  }

  #spawn(name: string): Worker {
    const worker = new Worker(`p${String(this.#spawnCount++)}`, this.#file, this.#endpoint);
    this.#workers.set(worker.id, worker);
    this.#named.set(name, worker);
    const { startTimeoutMs } = this.#options;
    const startTimer = setTimeout(() => {
      const message = `process ${worker.id} did not start within ${String(startTimeoutMs)} ms`;
      worker.failStartup(new HostError('timeout', message));
    }, startTimeoutMs);
    const cancelTimer = (): void => clearTimeout(startTimer);
    worker.ready.then(cancelTimer, cancelTimer);
    void worker.ended.then(() => this.#onExit(worker));
    return worker;
  }

  /** Returns the workers with the given names, and starts those that are not running. */
  start(names: readonly string[]): Worker[] {
    if (this.#closed) return [];
    return names.map((name) => {
      const worker = this.#named.get(name);
      return worker === undefined || worker.isDead || worker.isKilled ? this.#spawn(name) : worker;
    });
  }

  /** Releases all workers, and assigns the named ones to the next requests. */
  async acquire(names: readonly string[], isNewRun: boolean): Promise<Worker[]> {
    if (isNewRun && !this.#closed) this.#failure = null;
    if (this.#failure !== null) throw this.#failure;
    for (const worker of this.#workers.values()) worker.serving = false;
    const workers = this.start(names);
    for (const worker of workers) worker.serving = true;
    try {
      await Promise.all(workers.map(({ ready }) => ready));
      return workers;
    } catch (error) {
      if (workers.some(({ wasInterrupted }) => wasInterrupted)) return this.acquire(names, false);
      throw error;
    }
  }

  /** Kills a worker to inject a crash. */
  kill(name: string): void {
    this.#named.get(name)?.kill();
    this.#named.delete(name);
  }

  /** Kills all assigned workers, because any of them may be the cause of a timeout. */
  killServing(): void {
    for (const worker of this.workers) if (worker.serving) worker.kill();
  }

  #send(worker: Worker, command: ControlCommand, ...parts: string[]): void {
    this.#sendQueue.push([worker.id, JSON.stringify(command), ...parts]);
  }

  /** Sends scripts to a worker, and waits until it has ended all of them. */
  request(
    worker: Worker,
    command: Omit<FollowCommand, 'serial'>,
    scripts: string,
  ): Promise<readonly Mismatch[]> {
    if (!worker.isReady) this.#fail(worker.exitError());
    if (this.#failure !== null) return Promise.reject(this.#failure);
    const serial = ++this.#lastSerial;
    this.#send(worker, { ...command, serial }, scripts);
    return new Promise((resolve, reject) => {
      this.#pendingRequests.set(serial, { worker, resolve, reject, silentMs: 0, waitingMs: 0 });
    });
  }

  async #readReports(): Promise<void> {
    try {
      for await (const [id, text] of this.#router) {
        const worker = this.#workers.get(String(id));
        if (worker === undefined) continue;
        const report = parseReport(String(text));
        if (report === null) this.#fail(this.#onMalformedReport(worker));
        else this.#onReport(worker, report);
      }
    } catch (error) {
      if (!this.#closed) this.#fail(new HostError('socket', 'the control socket failed', error));
    }
  }

  #onMalformedReport(worker: Worker): HostError {
    worker.kill();
    return new HostError('socket', `process ${worker.id} sent a malformed report`);
  }

  #onReport(worker: Worker, report: Report): void {
    switch (report.kind) {
      case 'hello':
        this.#onHello(worker, report.endpoint);
        return;
      case 'unfit':
        worker.failStartup(new HostError(report.code, `process ${worker.id}: ${report.message}`));
        return;
      case 'working':
      case 'waiting':
      case 'done':
        this.#onProgress(report);
        return;
    }
  }

  #onProgress(report: Extract<Report, { readonly serial: number }>): void {
    const request = this.#pendingRequests.get(report.serial);
    // Ignore a late response to an abandoned request.
    if (request === undefined) return;
    const pending = [...this.#pendingRequests.values()];
    request.silentMs = 0;
    if (report.kind === 'waiting') {
      request.waitingMs += TICK_MS;
      if (pending.some(({ waitingMs }) => waitingMs < this.#options.ackTimeoutMs / 2)) return;
      for (const { worker } of pending) this.#send(worker, { kind: 'give-up' });
    }
    for (const other of pending) other.waitingMs = 0;
    if (report.kind !== 'done') return;
    this.#pendingRequests.delete(report.serial);
    request.worker.undecodable = report.undecodable;
    request.resolve(report.mismatches);
  }

  /** Connects a newly started worker and all ready workers to each other. */
  #onHello(newWorker: Worker, endpoint: string): void {
    for (const other of this.#workers.values()) {
      if (other === newWorker || other.endpoint === null || !other.isReady) continue;
      this.#send(other, { kind: 'peer', id: newWorker.id, endpoint });
      this.#send(newWorker, { kind: 'peer', id: other.id, endpoint: other.endpoint });
    }
    newWorker.markReady(endpoint);
  }

  #onExit(worker: Worker): void {
    this.#workers.delete(worker.id);
    if (this.#closed) return;
    for (const other of this.#workers.values()) {
      if (other.isReady) this.#send(other, { kind: 'gone', id: worker.id });
    }
    // `acquire` handles a worker that exits before it has started.
    if (worker.serving && !worker.isKilled && worker.endpoint !== null)
      this.#fail(worker.exitError());
  }

  /** Aborts the current run and rejects all pending requests with `error`. */
  #fail(error: HostError): void {
    this.#failure ??= error;
    for (const { reject } of this.#pendingRequests.values()) reject(error);
    this.#pendingRequests.clear();
  }

  /**
   * Handles a failed send. The usual cause is that the worker just exited, so wait briefly for that
   * more informative error.
   */
  #onSendError(error: unknown, id: string): void {
    setTimeout(() => {
      const worker = this.#workers.get(id);
      if (this.#closed || worker === undefined || !worker.serving) return;
      worker.kill();
      this.#fail(new HostError('socket', `lost the control connection to process ${id}`, error));
    }, GRACE_MS);
  }

  #checkTimeout(): void {
    const { ackTimeoutMs } = this.#options;
    for (const request of this.#pendingRequests.values()) {
      request.silentMs += TICK_MS;
      if (request.silentMs <= ackTimeoutMs) continue;
      const message = `process ${request.worker.id} did not respond within ${String(ackTimeoutMs)} ms`;
      this.killServing();
      this.#fail(new HostError('timeout', message));
    }
  }

  /** Kills all workers and waits for them to exit. Safe to call more than once. */
  async close(): Promise<void> {
    this.#closed = true;
    clearInterval(this.#timeoutTimer);
    const ended = this.workers.map(({ ended }) => ended);
    for (const worker of this.#workers.values()) worker.kill();
    this.#fail(stoppedError());
    await Promise.all(ended);
    this.#router.close();
  }
}
