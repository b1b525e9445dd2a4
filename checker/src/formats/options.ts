/** Validates read options and warns about options that have no effect on a given history. */

import { decoders } from './operations/decoders.ts';
import { READ_OPERATIONS, TAKE_OPERATIONS } from './jepsen/infer.ts';
import { FORMATS, MODEL_NAMES, NIL_MODELS, ORDERS } from './history-file.ts';
import type { FormatName, HistoryFile, ReadOptions } from './history-file.ts';

type OptionName = keyof ReadOptions;

/** The valid values of each option, or null if any value is accepted. */
const CHOICES: Readonly<Record<OptionName, readonly unknown[] | null>> = {
  model: MODEL_NAMES,
  format: FORMATS,
  nil: ['absent', 'anything'],
  failures: ['observed', 'ignored'],
  order: ORDERS,
  returns: ['new', 'old', 'ignored'],
  independent: null,
  key: null,
  skip: null,
  initial: null,
  rename: null,
  outcomes: null,
};

const UNUSED_BY_FORMAT: Readonly<Partial<Record<FormatName, readonly OptionName[]>>> = {
  'etcd-log': ['order'],
  'jepsen-text': ['order'],
  'lin-hist': ['nil', 'order', 'skip', 'failures'],
  table: ['nil'],
  linlab: ['nil', 'failures', 'order', 'independent', 'rename', 'outcomes', 'skip'],
  'etcd-report': [
    'nil',
    'failures',
    'order',
    'independent',
    'model',
    'rename',
    'outcomes',
    'key',
    'skip',
  ],
};

/** Operations whose failure can reveal the state. */
const OBSERVING_OPERATIONS = [...READ_OPERATIONS, ...TAKE_OPERATIONS, 'cas'];

export const READ_OPTIONS: readonly string[] = Object.keys(CHOICES);

/** Parses a flag that lists names. They may have the leading colon of a keyword. */
export const parseNames = (text: string): string[] =>
  text.split(',').map((name) => name.trim().replace(/^:/, ''));

/** Parses the value of `--key`. */
export const parseKey = (text: string): string[] => (text === 'none' ? [] : parseNames(text));

/** Drops undefined options, so that defaults apply. Throws RangeError for an invalid value. */
export function validateOptions(options: ReadOptions): ReadOptions {
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  for (const [name, value] of entries) {
    if ((name === 'key' || name === 'skip') && !Array.isArray(value))
      throw new RangeError(`${name} must be an array of names, but received ${String(value)}`);
    const choices = CHOICES[name as OptionName];
    if (!choices || choices.includes(value)) continue;
    throw new RangeError(
      `${name} must be one of ${choices.join(', ')}, but received ${String(value)}`,
    );
  }
  return Object.fromEntries(entries);
}

function unusedReason(name: OptionName, { format, model }: HistoryFile): string | undefined {
  if (UNUSED_BY_FORMAT[format]?.includes(name)) return `the ${format} format does not use it`;
  const isUnused =
    (name === 'nil' && !NIL_MODELS.includes(model)) ||
    (name === 'failures' &&
      !decoders[model].operationNames.some((operation) =>
        OBSERVING_OPERATIONS.includes(operation),
      ));
  return isUnused ? `the ${model} model does not use it` : undefined;
}

export function unusedOptionWarnings(options: ReadOptions, history: HistoryFile): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    if (name === 'model' && value === history.model) return [];
    const reason = unusedReason(name as OptionName, history);
    return reason === undefined
      ? []
      : `--${value === false ? 'no-' : ''}${name} has no effect: ${reason}`;
  });
}
