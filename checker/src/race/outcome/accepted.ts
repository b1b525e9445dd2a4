/** Reads and writes the committed file that lists the known findings of a test. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Run } from '../engine/run.ts';
import { WORD } from '../engine/vocabulary.ts';
import type { Generalize } from '../oracle/damage.ts';
import { maskArguments, renameDamage, stringArguments, toNumber, UUIDS } from '../oracle/damage.ts';
import type { Accepted, Harm } from './signature.ts';
import { RANKS, TRIGGERS } from './signature.ts';

const FORMAT = 'porcupine-ts/race-accepted@1';

/** The version of the rules that name damage. */
const NAMING = 2;

/** An entry as the file has it. Matching ignores any field that a user adds. */
interface StoredEntry extends Pick<Accepted, 'harm' | 'trigger' | 'methods'> {
  /** Describes the finding for the reader. */
  readonly summary?: string;
  /** Absent in version 0.5. */
  readonly damage?: readonly string[];
  /** Absent up to version 0.6. */
  readonly interrupted?: readonly string[];
  /** Absent up to version 0.7. */
  readonly naming?: number;
  readonly replay?: string | null;
}

export interface AcceptedEntry extends Accepted {
  /** Lets a search with any seed tell whether the finding still occurs. */
  readonly replay: string | null;
  /** Returns the names under which this entry may list a damage of `run`. */
  namesOf(damage: string, run: Run): readonly string[];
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
  const { harm, trigger, methods, damage, interrupted } = Object(entry) as StoredEntry;
  if (!HARMS.includes(harm)) return `"harm" must be one of ${HARMS.join(', ')}`;
  if (!TRIGGERS.includes(trigger)) return `"trigger" must be one of ${TRIGGERS.join(', ')}`;
  if (damage !== undefined && !hasNames(damage)) return '"damage" must list at least one name';
  if (interrupted !== undefined && !hasNames(interrupted))
    return '"interrupted" must list at least one method';
  return hasNames(methods) ? null : '"methods" must list at least one method';
}

function readEntries(file: string): StoredEntry[] {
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
  return content.findings as StoredEntry[];
}

const FORMER_ARGUMENT = { start: '(?<![a-zA-Z])', end: '(?![a-zA-Z])' };

/** Versions up to 0.7 also found arguments inside a UUID, so one bug could have many names there. */
function withFormerNames(damage: string, run: Run): string[] {
  const args = stringArguments(run);
  const exact: Generalize = (text) =>
    maskArguments(text, args, FORMER_ARGUMENT).replaceAll(WORD, (word) =>
      /\d/.test(word) ? '*' : word,
    );
  const withoutUuids: Generalize = (text) =>
    exact(text.replaceAll(UUIDS, (id) => toNumber(id, args)));
  return [damage, ...[exact, withoutUuids].map((mask) => renameDamage(damage, run, mask))];
}

export function migrateEntry(stored: StoredEntry): AcceptedEntry {
  const { harm, trigger, methods, damage = null, interrupted = null, replay = null } = stored;
  const shown = replay && damage === null ? [] : null;
  const namesOf = stored.naming === undefined ? withFormerNames : (name: string) => [name];
  return { harm, trigger, methods, damage, interrupted, shown, replay, namesOf };
}

/** A missing file has no entries. Throws if the file is malformed. */
export const loadAccepted = (file: string): AcceptedEntry[] => readEntries(file).map(migrateEntry);

/** Appends entries to the file, and leaves the others as they are. */
export function addAccepted(
  file: string,
  added: readonly Required<Omit<StoredEntry, 'naming'>>[],
): void {
  const findings = [...readEntries(file), ...added.map((entry) => ({ ...entry, naming: NAMING }))];
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify({ format: FORMAT, findings }, null, 2)}\n`);
}
