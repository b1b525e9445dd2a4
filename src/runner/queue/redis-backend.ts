// The coordinator side of the Redis backend. Each batch becomes a uniquely named job that a
// `linlab worker` on any machine can run, and its result stays in Redis until it is collected.
// Periodic polling recovers from missed events and from Redis losing its data.

import type { Job, Queue, QueueEvents } from 'bullmq';
import { pluralize } from '../../base/numbers.ts';
import type { Backend } from '../../lab/campaign/execution/backend.ts';
import type { BatchResult } from '../../lab/campaign/execution/batch.ts';
import { parseBatchResult } from '../../builtin/campaign-formats.ts';
import { CliError } from '../errors.ts';
import { EXIT } from '../exit-codes.ts';
import type { RedisAddress } from './address.ts';
import type { BatchJob, JobRejection } from './batch-job.ts';
import * as protocol from './batch-job.ts';
import type { RedisLink } from './link.ts';
import { connectRedis } from './link.ts';

/**
 * Cases per batch: enough to amortize network latency, and few enough for frequent progress
 * updates.
 */
const BATCH_CASES = 32;

/** Each worker process has one batch running, one prefetched and two queued in Redis. */
const BATCHES_PER_PROCESS = 4;
/**
 * The minimum number of in-flight batches, which also applies until the worker processes have been
 * counted.
 */
const WIDTH_MIN = 16;
/**
 * Limits how many batches may be dispatched while the oldest batch is unfinished, as a multiple of
 * the limit on in-flight batches. A high value keeps workers busy while a lost worker's batch is
 * reassigned.
 */
const AHEAD_PER_WIDTH = 32;

const COUNT_WORKERS_EVERY_MS = 2000;
/** The coordinator polls a pending batch after this long without a result. */
const POLL_INTERVAL_MS = 5000;
const WAITING_NOTICE_INTERVAL_MS = 60_000;

/**
 * How long running batches have to finish when a campaign stops early. Equal to the time needed to
 * detect a lost worker.
 */
const DRAIN_TIMEOUT_MS = protocol.LOCK_MS;

/**
 * Maximum length of the Redis event stream, in which each completion event contains a full batch
 * result.
 */
const EVENTS_MAX = 1000;

interface PendingBatch {
  readonly job: BatchJob;
  polledAt: number;
  readonly resolve: (result: BatchResult | null) => void;
  readonly reject: (error: unknown) => void;
}

type BatchQueue = Queue<BatchJob, BatchResult>;

/** BullMQ's failure reason for a job that lost its worker too many times. */
const STALLED = 'job stalled more than allowable limit';

function batchError(job: BatchJob, reason: string): CliError {
  const stalledText = `could not be completed: ${String(protocol.STALLS_MAX + 1)} workers stopped responding while running this batch`;
  const text = reason.startsWith(STALLED) ? stalledText : `failed on a worker: ${reason}`;
  return new CliError('worker', `${protocol.describeCaseRange(job)} ${text}`, null, EXIT.internal);
}

class Coordinator {
  readonly #link: RedisLink;
  readonly #queue: BatchQueue;
  readonly #events: QueueEvents;
  readonly #address: RedisAddress;
  readonly #log: (text: string) => void;
  readonly #pending = new Map<string, PendingBatch>();
  /** Job submissions that Redis has not acknowledged yet. */
  readonly #submissions = new Set<Promise<void>>();
  readonly #timers: NodeJS.Timeout[] = [];
  /** The total number of worker processes, or null if unknown. */
  #processes: number | null = null;
  #waitingLoggedAt = -Infinity;
  #isStopped = false;

  constructor(
    link: RedisLink,
    lastEvent: string,
    address: RedisAddress,
    log: (text: string) => void,
  ) {
    this.#link = link;
    this.#address = address;
    this.#log = log;
    const { Queue, QueueEvents } = link.bullmq;
    this.#queue = newQueue(Queue, link);
    const eventOptions = {
      connection: link.openConnection(),
      prefix: protocol.PREFIX,
      lastEventId: lastEvent,
    };
    this.#events = new QueueEvents(protocol.QUEUE, eventOptions);
    // The Redis link reports connection errors and rejected commands, and polling recovers the
    // affected jobs.
    this.#queue.on('error', link.trackRejection);
    this.#events.on('error', link.trackRejection);
    this.#listen();
    this.#every(COUNT_WORKERS_EVERY_MS, () => this.#countWorkers());
    this.#every(POLL_INTERVAL_MS, () => this.#pollPendingJobs());
    link.failureSignal.addEventListener('abort', () => this.#rejectAll(link.failureSignal.reason));
  }

  #listen(): void {
    const events = this.#events;
    events.on('completed', ({ jobId, returnvalue }) => this.#onResult(jobId, returnvalue));
    events.on('failed', ({ jobId, failedReason }) => this.#onFailure(jobId, failedReason));
    // BullMQ emits `duplicated` if a job already exists, for example from before the campaign was
    // restarted. That job may have finished, so check for its result.
    events.on('duplicated', ({ jobId }) => void this.#pollJob(jobId).catch(() => undefined));
    events.on('stalled', ({ jobId }) => {
      const pending = this.#pending.get(jobId);
      if (pending === undefined) return;
      this.#log(
        `retrying ${protocol.describeCaseRange(pending.job)} because their worker stopped responding`,
      );
    });
    events.on('progress', ({ jobId, data }) => {
      const rejection = data as unknown as JobRejection;
      if (this.#pending.has(jobId))
        this.#log(`a worker rejected the campaign and exited: ${rejection.reason}`);
    });
  }

  #every(ms: number, work: () => Promise<void>): void {
    const attempt = (): void => void work().catch(this.#link.trackRejection);
    attempt();
    this.#timers.push(setInterval(attempt, ms));
  }

  get width(): number {
    const processes = this.#processes ?? 0;
    return Math.max(WIDTH_MIN, processes * BATCHES_PER_PROCESS);
  }

  run(job: BatchJob): Promise<BatchResult | null> {
    return new Promise((resolve, reject) => {
      const id = protocol.jobIdOf(job);
      this.#pending.set(id, { job, polledAt: performance.now(), resolve, reject });
      if (this.#link.failureSignal.aborted) return this.#rejectAll(this.#link.failureSignal.reason);
      const submission = this.#add(id, job)
        .then(() => undefined, this.#onSubmitError)
        .finally(() => this.#submissions.delete(submission));
      this.#submissions.add(submission);
    });
  }

  /** Handles a failed job submission. The next poll submits the job again. */
  readonly #onSubmitError = (error: unknown): void => void this.#link.trackRejection(error);

  async #add(id: string, job: BatchJob): Promise<void> {
    await this.#queue.add('batch', job, {
      jobId: id,
      attempts: protocol.REJECTIONS_MAX,
      removeOnComplete: { age: protocol.RESULT_TTL_SECONDS },
      removeOnFail: { age: protocol.RESULT_TTL_SECONDS },
    });
  }

  #take(id: string): PendingBatch | null {
    const pending = this.#pending.get(id) ?? null;
    this.#pending.delete(id);
    if (pending !== null) void this.#queue.remove(id).catch(() => undefined);
    return pending;
  }

  #onResult(id: string, value: unknown): void {
    const pending = this.#take(id);
    const result = pending === null ? null : parseBatchResult(value);
    if (result !== null) pending?.resolve(result);
    else pending?.reject(batchError(pending.job, 'the response is not a valid batch result'));
  }

  #onFailure(id: string, reason: string): void {
    const pending = this.#take(id);
    pending?.reject(batchError(pending.job, reason));
  }

  #rejectAll(error: unknown): void {
    for (const { reject } of this.#pending.values()) reject(error);
    this.#pending.clear();
  }

  /**
   * Checks a job directly, in case an event was missed. Collects the result of a finished job, and
   * resubmits a missing job.
   */
  async #pollJob(id: string): Promise<void> {
    const job: Job<BatchJob, BatchResult> | undefined = await this.#queue.getJob(id);
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    if (job === undefined) return this.#add(id, pending.job);
    if (job.finishedOn === undefined) return;
    if (await job.isFailed()) this.#onFailure(id, job.failedReason);
    else this.#onResult(id, job.returnvalue);
  }

  async #pollPendingJobs(): Promise<void> {
    const now = performance.now();
    for (const [id, pending] of this.#pending) {
      if (now - pending.polledAt < POLL_INTERVAL_MS) continue;
      pending.polledAt = now;
      await this.#pollJob(id);
    }
  }

  async #countWorkers(): Promise<void> {
    const connections = await this.#queue.getWorkers();
    const processCounts = connections.flatMap(
      ({ rawname = '' }) => protocol.processesOf(rawname) ?? [],
    );
    // Some hosted Redis services do not list client names, so the count stays unknown.
    if (processCounts.length < connections.length) return;
    const processes = processCounts.reduce((sum, count) => sum + count, 0);
    if (processes === 0) this.#logWaiting();
    else if (processes !== this.#processes) {
      this.#waitingLoggedAt = -Infinity;
      this.#log(
        `${pluralize(processCounts.length, 'worker')}, ${pluralize(processes, 'process', 'processes')}`,
      );
    }
    this.#processes = processes;
  }

  #logWaiting(): void {
    if (performance.now() - this.#waitingLoggedAt < WAITING_NOTICE_INTERVAL_MS) return;
    this.#waitingLoggedAt = performance.now();
    const { redactedUrl } = this.#address;
    this.#log(
      `waiting for workers; start one or more with: linlab worker --backend ${redactedUrl}`,
    );
  }

  /**
   * Cancels the batches that have not started, and abandons the running batches after a grace
   * period.
   */
  withdraw(): void {
    void this.#cancelQueued().catch(() => undefined);
    this.#timers.push(setTimeout(() => this.#abandonPending(), DRAIN_TIMEOUT_MS));
  }

  async #cancelQueued(): Promise<void> {
    await Promise.all(this.#submissions);
    for (const id of [...this.#pending.keys()].reverse()) {
      // BullMQ returns 0 and keeps the job if a worker is running it.
      if ((await this.#queue.remove(id)) === 0) continue;
      this.#pending.get(id)?.resolve(null);
      this.#pending.delete(id);
    }
  }

  #abandonPending(): void {
    for (const { resolve } of this.#pending.values()) resolve(null);
    this.#pending.clear();
  }

  async stop(): Promise<void> {
    if (this.#isStopped) return;
    this.#isStopped = true;
    for (const timer of this.#timers) clearInterval(timer);
    if (this.#link.client.status === 'ready') await this.#cancelQueued().catch(() => undefined);
    this.#abandonPending();
    const { client } = this.#link;
    const closing = Promise.allSettled([this.#events.close(), this.#queue.close()]);
    // If Redis disconnects, closing may never finish, and the process would exit with this promise
    // still pending.
    const disconnect = new Promise((resolve) => client.once('close', resolve));
    if (client.status === 'ready') await Promise.race([closing, disconnect]);
    this.#link.close();
  }
}

function newQueue(Queue_: RedisLink['bullmq']['Queue'], { client }: RedisLink): BatchQueue {
  return new Queue_(protocol.QUEUE, {
    connection: client,
    prefix: protocol.PREFIX,
    streams: { events: { maxLen: EVENTS_MAX } },
  });
}

/**
 * Returns the ID of the newest queue event. Call this before submitting any job, so that reading
 * from this ID misses no result.
 */
async function lastEventOf({ client }: RedisLink): Promise<string> {
  const key = `${protocol.PREFIX}:${protocol.QUEUE}:events`;
  const [last] = await client.xrevrange(key, '+', '-', 'COUNT', 1);
  return last?.[0] ?? '0-0';
}

/**
 * Creates a campaign backend that runs batches through Redis. `log` receives status messages.
 * Throws CliError if Redis is unavailable.
 */
export async function redisBackend(
  address: RedisAddress,
  job: Omit<BatchJob, 'cases' | 'plans'>,
  log: (text: string) => void,
): Promise<Backend> {
  const link = await connectRedis(address, log);
  const coordinator = new Coordinator(link, await lastEventOf(link), address, log);
  return {
    get width() {
      return coordinator.width;
    },
    get ahead() {
      return coordinator.width * AHEAD_PER_WIDTH;
    },
    batchSize: BATCH_CASES,
    run: (cases, plans) => coordinator.run({ ...job, cases, plans }),
    withdraw: () => coordinator.withdraw(),
    stop: () => coordinator.stop(),
  };
}
