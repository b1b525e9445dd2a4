// Keeps a failing case on disk while it is shrunk, so that a killed campaign does not lose it. A case
// that has recovered from a suspected stall stays there.

import { existsSync, readdirSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { formatScenario } from '../../builtin/scenario-format.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { pluralize } from '../../base/numbers.ts';
import { CliError } from '../errors.ts';
import { displayPath, writeText } from '../files.ts';
import type { Workspace } from '../workspace.ts';
import { pathForCopy } from '../own-output.ts';
import { UNSHRUNK_FOLDER } from './layout.ts';

export interface UnshrunkFiles {
  /** The campaign's directory. */
  readonly path: string;
  /** The absolute paths of the failing cases that were saved before shrinking. */
  unshrunk?: string[];
  /** The cases that seemed to stall and then passed, with the absolute paths of their scenarios. */
  recovered?: Map<number, string>;
}

/** Returns the message of `onSaved`, which receives the absolute path, or else the write error. */
function saveCase(
  io: Workspace,
  folder: UnshrunkFiles,
  scenario: Scenario,
  onSaved: (path: string) => string,
): string {
  const { seed, case: index } = scenario.provenance ?? {};
  const name = `seed-${String(seed)}-case-${String(index)}`;
  const text = formatScenario(scenario);
  try {
    const stem = resolve(io.cwd, folder.path, UNSHRUNK_FOLDER, name);
    // A killed campaign on another system may have left a case with the same seed and number.
    const path = pathForCopy(io, stem, text);
    writeText(io, path, text);
    return onSaved(path);
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return error.message;
  }
}

/**
 * Saves a failing case before it is shrunk, and returns a message with its path or the write error.
 * `closeFolder` removes the file once the campaign's results hold the failure.
 */
export const addUnshrunk = (io: Workspace, folder: UnshrunkFiles, scenario: Scenario): string =>
  saveCase(io, folder, scenario, (path) => {
    (folder.unshrunk ??= []).push(path);
    return `saved until the campaign ends: ${displayPath(io, path)}`;
  });

/** Like `addUnshrunk`, for a file that outlasts the campaign. */
export const keepRecovered = (
  io: Workspace,
  folder: UnshrunkFiles,
  index: number,
  scenario: Scenario,
): string =>
  saveCase(io, folder, scenario, (path) => {
    folder.unshrunk = folder.unshrunk?.filter((each) => each !== path) ?? [];
    (folder.recovered ??= new Map()).set(index, path);
    return `kept as ${displayPath(io, path)}`;
  });

/** Returns the line of a campaign's summary about the cases that have recovered, or null without any. */
export function describeRecovered(io: Workspace, { recovered }: UnshrunkFiles): string | null {
  const [first, ...others] = recovered ?? [];
  if (first === undefined) return null;
  const [index, path] = first;
  const subject = `case ${index.toLocaleString('en')}${others.length === 0 ? '' : ` and ${pluralize(others.length, 'other')}`}`;
  return `${subject} seemed to stall, but recovered in time: ${displayPath(io, others.length === 0 ? path : resolve(path, '..'))}`;
}

/** Other files stay, because they may be all that is left of a campaign that was killed. */
export function removeUnshrunk(io: Workspace, { path, unshrunk = [] }: UnshrunkFiles): void {
  const directory = resolve(io.cwd, path, UNSHRUNK_FOLDER);
  if (unshrunk.length === 0 || !existsSync(directory)) return;
  for (const file of unshrunk) rmSync(file, { force: true });
  if (readdirSync(directory).length === 0) rmSync(directory, { recursive: true });
}
