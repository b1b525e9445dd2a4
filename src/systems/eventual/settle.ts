// The last phase of a run with convergence or delivery guarantees. It reads from every node, or drains
// the queue, until the guarantees hold or the results have stopped changing.

import { pairEvents } from 'linlab/porcupine/internal';
import type { Operation } from '../../lab/run/operations.ts';
import type { EventualOutcome, RunOutcome } from '../../lab/run/outcome.ts';
import { HostError } from '../../lab/run/system.ts';
import type { EventualGuarantee, Guarantee } from '../../lab/scenario/guarantee.ts';
import { isEventual } from '../../lab/scenario/guarantee.ts';
import { FIRST_PROBE_PROCESS } from '../../lab/scenario/size.ts';
import { formatOperationCall } from '../definition.ts';
import { hasKey, runProbes } from '../shared/probes.ts';
import type { SettlingHost } from './final-wait.ts';
import { ADDED_WRITES_MAX, describeQuiet, FinalWait } from './final-wait.ts';
import { hasDelivery } from './items.ts';
import type { Call, Check, Problem, RunView } from './run-view.ts';
import { isAcknowledged } from './run-view.ts';
import type { Workload } from './workload.ts';
import {
  checkFor,
  comparesReplicas,
  findMalformedResult,
  isQueue,
  isRead,
  samplesOf,
} from './workload.ts';
import type { ProbeFailure } from '../shared/probes.ts';

/** Numbers the `fresh()` values of added writes, apart from those of scenarios and liveness probes. */
const FIRST_VALUE = 80_000;

/** The state of one guarantee: a problem, the reason why there is no verdict, or null if it holds. */
type Status = Problem | string | null;

const isPermanent = (status: Status): boolean =>
  typeof status === 'object' && status?.isPermanent === true;

export class SettlingPhase {
  /** A read that failed in the latest round, or null. */
  failedRead: ProbeFailure | null = null;
  #results: readonly EventualOutcome[] = [];
  readonly #workload: Workload;
  readonly #finalWait: FinalWait;
  readonly #host: SettlingHost;
  readonly #checks = new Map<EventualGuarantee, Check>();

  /** Throws a HostError if the system cannot be checked for one of the guarantees. */
  constructor(
    workload: Workload & { readonly settleMs?: number },
    guarantees: readonly Guarantee[],
    host: SettlingHost,
  ) {
    this.#workload = workload;
    this.#host = host;
    this.#finalWait = new FinalWait(host, workload.settleMs);
    for (const guarantee of guarantees.filter(isEventual)) {
      const check = checkFor(workload, guarantee, guarantees);
      if (typeof check === 'string')
        throw new HostError('unsupported', `the guarantee ${guarantee} ${check}`);
      this.#checks.set(guarantee, check);
    }
    this.#leaveUndecided('the run ended before the final reads');
  }

  /** The verdicts if the run ends now. */
  get outcome(): Pick<RunOutcome, 'eventual' | 'mayCatchUp'> {
    return { eventual: this.#results, ...this.#finalWait.outcome };
  }

  /** Call this after all faults have ended. `planned` holds the operations of the scenario. */
  async run(planned: readonly Operation[]): Promise<void> {
    const { operations } = this.#workload;
    const { writes } = samplesOf(this.#workload);
    const sent = [...planned];
    // If the faults left nothing to check, add a write. An earlier one could repair a divergence.
    for (let nth = 0; (await this.#wait(sent)) === 'no-evidence' && nth < ADDED_WRITES_MAX; nth++) {
      const write = operations.draw(
        writes[nth % writes.length]?.kind ?? '',
        nth,
        FIRST_VALUE + nth,
      );
      sent.push(write);
      await runProbes(this.#host.driver, [() => write], { nodes: 1, shouldRetry: () => false });
    }
  }

  /** A duplicate or a late item can arrive at any time, so only the full wait can exclude it. */
  get #stableMs(): number {
    const has = (guarantee: EventualGuarantee): boolean => this.#checks.has(guarantee);
    const needsFullWait =
      has('at-most-once') || has('exactly-once') || (has('in-order') && !has('at-least-once'));
    const { settleMs } = this.#finalWait;
    return needsFullWait ? settleMs : Math.min(settleMs, this.#host.stableMs);
  }

  async #wait(sent: readonly Operation[]): Promise<'no-evidence' | void> {
    const { nowMs, findObstacle } = this.#host;
    const reads = this.#finalReadsFor(sent);
    const wait = this.#finalWait;
    let pauseMs = 0;
    wait.start(sent.length);
    while (wait.maySettle) {
      const startMs = nowMs() + pauseMs;
      const { view, failure, outputs } = await this.#readAll(reads, pauseMs);
      const statuses = this.#examine(view, failure);
      if (typeof statuses === 'string') return this.#leaveUndecided(statuses);
      if (statuses.some(isPermanent))
        return this.#decide(
          statuses.map((status) =>
            isPermanent(status) ? status : 'another violation ended the run',
          ),
          0,
        );
      const obstacle = findObstacle();
      if (obstacle !== null) return this.#leaveUndecided(obstacle);
      const isDraining = isQueue(this.#workload) && outputs.some((output) => output !== null);
      wait.record(startMs, outputs, isDraining);
      const isCorrect = statuses.every((status) => status === null);
      const gap = this.#findMissingEvidence(view);
      const isComplete = isCorrect && (gap === null || !view.writes.some(isAcknowledged));
      const suspicion = statuses.find(
        (status): status is Problem => typeof status === 'object' && status !== null,
      );
      const neededMs = isComplete ? this.#stableMs : wait.fullMs();
      const totalMs = (): number => (suspicion ? wait.wrongMs() : neededMs);
      if (wait.quietMs >= neededMs && (failure === null || !wait.retriesError(neededMs))) {
        const isFinal = wait.quietMs >= totalMs() && !(suspicion && wait.prolong());
        // This verdict also stands if the step limit ends a prolonged wait.
        this.#decide(
          statuses.map((status) => status ?? gap),
          neededMs,
        );
        if (isFinal) return isCorrect && gap !== null ? 'no-evidence' : undefined;
      } else this.#leaveUndecided(wait.describeStop(neededMs, suspicion?.sentence));
      pauseMs = isDraining ? 0 : wait.pauseMs(totalMs());
    }
    this.#leaveUndecided(
      isQueue(this.#workload)
        ? 'the queue never became empty. Make `deq` acknowledge the item that it returns'
        : 'the final reads never stopped changing. Remove timestamps and similar fields from their results',
    );
  }

  /** Returns the scenario's distinct reads, and each kind of read for every key. */
  #finalReadsFor(sent: readonly Operation[]): Operation[] {
    const keys = sent.filter(hasKey).map(({ key }) => key);
    const reads = [
      ...samplesOf(this.#workload).reads.flatMap((read) =>
        hasKey(read) && keys.length > 0 ? keys.map((key) => ({ ...read, key })) : [read],
      ),
      ...sent.filter((operation) => isRead(this.#workload, operation)),
    ];
    return [...new Map(reads.map((read) => [formatOperationCall(read), read])).values()];
  }

  /** Sends each read once to every node. */
  async #readAll(
    reads: readonly Operation[],
    afterMs: number,
  ): Promise<{ view: RunView; failure: string | null; outputs: unknown[] }> {
    const { driver, nodeNames } = this.#host;
    const firstEvent = driver.history.length;
    const nodes = nodeNames.length;
    const failed = await runProbes(
      driver,
      reads.map((read) => () => read),
      { nodes, afterMs, shouldRetry: () => false },
    );
    this.failedRead = failed;
    const calls = pairEvents(driver.history)
      .flatMap(({ operation }, index) =>
        operation === null
          ? []
          : [{ ...operation, node: nodeNames[driver.responders[index] ?? -1] ?? '' }],
      )
      .map((call, id): Call => ({ ...call, id }));
    const latest = calls.filter((call) => call.call >= firstEvent && isAcknowledged(call));
    const targetOf = ({ process }: Call): number => (process - FIRST_PROBE_PROCESS) % nodes;
    const finalReads = reads.map((read) =>
      latest.filter(({ input }) => input === read).sort((a, b) => targetOf(a) - targetOf(b)),
    );
    // A refused read moves on to the next node, and then says nothing about the first one.
    const moved = latest.find((call) => call.node !== nodeNames[targetOf(call)]);
    const unread =
      failed ??
      (moved && [...this.#checks.keys()].some(comparesReplicas)
        ? { node: targetOf(moved), note: 'the node refused it' }
        : null);
    return {
      view: {
        writes: calls.filter(({ input }) => !isRead(this.#workload, input)),
        reads: calls.filter(({ input }) => isRead(this.#workload, input)),
        finalReads: unread === null ? finalReads : [],
      },
      failure:
        unread && `the final read at ${String(nodeNames[unread.node])} failed: ${unread.note}`,
      outputs: finalReads.flat().map(({ output }) => output),
    };
  }

  /** Returns the status of each guarantee, or the reason why the results cannot be checked. */
  #examine(view: RunView, failure: string | null): Status[] | string {
    for (const { output } of view.reads.filter(isAcknowledged)) {
      const mistake = findMalformedResult(this.#workload, output);
      if (mistake !== null) return mistake;
    }
    try {
      return [...this.#checks.values()]
        .map((check) => check(view))
        .map((found) => (isPermanent(found) ? found : (failure ?? found)));
    } catch (error) {
      if (error instanceof RangeError) return error.message;
      throw error;
    }
  }

  #findMissingEvidence(view: RunView): string | null {
    if (!view.writes.some(isAcknowledged)) {
      const note = this.#host.driver.history.findLast((event) => event.note !== undefined)?.note;
      return `no write was acknowledged${note === undefined ? '' : `: ${note}`}`;
    }
    return [...this.#checks.keys()].every(comparesReplicas) || hasDelivery(view)
      ? null
      : 'no item was delivered';
  }

  #leaveUndecided(reason: string): void {
    this.#decide(
      Array.from(this.#checks, () => reason),
      0,
    );
  }

  #decide(statuses: readonly Status[], quietMs: number): void {
    this.#results = [...this.#checks.keys()].map((guarantee, index): EventualOutcome => {
      const status = statuses[index] ?? null;
      const unknown = { guarantee, verdict: 'unknown', core: [] } as const;
      if (status === null)
        return {
          guarantee,
          verdict: 'holds',
          core: [],
          explanation: `The final reads were correct. ${describeQuiet(quietMs)}.`,
        };
      if (typeof status === 'string') return { ...unknown, explanation: status };
      const { anomaly, sentence, core } = status;
      const violation = { guarantee, verdict: 'violation', anomaly, core } as const;
      if (status.isPermanent) return { ...violation, explanation: sentence };
      const { isViolation, explanation } = this.#finalWait.judge(sentence, quietMs);
      return { ...(isViolation ? violation : unknown), explanation };
    });
  }
}
