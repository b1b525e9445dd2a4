// Decides how long a run waits for the system to settle, and whether a problem that outlasts the wait
// is a violation.

import { formatDuration } from '../../base/numbers.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { ClientDriver } from '../shared/clients.ts';

/** The pause between rounds of checks is a multiple of the time since the last change. */
const PAUSE = { minMs: 100, factor: 3 } as const;

/** Results that change more often than this are assumed never to settle. */
const CHANGES_MAX = { base: 100, perOperation: 10 } as const;

/** After a power loss, each pooled connection of a client fails once. These limits outlast a pool. */
const ERROR_RETRIES = { count: 32, withinMs: 1000 } as const;

/** A timer of more than a day usually just keeps a process alive. */
const TIMER = { maxMs: 86_400_000, periods: 2.5 } as const;

/** The number of writes that are added to a run in which the faults left nothing to check. */
export const ADDED_WRITES_MAX = 3;

export interface PendingTimer {
  /** The `file:line` that set the timer. */
  readonly place: string;
  readonly ms: number;
  readonly leftMs: number;
}

export interface SettlingHost {
  readonly driver: ClientDriver;
  readonly kind: 'sim' | 'live';
  /** The wait of a definition without `settleMs`, unless its programs have long timers. */
  readonly defaultSettleMs: number;
  /** Correct results must last this long, because updates may still be in flight. */
  readonly stableMs: number;
  readonly sleep: (ms: number) => Promise<void>;
  /** The names of the nodes that serve clients, by scenario index. */
  readonly nodeNames: readonly string[];
  readonly nowMs: () => number;
  /** Returns the time until `findObstacle` ends the wait. */
  readonly leftMs: () => number;
  /** Returns the durations of the timers that the programs have set, if the host can see them. */
  readonly timersMs: () => readonly number[];
  readonly pendingTimers: () => readonly PendingTimer[];
  /** Whether to prolong the wait if the system may still catch up. Otherwise, a second run does so. */
  readonly isPatient: boolean;
  /** Whether to ignore a backlog, which makes a violation a guess. */
  readonly isImpatient?: boolean;
  /** Wrong results get at least this long to change, because a retry may still be pending. */
  readonly backoffMs?: number;
  /** Absent if the host cannot tell that the programs only poll. */
  readonly sleepUntilStill?:
    | ((ms: number, goal: Record<'minMs' | 'jobs', number>) => Promise<boolean>)
    | undefined;
  /** Returns the reason why waiting is pointless, such as a node that has exited, or null. */
  readonly findObstacle: () => string | null;
}

export const describeQuiet = (ms: number, state = 'nothing changed'): string =>
  `After all faults had ended, ${state} for ${formatDuration(ms)}`;

export class FinalWait {
  /** The time from the last change to the start of the latest round. */
  quietMs = 0;
  outcome: Pick<RunOutcome, 'mayCatchUp'> = {};
  readonly #host: SettlingHost;
  readonly #configuredMs: number | undefined;
  readonly #seen = new Set<string>();
  /** The places of the timers that have prolonged the wait. A periodic timer does so only once. */
  readonly #awaitedTimers = new Set<string>();
  #prolongedUntilMs = 0;
  /** The time at which the last of the awaited timers fires. */
  #timersDueMs = 0;
  /** Whether the programs only polled before the latest round, and therefore have no backlog. */
  #isStill = false;
  #changedMs = 0;
  #changesLeft = 0;
  #errorRetries = 0;

  /** `configuredMs` is the definition's `settleMs`. */
  constructor(host: SettlingHost, configuredMs: number | undefined) {
    this.#host = host;
    this.#configuredMs = configuredMs;
  }

  /** By default, the wait outlasts the programs' timers, because any of them may start a retry. */
  get settleMs(): number {
    const { defaultSettleMs, timersMs } = this.#host;
    const waits = timersMs().flatMap((ms) => (ms <= TIMER.maxMs ? TIMER.periods * ms : []));
    return this.#configuredMs ?? Math.ceil(Math.max(defaultSettleMs, ...waits));
  }

  /** Returns the wait after which no retry is pending. A configured wait counts once per job in `backlog`. */
  fullMs(backlog = 1): number {
    const jobs = this.#configuredMs === undefined || this.#isStill ? 1 : backlog;
    return Math.max(jobs * this.settleMs, this.#host.backoffMs ?? 0);
  }

  /** Returns the wait after which wrong results are final. `outcome` records if it is shortened. */
  wrongMs(backlog = 1): number {
    if (this.#host.isImpatient && this.fullMs(backlog) > this.fullMs()) {
      this.outcome = { mayCatchUp: true };
      return this.fullMs();
    }
    const untilMs = this.#isStill ? this.#timersDueMs + this.fullMs() : this.#prolongedUntilMs;
    return Math.max(this.fullMs(backlog), Math.ceil(untilMs - this.#changedMs));
  }

  /**
   * Call this before reporting wrong results. Returns true if the wait continues, because a timer that
   * is longer than `settleMs` is pending, or because a backlog of this size may need more time.
   */
  prolong(backlog = 1): boolean {
    const { pendingTimers, nowMs, isPatient } = this.#host;
    const { settleMs } = this;
    const fullMs = this.fullMs(backlog);
    const timers = pendingTimers().filter(
      ({ place, ms }) => ms > settleMs && ms <= TIMER.maxMs && !this.#awaitedTimers.has(place),
    );
    if (timers.length === 0 && this.quietMs >= fullMs) return false;
    this.outcome = { mayCatchUp: true };
    for (const { place } of timers) this.#awaitedTimers.add(place);
    const dueMs = timers.map(({ leftMs }) => nowMs() + leftMs);
    if (!isPatient) return false;
    this.#timersDueMs = Math.max(this.#timersDueMs, ...dueMs);
    this.#prolongedUntilMs = Math.max(this.#changedMs, ...dueMs) + fullMs;
    return true;
  }

  /** Returns whether a round that starts now can end a wait of `neededMs`. */
  isOver(neededMs: number): boolean {
    return this.#host.nowMs() - this.#changedMs >= neededMs;
  }

  get maySettle(): boolean {
    return this.#changesLeft > 0;
  }

  /** Starts a new wait for the effects of the given number of operations. */
  start(operations: number): void {
    this.#seen.clear();
    this.#changesLeft = CHANGES_MAX.base + CHANGES_MAX.perOperation * operations;
  }

  /** Records the results of a round. They count as a change if they are new, or if `isChange` is set. */
  record(startMs: number, results: unknown, isChange: boolean): void {
    const text = JSON.stringify(results);
    if (isChange || !this.#seen.has(text)) {
      this.#changedMs = this.#host.nowMs();
      this.#changesLeft--;
      this.#isStill = false;
    }
    this.#seen.add(text);
    this.quietMs = Math.max(0, startMs - this.#changedMs);
  }

  /** Counts an error at the end of a wait of `neededMs`, and returns whether to try once more. */
  retriesError(neededMs: number): boolean {
    this.#errorRetries++;
    const { count, withinMs } = ERROR_RETRIES;
    return this.#errorRetries <= count && this.quietMs < neededMs + withinMs;
  }

  /** Returns the pause before the next round of a wait that needs `neededMs` without a change. */
  pauseMs(neededMs: number): number {
    const leftMs = Math.ceil(this.#changedMs + neededMs - this.#host.nowMs()) + 1;
    const backoffMs = Math.max(PAUSE.minMs, Math.ceil(PAUSE.factor * this.quietMs));
    return Math.max(0, Math.min(leftMs, backoffMs, Math.ceil(this.#host.leftMs())));
  }

  /** Pauses while wrong results wait for a backlog. The pause ends early if no job is left. */
  async pauseForBacklog(neededMs: number, jobs: number): Promise<void> {
    const { sleepUntilStill, nowMs } = this.#host;
    const pauseMs = this.pauseMs(neededMs);
    const minMs = this.fullMs();
    this.#isStill = false;
    if (!sleepUntilStill || pauseMs <= minMs || nowMs() + pauseMs <= this.#timersDueMs)
      return this.#host.sleep(pauseMs);
    this.#isStill = await sleepUntilStill(pauseMs, { minMs, jobs });
  }

  /** Explains why there is no verdict if the run ends before the next round. */
  describeStop(neededMs: number, suspicion: string | undefined): string {
    return `the run was stopped after ${formatDuration(this.quietMs)} of a final wait of ${formatDuration(neededMs)}. Lower \`settleMs\`, or make the system poll less often${suspicion ? `. The suspicion: ${suspicion}` : ''}`;
  }

  /** Judges a problem that has lasted for the whole wait of `waitMs`. */
  judge(
    sentence: string,
    waitMs: number,
    state?: string,
  ): { isViolation: boolean; explanation: string } {
    const isDefault = this.#configuredMs === undefined;
    // The default wait in real time is shorter than common retry and visibility timeouts.
    if (isDefault && this.#host.kind === 'live')
      return {
        isViolation: false,
        explanation: `the system may need more than ${formatDuration(waitMs)} to catch up. Set \`settleMs\` above its longest timeout to get a verdict on this suspicion: ${sentence}`,
      };
    const [timer] = this.#awaitedTimers;
    const sequel =
      timer === undefined
        ? ''
        : ` Within its step limit, linlab also waited for the timer at ${timer}.`;
    return {
      isViolation: true,
      explanation: `${sentence} ${describeQuiet(waitMs, state)}${waitMs !== this.#configuredMs ? '. If the system has a longer timeout, raise `settleMs`' : ' (`settleMs`)'}.${sequel}`,
    };
  }
}
