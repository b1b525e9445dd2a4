// How fast clients ask, by a draft's knobs.

import type { Draft, Knobs } from './draft.ts';
import { pick } from './pick.ts';

const PACE_MS = [2, 10, 30, 80, 150];

/** Twice the middle pause before an operation, in milliseconds. */
export function paceMs(knobs: Knobs): number {
  return pick(PACE_MS, knobs.pace, 20);
}

/** So many of the paces are quick. */
const QUICK = 3;

/** The draft for real time, where a pause tests nothing: clients ask at a quick pace, and faults come while they do. */
export function hurried(draft: Draft): Draft {
  const faults = draft.faults.map((fault) => ({ ...fault, at: fault.at >> 2 }));
  return { ...draft, faults, knobs: { ...draft.knobs, pace: draft.knobs.pace % QUICK } };
}
