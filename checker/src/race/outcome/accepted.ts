/** Reads and writes the committed file that lists the known findings of a test. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Accepted, Harm } from './signature.ts';
import { RANKS, TRIGGERS } from './signature.ts';

const FORMAT = 'porcupine-ts/race-accepted@1';

export interface AcceptedEntry extends Omit<Accepted, 'shown'> {
  /** Describes the finding for the reader. Matching ignores it, like any field that a user adds. */
  readonly summary?: string;
  /** Lets a search with any seed tell whether the finding still occurs. */
  readonly replay?: string | null;
}

const HARMS = Object.keys(RANKS) as Harm[];

/** Returns the harms whose findings the environment variable `RACE_ACCEPT` asks to accept. */
export function harmsToAccept(): readonly Harm[] {
  const value = process.env['RACE_ACCEPT'] ?? '';
  if (['', '0', 'false'].includes(value)) return [];
  if (['1', 'true'].includes(value)) return HARMS;
  const harms = value.split(',') as Harm[];
  if (harms.every((harm) => HARMS.includes(harm))) return harms;
  throw new TypeError(
    `race: RACE_ACCEPT must be 1, 0 or a comma-separated list of ${HARMS.join(', ')}, not ${JSON.stringify(value)}`,
  );
}

const hasNames = (list: unknown): boolean =>
  Array.isArray(list) && list.length > 0 && list.every((each) => typeof each === 'string');

function findProblem(entry: unknown): string | null {
  const { harm, trigger, methods, damage, interrupted } = Object(entry) as Accepted;
  if (!HARMS.includes(harm)) return `"harm" must be one of ${HARMS.join(', ')}`;
  if (!TRIGGERS.includes(trigger)) return `"trigger" must be one of ${TRIGGERS.join(', ')}`;
  if (damage !== undefined && !hasNames(damage)) return '"damage" must list at least one name';
  if (interrupted !== undefined && !hasNames(interrupted))
    return '"interrupted" must list at least one method';
  return hasNames(methods) ? null : '"methods" must list at least one method';
}

/** A missing file has no entries. Throws if the file is malformed. */
export function loadAccepted(file: string): AcceptedEntry[] {
  if (!existsSync(file)) return [];
  let content: { readonly format?: unknown; readonly findings?: unknown } | null;
  try {
    content = JSON.parse(readFileSync(file, 'utf8').trimStart()) as typeof content;
  } catch (error) {
    throw new SyntaxError(`race: ${file} is not a readable JSON file. Fix or delete it.`, {
      cause: error,
    });
  }
  if (content?.format !== FORMAT || !Array.isArray(content.findings))
    throw new SyntaxError(`race: ${file} is not in the ${FORMAT} format. Fix or delete the file.`);
  for (const [index, problem] of content.findings.map(findProblem).entries())
    if (problem !== null) throw new SyntaxError(`race: ${file}, finding ${index + 1}: ${problem}.`);
  return content.findings as AcceptedEntry[];
}

export function saveAccepted(file: string, findings: readonly AcceptedEntry[]): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify({ format: FORMAT, findings }, null, 2)}\n`);
}
