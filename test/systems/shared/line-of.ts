import { readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';

const ROOT = resolve(import.meta.dirname, '../../..');

/** Returns the number and text of the first line that contains `marker`. The path may be relative to the repository. */
export function lineOf(path: string, marker: string): { number: number; text: string } {
  const lines = readFileSync(resolve(ROOT, path), 'utf8').split('\n');
  const index = lines.findIndex((line) => line.includes(marker));
  if (index < 0) throw new Error(`${path} does not contain ${marker}`);
  return { number: index + 1, text: lines[index] ?? '' };
}

/** Returns that line as `name:number`, as a stack names it. */
export const placeOf = (path: string, marker: string, name = basename(path)): string =>
  `${name}:${String(lineOf(path, marker).number)}`;
