// Combines the kinds of case that campaigns generate for kvpaxos and its variants.

import { newDice } from '../../../lab/generate/dice.ts';
import type { GenerationHooks } from '../../../lab/generate/interpreter-types.ts';
import { divergenceCase } from './divergence.ts';
import { features } from './features.ts';
import { followUpCase } from './follow-up.ts';
import { interpretWithSpecialCases } from './interpret.ts';
import { CLUSTER_KNOBS_MAX } from './knobs.ts';
import { withOperatorActions } from './operator-actions.ts';

export const STORE_CASES: GenerationHooks = {
  interpret: (draft, context) =>
    divergenceCase(draft, context) ??
    followUpCase(draft, context) ??
    withOperatorActions(
      interpretWithSpecialCases(draft, context),
      context,
      newDice(draft.seed, 0x09e2),
    ),
  features,
  knobs: CLUSTER_KNOBS_MAX,
};
