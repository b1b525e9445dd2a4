// A campaign backend that runs batches in local worker processes, and retries a batch if its worker
// dies. The pool forks processes directly, because tinypool 2.2 does not recover when a worker is
// killed while starting or idle.

import { rememberValues } from 'linlab/porcupine/internal/text';
import type { Backend } from '../../lab/campaign/execution/backend.ts';
import type { BatchResult } from '../../lab/campaign/execution/batch.ts';
import type { BatchWatch } from '../../lab/campaign/execution/execute-batch.ts';
import { HostError } from '../../lab/run/system.ts';
import { ownProgram } from './own-program.ts';
import type { CaseTask, WorkerNotice, WorkerRequest, WorkerResponse } from './case-worker.ts';
import { Child } from '../../platform/child.ts';

/**
 * Sets V8's semi-space size, in MiB. Few objects outlive a case, so a larger young generation means
 * less copying during garbage collection.
 */
const SEMI_SPACE_FLAG = '--max-semi-space-size=64';

/**
 * Cases per batch: enough to amortize IPC overhead, and few enough for frequent progress updates.
 */
const BATCH_CASES = 32;

/** The target duration of a batch when the campaign has a time limit. */
const BATCH_MS = 1000;

/** Each worker has one batch running and one queued. */
const BATCHES_PER_WORKER = 2;

/**
 * After this many workers die while holding a batch, the batch is assumed to be the cause and
 * fails.
 */
const TRIES_MAX = 3;

interface Job {
  readonly task: CaseTask;
  tries: number;
  readonly resolve: (result: BatchResult) => void;
  readonly reject: (error: Error) => void;
}

interface Worker {
  readonly child: Child;
  /** The jobs sent to this worker, oldest first. Responses arrive in the same order. */
  readonly jobs: Job[];
}

/** A fixed-size pool of forked processes that distributes tasks and replaces dead workers. */
export class ProcessPool {
  readonly #workers = new Set<Worker>();
  /** Jobs waiting for a worker with spare capacity. */
  readonly #waiting: Job[] = [];
  readonly #size: number;
  #isStopped = false;
  #watch: BatchWatch | null = null;

  constructor(size: number) {
    this.#size = size;
    for (let index = 0; index < size; index++) this.#spawnWorker();
  }

  #spawnWorker(): void {
    const { file, flags } = ownProgram('workers/worker-main');
    const child = new Child(process.execPath, [SEMI_SPACE_FLAG, ...flags, file], {
      stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
      serialization: 'advanced',
      onExit: () => this.#onExit(worker, String(worker.child.exit)),
    });
    const worker: Worker = { child, jobs: [] };
    this.#workers.add(worker);
    child.process.on('message', (message) =>
      this.#onMessage(worker, message as WorkerResponse | WorkerNotice),
    );
  }

  #send({ child }: Worker, request: WorkerRequest): void {
    child.process.send(request, () => undefined);
  }

  /** Connects all later tasks to a campaign. */
  watch(watch: BatchWatch): void {
    const { signal } = (this.#watch = watch);
    signal.addEventListener('abort', () => {
      for (const worker of this.#workers)
        this.#send(worker, { kind: 'abort', reason: String(signal.reason) });
    });
  }

  #onMessage(worker: Worker, message: WorkerResponse | WorkerNotice): void {
    if (message.kind === 'wait') this.#watch?.onWait(message.case, message.phrase);
    else if (message.kind === 'early') this.#watch?.onEarlyResult(message.early);
    else if (message.kind === 'secrets') rememberValues(message.values);
    else this.#onResponse(worker, message);
  }

  #onResponse(worker: Worker, response: WorkerResponse): void {
    const job = worker.jobs.shift();
    if (response.kind === 'done') job?.resolve(response.result);
    else if (response.code === null) job?.reject(new Error(response.reason));
    else job?.reject(new HostError(response.code, response.reason));
    this.#dispatch();
  }

  #onExit(worker: Worker, exitReason: string): void {
    this.#workers.delete(worker);
    if (this.#isStopped) return;
    for (const job of worker.jobs.reverse()) {
      // Count a failed attempt for every job of the dead worker, although only the first can have
      // been running. This way, all jobs fail promptly if workers keep dying at startup.
      if (++job.tries < TRIES_MAX) this.#waiting.unshift(job);
      else job.reject(workerDiedError(job, exitReason));
    }
    this.#spawnWorker();
    this.#dispatch();
  }

  #dispatch(): void {
    for (let depth = 0; depth < BATCHES_PER_WORKER; depth++) {
      for (const worker of this.#workers) {
        if (worker.jobs.length > depth) continue;
        const job = this.#waiting.shift();
        if (job === undefined) return;
        worker.jobs.push(job);
        this.#send(worker, { kind: 'task', task: job.task, isWatched: this.#watch !== null });
      }
    }
  }

  run(task: CaseTask): Promise<BatchResult> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ task, tries: 0, resolve, reject });
      this.#dispatch();
    });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all([...this.#workers].map(({ child }) => child.kill()));
  }

  get width(): number {
    return this.#size * BATCHES_PER_WORKER;
  }
}

function workerDiedError({ task }: Job, exitReason: string): HostError {
  const caseRange = `cases ${String(task.cases[0])} to ${String(task.cases.at(-1))}`;
  const text = `${String(TRIES_MAX)} worker processes died while running ${caseRange}; the last exited ${exitReason}`;
  return new HostError('worker-died', text);
}

/**
 * Starts a pool of worker processes as a campaign backend. A batch cannot be interrupted, so under
 * a time limit batches start with one case and grow only while cases are fast.
 */
export function workerPool(
  workers: number,
  task: Omit<CaseTask, 'cases' | 'plans'>,
  hasTimeLimit = false,
): Backend {
  const pool = new ProcessPool(workers);
  // A real-time case takes seconds and is mostly idle, so send one case per batch.
  const isLive = task.host === 'live';
  const sizeMax = isLive ? 1 : BATCH_CASES;
  let size = hasTimeLimit ? 1 : sizeMax;
  return {
    get width() {
      return size === 1 ? workers : pool.width;
    },
    ahead: isLive ? workers : pool.width,
    get batchSize() {
      return size;
    },
    async run(cases, plans) {
      const startedAt = performance.now();
      const result = await pool.run({ ...task, cases, plans });
      const targetSize = Math.floor((cases.length * BATCH_MS) / (performance.now() - startedAt));
      if (hasTimeLimit) size = Math.max(1, Math.min(targetSize, 2 * size, sizeMax));
      return result;
    },
    watch: (watch) => pool.watch(watch),
    withdraw: () => undefined,
    stop: () => pool.stop(),
  };
}
