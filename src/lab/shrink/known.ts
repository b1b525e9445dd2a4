// Scenarios that showed other failures before. One that shows this failure as well tells it, if it is
// no larger: the reader may know it, and it does not depend on where the failure was met. Called by
// shrink.ts.

import type { FaultKind } from '../faults/fault.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { partsOf } from './parts.ts';
import type { Shrinking } from './shrinking.ts';

/** Without what its file says about the failure that it showed. */
function bareOf(scenario: Scenario): Scenario {
  const { name: _name, about: _about, expected: _expected, ...rest } = scenario;
  const { provenance: _provenance, ...bare } = rest;
  return bare;
}

/** Those whose faults a system can suffer, the smallest first. */
export function knownFor(known: readonly Scenario[], faults: readonly FaultKind[]): Scenario[] {
  return known
    .filter((one) => one.faults.every(({ kind }) => faults.includes(kind)))
    .map(bareOf)
    .sort((left, right) => partsOf(left).length - partsOf(right).length);
}

/** Those that bring in nothing rare: the reader would take it for the cause. */
export function alikeTo(
  failing: Scenario,
  known: readonly Scenario[],
  { rareIn }: Shrinking,
): readonly Scenario[] {
  if (rareIn === undefined) return known;
  const has = rareIn(failing);
  return known.filter((one) => rareIn(one).every((rare) => has.includes(rare)));
}
