// The liveness check for a live cluster. After all faults heal, each existing client and one new
// client must complete a write and a read. A late response is inconclusive, because the machine may
// be busy. The simulator has no such delays and applies a stricter check.

import { hasSeenProbe } from '../full-stack.ts';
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

export interface ProbeClient {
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
): Promise<ProgressFailure | null> {
  return checkProgress(
    withinMs,
    [...clients].map(([name, client]) => [name, (isFinished) => runProbes(client, isFinished)]),
  );
}

/** Runs named tasks concurrently, and reports one that does not end within `withinMs`. */
export async function checkProgress(
  withinMs: number,
  tasks: readonly (readonly [name: string, run: (isFinished: () => boolean) => Promise<void>])[],
): Promise<ProgressFailure | null> {
  const waiting = new Set(tasks.map(([name]) => name));
  let isFinished = false;
  for (const [name, run] of tasks) void run(() => isFinished).then(() => waiting.delete(name));
  const wait = async (ms: number): Promise<string[]> => {
    for (let remainingMs = ms; remainingMs > 0 && waiting.size > 0; remainingMs -= TICK_MS)
      await pause(TICK_MS);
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
