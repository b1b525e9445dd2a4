// Simulates a counterfactual run, in which a single step uses the correct rule instead of the
// mutant's. The outcome shows whether that step caused the failure.

import type { ProtocolRules } from '../../testing/protocol-rules.ts';
import { CORRECT_CODE } from '../../testing/protocol-rules.ts';
import type { RunOutcome } from '../../../lab/run/outcome.ts';
import { actorPlan, newActors, performAction } from '../../testing/sim/simulate.ts';
import type { ScheduledAction } from '../../testing/world/action.ts';
import { nextAction } from '../../testing/world/scheduler.ts';
import { applyResult } from '../../testing/world/apply-result.ts';
import { outcomeOf } from '../../testing/world/outcome.ts';
import { newWorld } from '../../testing/world/world.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';

/** Identifies a rule and the trace step at which to correct it. */
export interface RuleCorrection {
  readonly step: number;
  readonly rule: string;
}

/** The result of a run in which one step used the correct rule. */
export interface CounterfactualRun {
  readonly outcome: RunOutcome;
  /** The arguments of the first call in the corrected step for which the two rules disagreed. */
  readonly args: readonly unknown[] | null;
}

type RuleFunction = (...args: unknown[]) => unknown;

/**
 * Wraps `rules` so that a call goes to the correct rule whenever `shouldCorrect` returns true.
 * Calls `onDifference` if that changes the result.
 */
function withCorrections<Rules extends object>(
  rules: Rules,
  correctRules: Rules,
  shouldCorrect: (rule: string) => boolean,
  onDifference: (args: readonly unknown[]) => void,
): Rules {
  return new Proxy(rules, {
    get(target, name, receiver): unknown {
      const mutatedRule: unknown = Reflect.get(target, name, receiver);
      if (!shouldCorrect(String(name))) return mutatedRule;
      const correctRule: unknown = Reflect.get(correctRules, name);
      return (...args: unknown[]): unknown => {
        const correctResult = Reflect.apply(correctRule as RuleFunction, correctRules, args);
        const mutatedResult = Reflect.apply(mutatedRule as RuleFunction, target, args);
        if (JSON.stringify(correctResult) !== JSON.stringify(mutatedResult)) onDifference(args);
        return correctResult;
      };
    },
  });
}

/** Simulates a scenario on `code`, using the correct version of one rule at one step. */
export function simulateCounterfactual(
  scenario: Scenario,
  code: ProtocolRules,
  correction: RuleCorrection,
): CounterfactualRun {
  let step: number | null = null;
  let firstArgs: readonly unknown[] | null = null;
  const onDifference = (args: readonly unknown[]): void => {
    // Copy sets, because the replica keeps adding to them after the call.
    firstArgs ??= args.map((arg) => (arg instanceof Set ? new Set<unknown>(arg) : arg));
  };
  const shouldCorrect = (rule: string): boolean =>
    step === correction.step && rule === correction.rule;
  const correctedCode: ProtocolRules = {
    rules: withCorrections(code.rules, CORRECT_CODE.rules, shouldCorrect, onDifference),
    sessionRules: withCorrections(
      code.sessionRules,
      CORRECT_CODE.sessionRules,
      shouldCorrect,
      onDifference,
    ),
  };
  const world = newWorld(scenario, { hash: false }, { ...code, ...correctedCode });
  const actors = newActors();
  const plan = actorPlan(scenario, correctedCode);
  const next = (): ScheduledAction | null => {
    // The simulator evaluates data-directory rules while it schedules an event, so those calls
    // belong to the upcoming step.
    step = world.steps;
    return nextAction(world);
  };
  for (let event = next(); event !== null; event = next()) {
    step = 'step' in event ? event.step : null;
    const result = performAction(actors, plan, event);
    step = null;
    applyResult(world, event, result);
  }
  return { outcome: outcomeOf(world), args: firstArgs };
}
