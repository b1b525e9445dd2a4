// A run in which one step asks the sound rule in place of a planted bug's: what becomes of it tells
// whether that step decided. Called by breach.ts.

import type { Code } from '../hosts/code.ts';
import { SOUND_CODE } from '../hosts/code.ts';
import type { RunOutcome } from '../../../lab/run/outcome.ts';
import { actorPlan, newActors, perform } from '../hosts/sim/simulate.ts';
import type { Grant } from '../hosts/world/grant.ts';
import { nextGrant } from '../hosts/world/next.ts';
import { settle } from '../hosts/world/settle.ts';
import { newWorld, outcomeOf } from '../hosts/world/world.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';

/** A rule in one step of a run; steps are named as its trace names them. */
export interface Moment {
  readonly step: number;
  readonly rule: string;
}

/** What became of a run in which one step asked a sound rule. */
export interface Undone {
  readonly outcome: RunOutcome;
  /** What the rule was asked in that step where the two first differ. */
  readonly asked: readonly unknown[] | null;
}

type Call = (...asked: unknown[]) => unknown;

/** The same rules, but for those of which `isSound` says so at the time. */
function unless<Rules extends object>(
  rules: Rules,
  sound: Rules,
  isSound: (rule: string) => boolean,
  differs: (asked: readonly unknown[]) => void,
): Rules {
  return new Proxy(rules, {
    get(target, name, receiver): unknown {
      const own: unknown = Reflect.get(target, name, receiver);
      if (!isSound(String(name))) return own;
      const other: unknown = Reflect.get(sound, name);
      return (...asked: unknown[]): unknown => {
        const answer = Reflect.apply(other as Call, sound, asked);
        const bug = Reflect.apply(own as Call, target, asked);
        if (JSON.stringify(answer) !== JSON.stringify(bug)) differs(asked);
        return answer;
      };
    },
  });
}

/** Executes a scenario on this code, but for one rule in one step, which is the sound one there. */
export function simulateUndone(scenario: Scenario, code: Code, undone: Moment): Undone {
  let step: number | null = null;
  let first: readonly unknown[] | null = null;
  const differs = (asked: readonly unknown[]): void => {
    // Sets go on to grow.
    first ??= asked.map((one) => (one instanceof Set ? new Set<unknown>(one) : one));
  };
  const isSound = (rule: string): boolean => step === undone.step && rule === undone.rule;
  const mixed: Code = {
    rules: unless(code.rules, SOUND_CODE.rules, isSound, differs),
    sessionRules: unless(code.sessionRules, SOUND_CODE.sessionRules, isSound, differs),
  };
  const world = newWorld(scenario, { hash: false }, { ...code, ...mixed });
  const actors = newActors();
  const plan = actorPlan(scenario, mixed);
  const next = (): Grant | null => {
    // What the world asks of a folder belongs to the step that it grants next.
    step = world.steps;
    return nextGrant(world);
  };
  for (let grant = next(); grant !== null; grant = next()) {
    step = 'step' in grant ? grant.step : null;
    const result = perform(actors, plan, grant);
    step = null;
    settle(world, grant, result);
  }
  return { outcome: outcomeOf(world), asked: first };
}
