/**
 * The internal limits of a race. A step limit starts low, so that endless work is cheap, and is raised
 * when finite work needs more. A limit that still cuts work short appears in the result.
 */

const LOW_STEPS = {
  /** After this many steps, events run first come, first served, so that no call is starved. */
  schedule: 150,
  /** The further steps after which a call that is still running counts as blocked. */
  calls: 350,
  /** The steps that background work may take under the run's schedule. */
  background: 100,
  /** The steps for which the workers of an instance may poll without finding anything new. */
  idle: 10,
} as const;

const RAISE_FACTOR = 20;

export type StepLimit = keyof typeof LOW_STEPS;
export type StepLimits = Readonly<Record<StepLimit, number>>;

export const DEFAULT_STEP_LIMITS: StepLimits = LOW_STEPS;

export type Limit =
  | StepLimit
  | 'jobs'
  | 'orders'
  | 'divergence'
  | 'real-work'
  | 'time'
  | 'concurrency'
  | 'saved-failure'
  | 'waiting'
  | 'lag';

const isStepLimit = (limit: Limit): limit is StepLimit => limit in LOW_STEPS;

export class Limits {
  /** The limits that have cut the search short. */
  readonly reached = new Set<Limit>();
  steps: StepLimits = LOW_STEPS;

  /** Returns those of `limits` that can still be raised. */
  raisable(limits: Iterable<Limit>): StepLimit[] {
    return [...limits].filter(isStepLimit).filter((each) => this.steps[each] <= LOW_STEPS[each]);
  }

  raise(limits: readonly StepLimit[]): void {
    for (const limit of limits)
      this.steps = { ...this.steps, [limit]: LOW_STEPS[limit] * RAISE_FACTOR };
  }

  /** Takes the limits that a passed run reached. Returns whether the step limits have changed. */
  adapt(limits: ReadonlySet<Limit>, mayRaise: boolean): boolean {
    const before = this.steps;
    for (const limit of limits) {
      if (this.reached.has(limit)) continue;
      const raisable = this.raisable([limit]);
      if (mayRaise && raisable.length > 0) this.raise(raisable);
      else {
        this.reached.add(limit);
        // Work that also exceeds the raised limit is probably endless.
        if (isStepLimit(limit) && raisable.length === 0)
          this.steps = { ...this.steps, [limit]: LOW_STEPS[limit] };
      }
    }
    return this.steps !== before;
  }
}
