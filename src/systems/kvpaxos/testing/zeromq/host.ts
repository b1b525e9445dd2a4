// The ZeroMQ lockstep host, which runs each replica in its own operating system process. It bundles
// the system once and reuses the processes to run scenarios one at a time.

import type { RunningSystem } from '../../../../lab/run/system.ts';
import type { Scenario } from '../../../../lab/scenario/scenario.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { RunOptions, RunOutcome } from '../../../../lab/run/outcome.ts';
import type { Bundle, SystemSource } from './bundle.ts';
import { bundleProcess } from './bundle.ts';
import type { Tamper } from './control.ts';
import { executeLockstep } from './lockstep.ts';
import type { PoolOptions } from './pool.ts';
import { ProcessPool } from './pool.ts';

interface ResolvedOptions extends PoolOptions {
  /** Maximum number of actions in flight. See `LockstepRun`. */
  readonly window: number;
}

export type LockstepOptions = Partial<ResolvedOptions>;

const DEFAULT_OPTIONS: ResolvedOptions = {
  window: 512,
  spares: 2,
  ackTimeoutMs: 10_000,
  startTimeoutMs: 20_000,
  controlPort: 0,
};

/** Run options that can also corrupt a frame on purpose, to test divergence detection. */
export interface LockstepRunOptions extends RunOptions {
  readonly tamper?: Tamper;
}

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
  readonly #code: ProtocolRules;
  readonly #options: ResolvedOptions;
  #runs = 0;
  #lastRun: Promise<unknown> = Promise.resolve();
  readonly #onExit = (): void => this.#bundle.remove();

  constructor(pool: ProcessPool, bundle: Bundle, code: ProtocolRules, options: ResolvedOptions) {
    this.#pool = pool;
    this.#bundle = bundle;
    this.#code = code;
    this.#options = options;
    process.once('exit', this.#onExit);
  }

  /**
   * Runs a scenario after all previously submitted scenarios have finished. See `executeLockstep`.
   */
  execute(scenario: Scenario, options: LockstepRunOptions = {}): Promise<RunOutcome> {
    const outcome = this.#lastRun.then(() => {
      const run = ++this.#runs;
      const tamper = options.tamper ?? null;
      const pool = this.#pool;
      const code = this.#code;
      const { window, ackTimeoutMs } = this.#options;
      const frameWaitMs = ackTimeoutMs / 2;
      return executeLockstep({ pool, run, code, frameWaitMs, window, tamper }, scenario, options);
    });
    this.#lastRun = outcome.catch(() => undefined);
    return outcome;
  }

  /** Returns the running worker processes, oldest first. */
  processes(): readonly ProcessView[] {
    return this.#pool.workers.map(({ id, pid, endpoint, serving, undecodable }) => {
      return { id, pid, endpoint, serving, undecodable };
    });
  }

  async stop(): Promise<void> {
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
    return new LockstepHost(pool, bundle, code, resolvedOptions);
  } catch (error) {
    bundle.remove();
    throw error;
  }
}
