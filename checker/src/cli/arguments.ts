/** Converts flags to the options of the readers and of the checker. */

import { parseKey, parseNames, parseRename } from '../internal/formats.ts';
import { parseOutcomes } from '../formats/index.ts';
import type { PlainValue } from '../internal/formats.ts';
import type { ReadOptions } from '../formats/index.ts';
import type { IsolationLevel } from '../index.ts';
import { parseExactly } from '../internal/text.ts';
import { Refusal } from './errors.ts';
import type { CheckFlags, ReadFlags } from './flags.ts';

export interface Limits {
  readonly maxStates?: number;
  readonly maxMs?: number;
  readonly maxMemoryBytes?: number;
}

export interface CheckArguments {
  readonly isolation: IsolationLevel | null;
  readonly readOptions: ReadOptions;
  readonly limits: Limits;
  readonly isJson: boolean;
  readonly shouldExplain: boolean;
  readonly isStrict: boolean;
  readonly isEventual: boolean;
  /** Warnings about flags that were accepted but have no effect. */
  readonly warnings: readonly string[];
  readonly html: string | null;
}

/** Throws `Refusal` if a flag is invalid. */
export function checkArgumentsOf(flags: CheckFlags): CheckArguments {
  const { isolation = null, html = null, eventual = false } = flags;
  if (eventual && html !== null)
    throw flagError('--html', 'cannot show the result of --eventual. Omit one of them.');
  return {
    isolation,
    readOptions: readOptionsOf(flags),
    limits: limitsOf(flags),
    isJson: flags.json === true,
    shouldExplain: flags.explain !== false,
    isStrict: flags.strict === true,
    isEventual: eventual,
    warnings: (['isolation', 'eventual'] as const).flatMap((mode) =>
      givenFlags(flags, flags[mode] ? UNUSED_FLAGS[mode] : []).map(
        (flag) => `${flag} has no effect with --${mode}`,
      ),
    ),
    html,
  };
}

const UNUSED_FLAGS = {
  isolation: ['model', 'nil', 'failures', 'independent', 'key', 'returns', 'eventual', 'maxMemory'],
  eventual: ['maxStates', 'maxMs', 'maxMemory'],
} as const;

/** Returns those of `names` that the user has given, as the user spells them. */
export function givenFlags(flags: CheckFlags, names: readonly (keyof CheckFlags)[]): string[] {
  return names
    .filter((name) => flags[name] !== undefined)
    .map((name) => (flags[name] === false ? `--no-${name}` : `--${name}`))
    .map((flag) => flag.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`));
}

const flagError = (flag: string, problem: string): Refusal =>
  new Refusal('arguments', `${flag} ${problem}`, flag);

/** Throws `Refusal` if a flag is invalid. */
export function readOptionsOf(flags: ReadFlags): ReadOptions {
  const { model, format, nil, failures, order, returns, independent } = flags;
  const { key, skip, initial, rename, outcomes } = flags;
  return {
    ...(model && { model }),
    ...(format && format !== 'auto' && { format }),
    ...(nil && { nil }),
    ...(failures && { failures }),
    ...(order && { order }),
    ...(returns && { returns }),
    ...(key !== undefined && { key: parseKey(key) }),
    ...(skip !== undefined && { skip: parseNames(skip) }),
    ...(independent !== undefined && { independent }),
    ...(initial !== undefined && { initial: parseInitialValue(initial) }),
    ...(rename !== undefined && { rename: parseMapping('--rename', parseRename, rename) }),
    ...(outcomes !== undefined && {
      outcomes: parseMapping('--outcomes', parseOutcomes, outcomes),
    }),
  };
}

function parseMapping<T>(flag: string, parse: (text: string) => T, text: string): T {
  try {
    return parse(text);
  } catch (error) {
    throw flagError(flag, (error as RangeError).message);
  }
}

/** Parses `text` as JSON, or returns it unchanged if it is not valid JSON. */
function parseInitialValue(text: string): PlainValue {
  try {
    return parseExactly(text) as PlainValue;
  } catch {
    return text;
  }
}

function limitsOf({ maxStates, maxMs, maxMemory }: CheckFlags): Limits {
  return {
    ...(maxStates !== undefined && { maxStates: parseLimit('--max-states', maxStates) }),
    ...(maxMs !== undefined && {
      maxMs: maxMs === 'none' ? Infinity : parseLimit('--max-ms', maxMs),
    }),
    ...(maxMemory !== undefined && {
      maxMemoryBytes: parseLimit('--max-memory', maxMemory) * 2 ** 20,
    }),
  };
}

function parseLimit(flag: string, text: string): number {
  const value = Number(text.replaceAll('_', ''));
  if (/^[\d_]+$/.test(text) && Number.isSafeInteger(value) && value > 0) return value;
  const remedy = flag === '--max-ms' ? '. To remove the time limit, use --max-ms none.' : '';
  throw flagError(flag, `must be a positive integer, but received "${text}"${remedy}`);
}
