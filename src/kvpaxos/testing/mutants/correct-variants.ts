// The list of all correct variants ("twins"). Each variant replaces the same rule as a mutant in a
// similar but correct way, so any failure reported for it is a false positive. The replica contains
// no variant-specific code.

import { OPERATIONAL_VARIANTS } from './variants/operational.ts';
import { PAXOS_VARIANTS } from './variants/paxos.ts';
import { LIVENESS_VARIANTS } from './variants/liveness.ts';
import { READ_VARIANTS } from './variants/reads.ts';
import { STATE_VARIANTS } from './variants/state.ts';
import type { CorrectVariant } from './variants/correct-variant.ts';

export const CORRECT_VARIANTS: readonly CorrectVariant[] = [
  ...PAXOS_VARIANTS,
  ...LIVENESS_VARIANTS,
  ...READ_VARIANTS,
  ...STATE_VARIANTS,
  ...OPERATIONAL_VARIANTS,
];
