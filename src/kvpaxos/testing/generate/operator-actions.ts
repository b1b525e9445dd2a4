// Adds the actions of an operator to a generated scenario.

import type { Dice } from '../../../lab/generate/dice.ts';
import type { InterpretContext } from '../../../lab/generate/interpreter-types.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { Fault, FaultKind } from '../../../lab/faults/fault.ts';
import { OPERATOR_FAULTS } from '../faults.ts';
import { settingsChange } from './settings-change.ts';
import { isSimulated } from './interpret.ts';
import { moves } from './moves.ts';

type Procedure = (scenario: Scenario, dice: Dice, isSimulated: boolean) => Fault[];

const PROCEDURES: Readonly<Record<(typeof OPERATOR_FAULTS)[number], Procedure>> = {
  'change-settings': settingsChange,
  move: moves,
};

/** The faults after which the operator waits for the cluster. */
const AWAITED_FAULTS = new Set<FaultKind>([
  'reconfigure',
  'transfer',
  'wipe',
  'upgrade',
  'change-settings',
]);

/** Requires the operator's actions to complete, unless the scenario heals only a quorum. */
export function withOperatorProgress(scenario: Scenario, { chance, oneOf }: Dice): Scenario {
  const { faults, progressBy } = scenario;
  if (
    progressBy !== undefined ||
    !faults.some(({ kind }) => AWAITED_FAULTS.has(kind)) ||
    chance(0.3)
  )
    return scenario;
  return { ...scenario, operatorProgress: { writers: oneOf(0, 1, 2, 16) } };
}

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
  // The upgrade guide ends with a change of settings.
  const upgradeShare = context.faults.includes('upgrade') ? Math.max(share, 0.5) : 0;
  const shareOf = (kind: FaultKind): number =>
    kind === 'change-settings' && scenario.cluster?.software !== undefined ? upgradeShare : share;
  const actions = OPERATOR_FAULTS.flatMap((kind) =>
    context.faults.includes(kind) && dice.chance(shareOf(kind))
      ? PROCEDURES[kind](scenario, dice, isSimulated(context))
      : [],
  );
  const faults = [...scenario.faults, ...actions].sort((left, right) => left.atMs - right.atMs);
  return withOperatorProgress({ ...scenario, faults }, dice);
}
