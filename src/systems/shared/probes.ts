// The operations that linlab adds after all faults have ended: final reads and the liveness check.

import type { Operation, Operations } from '../../lab/run/operations.ts';
import { producersOf } from '../../lab/run/references.ts';
import type { PlannedOperation, Scenario } from '../../lab/scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../../lab/scenario/size.ts';
import type { CallOutcome, ClientDriver, Lane } from './clients.ts';
import { wasSkipped } from './results.ts';

/** The delay before a failed probe is sent again. */
const RETRY_MS = 100;
const BATCH_SIZE = 16;
/** After a failure that took this long, the other keys wait together. Each may still show a wrong result. */
const SLOW_FAILURE_MS = 500;
/** Each probe that waits with others needs a connection of its own. */
const TOGETHER_MAX = 16;
/** Numbers the `fresh()` values of probes. Generated scenarios have fewer operations than this. */
const FIRST_PROBE_VALUE = 90_000;

export const operationsIn = ({ clients }: Scenario): Operation[] =>
  clients.flatMap(({ operations }) => operations.map(({ operation }) => operation));

/** Returns the operations whose keys the final checks read. A background client may send few of its own. */
export const operationsToCheck = (scenario: Scenario, { history }: ClientDriver): Operation[] =>
  scenario.clients.some(({ background }) => background)
    ? history.flatMap(({ process, input }) => (input && process < FIRST_PROBE_PROCESS ? input : []))
    : operationsIn(scenario);

export const hasKey = ({ key }: Operation): boolean => typeof key === 'string';

/** Returns a new operation for each attempt, so that a retried write has a new value. */
export type Probe = () => Operation;

/** Returns one read for each key that a run uses, or a single read if reads take no key. */
export function finalReadsFor(planned: readonly Operation[], operations: Operations): Probe[] {
  const samples = operations.kinds.map((kind) => operations.draw(kind, 0, 0));
  const read = samples.find((operation) => operations.isReadOnly(operation));
  if (read === undefined || planned.length === 0) return [];
  if (!hasKey(read)) return [() => read];
  return [...new Set(planned.filter(hasKey).map(({ key }) => key))].map((key) => () => ({
    ...read,
    key,
  }));
}

/** The number of writes among which a probe looks for a rarely written key. */
const KEY_DRAWS = 16;

/**
 * Returns the first kind of write that stores a `fresh()` value without a condition, if any. If further
 * reads must check the operations in `spared`, it prefers the key that they write least.
 */
export function progressWritesFor(operations: Operations, spared?: readonly Operation[]): Probe[] {
  const kind = operations.kinds.find((candidate) => {
    const { written, expected } = operations.valueArguments?.(candidate) ?? {};
    const sample = operations.draw(candidate, 0, 0);
    return (
      written !== undefined &&
      expected === undefined &&
      !operations.isReadOnly(sample) &&
      producersOf(sample).length === 0
    );
  });
  if (kind === undefined) return [];
  const uses = Array.from({ length: spared ? KEY_DRAWS : 1 }, (_, seed) => {
    const { key } = operations.draw(kind, seed, 0);
    return (
      spared?.filter((each) => each['key'] === key && !operations.isReadOnly(each)).length ?? 0
    );
  });
  const seed = uses.indexOf(Math.min(...uses));
  let nth = FIRST_PROBE_VALUE;
  return [() => operations.draw(kind, seed, nth++)];
}

export interface ProbeOptions {
  /** One client sends all probes to each of this many nodes. */
  readonly nodes: number;
  /** The nodes that get no client. Default: none. */
  readonly absent?: readonly number[];
  /** The delay before each client's first probe. Default: `0`. */
  readonly afterMs?: number;
  /** See `Lane.staysAtNode`. Default: `false`. */
  readonly staysAtNode?: boolean;
  /** Returns whether to send a probe again after the attempt from `sentMs` has failed. */
  readonly shouldRetry: (sentMs: number) => boolean;
  /** Returns whether a node need not answer. Its client then stops at the first failure. Default: none. */
  readonly mayFail?: (node: number) => boolean;
  /**
   * For real time, in which many keys take long to read: restarts the deadline after a client has finished
   * a batch of probes. The clients then also stop after a failure. Default: one deadline for all probes.
   */
  readonly onBatch?: (() => void) | undefined;
}

/** A probe that never succeeded. `node` is the node that its client contacted first. */
export interface ProbeFailure {
  readonly node: number;
  readonly operation: Operation;
  readonly note: string;
  /** Creates the next attempt, if `operation` must not be sent twice. */
  readonly retry?: Probe;
}

export const hasTimedOut = ({ note }: Pick<ProbeFailure, 'note'>): boolean =>
  note.includes('TimeoutError');

/** Sends probes from new clients. Resolves to the first one that failed every attempt, or to null. */
export async function runProbes(
  driver: ClientDriver,
  probes: readonly Probe[],
  options: ProbeOptions,
): Promise<ProbeFailure | null> {
  const { nodes, absent = [], afterMs = 0, staysAtNode = false } = options;
  const { shouldRetry, mayFail, onBatch } = options;
  let failure: ProbeFailure | null = null;
  /** The probes that each node still lacks after one of them has failed slowly. */
  const postponed = new Map<number, readonly Probe[]>();
  function* attempts(
    node: number,
    own: readonly Probe[],
  ): Generator<PlannedOperation, void, CallOutcome> {
    const together = own === probes ? driver.probesTogether : 'never';
    let delayMs = own === probes ? afterMs : 0;
    for (const [nth, probe] of own.entries()) {
      if (onBatch && failure !== null && probes.length > BATCH_SIZE) return;
      if (nth > 0 && nth % BATCH_SIZE === 0) onBatch?.();
      for (;;) {
        const operation = probe();
        const sentMs = driver.nowMs() + delayMs;
        const outcome = yield {
          afterMs: delayMs,
          operation: operation,
        };
        delayMs = 0;
        if (outcome.type === 'ok' || wasSkipped(outcome)) break;
        if (mayFail?.(node)) return;
        const retries = shouldRetry(sentMs);
        if (!retries) failure ??= { node, operation, note: outcome.note };
        const rest = own.slice(retries ? nth : nth + 1);
        const isSlow = driver.nowMs() - sentMs >= SLOW_FAILURE_MS;
        // Many requests at once could overload a server that still has time to answer.
        const isLate = !retries || (together === 'after-attempt' && !shouldRetry(driver.nowMs()));
        if (together !== 'never' && isLate && isSlow && rest.length > 1)
          return void postponed.set(node, rest);
        if (!retries) break;
        delayMs = RETRY_MS;
      }
    }
  }
  /** The client of a process is `(process - FIRST_PROBE_PROCESS) % nodes`, also among `width` lanes. */
  const laneOf = (node: number, nth: number, width: number, own: readonly Probe[]): Lane => ({
    client: FIRST_PROBE_PROCESS + node,
    node,
    firstProcess: FIRST_PROBE_PROCESS + node + nth * nodes,
    stride: nodes * width,
    staysAtNode,
    operations: attempts(node, own),
  });
  const present = [...Array(nodes).keys()].filter((node) => !absent.includes(node));
  await driver.runLanes(present.map((node) => laneOf(node, 0, 1, probes)));
  if (postponed.size === 0) return failure;
  await driver.runLanes(
    [...postponed].flatMap(([node, rest]) => {
      const width = Math.min(rest.length, TOGETHER_MAX);
      const shareOf = (lane: number): Probe[] => rest.filter((_, nth) => nth % width === lane);
      return Array.from({ length: width }, (_, lane) => laneOf(node, lane, width, shareOf(lane)));
    }),
  );
  return failure;
}
