// The ZeroMQ lockstep host, which runs each replica in its own operating system process. It bundles
// the system once and reuses the processes for all scenarios.

import type { RunningSystem } from '../../../lab/run/system.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { RunOutcome } from '../../../lab/run/outcome.ts';
import type { Bundle, SystemSource } from './bundle.ts';
import { bundleProcess } from './bundle.ts';
import type { PoolOptions } from './pool.ts';
import { ProcessPool, stoppedError } from './pool.ts';
import { GROUP_RUNS_MAX, RunQueue } from './run-queue.ts';
import type { LockstepRunOptions } from './script-writer.ts';

export type LockstepOptions = Partial<PoolOptions>;

const DEFAULT_OPTIONS: PoolOptions = {
  ackTimeoutMs: 10_000,
  startTimeoutMs: 20_000,
  controlPort: 0,
};

/** The status of one worker process. */
interface ProcessView {
  readonly id: string;
  readonly pid: number;
  /** The address of the worker's data socket, or null while the worker is starting. */
  readonly endpoint: string | null;
  /** Whether the worker is assigned to the current or most recent run. */
  readonly serving: boolean;
  /** Number of frames that the worker failed to decode. */
  readonly undecodable: number;
}

export class LockstepHost implements RunningSystem {
  readonly #pool: ProcessPool;
  readonly #bundle: Bundle;
  readonly #queue: RunQueue;
  readonly #onExit = (): void => this.#bundle.remove();

  constructor(pool: ProcessPool, bundle: Bundle, code: ProtocolRules) {
    this.#pool = pool;
    this.#bundle = bundle;
    this.#queue = new RunQueue(pool, code);
    process.once('exit', this.#onExit);
  }

  /** This is a getter so that a wrapper that spreads the host still gets one run at a time. */
  get concurrency(): number {
    return 2 * GROUP_RUNS_MAX;
  }

  /** Rejects with a `DivergenceError` at the first step where a worker and the simulator differ. */
  execute(scenario: Scenario, options: LockstepRunOptions = {}): Promise<RunOutcome> {
    return this.#queue.submit(scenario, options);
  }

  /** Returns the running worker processes, oldest first. */
  processes(): readonly ProcessView[] {
    return this.#pool.workers.map(({ id, pid, endpoint, serving, undecodable }) => {
      return { id, pid, endpoint, serving, undecodable };
    });
  }

  async stop(): Promise<void> {
    this.#queue.cancel(stoppedError());
    await this.#pool.close();
    this.#bundle.remove();
    process.removeListener('exit', this.#onExit);
  }
}

/**
 * Starts the lockstep host for a system. `code` must be the rules that `source` exports, because
 * this process simulates them for comparison with the workers. Rejects with a `HostError` whose
 * code is `bundle` or `port`.
 */
export async function startLockstep(
  source: SystemSource,
  code: ProtocolRules,
  options: LockstepOptions = {},
): Promise<LockstepHost> {
  const resolvedOptions = { ...DEFAULT_OPTIONS, ...options };
  const bundle = await bundleProcess(source);
  try {
    const pool = await ProcessPool.open(bundle.file, resolvedOptions);
    return new LockstepHost(pool, bundle, code);
  } catch (error) {
    bundle.remove();
    throw error;
  }
}
