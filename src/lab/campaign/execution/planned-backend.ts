// Runs the cases of a plan on any backend. Only the campaign's own process holds the plan. Workers
// receive finished scenarios, and return the observations of the probes.

import type { Plan } from '../../generate/generate.ts';
import type { Observation } from '../../plan/observation.ts';
import { NO_OBSERVATION } from '../../plan/observation.ts';
import type { PlannedCase, Planner } from '../../plan/planner.ts';
import { rowOf } from '../../plan/planner.ts';
import type { Backend } from './backend.ts';
import type { BatchResult } from './batch.ts';

interface Settings {
  readonly backend: Backend;
  readonly planner: Planner;
  /** The observations that the planner needs, by case number. New ones are added. */
  readonly observations: Record<string, Observation>;
  readonly endsWithPlan: boolean;
  readonly shouldStop: () => boolean;
}

export class PlannedBackend implements Backend {
  readonly batchSize = 1;
  readonly #settings: Settings;
  readonly #observed = new Map<number, Promise<BatchResult | null>>();
  /** Resolves when the latest case has been chosen and dispatched. */
  #dispatched: Promise<unknown> = Promise.resolve();
  #isStopped = false;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  get width(): number {
    return this.#settings.backend.width;
  }

  get ahead(): number {
    return this.#settings.backend.ahead;
  }

  async run([index = 0]: readonly number[]): Promise<BatchResult | null> {
    const dispatched = this.#dispatched.then(async () => {
      const planned = await this.#caseAt(index);
      return { result: planned && this.#start(index, planned) };
    });
    this.#dispatched = dispatched;
    return (await dispatched).result;
  }

  /** Resolves to null if the campaign ends before this case. */
  async #caseAt(index: number): Promise<PlannedCase | null> {
    const { planner, observations, endsWithPlan, shouldStop } = this.#settings;
    while (!this.#isStopped && !shouldStop()) {
      const { due } = planner;
      if (due !== undefined) {
        const [number, planned] = due;
        // The case of another shard runs here too, but only that shard counts it.
        if (observations[number] === undefined)
          await (this.#observed.get(number) ?? this.#start(number, planned));
        const seen = observations[number];
        if (seen === undefined) return null;
        planner.learn(number, seen);
        this.#observed.delete(number);
      } else if (endsWithPlan && planner.isFinished) return null;
      else if (planner.index === index) return planner.next();
      else planner.next();
    }
    return null;
  }

  #start(index: number, { family, entry, scenario }: PlannedCase): Promise<BatchResult | null> {
    const { backend, observations, planner } = this.#settings;
    const isAwaited = planner.awaits(index);
    const isProbe = entry?.expand !== undefined;
    const plan: Plan = { family, scenario: scenario?.() ?? null, isProbe };
    const pending = backend.run([index], [plan]).then((result): BatchResult | null => {
      if (result === null) return null;
      if (!planner.settings.hasProbes) return { ...result, plans: [plan] };
      const { sum, observation = NO_OBSERVATION, missedPoint = false } = result;
      if (isAwaited) observations[index] ??= observation;
      const rows = entry
        ? [{ ...rowOf(entry), run: 1, missed: Number(missedPoint && !entry.mayMiss) }]
        : [];
      const evidence = sum.evidence && {
        ...sum.evidence,
        plan: { rows, isGrowing: true, gaps: [] },
      };
      return { ...result, sum: { ...sum, evidence }, plans: [plan] };
    });
    if (isAwaited) this.#observed.set(index, pending);
    return pending;
  }

  withdraw(): void {
    this.#settings.backend.withdraw();
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#settings.backend.stop();
  }
}
