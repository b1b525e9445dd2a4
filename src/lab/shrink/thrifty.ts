// The beginning of shrinking where runs repeat exactly and are dear: what the failing run says about its cause is
// tried before anything is searched for.

import type { Scenario } from '../scenario/scenario.ts';
import { plainCrashes, withoutPipelines } from './cluster.ts';
import { partsOf } from './parts.ts';
import {
  dropExtras,
  dropFaultKinds,
  fewerClients,
  fewerKeys,
  makeExplicit,
  removeParts,
  silence,
  unpinClients,
} from './passes.ts';
import { makePlain } from './plain.ts';
import { removeInPlace } from './times.ts';
import type { Trial } from './trial.ts';
import { runOnce, takeFirst } from './trial.ts';

/** So few parts on the quiet network are told well enough: no search for others is worth its runs. */
const FEW = 3;

const REMOVING = [silence, dropFaultKinds, removeInPlace, removeParts, silence, dropFaultKinds];
const TIDYING = [
  ...[withoutPipelines, plainCrashes, fewerClients, unpinClients],
  ...[fewerKeys, dropExtras, makePlain],
];

/** The scenario without what goes wrong in it, and with more and more of that. */
function withLeastTrouble(scenario: Scenario): Scenario[] {
  const quiet = { ...scenario, noise: null };
  return [{ ...quiet, faults: [] }, quiet, { ...scenario, faults: [] }, scenario];
}

/** Resolves to whether that was enough. */
export async function shrinkThriftily(trial: Trial): Promise<boolean> {
  await runOnce(trial, trial.current);
  await takeFirst(trial, trial.conflicts.flatMap(withLeastTrouble));
  for (const pass of REMOVING) await pass(trial);
  if (partsOf(trial.current).length <= FEW) await makeExplicit(trial);
  if (trial.current.noise !== null || partsOf(trial.current).length > FEW) return false;
  for (const pass of TIDYING) await pass(trial);
  return true;
}
