// A Redis worker, which takes batches from any campaign and runs them in child processes. The
// parent process runs no cases, so it can renew its job locks on time however long a case takes.

import type { Job, Worker } from 'bullmq';
import type { BatchResult } from '../../lab/campaign/execution/batch.ts';
import { CliError } from '../errors.ts';
import { loadSystem } from '../load/load-system.ts';
import { VERSION } from '../version.ts';
import { ProcessPool } from '../workers/worker-pool.ts';
import type { RedisAddress } from './address.ts';
import type { BatchJob, JobRejection } from './batch-job.ts';
import * as protocol from './batch-job.ts';
import { fingerprintOf } from './fingerprint.ts';
import type { RedisLink } from './link.ts';
import { connectRedis } from './link.ts';

export interface QueueWorkerOptions {
  readonly address: RedisAddress;
  readonly processes: number;
  /** The directory against which `--system` paths are resolved. */
  readonly cwd: string;
  /** The worker exits after this long without a batch. Null disables the timeout. */
  readonly idleMs: number | null;
  /** Aborting this signal stops the worker after its current batches finish. */
  readonly signal: AbortSignal;
  readonly log: (text: string) => void;
  readonly onBatch: (result: BatchResult) => void;
}

/**
 * Returns the reason why this worker cannot run a campaign, or null if the worker is compatible.
 */
async function findIncompatibility(cwd: string, job: BatchJob): Promise<string | null> {
  if (job.version !== VERSION) {
    return `the worker runs linlab ${VERSION}, but the campaign uses ${job.version}; install the same version on both machines`;
  }
  try {
    const system = await loadSystem({ cwd }, job.system);
    if ((await fingerprintOf(system, job)) === job.fingerprint) return null;
    const hint = 'use the same code on both machines and restart the worker';
    return `${job.system} behaves differently on the worker than on the machine that started the campaign; ${hint}`;
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return `${reason}; start linlab worker in a directory from which ${job.system} can be loaded`;
  }
}

/** How long a stopping worker waits after its last batch for Redis to acknowledge the result. */
const SHUTDOWN_GRACE_MS = protocol.LOCK_MS;

/** How long the worker stops fetching batches after an error. */
const PAUSE_MS = 1000;

/** Manages one worker from startup to shutdown. */
class QueueWorker {
  readonly #options: QueueWorkerOptions;
  readonly #link: RedisLink;
  readonly #pool: ProcessPool;
  readonly #incompatibilities = new Map<string, Promise<string | null>>();
  readonly #worker: Worker<BatchJob, BatchResult>;
  /** Starts shutdown. Pass the error that caused it, or null for a normal stop. */
  #end: (error: unknown) => void = () => undefined;
  readonly #ended = new Promise<unknown>((resolve) => (this.#end = resolve));
  #inFlight = 0;
  /** The last logged error message, kept to suppress repeats. */
  #lastLoggedError = '';
  #pauseTimer: NodeJS.Timeout | null = null;
  #isStopping = false;
  /** The idle time after which `#onIdle` is called. Null disables the timer. */
  #idleMs: number | null;
  #onIdle = (): void => this.#end(null);
  #idleTimer: NodeJS.Timeout | null = null;

  constructor(options: QueueWorkerOptions, link: RedisLink) {
    this.#options = options;
    this.#link = link;
    this.#idleMs = options.idleMs;
    this.#pool = new ProcessPool(options.processes);
    this.#worker = new link.bullmq.Worker(protocol.QUEUE, (job) => this.#processJob(job), {
      connection: link.client,
      prefix: protocol.PREFIX,
      name: protocol.workerName(options.processes),
      concurrency: this.#pool.width,
      lockDuration: protocol.LOCK_MS,
      stalledInterval: protocol.STALL_CHECK_INTERVAL_MS,
      maxStalledCount: protocol.STALLS_MAX,
    });
    this.#worker.on('error', (error) => this.#onError(error));
    const ready = (): void => options.log(`waiting for cases at ${options.address.redactedUrl}`);
    // Ignore a rejection here, because `RedisLink` already reports connection errors.
    void this.#worker.waitUntilReady().then(ready, () => undefined);
    link.failureSignal.addEventListener('abort', () => this.#end(link.failureSignal.reason));
    options.signal.addEventListener('abort', () => this.#end(null));
    if (options.signal.aborted) this.#end(null);
    this.#resetIdleTimer();
  }

  /** Logs an error and pauses briefly, because BullMQ would otherwise retry in a tight loop. */
  #onError(error: Error): void {
    const { client, trackRejection } = this.#link;
    // The Redis link already reports lost connections and rejected commands.
    if (
      client.status === 'ready' &&
      !trackRejection(error) &&
      error.message !== this.#lastLoggedError
    ) {
      this.#lastLoggedError = error.message;
      this.#options.log(error.message);
    }
    if (this.#pauseTimer !== null || this.#link.failureSignal.aborted) return;
    void this.#worker.pause(true).catch(() => undefined);
    this.#pauseTimer = setTimeout(() => {
      this.#pauseTimer = null;
      if (!this.#isStopping) void this.#worker.resume();
    }, PAUSE_MS);
  }

  /** Cancels the idle timer, and restarts it if no batch is in flight. */
  #resetIdleTimer(): void {
    if (this.#idleTimer !== null) clearTimeout(this.#idleTimer);
    if (this.#idleMs === null || this.#inFlight > 0) return;
    this.#idleTimer = setTimeout(() => this.#onIdle(), this.#idleMs);
  }

  async #processJob(job: Job<BatchJob, BatchResult>): Promise<BatchResult> {
    this.#inFlight++;
    this.#resetIdleTimer();
    try {
      await this.#checkCompatibility(job);
      const { example: _, ...result } = await this.#execute(job.data);
      return result;
    } finally {
      this.#inFlight--;
      this.#resetIdleTimer();
    }
  }

  /**
   * Throws and shuts down if this worker is incompatible with the campaign. BullMQ then gives the
   * batch to another worker.
   */
  async #checkCompatibility(job: Job<BatchJob, BatchResult>): Promise<void> {
    const { campaign, fingerprint } = job.data;
    const key = `${campaign} ${fingerprint}`;
    const check =
      this.#incompatibilities.get(key) ?? findIncompatibility(this.#options.cwd, job.data);
    this.#incompatibilities.set(key, check);
    const reason = await check;
    if (reason === null) return;
    await job.updateProgress({ kind: 'refusal', reason } satisfies JobRejection);
    this.#end(new CliError('worker', `cannot join the campaign: ${reason}`, '--backend'));
    throw new Error(reason);
  }

  async #execute(job: BatchJob): Promise<BatchResult> {
    const { cwd } = this.#options;
    const { system, seed, replicas, limits, guarantees, statesMax, cases, plans } = job;
    try {
      const settings = { system, seed, replicas, limits, guarantees, statesMax };
      const task = { ...settings, cases, plans, cwd };
      const result = await this.#pool.run(task);
      this.#options.onBatch(result);
      return result;
    } catch (error) {
      // Do not retry, because the batch would fail in the same way on any other worker.
      const reason = error instanceof Error ? error.message : String(error);
      throw new this.#link.bullmq.UnrecoverableError(reason);
    }
  }

  /**
   * Waits for in-flight batches, unless Redis is unavailable and could not receive their results.
   */
  async #drain(): Promise<void> {
    this.#isStopping = true;
    if (this.#pauseTimer !== null) clearTimeout(this.#pauseTimer);
    const { client } = this.#link;
    const disconnectOrTimeout = new Promise<void>((resolve) => {
      client.once('close', () => resolve());
      this.#onIdle = resolve;
      this.#idleMs = SHUTDOWN_GRACE_MS;
      this.#resetIdleTimer();
    });
    await Promise.race([
      this.#worker.close(client.status !== 'ready' || this.#link.failureSignal.aborted),
      disconnectOrTimeout,
    ]);
    this.#idleMs = null;
    this.#resetIdleTimer();
  }

  /**
   * Resolves when the worker has shut down. Rejects with a CliError if a failure caused the
   * shutdown.
   */
  async work(): Promise<void> {
    const error = await this.#ended;
    await this.#drain();
    // Disconnect before stopping the child processes, so that Redis does not record their batches
    // as failed.
    this.#link.close();
    await this.#pool.stop();
    if (error !== null) throw error;
  }
}

/** Runs a worker until its signal aborts or its idle timeout expires. Throws CliError. */
export async function runQueueWorker(options: QueueWorkerOptions): Promise<void> {
  const link = await connectRedis(options.address, options.log);
  await new QueueWorker(options, link).work();
}
