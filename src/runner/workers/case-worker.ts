// Executes a batch of cases inside a worker process.

import { isKvpaxosSystem } from '../../builtin/systems.ts';
import { tuneV8 } from '../../platform/tune-v8.ts';
import type { BatchResult, CheckedRun } from '../../lab/campaign/execution/batch.ts';
import type { BatchWatch, EarlyCase } from '../../lab/campaign/execution/execute-batch.ts';
import { executeBatch } from '../../lab/campaign/execution/execute-batch.ts';
import type { Plan, SearchLimits, Generator } from '../../lab/generate/generate.ts';
import { newGenerator } from '../../lab/generate/generate.ts';
import { generatorSettingsFor } from '../../lab/generate/settings.ts';
import type { HostName, RunningSystem } from '../../lab/run/system.ts';
import { withHandover } from '../../lab/run/handover.ts';
import { saveStartLogsIn } from '../../lab/run/start-logs.ts';
import { guaranteesField } from '../../lab/run/system.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { loadSystem } from '../load/load-system.ts';

/** A batch of cases, with all the settings that a newly started worker needs to run them. */
export interface CaseTask {
  /** The `--system` argument. A path is resolved against `cwd`. */
  readonly system: string;
  readonly cwd: string;
  /** The absolute path of the campaign's directory, for the logs of a failed start. Default: none. */
  readonly out?: string;
  /** The host to run on. Default: `sim`. */
  readonly host?: HostName;
  readonly seed: number;
  readonly replicas: number;
  readonly limits: SearchLimits;
  /** The guarantees to check. */
  readonly guarantees: readonly Guarantee[];
  /** Maximum number of states that the checker may explore per case, or null for the default. */
  readonly statesMax: number | null;
  readonly cases: readonly number[];
  /** The generation plan for each case, or null to generate each case from its number alone. */
  readonly plans: readonly Plan[] | null;
}

/** A worker's response to a task. */
export type WorkerResponse =
  | { readonly kind: 'done'; readonly result: BatchResult }
  /** `code` is that of a `HostError`, or null for any other error. */
  | { readonly kind: 'failed'; readonly reason: string; readonly code: string | null };

/** A worker's report on the case that it is running. */
export type WorkerNotice =
  | { readonly kind: 'wait'; readonly case: number; readonly phrase: string | null }
  | { readonly kind: 'early'; readonly early: EarlyCase }
  /** The secrets that the worker has passed to its nodes. The parent masks them in the results. */
  | { readonly kind: 'secrets'; readonly values: readonly string[] };

export type WorkerRequest =
  | { readonly kind: 'task'; readonly task: CaseTask; readonly isWatched: boolean }
  /** Ends the watched cases. `reason` is that of the campaign's signal. */
  | { readonly kind: 'abort'; readonly reason: string };

interface CaseRunner {
  readonly running: RunningSystem;
  readonly generator: Generator;
}

/**
 * Started systems and their generators, cached by configuration, because a worker may serve several
 * campaigns.
 */
const runners = new Map<string, Promise<CaseRunner>>();

async function startRunner(task: CaseTask, signal?: AbortSignal): Promise<CaseRunner> {
  const { system: systemArg, cwd, host = 'sim', replicas, limits } = task;
  const system = await loadSystem({ cwd }, systemArg);
  if (task.out !== undefined) saveStartLogsIn(system, task.out);
  if (host === 'sim' || isKvpaxosSystem(system)) tuneV8();
  const generator = newGenerator({
    ...limits,
    ...(await generatorSettingsFor(system, host, replicas, limits.faults)),
    ...guaranteesField(system, task.guarantees),
  });
  return withHandover(async () => {
    // This prepares real servers for all faults, so that no case has to replace them.
    if (host === 'live') await system.impossible?.(generator.settings.faults, host);
    return { running: await system.start(host, { signal }), generator };
  });
}

function runnerFor(task: CaseTask, signal?: AbortSignal): Promise<CaseRunner> {
  const { system, cwd, host, replicas, limits, guarantees } = task;
  const key = JSON.stringify([system, cwd, host, replicas, limits, guarantees]);
  const runner = runners.get(key) ?? startRunner(task, signal);
  runners.set(key, runner);
  return runner;
}

/**
 * Keeps the run for the parent process, because it may never recur. The model is a function, and the
 * batch already has the artifacts.
 */
export function toSerializable<T extends { readonly judged: CheckedRun | null }>(result: T): T {
  if (result.judged === null) return result;
  const { model: _, artifacts: _artifacts, ...outcome } = result.judged.outcome;
  return { ...result, judged: { ...result.judged, outcome } };
}

/** A progress line names a wait after this long. */
const LONG_WAIT_MS = 5000;

/** Preparing real servers can take a minute on a busy machine. */
async function awaitRunner(task: CaseTask, watch?: BatchWatch): Promise<CaseRunner> {
  const runner = runnerFor(task, watch?.signal);
  if (watch === undefined || task.host !== 'live') return runner;
  const [index = 0] = task.cases;
  const phrase = 'waits for its worker process to prepare the servers';
  const timer = setTimeout(() => watch.onWait(index, phrase), LONG_WAIT_MS);
  return runner.finally(() => {
    clearTimeout(timer);
    watch.onWait(index, null);
  });
}

export async function executeTask(task: CaseTask, watch?: BatchWatch): Promise<BatchResult> {
  const { running, generator } = await awaitRunner(task, watch);
  const { seed, cases, guarantees, plans, statesMax } = task;
  const { failing, undecided, example, ...batch } = await executeBatch(
    running,
    { generator, seed, guarantees, statesMax, watch },
    cases,
    plans,
  );
  return {
    ...batch,
    ...(example && { example: { ...example, ...toSerializable({ judged: example }).judged } }),
    failing: failing.map(toSerializable),
    undecided: undecided.map(toSerializable),
  };
}
