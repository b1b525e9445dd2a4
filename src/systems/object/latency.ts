// Schedules the events of an in-process object by simulated arrival time. Each request and response
// takes a base latency plus a random delay. The delay is derived from the message's identity
// instead of a counter, so removing one operation leaves the delays of other operations unchanged.
// A scenario's `overrides` can also delay, drop or duplicate individual messages.

import type {
  Choice,
  InterleavedEvent,
  RequestFault,
  Schedule,
  PendingEvent,
} from 'linlab/porcupine/internal/race';
import { hashInt, mix, mixString, newHash, hashToUnitInterval } from '../../base/hash.ts';
import type { MessageAddress, Override, Scenario } from '../../lab/scenario/scenario.ts';
import { noiseDelayMs } from '../shared/delays.ts';
import type { Triggers } from '../shared/triggers.ts';
import { recordJoinedCallback, recordYield } from './watchdog.ts';

/** The latency of a request or response on a fault-free network. */
const BASE_LATENCY_MS = 1;

const SALTS = { delay: 1, refused: 2, lost: 3, twice: 4 } as const;

/** The origin of an event: a client operation, or the object's background work. */
export interface Caller {
  /** A client process (`c0`, `c1` and so on), or `r0` for the object itself. */
  readonly party: string;
  /** The operation's client process and sequence number, such as `c0/1`. */
  readonly about: string;
  /** An identifier for the operation that stays the same when other operations are removed. */
  readonly identity: string;
}

/** An interval during which the object's dependencies are down or paused. */
export interface Outage {
  /** The index of the fault in the scenario. */
  readonly fault: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly isDown: boolean;
}

const isDuring = ({ fromMs, toMs }: Outage, atMs: number): boolean => atMs >= fromMs && atMs < toMs;

const BACKGROUND_CALLER: Caller = { party: 'r0', about: 'object', identity: 'object' };

type MessageOverride = Extract<Override, MessageAddress>;

const keyOf = ({ from, to, message, about, occurrence }: MessageAddress): string =>
  JSON.stringify([from, to, message, about, occurrence]);

export class LatencySchedule implements Schedule {
  readonly isFair = true;
  overlapsRequests = false;
  /**
   * The delays, drops and duplicates applied in this run, in the form that a scenario's `overrides`
   * can replay.
   */
  readonly deviations: Override[] = [];
  readonly #scenario: Scenario;
  readonly #callers: ReadonlyMap<string, Caller>;
  readonly #startOf: (call: PendingEvent) => number;
  readonly #overrides = new Map<string, MessageOverride[]>();
  readonly #arrivals = new WeakMap<PendingEvent, number>();
  /** The scheduled outages, in order of their start. A trigger can add one during the run. */
  readonly outages: Outage[] = [];
  /** Random noise ends at this time. */
  #healedMs = Infinity;
  #nowMs = 0;

  /**
   * `callers` is keyed by the `owner` of an event. `startOf` returns the start time of an
   * operation.
   */
  constructor(
    scenario: Scenario,
    callers: ReadonlyMap<string, Caller>,
    startOf: (call: PendingEvent) => number,
    triggers: Triggers,
  ) {
    this.#scenario = scenario;
    for (const [fault, { kind, after, atMs, forMs }] of scenario.faults.entries()) {
      triggers.when(after, () => {
        const fromMs = atMs + (after === undefined ? 0 : (triggers.timeOf(after) ?? 0));
        this.outages.push({ fault, fromMs, toMs: fromMs + forMs, isDown: kind === 'crash' });
        this.outages.sort((left, right) => left.fromMs - right.fromMs);
      });
    }
    this.#callers = callers;
    this.#startOf = startOf;
    for (const override of scenario.overrides) {
      if (!('message' in override)) continue;
      const key = keyOf(override);
      this.#overrides.set(key, [...(this.#overrides.get(key) ?? []), override]);
    }
  }

  /** Ends the random noise once the last outage is over, and returns that time. */
  heal(nowMs: number): number {
    return (this.#healedMs = Math.max(nowMs, ...this.outages.map(({ toMs }) => toMs)));
  }

  /** Chooses the event that is due first. Ties go to the event that was scheduled first. */
  next(ready: readonly PendingEvent[], nowMs: number): Choice {
    // Many steps run in one turn of the real event loop, so its heartbeat does not separate them.
    recordYield();
    const [first, ...others] = ready;
    if (first === undefined) throw new Error('the scheduler has no event to choose from');
    const turn = others.reduce((a, b) => (this.#isBefore(b, a) ? b : a), first);
    this.#nowMs = Math.max(nowMs, this.#timeOf(turn));
    return { turn, lateMs: this.#nowMs - nowMs, mishap: this.#chooseFault(turn) };
  }

  /**
   * Runs events that are due in the same millisecond together, without draining microtasks between
   * them.
   */
  joins(candidates: readonly PendingEvent[]): InterleavedEvent | null {
    const turn = candidates.find((candidate) => this.#timeOf(candidate) <= this.#nowMs);
    if (turn === undefined) return null;
    recordJoinedCallback();
    return { turn, ticks: 0 };
  }

  #isBefore(turn: PendingEvent, other: PendingEvent): boolean {
    const ms = this.#timeOf(turn) - this.#timeOf(other);
    return ms === 0 ? turn.since < other.since : ms < 0;
  }

  #timeOf(turn: PendingEvent): number {
    if (turn.dueMs !== null) return turn.dueMs;
    if (turn.kind === 'call') return this.#startOf(turn);
    let atMs = this.#arrivals.get(turn);
    if (atMs === undefined) {
      atMs = turn.sinceMs + BASE_LATENCY_MS + this.#delayOf(turn);
      this.#arrivals.set(turn, atMs);
    }
    return this.#deferPastOutages(turn, atMs);
  }

  /**
   * Returns a message's arrival time, taking outages into account. During a pause, all messages
   * wait until the pause ends. During a crash, requests wait too, unless the `fails` option of
   * `slow()` lets them fail immediately.
   */
  #deferPastOutages({ kind, mishaps }: PendingEvent, atMs: number): number {
    const waits = ({ isDown }: Outage): boolean =>
      !isDown || (kind === 'question' && mishaps.length === 0);
    return this.outages.reduce(
      (ms, outage) => (waits(outage) && isDuring(outage, ms) ? outage.toMs : ms),
      atMs,
    );
  }

  #delayOf(turn: PendingEvent): number {
    const address = this.#addressOf(turn);
    const random = (): number => this.#randomFor(turn, 'delay');
    let ms =
      turn.sinceMs >= this.#healedMs
        ? 0
        : noiseDelayMs(this.#scenario, address, turn.sinceMs, random);
    for (const override of this.#overrides.get(keyOf(address)) ?? []) {
      if (override.kind === 'delay') ms += override.ms;
    }
    if (ms > 0) this.deviations.push({ kind: 'delay', ms, ...address });
    return ms;
  }

  /**
   * Chooses the fault for a request, if any. A dropped request is never executed. A dropped
   * response leaves the caller unsure of the outcome.
   */
  #chooseFault(turn: PendingEvent): RequestFault | null {
    const [first] = turn.mishaps;
    if (first === undefined || turn.sinceMs >= this.#healedMs) return null;
    if (this.outages.some((outage) => outage.isDown && isDuring(outage, this.#nowMs))) {
      return turn.mishaps.includes('refused') ? 'refused' : first;
    }
    const { dropPerMille = 0, duplicatePerMille = 0 } = this.#scenario.noise ?? {};
    const request = this.#addressOf(turn);
    const { from, to, message } = request;
    const response = { ...request, from: to, to: from, message: message.replace(/\?$/, '=') };
    const candidates = [
      ['refused', 'drop', request, dropPerMille],
      ['lost', 'drop', response, dropPerMille],
      ['twice', 'duplicate', request, duplicatePerMille],
    ] as const;
    for (const [fault, kind, address, perMille] of candidates) {
      if (!turn.mishaps.includes(fault)) continue;
      const overrides = this.#overrides.get(keyOf(address)) ?? [];
      const isOverridden = overrides.some((override) => override.kind === kind);
      if (!isOverridden && this.#randomFor(turn, fault) * 1000 >= perMille) continue;
      this.deviations.push(kind === 'drop' ? { kind, ...address } : { kind, ms: 0, ...address });
      return fault;
    }
    return null;
  }

  #addressOf({ owner, kind, label, nth }: PendingEvent): MessageAddress {
    const { party, about } = this.#callers.get(owner) ?? BACKGROUND_CALLER;
    const [from, to] = kind === 'question' ? [party, 'r0'] : ['r0', party];
    return { from, to, message: label, about, occurrence: nth - 1 };
  }

  #randomFor({ owner, label, nth }: PendingEvent, purpose: keyof typeof SALTS): number {
    const { identity } = this.#callers.get(owner) ?? BACKGROUND_CALLER;
    const hash = newHash();
    mix(hash, this.#scenario.seed);
    mixString(hash, identity);
    mixString(hash, label);
    mix(hash, nth);
    return hashToUnitInterval(hashInt(hash), SALTS[purpose]);
  }
}
