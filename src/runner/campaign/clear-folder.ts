// Clears a directory for a new campaign, or deletes a campaign. Neither touches a user's files.

import { chmodSync, existsSync, mkdirSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isMaelstromCommand } from '../../systems/maelstrom/load.ts';
import { CliError } from '../errors.ts';
import { displayPath, fileError, makeFolders, partialPathOf } from '../files.ts';
import { quoteArgument } from '../replay-command.ts';
import type { Workspace } from '../workspace.ts';
import { warn } from '../workspace.ts';
import type { Entry } from './layout.ts';
import { listEntries, PREVIOUS_FOLDER, PROGRESS_FILE, SUMMARY_FILE } from './layout.ts';

/** Throws CliError if a campaign on `system` could overwrite a file that linlab did not write. */
export function checkFolder(io: Workspace, path: string, system: string): void {
  const isInTheWay = ({ owner, role }: Entry): boolean =>
    owner === 'user' && role !== 'lasting' && (role !== 'artifact' || isMaelstromCommand(system));
  const entry = listEntries(resolve(io.cwd, path)).find(isInTheWay);
  if (entry === undefined) return;
  const text = `${join(path, entry.name)} was not created by linlab and would be overwritten. Move the file, or choose another directory with --out.`;
  throw new CliError('arguments', text, '--out');
}

/** Keeps a directory that is not empty. */
export function removeIfEmpty(folder: string): void {
  try {
    rmdirSync(folder);
  } catch {
    return;
  }
}

/** The copy of a node's directory may be read-only, which would protect its contents. */
function makeWritable(folder: string, entries: readonly Entry[]): void {
  for (const { name, stats } of entries)
    if (stats.isDirectory() && (stats.mode & 0o200) === 0)
      chmodSync(join(folder, name), stats.mode | 0o200);
}

function remove(folder: string, entries: readonly Entry[]): void {
  makeWritable(folder, entries);
  // The campaign's records go last, so that they describe whatever an error leaves behind.
  for (const { name, stats } of entries.toReversed()) {
    const path = join(folder, name);
    if (stats.isDirectory()) removeIfEmpty(path);
    else for (const file of [path, partialPathOf(path)]) rmSync(file, { force: true });
  }
}

/** Moves the entries to a new directory in `previous`, and returns it. Their modes stay. */
function moveToPrevious(folder: string, entries: readonly Entry[]): string {
  let number = 1;
  while (existsSync(join(folder, PREVIOUS_FOLDER, String(number)))) number++;
  const target = join(folder, PREVIOUS_FOLDER, String(number));
  // A recursive mkdir would report a read-only disk as a missing directory.
  makeFolders(target);
  for (const { name, stats, role } of entries) {
    // The files of the nodes have moved with their directory.
    if (existsSync(join(target, name))) continue;
    if (role === 'folder') mkdirSync(join(target, name), stats.mode);
    else renameSync(join(folder, name), join(target, name));
  }
  return target;
}

/**
 * Removes the earlier campaign from `path`. A rerun may not meet a failing or undecided case again,
 * so a campaign that has one moves to `previous/N`. So does an interrupted one, and one whose
 * summary was edited. Throws CliError.
 */
export function clearFolder(io: Workspace, path: string): void {
  const folder = resolve(io.cwd, path);
  const entries = listEntries(folder).filter(
    ({ owner, role }) => owner !== 'user' && role !== 'lasting',
  );
  const isResumable = entries.some(({ name }) => name === PROGRESS_FILE);
  try {
    if (isResumable || entries.some(({ role }) => role === 'case' || role === 'edited')) {
      const target = displayPath(io, moveToPrevious(folder, entries));
      const hint = `; to continue it: ${io.command} run --resume ${quoteArgument(target)}`;
      warn(io, `the previous campaign is now in ${target}${isResumable ? hint : ''}`);
      remove(
        folder,
        entries.filter(({ role }) => role === 'folder'),
      );
    } else remove(folder, entries);
  } catch (error) {
    throw fileError('replace the campaign in', path, error);
  }
}

/** Moves an edited summary to `previous/N`, because a resumed campaign writes a new one. Throws CliError. */
export function keepEditedSummary(io: Workspace, path: string): void {
  const folder = resolve(io.cwd, path);
  const entries = listEntries(folder).filter(
    ({ name, role }) => name === SUMMARY_FILE && role === 'edited',
  );
  if (entries.length === 0) return;
  try {
    warn(io, `the previous summary is now in ${displayPath(io, moveToPrevious(folder, entries))}`);
  } catch (error) {
    throw fileError('keep the summary in', path, error);
  }
}

/** Deletes what campaigns wrote in `folder`, which is an absolute path, if its name starts with `prefix`. */
export function deleteCampaignFiles(folder: string, prefix = ''): void {
  remove(
    folder,
    listEntries(folder).filter(
      ({ owner, name }) => owner === 'campaign' && name.startsWith(prefix),
    ),
  );
}
