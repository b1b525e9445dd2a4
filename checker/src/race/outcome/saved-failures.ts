/** Saves and loads failures, one file per test, so that the next test run can replay them first. */

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { RaceFile } from '../../page/race-file.ts';
import { parseRaceFile, serializeRaceFile } from '../../page/race-file.ts';
import { portableStem } from '../engine/platform.ts';

/** The global key under which Jest-compatible runners expose the current test. */
const STATE = Symbol.for('$$jest-matchers-object');

interface Runner {
  readonly state?: { readonly currentTestName?: string; readonly testPath?: string };
}

export interface TestId {
  readonly name: string | null;
  /** The file of a test whose name is only its title, which a test in another file may share. */
  readonly path?: string | undefined;
}

/** Identifies the current test, as far as the runner exposes it. */
export function currentTest(): TestId {
  const global = globalThis as unknown as Record<symbol, unknown>;
  const expect = global[Symbol.for('expect-global')] as
    | { getState?(): Runner['state'] }
    | undefined;
  const states = [expect?.getState?.(), (global[STATE] as Runner | undefined)?.state];
  const { currentTestName = null, testPath } = states.find((each) => each?.currentTestName) ?? {};
  return { name: currentTestName, path: testPath && relative('.', testPath) };
}

const slugOf = (text: string): string =>
  text
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]+/gu, '-')
    .replaceAll(/^-|-$/g, '');

/** Returns the path of a test's failure file, with a file name that is valid on every platform. */
export function failureFilePath(keep: string, name: string, testPath?: string): string {
  const directory = testPath ? join(keep, portableStem(slugOf(testPath).slice(-100))) : keep;
  const stem = slugOf(name).slice(0, 100) || 'race';
  const file = join(directory, `${stem}.json`);
  // An earlier version may have saved a file under a name that only this platform allows.
  return existsSync(file) ? file : join(directory, `${portableStem(stem)}.json`);
}

/**
 * Returns the paths at which a test's failure file may be, starting with the one to save to. Up to
 * version 0.5, the path depended only on the name of the test.
 */
export const failureFilePaths = (keep: string, name: string, testPath?: string): string[] => [
  failureFilePath(keep, name, testPath),
  failureFilePath(keep, name),
];

/** Returns '' if the file names no test, or cannot be read. */
function savedNameIn(file: string): string {
  try {
    return parseRaceFile(readFileSync(file, 'utf8'), file).name;
  } catch {
    return '';
  }
}

/**
 * Names that differ only in punctuation, or after 100 characters, have the same `file`. Returns a
 * path beside it if another test has saved its failure there.
 */
export function unsharedPath(file: string, name: string): string {
  const hash = createHash('sha256').update(name).digest('hex').slice(0, 8);
  const own = file.replace(/\.json$/, `-${hash}.json`);
  return existsSync(own) || !['', name].includes(savedNameIn(file)) ? own : file;
}

/** Returns the saved replay strings, or none if the file cannot be read. Throws if it is malformed. */
export function loadReplayStrings(file: string): string[] {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    return [];
  }
  const saved = parseRaceFile(text, file);
  return [saved, ...saved.others].map(({ replay }) => replay);
}

/**
 * Saves a failure. Returns false if the file cannot be written, for example on a read-only CI
 * machine.
 */
export function saveFailure(file: string, content: RaceFile): boolean {
  try {
    mkdirSync(join(file, '..'), { recursive: true });
    writeFileSync(file, serializeRaceFile(content));
    return true;
  } catch {
    return false;
  }
}
