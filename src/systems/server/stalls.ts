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
  /** The simulator's step count at `sinceMs`, if those steps are the reason for the suspicion. */
  readonly sinceSteps?: number;
}

/** The simulator completes a wait of fewer steps within seconds, so a suspicion would save nothing. */
export const CHEAP_WAIT_STEPS = 40_000;

/** The clients' operations of one kind since the last one that succeeded. */
interface Backlog {
  readonly sinceMs: number;
  readonly call: Call;
  hasTimedOut: boolean;
  /** The start of the period whose steps count. It has no fault, and is no longer than the usual wait. */
  window: { readonly ms: number; readonly steps: number };
}

/** Requests that have not succeeded for any length of time. `sinceMs` identifies them while that lasts. */
export interface Unanswered {
  readonly sinceMs: number;
  readonly detail: string;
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
  readonly #backlogs = new Map<string, Backlog>();
  /** The number of the clients' operations that are in progress, by their kind. */
  readonly #pending = new Map<string, number>();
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

  /** Records an operation of a client. Call the returned function with its outcome. */
  onOperation(call: Call): (outcome: CallOutcome) => void {
    const { kind } = call.operation;
    const { waiter, steps } = this.#cluster;
    const ms = waiter.nowMs();
    if (!this.#backlogs.has(kind))
      this.#backlogs.set(kind, { sinceMs: ms, call, hasTimedOut: false, window: { ms, steps } });
    const count = (change: number): void =>
      void this.#pending.set(kind, (this.#pending.get(kind) ?? 0) + change);
    count(1);
    return (outcome) => {
      count(-1);
      const backlog = this.#backlogs.get(kind);
      if (outcome.type === 'ok') this.#backlogs.delete(kind);
      else if (backlog && hasTimedOut(outcome)) backlog.hasTimedOut = true;
    };
  }

  /** Lists the requests that the run is waiting for. This changes nothing, so it may be called at any time. */
  unanswered(): Unanswered[] {
    const probes = [...this.#silences].map(([node, { sinceMs, call }]) => ({
      sinceMs,
      detail: `${formatOperationCall(call.operation)} at ${this.#cluster.nodeAt(node).name} has not succeeded for ${this.#since(sinceMs)}`,
    }));
    return [...probes, ...this.#activeBacklogs().map((backlog) => this.#describe(backlog))];
  }

  #since(ms: number): string {
    return roundedDuration(this.#cluster.waiter.nowMs() - ms);
  }

  #activeBacklogs(): Backlog[] {
    return [...this.#backlogs].flatMap(([kind, backlog]) =>
      this.#pending.get(kind) ? backlog : [],
    );
  }

  #describe({ sinceMs, call: { operation } }: Backlog): Unanswered {
    const detail = `no ${operation.kind} has succeeded for ${this.#since(sinceMs)}, starting with ${formatOperationCall(operation)}`;
    return { sinceMs, detail };
  }

  /** Returns the time for which the probes of a node have been failing, up to now. */
  silentMs(node: number): number {
    const nowMs = this.#cluster.waiter.nowMs();
    return nowMs - (this.#silences.get(node)?.sinceMs ?? nowMs);
  }

  /** Call this about once a second. `atMs` is the time of the run. */
  find(atMs: number, supervisors: readonly Supervisor[], hasActiveFaults: boolean): Stall | null {
    return (
      this.#findFailedRestart(atMs, supervisors, hasActiveFaults) ??
      this.#findSilence(atMs) ??
      this.#findBusyBacklog(atMs, hasActiveFaults)
    );
  }

  /** Nodes that are busy and answer nothing would use up the simulator's steps before the final checks. */
  #findBusyBacklog(atMs: number, hasActiveFaults: boolean): Stall | null {
    const { waiter, steps } = this.#cluster;
    const ms = waiter.nowMs();
    for (const backlog of this.#activeBacklogs()) {
      const { window } = backlog;
      if (hasActiveFaults || ms - window.ms > this.#stallMs) backlog.window = { ms, steps };
      else if (backlog.hasTimedOut && steps - window.steps >= CHEAP_WAIT_STEPS) {
        const { sinceMs, detail } = this.#describe(backlog);
        const failure = {
          kind: 'liveness',
          atMs,
          detail: `${detail}, and the nodes are busy`,
        } as const;
        return { sinceMs, failure, isRejection: false, sinceSteps: window.steps };
      }
    }
    return null;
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
