/** Saves and loads failures, one file per test, so that the next test run can replay them first. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RaceFile } from '../../page/race-file.ts';
import { parseRaceFile, serializeRaceFile } from '../../page/race-file.ts';
import { portableStem } from '../engine/platform.ts';

/** The global key under which Jest-compatible runners expose the current test. */
const STATE = Symbol.for('$$jest-matchers-object');

interface Runner {
  readonly state?: { readonly currentTestName?: string };
}

/** Returns the name of the current test, or null if the runner does not expose it. */
export function testName(): string | null {
  const global = globalThis as unknown as Record<symbol, unknown>;
  const expect = global[Symbol.for('expect-global')] as
    | { getState?(): Runner['state'] }
    | undefined;
  const name =
    expect?.getState?.()?.currentTestName ??
    (global[STATE] as Runner | undefined)?.state?.currentTestName;
  return name === undefined || name === '' ? null : name;
}

/** Returns the path of a test's failure file, with a file name that is valid on every platform. */
export function failureFilePath(directory: string, name: string): string {
  const slug = name
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]+/gu, '-')
    .replaceAll(/^-|-$/g, '');
  const stem = slug.slice(0, 100) || 'race';
  const file = join(directory, `${stem}.json`);
  // An earlier version may have saved a file under a name that only this platform allows.
  return existsSync(file) ? file : join(directory, `${portableStem(stem)}.json`);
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
  return [saved, ...(saved.others ?? [])].map(({ again }) => again);
}

/**
 * Saves a failure. Returns false if the file cannot be written, for example on a read-only CI
 * machine.
 */
export function saveFailure(file: string, content: Omit<RaceFile, 'format'>): boolean {
  try {
    mkdirSync(join(file, '..'), { recursive: true });
    writeFileSync(file, serializeRaceFile(content));
    return true;
  } catch {
    return false;
  }
}
