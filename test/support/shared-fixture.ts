import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { inspect } from 'node:util';
import { runFolder } from '../setup/own-program.ts';

/**
 * Builds a directory once per test run and returns its path. The first caller runs `build`, and
 * callers in other processes wait for it. Tests must not modify the directory.
 */
export async function sharedFixture(
  name: string,
  build: (directory: string) => unknown,
): Promise<string> {
  const directory = join(runFolder(), `fixture-${name}`);
  const statusFile = `${directory}.status`;
  // A recursive mkdir returns undefined if the directory exists, so exactly one caller builds it.
  if (mkdirSync(directory, { recursive: true }) !== undefined) {
    let status = '';
    try {
      await build(directory);
    } catch (error) {
      status = inspect(error);
    }
    writeFileSync(`${statusFile}.tmp`, status);
    renameSync(`${statusFile}.tmp`, statusFile);
  }
  while (!existsSync(statusFile)) await wait(50);
  const failure = readFileSync(statusFile, 'utf8');
  if (failure !== '') throw new Error(`Building the fixture "${name}" failed: ${failure}`);
  return directory;
}
