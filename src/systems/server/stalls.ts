// Notices a run that has stopped making progress, long before its waits decide that. The result is a
// suspicion, because a correct system may only be slow.

import { formatDuration } from '../../base/numbers.ts';
import type { RunFailure } from '../../lab/run/outcome.ts';
import { formatOperationCall } from '../definition.ts';
import type { Call, CallOutcome } from '../shared/clients.ts';
import { originOfOutput, quoteError } from '../shared/crash-origin.ts';
import { hasTimedOut } from '../shared/probes.ts';
import type { Cluster } from './cluster.ts';
import type { Supervisor } from './supervisor.ts';

/** The probes that a node must answer now, so that failing for the full wait would be a finding. */
export type Expected = 'nothing' | 'reads' | 'all';

export interface Stall {
  /** Identifies the stall for as long as it lasts. */
  readonly sinceMs: number;
  readonly failure: RunFailure;
  /** Whether a probe was rejected, for which the adapter may be to blame. */
  readonly isRejection: boolean;
}

/** The attempts of one node's probes since its last answer. Times are those of the waiter. */
interface Silence {
  readonly sinceMs: number;
  call: Call;
  /** The start of the pending attempt, or null. */
  sentMs: number | null;
  failed: { readonly atMs: number; readonly note: string } | null;
}

const roundedDuration = (ms: number): string => formatDuration(100 * Math.round(ms / 100));

export class StallDetector {
  readonly #cluster: Cluster;
  readonly #stallMs: number;
  readonly #isRead: (call: Call) => boolean;
  readonly #silences = new Map<number, Silence>();
  /** The time since which each node has been starting while no fault was active. */
  readonly #startingSinceMs = new Map<number, number>();
  #expected: Expected = 'nothing';

  constructor(cluster: Cluster, stallMs: number, isRead: (call: Call) => boolean) {
    this.#cluster = cluster;
    this.#stallMs = stallMs;
    this.#isRead = isRead;
  }

  /** Starts a new step of the final checks, in which earlier failures do not count. */
  expect(expected: Expected): void {
    this.#expected = expected;
    this.#silences.clear();
  }

  /** Records an attempt of a probe. Call the returned function with its outcome. */
  onProbe(call: Call): (outcome: CallOutcome) => void {
    const { node } = call.lane;
    const { waiter } = this.#cluster;
    const isExpected =
      this.#expected === 'all' || (this.#expected === 'reads' && this.#isRead(call));
    if (!isExpected) return () => undefined;
    const sentMs = waiter.nowMs();
    const silence = this.#silences.get(node) ?? { sinceMs: sentMs, call, sentMs, failed: null };
    this.#silences.set(node, Object.assign(silence, { call, sentMs }));
    return (outcome) => {
      silence.sentMs = null;
      if (outcome.type === 'ok' || outcome.isSkipped) this.#silences.delete(node);
      else silence.failed = { atMs: waiter.nowMs(), note: outcome.note };
    };
  }

  /** Returns the time for which the probes of a node have been failing, up to now. */
  silentMs(node: number): number {
    const nowMs = this.#cluster.waiter.nowMs();
    return nowMs - (this.#silences.get(node)?.sinceMs ?? nowMs);
  }

  /** Call this about once a second. `atMs` is the time of the run. */
  find(atMs: number, supervisors: readonly Supervisor[], hasActiveFaults: boolean): Stall | null {
    return this.#findFailedRestart(atMs, supervisors, hasActiveFaults) ?? this.#findSilence(atMs);
  }

  #findSilence(atMs: number): Stall | null {
    const { waits, waiter } = this.#cluster;
    const nowMs = waiter.nowMs();
    for (const [node, { sinceMs, call, sentMs, failed }] of this.#silences) {
      // The pause between two attempts shows nothing.
      const isOverdue = sentMs !== null && nowMs - sentMs >= waits.operation;
      const silentMs = (isOverdue ? nowMs : (failed?.atMs ?? sinceMs)) - sinceMs;
      const { name, isDamaged } = this.#cluster.nodeAt(node);
      if (silentMs < this.#stallMs || isDamaged) continue;
      const note = failed === null ? '' : `: ${failed.note}`;
      const detail = `${formatOperationCall(call.operation)} at ${name} has not succeeded for ${roundedDuration(silentMs)}${note}`;
      const isRejection = failed !== null && !hasTimedOut(failed);
      return { sinceMs, failure: { kind: 'liveness', atMs, detail }, isRejection };
    }
    return null;
  }

  #findFailedRestart(
    atMs: number,
    supervisors: readonly Supervisor[],
    hasActiveFaults: boolean,
  ): Stall | null {
    const { waiter, startupMs } = this.#cluster;
    const nowMs = waiter.nowMs();
    for (const [index, { exits }] of supervisors.entries()) {
      const { name, program, isDamaged } = this.#cluster.nodeAt(index);
      if (hasActiveFaults || isDamaged || !program.isStarting) {
        this.#startingSinceMs.delete(index);
        continue;
      }
      const sinceMs = this.#startingSinceMs.get(index) ?? nowMs;
      this.#startingSinceMs.set(index, sinceMs);
      if (nowMs - sinceMs < this.#stallMs + 2 * startupMs) continue;
      // The full wait gives a node that cannot restart the same origin, and thus the same signature.
      const error = exits.at(-1)?.error ?? quoteError(program.output);
      const origin = originOfOutput(error);
      const detail = `${name} has not been ready for ${roundedDuration(nowMs - sinceMs)} after its restart${error && `: "${error}"`}`;
      const failure = { kind: 'liveness', atMs, detail, ...(origin && { origin }) } as const;
      return { sinceMs, failure, isRejection: false };
    }
    return null;
  }
}
