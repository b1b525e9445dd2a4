// The sequence of shrinking passes, for every system and host. It ends when no pass makes progress, or
// when the budget runs out. The caller supplies the acceptance test, as `ShrinkState.decide`.

import type { Scenario } from '../scenario/scenario.ts';
import { MINIMAL_PARTS, tryAlternatives } from './alternatives.ts';
import { removeTimingProps } from './anchors.ts';
import {
  reduceReplicas,
  reduceRounds,
  removePipelining,
  resetOperationOptions,
  simplifyCluster,
  simplifyCrashes,
} from './cluster.ts';
import { replaceOperationsWithDelays } from './delays.ts';
import { focusOnViolation } from './focus.ts';
import { narrowNetworkFaults } from './narrow.ts';
import { searchNearby } from './nearby.ts';
import { removeByOdds } from './odds.ts';
import { countParts } from './parts.ts';
import {
  convertToOverrides,
  derandomizeLinkFaults,
  dropFaultKinds,
  reduceClients,
  reduceKeys,
  reduceLinks,
  removeFaultsUnderLoad,
  removeIdleClients,
  removeNoise,
  removeParts,
  removeQuiet,
  removeWithOtherSeeds,
  resetFirstReplicas,
  resetRunOptions,
} from './passes.ts';
import { reduceReferences, removeNodes, replaceAllReferences } from './references.ts';
import { convertDelaysToPauses, rescheduleWithoutNoise } from './schedule.ts';
import { simplifyServerFaults, simplifyValues } from './simplify.ts';
import type { ShrinkState } from './state.ts';
import { currentRun, isBudgetExhausted, runPass, tryCandidate } from './state.ts';
import { startAtOnce } from './timeline.ts';
import { removePreservingTimes } from './times.ts';
import {
  awaitsLateResponse,
  removeAndAdjustTriggers,
  replaceTimesWithTriggers,
} from './triggers.ts';

type Condition = (state: ShrinkState) => boolean;
type Step = readonly [pass: (state: ShrinkState) => Promise<void>, applies: Condition];

/** A scenario without noise and with at most this many parts has little left to remove. */
const FEW_PARTS = 3;

const always: Condition = () => true;

/** In real time, a simpler value or setting makes the failure less frequent. */
const inVirtualTime: Condition = ({ repetition }) =>
  repetition === 'identical' || repetition === 'varying';

const ifIdentical: Condition = ({ repetition }) => repetition === 'identical';

const ifCheap: Condition = (state) => ifIdentical(state) && !state.hasExpensiveRuns;

const ifExpensive: Condition = (state) => ifIdentical(state) && state.hasExpensiveRuns;

const ifLateTrigger: Condition = (state) => ifIdentical(state) && awaitsLateResponse(state.current);

/** An excerpt has already lost its parts by their odds. */
const ifVaried: Condition = ({ repetition }) =>
  repetition === 'varying' || repetition === 'real-time';

/** A pass that only removes parts, or prepares their removal, needs many identical runs. */
const ifWorthwhile: Condition = (state) =>
  ifCheap(state) ||
  (ifExpensive(state) && (state.current.noise !== null || countParts(state.current) > FEW_PARTS));

async function focus(state: ShrinkState): Promise<void> {
  const failed = await currentRun(state);
  if (failed !== null) await focusOnViolation(state, failed);
}

async function shortenFaults(state: ShrinkState): Promise<void> {
  const before = state.current;
  await simplifyServerFaults(state);
  // An earlier or shorter fault may need fewer operations.
  if (state.current !== before) await removeByOdds(state);
}

async function removeProps(state: ShrinkState): Promise<void> {
  while (state.recordsSteps && (await removeTimingProps(state)));
  if (state.current.clients.some(({ operations }) => operations.length === 0))
    await tryCandidate(state, startAtOnce(state.current));
}

/** The first cuts run once. Odds need few runs, but delta debugging leaves better starting points. */
const CUTS: readonly Step[] = [
  [replaceAllReferences, always],
  [removeQuiet, always],
  [focus, ifExpensive],
  [removeAndAdjustTriggers, ifLateTrigger],
  [removeNoise, ifIdentical],
  [removeByOdds, ifExpensive],
  [removeNoise, ifExpensive],
  [shortenFaults, ifExpensive],
  [removeProps, ifExpensive],
  [simplifyCluster, ifCheap],
  [dropFaultKinds, ifCheap],
  [reduceReplicas, ifCheap],
  [removeFaultsUnderLoad, ifCheap],
  [removeParts, ifCheap],
  [removeIdleClients, ifCheap],
  [rescheduleWithoutNoise, ifCheap],
  [removePreservingTimes, ifCheap],
  [reduceKeys, ifCheap],
];

/** The passes repeat until none changes the scenario. */
const PASSES: readonly Step[] = [
  [dropFaultKinds, ifVaried],
  [removeParts, ifVaried],
  [removeNoise, inVirtualTime],
  [simplifyCluster, inVirtualTime],
  [removePipelining, always],
  [reduceRounds, ifIdentical],
  [resetOperationOptions, inVirtualTime],
  [simplifyCrashes, always],
  [reduceReplicas, inVirtualTime],
  [removeParts, ifWorthwhile],
  [removePreservingTimes, ifWorthwhile],
  [rescheduleWithoutNoise, ifWorthwhile],
  [removeWithOtherSeeds, ifWorthwhile],
  [derandomizeLinkFaults, ifWorthwhile],
  [convertToOverrides, ifIdentical],
  [reduceReferences, inVirtualTime],
  [removeNodes, inVirtualTime],
  [narrowNetworkFaults, inVirtualTime],
  [reduceLinks, ifWorthwhile],
  [convertDelaysToPauses, ifWorthwhile],
  [removeParts, ifWorthwhile],
  [rescheduleWithoutNoise, ifWorthwhile],
  [reduceClients, inVirtualTime],
  [resetFirstReplicas, inVirtualTime],
  [reduceKeys, inVirtualTime],
  [resetRunOptions, inVirtualTime],
  [removeQuiet, inVirtualTime],
  [replaceTimesWithTriggers, ifWorthwhile],
  [removeAndAdjustTriggers, ifWorthwhile],
  [simplifyValues, inVirtualTime],
  [replaceOperationsWithDelays, ifCheap],
];

async function runSteps(state: ShrinkState, steps: readonly Step[]): Promise<void> {
  for (const [pass, applies] of steps)
    if (!isBudgetExhausted(state) && applies(state)) await runPass(state, pass);
}

async function repeatPasses(state: ShrinkState): Promise<void> {
  for (let before: Scenario | null = null; state.current !== before;) {
    before = state.current;
    await runSteps(state, PASSES);
  }
}

export async function runSequence(state: ShrinkState): Promise<void> {
  const hasShrunk = (parts: number): boolean =>
    countParts(state.current) < parts && !isBudgetExhausted(state);
  await runSteps(state, CUTS);
  if (!ifIdentical(state)) return repeatPasses(state);
  // The current scenario selects the alternatives, so a smaller one gets another round.
  for (let parts = Infinity; hasShrunk(parts);) {
    parts = countParts(state.current);
    if (await runPass(state, () => tryAlternatives(state, repeatPasses))) return;
    for (let passed = Infinity; hasShrunk(passed); await runPass(state, searchNearby)) {
      await repeatPasses(state);
      passed = countParts(state.current);
    }
    if (state.alternativeFaults === null || countParts(state.current) <= MINIMAL_PARTS) return;
  }
}
