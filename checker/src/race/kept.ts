/**
 * Failures that are kept in a folder, one file a test, and tried first the next time. Called by race.ts.
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RaceFile } from '../page/race-file.ts';
import { parseRaceFile, raceFile } from '../page/race-file.ts';

/** Where runners that share jest's way of matching tell which test runs. */
const STATE = Symbol.for('$$jest-matchers-object');

interface Runner {
  readonly state?: { readonly currentTestName?: string };
}

/** The name of the test that runs; null where nobody tells. */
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

/** A name for a file on every system. */
export function fileOf(folder: string, name: string): string {
  const plain = name
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]+/gu, '-')
    .replaceAll(/^-|-$/g, '');
  return join(folder, `${plain.slice(0, 100) || 'race'}.json`);
}

/** Null where nothing is kept. Throws for a file that is something else. */
export function kept(file: string): string | null {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    return null;
  }
  return parseRaceFile(text, file).again;
}

/** False where the folder cannot be written to, as on some machines that run tests. */
export function keep(file: string, content: Omit<RaceFile, 'format'>): boolean {
  try {
    mkdirSync(join(file, '..'), { recursive: true });
    writeFileSync(file, raceFile(content));
    return true;
  } catch {
    return false;
  }
}
