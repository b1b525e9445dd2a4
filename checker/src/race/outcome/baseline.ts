/** Finds the files in which earlier executions of a test have left their findings. */

import type { AnyRaceOptions } from '../options.ts';
import type { AcceptedEntry } from './accepted.ts';
import { harmsToAccept, loadAccepted } from './accepted.ts';
import { failureFilePath } from './saved-failures.ts';
import type { Harm } from './signature.ts';

export interface Baseline {
  readonly savedFile: string | null;
  readonly acceptedFile: string | null;
  readonly accepted: readonly AcceptedEntry[];
  /** The new findings with these harms are to be accepted. */
  readonly harmsToAccept: readonly Harm[];
}

/** A replay uses neither file, so that it always shows its failure. */
export function loadBaseline(test: AnyRaceOptions, name: string | null): Baseline {
  const { keep = 'race-failures', replay } = test;
  if (replay !== undefined)
    return { savedFile: null, acceptedFile: null, accepted: [], harmsToAccept: [] };
  const savedFile = keep === false || name === null ? null : failureFilePath(keep, name);
  const acceptedFile = test.accepted ?? savedFile?.replace(/json$/, 'accepted.json') ?? null;
  const accepted = acceptedFile === null ? [] : loadAccepted(acceptedFile);
  return { savedFile, acceptedFile, accepted, harmsToAccept: harmsToAccept() };
}
