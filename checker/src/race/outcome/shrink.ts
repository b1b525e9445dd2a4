/**
 * Shrinks a failing run to fewer calls, fewer context switches and simpler arguments. The calls and
 * the schedule shrink together, and the kind of failure is preserved.
 */

import { minimize } from '../../internal/index.ts';
import type { CheckedRun, FailedRun } from '../oracle/check-run.ts';
import { keyOf } from '../oracle/sequential-model.ts';
import type { Plan, PlannedCall } from '../engine/plan.ts';
import {
  FINAL_CLIENT,
  clientsOf,
  clientLetter,
  createReplaySchedule,
  hasMode,
  isSetup,
} from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { Choice, PendingEvent, Schedule, Step } from '../engine/pending-event.ts';
import { renameReferences, withoutOrphans } from '../engine/workflow.ts';

export interface ShrinkContext {
  attempt(plan: Plan, schedule: Schedule): Promise<CheckedRun>;
  /**
   * Yields variants of `calls` in which the call at `index` has simpler arguments, simplest first.
   */
  shrinkArguments(
    calls: readonly PlannedCall[],
    index: number,
  ): AsyncIterable<readonly PlannedCall[]>;
  /** Returns the random schedule for a seed. */
  randomSchedule(seed: number): Schedule;
  /** Whether to skip the steps that take many runs and rarely improve a planned case. */
  readonly isBrief: boolean;
  /** Whether an earlier run stands for a candidate with the same calls and the same choices of `next`. */
  readonly reusesRuns: boolean;
  /** Returns whether the budget for runs with real I/O is spent, after this many scheduling steps. */
  isSpent(steps: number): boolean;
  /** Is called if shrinking stops at a limit. */
  onLimit(): void;
}

/**
 * The number of random schedules to try when removing a call makes the failure disappear under the
 * current schedule.
 */
const ALTERNATIVE_SCHEDULES = 50;
const REAL_ALTERNATIVE_SCHEDULES = 8;

/** The shrinking budget, in scheduling steps summed over all runs. */
const STEPS_MAX = 100_000;

/** A failure that skips at most this much time is quick to confirm. */
const SHORT_SKIP_MS = 1_000;

export async function shrink(context: ShrinkContext, original: FailedRun): Promise<FailedRun> {
  const shrinker = new Shrinker(context, original);
  await shrinker.removeSkippedTime();
  if (original.run.isReal) await shrinker.keepFirstCalls();
  for (let size = Infinity; shrinker.size < size && !shrinker.isBudgetExhausted;) {
    size = shrinker.size;
    await shrinker.removeCalls();
    // A run with real concurrency has no schedule.
    if (original.run.isConcurrent || context.isBrief) break;
    // Remove calls first. Simplifying the schedule takes many runs and can make calls harder to
    // remove.
    await shrinker.removeCallWithNewSchedule();
    await shrinker.truncateSchedule();
    await shrinker.simplifySchedule();
    await shrinker.simplifyArguments();
  }
  const isCutShort = shrinker.isBudgetExhausted;
  await shrinker.renumber();
  if (!original.run.isConcurrent) await shrinker.removeRedundantSteps();
  if (isCutShort) context.onLimit();
  return shrinker.best;
}

/**
 * Scores the complexity of a run. The number of calls weighs most, then context switches, then
 * steps, then faults, delays and overlapping events.
 */
export function sizeOf({ plan, trace }: Run): number {
  const calls = plan.calls.length + plan.last.length;
  const switches = trace.filter(
    ({ turn }, index) => index > 0 && turn.owner !== trace[index - 1]?.turn.owner,
  );
  const perturbedSteps = trace.filter(
    (step) => step.ticks !== null || step.lateMs > 1 || step.mishap !== null,
  );
  return ((calls * 100 + switches.length) * 1000 + trace.length) * 100 + perturbedSteps.length;
}

const ownerOf = (step: Step | undefined): string | undefined => step?.name.split(':')[0];

/** Returns the steps at which a call resumes or is disturbed. They usually determine the others. */
export const turnsOf = ({ order }: Plan): Step[] =>
  order.filter(
    (step, index) =>
      ownerOf(step) !== ownerOf(order[index - 1]) || step.mishap !== null || step.lateMs > 0,
  );

interface Decision {
  readonly ready: readonly PendingEvent[];
  readonly nowMs: number;
  readonly choice: Choice;
}

interface RecordedRun extends CheckedRun {
  readonly callsKey: string;
  readonly decisions: readonly Decision[];
}

/** Returns whether a fresh schedule would make all these decisions too. */
function wouldRepeat(schedule: Schedule, decisions: readonly Decision[]): boolean {
  return decisions.every(({ ready, nowMs, choice }) => {
    const { turn, lateMs = 0, mishap = null } = schedule.next(ready, nowMs);
    return (
      turn === choice.turn && lateMs === (choice.lateMs ?? 0) && mishap === (choice.mishap ?? null)
    );
  });
}

class Shrinker {
  best: FailedRun;
  #steps = 0;
  readonly #recorded: RecordedRun[] = [];
  readonly #context: ShrinkContext;

  constructor(context: ShrinkContext, original: FailedRun) {
    this.#context = context;
    this.best = original;
  }

  get isBudgetExhausted(): boolean {
    return this.#steps >= STEPS_MAX || this.#isSpent;
  }

  get #isSpent(): boolean {
    return this.best.run.isReal && this.#context.isSpent(this.#steps);
  }

  get size(): number {
    return sizeOf(this.best.run);
  }

  get #plan(): Plan {
    const { calls, last, order } = this.best.run.plan;
    return { calls, last, order };
  }

  /** Tries to fire timers only when nothing else is ready, because skipped time is replayed in real time. */
  async removeSkippedTime(): Promise<void> {
    const { trace, skippedMs } = this.best.run;
    if (skippedMs <= SHORT_SKIP_MS) return;
    const timers = [...trace.map(({ turn }) => turn), ...this.best.run.pendingEvents].filter(
      ({ kind }) => kind === 'timer',
    );
    const order = this.#plan.order
      .filter((step) => !timers.some(({ name }) => name === step.name))
      .map((step) => ({ ...step, lateMs: 0 }));
    const { run, fault } = await this.#try({ ...this.#plan, order });
    if (fault?.kind === this.best.fault.kind && run.skippedMs < skippedMs)
      this.best = { run, fault };
  }

  /** A slow application has time for few attempts, and most races need one call of each client. */
  async keepFirstCalls(): Promise<void> {
    const { calls, last } = this.#plan;
    const kept = calls.filter((call) => isSetup(call) || call.id === `${call.client}1`);
    if (kept.length < calls.length)
      await this.#acceptIfSmaller(this.#planWithCalls([...kept, ...last]));
  }

  async removeCalls(): Promise<void> {
    const { calls, last } = this.#plan;
    await minimize([...calls, ...last], (subset) =>
      this.#acceptIfSmaller(this.#planWithCalls(subset), undefined),
    );
  }

  async removeCallWithNewSchedule(): Promise<void> {
    const { calls, last } = this.#plan;
    const allCalls = [...calls, ...last];
    for (const removedCall of allCalls) {
      const plan = this.#planWithCalls(allCalls.filter((call) => call !== removedCall));
      const count = this.best.run.isReal ? REAL_ALTERNATIVE_SCHEDULES : ALTERNATIVE_SCHEDULES;
      for (let seed = 0; seed < count; seed++) {
        if (await this.#acceptIfSmaller(plan, seed)) return;
      }
    }
  }

  /**
   * Keeps only a short prefix of the schedule, so that the remaining events run in the default
   * order.
   */
  async truncateSchedule(): Promise<void> {
    const { order } = this.#plan;
    for (let length = 1; length < order.length; length *= 2) {
      if (await this.#reorder(order.slice(0, length))) return;
    }
  }

  /** Tries to remove the fault, delay, overlap and context switch of each step. */
  async simplifySchedule(): Promise<void> {
    for (let index = 0; index < this.#plan.order.length; index++) {
      const { order } = this.#plan;
      const step = order[index];
      if (step === undefined) return;
      if (step.mishap !== null) await this.#reorder(order.with(index, { ...step, mishap: null }));
      if (step.lateMs > 0) await this.#reorder(order.with(index, { ...step, lateMs: 0 }));
      if (step.ticks !== null) await this.#reorder(order.with(index, { ...step, ticks: null }));
      await this.#removeContextSwitch(index);
    }
  }

  async #removeContextSwitch(stepIndex: number): Promise<void> {
    const { order } = this.#plan;
    const ownerAt = (index: number): string | undefined => ownerOf(order[index]);
    const previousOwner = ownerAt(stepIndex - 1);
    if (stepIndex === 0 || ownerAt(stepIndex) === previousOwner) return;
    const from = order.findIndex(
      (_, index) => index > stepIndex && ownerAt(index) === previousOwner,
    );
    const step = order[from];
    if (step === undefined) return;
    await this.#reorder([
      ...order.slice(0, stepIndex),
      step,
      ...order.slice(stepIndex, from),
      ...order.slice(from + 1),
    ]);
  }

  async simplifyArguments(): Promise<void> {
    const { calls, last } = this.#plan;
    for (const index of [...calls, ...last].keys()) while (await this.#simplifyCall(index));
  }

  async #simplifyCall(index: number): Promise<boolean> {
    const { calls, last } = this.#plan;
    for await (const allCalls of this.#context.shrinkArguments([...calls, ...last], index)) {
      if (await this.#acceptIfSmaller(this.#planWithCalls(allCalls), undefined, true)) return true;
    }
    return false;
  }

  /** Renames the remaining clients to A, B and so on, and numbers each client's calls from 1. */
  async renumber(): Promise<void> {
    const { calls, last, order } = this.#plan;
    const ids = new Map<string, string>();
    const letters = clientsOf(calls.filter((call) => !isSetup(call)));
    const renamed = [...calls, ...last].map((call): PlannedCall => {
      const client = letters.includes(call.client)
        ? clientLetter(letters.indexOf(call.client))
        : call.client;
      const callNumber = [...ids.values()].filter((id) => id.startsWith(client)).length + 1;
      ids.set(call.id, `${client}${callNumber}`);
      return { call: renameReferences(call.call, ids), client, id: `${client}${callNumber}` };
    });
    const rename = ({ name, ...rest }: Step): Step => {
      const [owner = '', ...label] = name.split(':');
      return { ...rest, name: [ids.get(owner) ?? owner, ...label].join(':') };
    };
    // The replay string numbers calls by position, so this step is needed even when the budget is spent.
    const { run, fault } = await this.#try({
      ...this.#planWithCalls(renamed),
      order: order.map(rename),
    });
    if (fault?.kind === this.best.fault.kind) this.best = { run, fault };
  }

  /** Removes the schedule entries that are not needed to reproduce the same trace. */
  async removeRedundantSteps(): Promise<void> {
    const plan = this.#plan;
    const { trace } = this.best.run;
    const names = trace.map(({ name }) => name).join();
    let { best } = this;
    const isEnough = async (subset: readonly Step[]): Promise<boolean> => {
      const { run, fault } = await this.#try({ ...plan, order: subset });
      if (fault?.kind !== best.fault.kind || run.trace.map(({ name }) => name).join() !== names)
        return false;
      best = { run, fault };
      return true;
    };
    const turns = turnsOf(plan);
    const start = best.run.isReal && (await isEnough(turns)) ? turns : plan.order;
    const order = await minimize(start, async (subset) => !this.#isSpent && isEnough(subset));
    this.best = { ...best, run: { ...best.run, plan: { ...plan, order } } };
  }

  #planWithCalls(subset: readonly PlannedCall[]): Plan {
    const allCalls = withoutOrphans(subset);
    const isFinal = ({ client }: PlannedCall): boolean => client === FINAL_CLIENT;
    return {
      ...this.#plan,
      calls: allCalls.filter((call) => !isFinal(call)),
      last: allCalls.filter(isFinal),
    };
  }

  #reorder(order: readonly Step[]): Promise<boolean> {
    return this.#acceptIfSmaller({ ...this.#plan, order }, undefined);
  }

  #scheduleOf({ order }: Plan, seed?: number): Schedule {
    return seed === undefined ? createReplaySchedule(order) : this.#context.randomSchedule(seed);
  }

  /** With a `seed`, a random schedule replaces the order of the plan. */
  async #try(plan: Plan, seed?: number): Promise<CheckedRun> {
    // The events of a finished run no longer list the faults from which a random schedule chooses.
    const drawsFaults = seed !== undefined && this.best.run.faults.size > 0;
    const attempt =
      this.#context.reusesRuns && !drawsFaults
        ? await this.#reuseOrAttempt(plan, seed)
        : await this.#context.attempt(plan, this.#scheduleOf(plan, seed));
    this.#steps += attempt.run.trace.length;
    return attempt;
  }

  /** Many schedules lead to the same run, for example all those of a single call. */
  async #reuseOrAttempt(plan: Plan, seed?: number): Promise<CheckedRun> {
    const calls = [...plan.calls, ...plan.last].map(({ id, call }) => id + keyOf(call));
    const callsKey = [hasMode(plan, 'startup'), ...calls].join();
    const known = this.#recorded.find(
      (each) =>
        each.callsKey === callsKey && wouldRepeat(this.#scheduleOf(plan, seed), each.decisions),
    );
    if (known !== undefined) {
      // Equal arguments may shrink differently, so the candidate keeps its own calls.
      const run: Run = { ...known.run, plan: { ...plan, order: known.run.plan.order } };
      return { run, fault: known.fault };
    }
    const schedule = this.#scheduleOf(plan, seed);
    const decisions: Decision[] = [];
    const attempt = await this.#context.attempt(plan, {
      ...schedule,
      next(ready, nowMs): Choice {
        const choice = schedule.next(ready, nowMs);
        decisions.push({ ready, nowMs, choice });
        return choice;
      },
    });
    this.#recorded.push({ ...attempt, callsKey, decisions });
    return attempt;
  }

  /**
   * Runs a plan and makes it the new best if it has the same kind of failure and is smaller. With
   * `allowSameSize`, a run of equal size is accepted too.
   */
  async #acceptIfSmaller(plan: Plan, seed?: number, allowSameSize = false): Promise<boolean> {
    if (plan.calls.length === 0 || this.isBudgetExhausted) return false;
    const { run, fault } = await this.#try(plan, seed);
    if (fault?.kind !== this.best.fault.kind) return false;
    if (run.skippedMs > Math.max(SHORT_SKIP_MS, this.best.run.skippedMs)) return false;
    if (allowSameSize ? sizeOf(run) > this.size : sizeOf(run) >= this.size) return false;
    this.best = { run, fault };
    return true;
  }
}
