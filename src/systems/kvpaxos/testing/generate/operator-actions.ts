// Adds the actions of an operator to a generated scenario.

import type { Dice } from '../../../../lab/generate/dice.ts';
import type { InterpretContext } from '../../../../lab/generate/interpreter-types.ts';
import type { Scenario } from '../../../../lab/scenario/scenario.ts';
import type { Fault } from '../../../../lab/faults/fault.ts';
import { OPERATOR_FAULTS } from '../faults.ts';
import { settingsChange } from './settings-change.ts';
import { moves } from './moves.ts';

type Procedure = (scenario: Scenario, dice: Dice) => Fault[];

const PROCEDURES: Readonly<Record<(typeof OPERATOR_FAULTS)[number], Procedure>> = {
  'change-settings': settingsChange,
  move: moves,
};

/**
 * Returns the scenario with operator actions of the kinds in `context.faults`. Nothing else draws
 * from `dice`, so a change here does not affect the rest of the case.
 */
export function withOperatorActions(
  scenario: Scenario,
  context: InterpretContext,
  dice: Dice,
): Scenario {
  // The fewer fault kinds the user selects, the more cases get each of them.
  const share = 2 / context.faults.length;
  const actions = OPERATOR_FAULTS.flatMap((kind) =>
    context.faults.includes(kind) && dice.chance(share) ? PROCEDURES[kind](scenario, dice) : [],
  );
  if (actions.length === 0) return scenario;
  const faults = [...scenario.faults, ...actions].sort((left, right) => left.atMs - right.atMs);
  return { ...scenario, faults };
}
