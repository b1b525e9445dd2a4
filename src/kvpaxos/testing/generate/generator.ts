// Creates case generators for kvpaxos without requiring a system instance.

import { newDice } from '../../../lab/generate/dice.ts';
import type { DraftLimits } from '../../../lab/generate/draft.ts';
import type { Generator, GeneratorSettings } from '../../../lab/generate/generate.ts';
import { newGenerator as newCaseGenerator } from '../../../lab/generate/generate.ts';
import { draftArbitrary as genericDraftArbitrary } from '../../../lab/generate/draft-arbitrary.ts';
import type { GenerationHooks } from '../../../lab/generate/interpreter-types.ts';
import { divergenceCase } from './divergence.ts';
import { features } from './features.ts';
import { followUpCase } from './follow-up.ts';
import { interpret, interpretWithSpecialCases } from './interpret.ts';
import { CLUSTER_KNOBS_MAX } from './knobs.ts';
import { withOperatorActions } from './operator-actions.ts';

/**
 * The case generator for user code that executes scenarios itself. It generates only single-key
 * operations, as the public types promise.
 */
export const STORE_CASES: GenerationHooks = { interpret, features, knobs: CLUSTER_KNOBS_MAX };

/**
 * The case generator for the store and its variants. It adds swarm features, dense cases, special cases,
 * follow-up cases, divergence cases and operator actions.
 */
export const EXTENDED_STORE_CASES: GenerationHooks = {
  ...STORE_CASES,
  interpret: (draft, context) =>
    divergenceCase(draft, context) ??
    followUpCase(draft, context) ??
    withOperatorActions(
      interpretWithSpecialCases(draft, context),
      context,
      newDice(draft.seed, 0x09e2),
    ),
};

/**
 * Creates a case generator. It generates kvpaxos cases unless the settings describe another system.
 *
 * @example
 * ```ts
 * const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: ['partition'] });
 * const scenario = generateScenario(generator, 42, 0);
 * ```
 */
export function newGenerator(settings: GeneratorSettings): Generator {
  return newCaseGenerator(
    settings.workload === undefined ? { ...STORE_CASES, ...settings } : settings,
  );
}

/**
 * Returns a fast-check arbitrary for kvpaxos drafts. Use `interpret` to convert a draft into a
 * scenario.
 */
export function draftArbitrary(limits: DraftLimits): Generator['arbitrary'] {
  return genericDraftArbitrary({ knobs: CLUSTER_KNOBS_MAX, ...limits });
}
