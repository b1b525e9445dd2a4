// The liveness check for a live cluster. After all faults heal, each existing client and one new
// client must complete a write and a read. A late response is inconclusive, because the machine may
// be busy. The simulator has no such delays and applies a stricter check.

import { processStride } from '../../../lab/scenario/size.ts';
import { hasSeenProbe, watchProbe } from '../full-stack.ts';
import { sustainableWriters } from '../operator-load.ts';
import type { OperatorFault } from '../operator-requests.ts';
import { describeRequest } from '../operator-requests.ts';
import type { StoreScenario } from '../store-scenario.ts';
import { limitsOf } from '../world/limits.ts';
import { raisedLeaseMs } from '../world/recovery.ts';
import { requestUnderLoad } from './operator.ts';
import type { StoreCluster } from './store-cluster.ts';
import type { LabClient } from './lab-client.ts';
import { pause } from './lab-client.ts';
import type { StoreOperation } from '../../kv/stream-operations.ts';

const KEY = 'p';
const PROBE_OPERATIONS: readonly StoreOperation[] = [
  // Unlike a put, a delete succeeds even if the store is full.
  { kind: 'delete', key: KEY },
  { kind: 'get', key: KEY },
];

/**
 * A client that is still waiting after this multiple of the scenario's time limit counts as never
 * served.
 */
const TIMEOUT_FACTOR = 3;

/**
 * Waiting time is counted in ticks of this length. Ticks run late on a busy machine, which extends
 * the time limit accordingly.
 */
const TICK_MS = 10;

interface ProbeClient {
  readonly client: Pick<LabClient, 'invoke'>;
  /** Further operations that must succeed, in order. */
  readonly probes?: readonly StoreOperation[];
}

export interface ProgressFailure {
  /**
   * `late`: all clients were served, but some after the time limit. `never`: at least one client
   * was not served.
   */
  readonly kind: 'late' | 'never';
  readonly detail: string;
}

/** Retries each probe operation until it succeeds or the check ends. */
async function runProbes(
  { client, probes = [] }: ProbeClient,
  isFinished: () => boolean,
): Promise<void> {
  const succeeds = async (operation: StoreOperation): Promise<boolean> => {
    const outcome = await client.invoke(operation);
    return (
      outcome.kind === 'ok' &&
      (operation.kind !== 'watch-keys' || hasSeenProbe(operation, outcome.output))
    );
  };
  for (const operation of [...PROBE_OPERATIONS, ...probes]) {
    while (!(await succeeds(operation))) {
      if (isFinished()) return;
      await pause(TICK_MS);
    }
  }
}

/**
 * Reports a client that was not served within `withinMs`, or returns null if all clients were
 * served in time.
 */
export function checkClientProgress(
  withinMs: number,
  clients: ReadonlyMap<string, ProbeClient>,
  signal?: AbortSignal,
): Promise<ProgressFailure | null> {
  return checkProgress(
    withinMs,
    [...clients].map(([name, client]) => [name, (isFinished) => runProbes(client, isFinished)]),
    signal,
  );
}

/** Runs named tasks concurrently, and reports one that has not ended within `withinMs`, or when `signal` aborts. */
async function checkProgress(
  withinMs: number,
  tasks: readonly (readonly [name: string, run: (isFinished: () => boolean) => Promise<void>])[],
  signal?: AbortSignal,
): Promise<ProgressFailure | null> {
  const waiting = new Set(tasks.map(([name]) => name));
  let isFinished = false;
  for (const [name, run] of tasks) void run(() => isFinished).then(() => waiting.delete(name));
  const wait = async (ms: number): Promise<string[]> => {
    for (let remainingMs = ms; remainingMs > 0 && waiting.size > 0; remainingMs -= TICK_MS) {
      if (signal?.aborted === true) break;
      await pause(TICK_MS);
    }
    return [...waiting];
  };
  const [lateClient] = await wait(withinMs);
  const [unservedClient] = await wait((TIMEOUT_FACTOR - 1) * withinMs);
  isFinished = true;
  const describeLimit = (ms: number): string =>
    `within ${String(ms)} ms after all faults had healed`;
  if (unservedClient !== undefined) {
    return {
      kind: 'never',
      detail: `${unservedClient} was not served ${describeLimit(TIMEOUT_FACTOR * withinMs)}`,
    };
  }
  if (lateClient === undefined) return null;
  const hint = 'the machine may have been overloaded';
  return {
    kind: 'late',
    detail: `${lateClient} was served, but not ${describeLimit(withinMs)}: ${hint}`,
  };
}

/** The time for which the liveness check watches before it resumes the watch. */
const WATCH_PROBE_MS = 500;

/** Names the clients for the liveness check. The last client has no plan. */
function probeClients(
  { clients: plans }: StoreScenario,
  clients: readonly LabClient[],
): Map<string, ProbeClient> {
  return new Map(
    clients.map((client, index): [string, ProbeClient] => {
      const plan = plans[index];
      if (plan === undefined) return ['a new client', { client }];
      const probes = watchProbe(plan.operations, WATCH_PROBE_MS).map(({ operation }) => operation);
      return [`c${String(processStride(plans.slice(0, index)))}`, { client, probes }];
    }),
  );
}

const isAlwaysVoter = ({ replicas, faults }: StoreScenario, id: number): boolean =>
  id < replicas && faults.every(({ kind }) => kind !== 'reconfigure');

/** Returns null if the clients, and then the operator's unfinished `requests`, are served in time. */
export async function checkLiveness(
  store: StoreCluster,
  scenario: StoreScenario,
  clients: readonly LabClient[],
  requests: Iterable<OperatorFault>,
  signal?: AbortSignal,
): Promise<ProgressFailure | null> {
  const { progressWithinMs, operatorProgress } = scenario;
  if (progressWithinMs === null) return null;
  const limits = limitsOf(scenario);
  // This host does not track whether the operator has taken a long lease back.
  const withinMs = progressWithinMs + raisedLeaseMs(scenario, limits.leaseMs);
  const failure = await checkClientProgress(withinMs, probeClients(scenario, clients), signal);
  if (failure !== null || operatorProgress === undefined) return failure;
  const load = {
    client: clients.at(-1) as LabClient,
    writers: sustainableWriters(operatorProgress.writers, limits),
  };
  for (const fault of requests) {
    // A transfer need not complete if its target does not vote, which only the simulator tracks.
    if (fault.kind === 'transfer' && !isAlwaysVoter(scenario, fault.to)) continue;
    const stall = await checkProgress(
      withinMs,
      [[describeRequest(fault), (isFinished) => requestUnderLoad(store, fault, load, isFinished)]],
      signal,
    );
    if (stall !== null) return stall;
  }
  return null;
}
