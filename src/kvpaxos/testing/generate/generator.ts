// Combines the kinds of case that campaigns generate for kvpaxos and its variants.

import { sample } from '../../../lab/generate/draw.ts';
import type { GenerationHooks, Interpret } from '../../../lab/generate/interpreter-types.ts';
import { divergenceCases } from './divergence.ts';
import { features } from './features.ts';
import { followUpCases } from './follow-up.ts';
import { swarmOrSpecialCases } from './interpret.ts';
import { CLUSTER_KNOBS_MAX } from './knobs.ts';
import { withOperatorActions } from './operator-actions.ts';

/** Each family has its own stream, so a change to one leaves the cases of the others as they are. */
const interpretStoreCase: Interpret = (draft, context) => {
  const { seed } = draft;
  const { index = 0 } = context;
  // These cases ignore most of their draft, so the index keeps variations of one draft apart.
  if (context.faults.includes('diverge'))
    return sample(divergenceCases(draft, context), seed, 0xd1f0 + index);
  const followUp = sample(followUpCases(draft, context), seed, 0xf011 + index);
  if (followUp !== null) return followUp;
  const scenario = sample(swarmOrSpecialCases(draft, context), seed, 0x5a17);
  return sample(withOperatorActions(scenario, context), seed, 0x09e2);
};

export const STORE_CASES: GenerationHooks = {
  interpret: interpretStoreCase,
  features,
  knobs: CLUSTER_KNOBS_MAX,
};
