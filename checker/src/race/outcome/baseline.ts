/** Finds the files in which earlier executions of a test have left their findings. */

import { existsSync } from 'node:fs';
import type { AnyRaceOptions } from '../options.ts';
import type { AcceptedEntry } from './accepted.ts';
import { harmsToAccept, loadAccepted } from './accepted.ts';
import type { TestId } from './saved-failures.ts';
import { failureFilePaths, unsharedPath } from './saved-failures.ts';
import type { Harm } from './signature.ts';

export interface Baseline {
  readonly savedFile: string | null;
  /** The file whose failures are replayed. */
  readonly replayedFile: string | null;
  readonly acceptedFile: string | null;
  readonly accepted: readonly AcceptedEntry[];
  /** The new findings with these harms are to be accepted. */
  readonly harmsToAccept: readonly Harm[];
}

/** A replay uses neither file, so that it always shows its failure. */
export function loadBaseline(test: AnyRaceOptions, { name, path }: TestId): Baseline {
  const { keep = 'race-failures', replay } = test;
  if (replay !== undefined)
    return {
      savedFile: null,
      replayedFile: null,
      acceptedFile: null,
      accepted: [],
      harmsToAccept: [],
    };
  const files = keep === false || name === null ? [] : failureFilePaths(keep, name, path);
  const choose = (paths: readonly string[]): string | null =>
    paths.find(existsSync) ?? paths[0] ?? null;
  const acceptedFile =
    test.accepted ?? choose(files.map((file) => file.replace(/json$/, 'accepted.json')));
  const accepted = acceptedFile === null ? [] : loadAccepted(acceptedFile);
  const savedFile = files[0] === undefined || name === null ? null : unsharedPath(files[0], name);
  return {
    savedFile,
    replayedFile: savedFile === null ? null : choose([savedFile, ...files]),
    acceptedFile,
    accepted,
    harmsToAccept: harmsToAccept(),
  };
}
