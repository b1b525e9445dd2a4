// A pool of worker processes that are started in advance, reused across cases and replaced when
// they exit. One ROUTER socket controls all workers, and each worker connects to all others before
// it is used.

import { Router } from 'zeromq';
import { HostError } from '../../../../lab/run/system.ts';
import type { Ack, ControlCommand, Report } from './control.ts';
import { parseReport } from './control.ts';
import { createBatcher, OutQueue } from './out-queue.ts';
import { Worker } from './worker.ts';

export interface PoolOptions {
  /** Number of idle workers kept ready to replace crashed replicas, from the second run on. */
  readonly spares: number;
  /**
   * Timeout for the oldest pending request. When it expires, the case fails and its workers are
   * killed.
   */
  readonly ackTimeoutMs: number;
  /** Maximum time for a worker to start. */
  readonly startTimeoutMs: number;
  /** Port of the control socket, or 0 to use any free port. */
  readonly controlPort: number;
}

/** A worker's response to a request. `effects` is JSON text, or empty if there are no effects. */
export interface WorkerResponse {
  readonly report: Ack | (Report & { readonly kind: 'parked' });
  readonly effects: string;
}

interface PendingRequest {
  readonly worker: Worker;
  readonly resolve: (response: WorkerResponse) => void;
  readonly reject: (error: HostError) => void;
}

type RequestCommand = Extract<ControlCommand, { readonly serial: number }>;

interface OutgoingCommand {
  readonly id: string;
  readonly text: string;
}

const TIMEOUT_CHECK_MS = 50;

/** Time allowed for a worker's exit to be detected after a failed send. */
const GRACE_MS = 200;

export class ProcessPool {
  readonly #options: PoolOptions;
  readonly #file: string;
  readonly #router: Router;
  readonly #sendQueue: OutQueue<string[]>;
  readonly #enqueue = createBatcher<OutgoingCommand>((commands) => this.#send(commands));
  readonly #workers = new Map<string, Worker>();
  readonly #pendingRequests = new Map<number, PendingRequest>();
  readonly #timeoutTimer: NodeJS.Timeout;
  #endpoint = '';
  #spawnCount = 0;
  #lastSerial = 0;
  #targetSize = 0;
  #closed = false;
  /**
   * The oldest pending request at the last timeout check, and the time at which it was first seen
   * as the oldest.
   */
  #oldest = { serial: 0, sinceMs: 0 };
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
    this.#timeoutTimer = setInterval(() => this.#checkTimeout(), TIMEOUT_CHECK_MS);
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

  #spawn(): void {
    const worker = new Worker(`p${String(this.#spawnCount++)}`, this.#file, this.#endpoint);
    this.#workers.set(worker.id, worker);
    const { startTimeoutMs } = this.#options;
    const startTimer = setTimeout(() => {
      const message = `process ${worker.id} did not start within ${String(startTimeoutMs)} ms`;
      worker.failStartup(new HostError('timeout', message));
    }, startTimeoutMs);
    const cancelTimer = (): void => clearTimeout(startTimer);
    worker.ready.then(cancelTimer, cancelTimer);
    void worker.ended.then(() => this.#onExit(worker));
  }

  /** Starts workers until the pool reaches its target size. */
  #fill(): void {
    const alive = this.workers.filter(({ isDead, isKilled }) => !isDead && !isKilled).length;
    for (let missing = this.#targetSize - alive; missing > 0; missing--) this.#spawn();
  }

  /** Releases the workers of the previous run and assigns `count` workers to a new run. */
  async acquire(count: number): Promise<Worker[]> {
    for (const worker of this.#workers.values()) worker.serving = false;
    this.#failure = null;
    // Start spare workers only from the second run on. A command that runs just one scenario would
    // waste them.
    const spares = this.#targetSize === 0 ? 0 : this.#options.spares;
    this.#targetSize = Math.max(this.#targetSize, count + spares);
    this.#fill();
    const workers = this.#idle().slice(0, count);
    for (const worker of workers) worker.serving = true;
    await Promise.all(workers.map(({ ready }) => ready));
    return workers;
  }

  /** Returns the unassigned workers, with ready workers first and otherwise oldest first. */
  #idle(): Worker[] {
    const idle = this.workers.filter(
      ({ isDead, isKilled, serving }) => !isDead && !isKilled && !serving,
    );
    return idle.sort((left, right) => Number(right.isReady) - Number(left.isReady));
  }

  /** Assigns one more worker to the run, preferring a spare that is ready. */
  async acquireReplacement(): Promise<Worker> {
    this.#fill();
    const worker = this.#idle()[0];
    if (worker === undefined)
      throw new HostError('process-died', 'no replacement worker process is available');
    worker.serving = true;
    await worker.ready;
    return worker;
  }

  /**
   * Discards the requests left by a run that ended early, so that their timeouts do not fail a
   * later run.
   */
  clearPendingRequests(): void {
    this.#pendingRequests.clear();
  }

  /** Kills a worker to inject a crash, and starts a new spare. */
  kill(worker: Worker): void {
    worker.kill();
    this.#fill();
  }

  notify(worker: Worker, command: Exclude<ControlCommand, RequestCommand>): void {
    this.#enqueue({ id: worker.id, text: JSON.stringify(command) });
  }

  #send(commands: readonly OutgoingCommand[]): void {
    for (const to of new Set(commands.map(({ id }) => id))) {
      const texts = commands.filter(({ id }) => id === to).map(({ text }) => text);
      this.#sendQueue.push([to, `[${texts.join(',')}]`]);
    }
  }

  /**
   * Sends a command and waits for its response. `buildCommand` receives the serial number that the
   * command must carry.
   */
  request(
    worker: Worker,
    buildCommand: (serial: number) => RequestCommand,
  ): Promise<WorkerResponse> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    if (!worker.isReady) return Promise.reject(worker.exitError());
    const serial = ++this.#lastSerial;
    this.#enqueue({ id: worker.id, text: JSON.stringify(buildCommand(serial)) });
    return new Promise((resolve, reject) => {
      this.#pendingRequests.set(serial, { worker, resolve, reject });
    });
  }

  async #readReports(): Promise<void> {
    try {
      for await (const [id, text] of this.#router) {
        const worker = this.#workers.get(String(id));
        if (worker !== undefined) this.#onReports(worker, String(text).split('\n'));
      }
    } catch (error) {
      if (!this.#closed) this.#fail(new HostError('socket', 'the control socket failed', error));
    }
  }

  #onReports(worker: Worker, lines: readonly string[]): void {
    for (let index = 0; index < lines.length; index += 2) {
      const report = parseReport(lines[index] ?? '');
      if (report === null) this.#fail(this.#onMalformedReport(worker));
      else this.#onReport(worker, report, lines[index + 1] ?? '');
    }
  }

  #onMalformedReport(worker: Worker): HostError {
    worker.kill();
    return new HostError('socket', `process ${worker.id} sent a malformed report`);
  }

  #onReport(worker: Worker, report: Report, effects: string): void {
    switch (report.kind) {
      case 'hello':
        this.#onHello(worker, report.endpoint);
        return;
      case 'unfit':
        worker.failStartup(new HostError(report.code, `process ${worker.id}: ${report.message}`));
        return;
      case 'ack':
        worker.undecodable = report.undecodable;
        this.#resolveRequest({ report, effects });
        return;
      case 'parked':
        this.#resolveRequest({ report, effects });
        return;
    }
  }

  #resolveRequest(response: WorkerResponse): void {
    const { serial } = response.report;
    const request = this.#pendingRequests.get(serial);
    // Ignore a late response to an abandoned request.
    if (request === undefined) return;
    this.#pendingRequests.delete(serial);
    request.resolve(response);
  }

  /** Connects a newly started worker and all ready workers to each other. */
  #onHello(newWorker: Worker, endpoint: string): void {
    for (const other of this.#workers.values()) {
      if (other === newWorker || other.endpoint === null || !other.isReady) continue;
      this.notify(other, { kind: 'peer', id: newWorker.id, endpoint });
      this.notify(newWorker, { kind: 'peer', id: other.id, endpoint: other.endpoint });
    }
    newWorker.markReady(endpoint);
  }

  #onExit(worker: Worker): void {
    this.#workers.delete(worker.id);
    if (this.#closed) return;
    for (const other of this.#workers.values()) {
      if (other.isReady) this.notify(other, { kind: 'gone', id: worker.id });
    }
    if (worker.serving && !worker.isKilled) this.#fail(worker.exitError());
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

  /**
   * Checks only the oldest request for a timeout, because later requests may depend on its result.
   */
  #checkTimeout(): void {
    const [oldest] = this.#pendingRequests;
    if (oldest === undefined) return;
    const [serial, { worker }] = oldest;
    const nowMs = performance.now();
    if (serial !== this.#oldest.serial) {
      this.#oldest = { serial, sinceMs: nowMs };
      this.notify(worker, { kind: 'due', upTo: serial });
    }
    const { ackTimeoutMs } = this.#options;
    if (nowMs - this.#oldest.sinceMs < ackTimeoutMs) return;
    this.abortOnTimeout(`process ${worker.id} did not respond within ${String(ackTimeoutMs)} ms`);
  }

  /**
   * Aborts a run after a timeout and kills all its workers. The worker that timed out may only be
   * waiting for a frame from another worker that has stalled.
   */
  abortOnTimeout(message: string): HostError {
    for (const worker of this.workers) if (worker.serving) worker.kill();
    const error = new HostError('timeout', message);
    this.#fail(error);
    return error;
  }

  /** Kills all workers and waits for them to exit. Safe to call more than once. */
  async close(): Promise<void> {
    this.#closed = true;
    clearInterval(this.#timeoutTimer);
    const ended = this.workers.map(({ ended }) => ended);
    for (const worker of this.#workers.values()) worker.kill();
    this.#fail(new HostError('socket', 'the host was stopped'));
    await Promise.all(ended);
    this.#router.close();
  }
}
