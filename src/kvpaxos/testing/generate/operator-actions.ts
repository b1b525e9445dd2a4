// Adds the actions of an operator to a generated scenario.

import fc from 'fast-check';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, oneOf } from '../../../lab/generate/draw.ts';
import type { InterpretContext } from '../../../lab/generate/interpreter-types.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { Fault, FaultKind } from '../../../lab/faults/fault.ts';
import { OPERATOR_FAULTS } from '../faults.ts';
import { sometimes } from './choices.ts';
import { settingsChange } from './settings-change.ts';
import { isSimulated } from './interpret.ts';
import { moves } from './moves.ts';

type Procedure = (scenario: Scenario, isSimulated: boolean) => Arbitrary<Fault[]>;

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
export function withOperatorProgress(scenario: Scenario): Arbitrary<Scenario> {
  const { faults, progressBy } = scenario;
  if (progressBy !== undefined || !faults.some(({ kind }) => AWAITED_FAULTS.has(kind)))
    return fc.constant(scenario);
  return sometimes(0.7, oneOf(0, 1, 2, 16)).map((writers) =>
    writers === null ? scenario : { ...scenario, operatorProgress: { writers } },
  );
}

/** Adds operator actions of the kinds in `context.faults`. */
export function withOperatorActions(
  scenario: Scenario,
  context: InterpretContext,
): Arbitrary<Scenario> {
  // The fewer fault kinds the user selects, the more cases get each of them.
  const share = 2 / context.faults.length;
  // The upgrade guide ends with a change of settings.
  const upgradeShare = context.faults.includes('upgrade') ? Math.max(share, 0.5) : 0;
  const shareOf = (kind: FaultKind): number =>
    kind === 'change-settings' && scenario.cluster?.software !== undefined ? upgradeShare : share;
  return composite((draw) => {
    const actions = OPERATOR_FAULTS.flatMap((kind) =>
      context.faults.includes(kind) && draw(chance(shareOf(kind)))
        ? draw(PROCEDURES[kind](scenario, isSimulated(context)))
        : [],
    );
    const faults = [...scenario.faults, ...actions].sort((left, right) => left.atMs - right.atMs);
    return draw(withOperatorProgress({ ...scenario, faults }));
  });
}
