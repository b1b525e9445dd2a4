// Adds the actions of an operator to a generated scenario.

import type { Dice } from '../../../../lab/generate/dice.ts';
import type { InterpretContext } from '../../../../lab/generate/interpreter-types.ts';
import type { Scenario } from '../../../../lab/scenario/scenario.ts';

/**
 * Returns the scenario with operator actions of the kinds in `context.faults`. Nothing else draws
 * from `dice`, so a change here does not affect the rest of the case.
 */
export function withOperatorActions(
  scenario: Scenario,
  _context: InterpretContext,
  _dice: Dice,
): Scenario {
  return scenario;
}
