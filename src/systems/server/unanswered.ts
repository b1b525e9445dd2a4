// Decides whether the servers of a strict test have stopped answering permanently. A failed final read alone
// proves nothing: the adapter may reject a valid response, or the servers may still be recovering.

import { pairEvents } from 'linlab/porcupine';
import { formatDuration } from '../../base/numbers.ts';
import type { Fault } from '../../lab/faults/fault.ts';
import type { Operations } from '../../lab/run/operations.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import { DAMAGE_ADVICE } from '../../lab/run/outcome.ts';
import type { ClientOperation, Scenario } from '../../lab/scenario/scenario.ts';
import { formatOperationCall } from '../definition.ts';
import type { SettlingHost } from '../eventual/final-wait.ts';
import type { ProbeFailure, Probe } from '../shared/probes.ts';
import {
  finalReadsFor,
  operationsIn,
  runProbes,
  hasTimedOut,
  progressWritesFor,
} from '../shared/probes.ts';
import type { Connections } from './connections.ts';
import type { Cluster } from './cluster.ts';
import type { StallDetector } from './stalls.ts';
import type { WatchOptions } from '../../lab/run/watch.ts';
import type { ServerOutcome } from './dead-nodes.ts';
import type { ProcessDefinition } from './definition.ts';
import { FinalWait } from '../eventual/final-wait.ts';

interface AnswerParts {
  readonly definition: ProcessDefinition;
  readonly cluster: Cluster;
  readonly stalls: StallDetector;
  readonly connections: Connections;
  readonly options: { readonly probesAs070?: boolean };
}

const FIRST_PAUSE_MS = 500;

/** A cluster that answers but then fails its checks again is not waited for endlessly. */
const RECOVERIES_MAX = 3;

export class AnswerWait {
  /** The result if the run ends now. */
  outcome: Pick<ServerOutcome, 'unanswered' | 'mayBeDamaged'> = {};
  readonly #host: SettlingHost;
  readonly #parts: AnswerParts;
  readonly #writes: readonly Probe[];
  #recoveries = 0;

  constructor(parts: AnswerParts, host: SettlingHost) {
    const { operations } = parts.definition;
    this.#parts = parts;
    this.#host = host;
    // Other writes may block or be invalid in some states.
    this.#writes = progressWritesFor({ ...operations, kinds: operations.overwritingKinds ?? [] });
  }

  /** Sends a write if the latest one has timed out, and returns its failure if it times out too. */
  async findHungWrite(): Promise<ProbeFailure | null> {
    const [{ driver }, [retry]] = [this.#host, this.#writes];
    const kind = retry?.().kind;
    const latest = pairEvents(driver.history).findLast(({ input }) => input.kind === kind);
    const { note = '' } = driver.history[latest?.completeIndex ?? -1] ?? {};
    if (retry === undefined || latest?.outcome !== 'info' || !hasTimedOut({ note })) return null;
    const failed = await runProbes(driver, [retry], { nodes: 1, shouldRetry: () => false });
    return failed !== null && hasTimedOut(failed) ? { ...failed, retry } : null;
  }

  /** Repeats a failed probe. Resolves to true if it succeeds, so that the final checks must start again. */
  recovers(first: ProbeFailure): Promise<boolean> {
    const { cluster, stalls } = this.#parts;
    const { waits, waiter } = cluster;
    const limitMs = Math.max(waits.answer, new FinalWait(this.#host, undefined).settleMs);
    // The failed reads count in real time. Saved traces of the simulator start the wait here.
    const spentMs = cluster.isSimulated ? 0 : stalls.silentMs(first.node);
    if (first.retry !== undefined) stalls.expect('all');
    const recovery = this.#repeat(first, spentMs, limitMs);
    // The last attempt starts at the limit.
    const leftMs = limitMs - spentMs + waits.finalRead;
    return waiter.during('answer', leftMs, recovery, this.#host.nodeNames[first.node]);
  }

  /** The verdict stands after the wait `answer`, even if the step limit ends the rest of `limitMs`. */
  async #repeat(first: ProbeFailure, spentMs: number, limitMs: number): Promise<boolean> {
    const { driver, nowMs, leftMs, findObstacle } = this.#host;
    const leastMs = this.#parts.cluster.waits.answer;
    const startMs = nowMs() - spentMs;
    this.outcome = { mayBeDamaged: true };
    for (let failed: ProbeFailure | null = first, waitedMs = 0; failed !== null;) {
      if (findObstacle() !== null) return false;
      // A server may reject a write for a good reason.
      if (first.retry !== undefined && !hasTimedOut(failed)) break;
      if (waitedMs >= leastMs) this.#giveUp(failed, waitedMs);
      if (waitedMs >= limitMs) return false;
      const elapsedMs = nowMs() - startMs;
      const dueMs = elapsedMs < leastMs ? leastMs : limitMs;
      const afterMs = Math.ceil(
        Math.max(0, Math.min(FIRST_PAUSE_MS + elapsedMs, dueMs - elapsedMs, leftMs())),
      );
      waitedMs = elapsedMs + afterMs;
      if (!this.#parts.options.probesAs070) this.#parts.connections.reopenProbes();
      failed = await runProbes(driver, [first.retry ?? (() => first.operation)], {
        nodes: first.node + 1,
        afterMs,
        shouldRetry: () => false,
        mayFail: (node) => node !== first.node,
      });
    }
    this.outcome = {};
    return ++this.#recoveries <= RECOVERIES_MAX;
  }

  #giveUp({ node, operation, note }: ProbeFailure, waitedMs: number): void {
    const { nodeNames, nowMs } = this.#host;
    const call = `${formatOperationCall(operation)} at ${String(nodeNames[node])}`;
    const detail = `the system never answered again: ${call} kept failing for ${formatDuration(1000 * Math.round(waitedMs / 1000))} without a fault: ${note}. If it needs longer, set \`progressWithinMs\``;
    const failure = { kind: 'liveness', atMs: nowMs(), detail } as const;
    this.outcome = {
      mayBeDamaged: true,
      unanswered: { failure, hasTimedOut: hasTimedOut({ note }) },
    };
  }
}

/**
 * Returns whether the final reads succeed on empty servers, and in a run with only `faults`, if given.
 * A guess needs only the latter, which keeps the shrinker from removing the cause.
 */
export async function passesControls(
  scenario: Scenario,
  operations: Operations,
  faults: readonly Fault[] | null,
  execute: (control: Scenario) => Promise<ServerOutcome>,
  isGuess = false,
): Promise<boolean> {
  const reads = finalReadsFor(operationsIn(scenario), operations).map((read) => ({
    afterMs: 0,
    operation: read() as unknown as ClientOperation,
  }));
  const withoutData = { clients: [{ operations: reads }], faults: [] };
  for (const control of [...(isGuess ? [] : [withoutData]), ...(faults ? [{ faults }] : [])]) {
    const { undecided, unanswered, isCutShort } = await execute({ ...scenario, ...control });
    if ((undecided ?? unanswered ?? isCutShort) !== undefined) return false;
  }
  return true;
}

/** Turns an unanswered read into a failure, unless a control run shows that the adapter may be wrong. */
export async function judgeUnanswered(
  scenario: Scenario,
  { unanswered, ...outcome }: ServerOutcome,
  operations: Operations,
  execute: (
    control: Scenario,
    options: WatchOptions & { awaitsFinalReads: boolean },
  ) => Promise<ServerOutcome>,
): Promise<RunOutcome> {
  if (unanswered === undefined || outcome.failures.length > 0) return outcome;
  // A deadlock needs no fault, and an adapter that rejects a response causes no timeout.
  const faults = unanswered.hasTimedOut ? null : [];
  const run = (control: Scenario): Promise<ServerOutcome> =>
    execute(control, {
      isImpatient: true,
      awaitsFinalReads: !outcome.mayCatchUp,
      callSites: false,
    });
  if (await passesControls(scenario, operations, faults, run, outcome.mayCatchUp))
    return { ...outcome, failures: [unanswered.failure] };
  const reason = outcome.undecided?.replace(DAMAGE_ADVICE, '') ?? unanswered.failure.detail;
  return {
    ...outcome,
    undecided: `${reason}. It also fails without faults, so check how \`perform\` reads the response`,
  };
}
