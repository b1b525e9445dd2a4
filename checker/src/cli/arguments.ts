/**
 * Parses and validates the command-line arguments. Errors name the invalid argument and suggest a
 * correction for likely typos.
 */

import { parseArgs } from 'node:util';
import {
  FORMATS,
  MODEL_NAMES,
  ORDERS,
  OUTPUT_FORMATS,
  parseKey,
  parseNames,
  parseRename,
} from '../internal/formats.ts';
import { parseOutcomes } from '../formats/index.ts';
import type { FormatName, ModelName, PlainValue, OutputFormat } from '../internal/formats.ts';
import type { ReadOptions } from '../formats/index.ts';
import { ISOLATION_LEVELS } from '../internal/index.ts';
import type { IsolationLevel } from '../index.ts';
import { parseExactly } from '../internal/text.ts';
import { didYouMean } from './spelling.ts';
import { Refusal } from './errors.ts';

const FLAGS = {
  isolation: { type: 'string' },
  model: { type: 'string' },
  format: { type: 'string' },
  initial: { type: 'string' },
  nil: { type: 'string' },
  failures: { type: 'string' },
  independent: { type: 'boolean' },
  'no-independent': { type: 'boolean' },
  key: { type: 'string' },
  skip: { type: 'string' },
  returns: { type: 'string' },
  order: { type: 'string' },
  rename: { type: 'string' },
  outcomes: { type: 'string' },
  eventual: { type: 'boolean' },
  'max-states': { type: 'string' },
  'max-ms': { type: 'string' },
  'max-memory': { type: 'string' },
  json: { type: 'boolean' },
  html: { type: 'string' },
  strict: { type: 'boolean' },
  'no-explain': { type: 'boolean' },
  to: { type: 'string' },
  out: { type: 'string' },
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean', short: 'v' },
} as const;
type Flag = keyof typeof FLAGS;

const INPUT_FLAGS: readonly Flag[] = [
  'model',
  'format',
  'initial',
  'nil',
  'failures',
  'independent',
  'no-independent',
  'key',
  'skip',
  'returns',
  'order',
  'rename',
  'outcomes',
];
const ISOLATION_FLAGS: readonly Flag[] = [
  'isolation',
  'format',
  'initial',
  'order',
  'rename',
  'skip',
  'outcomes',
  'max-states',
  'max-ms',
  'json',
  'strict',
  'html',
  'no-explain',
];
const GLOBAL_FLAGS: readonly Flag[] = ['json', 'help', 'version'];

/** The flags that each command accepts in addition to `GLOBAL_FLAGS`. */
const COMMANDS = {
  check: [
    ...INPUT_FLAGS,
    'isolation',
    'eventual',
    'max-states',
    'max-ms',
    'max-memory',
    'strict',
    'html',
    'no-explain',
  ],
  convert: [...INPUT_FLAGS, 'to', 'out'],
  page: ['out'],
  models: [],
} as const satisfies Readonly<Record<string, readonly Flag[]>>;
export type CommandName = keyof typeof COMMANDS;

export interface Limits {
  readonly maxStates?: number;
  readonly maxMs?: number;
  readonly maxMemoryBytes?: number;
}

export interface Arguments {
  readonly command: CommandName | 'help' | 'version';
  readonly files: readonly string[];
  readonly isolation: IsolationLevel | null;
  readonly readOptions: ReadOptions;
  readonly limits: Limits;
  readonly isJson: boolean;
  readonly shouldExplain: boolean;
  readonly isStrict: boolean;
  readonly isEventual: boolean;
  /** Warnings about arguments that were accepted but have no effect. */
  readonly warnings: readonly string[];
  readonly html: string | null;
  readonly to: OutputFormat | null;
  readonly out: string | null;
}

/** Parses the command line. Throws `Refusal` if an argument is invalid. */
export function readArguments(argv: readonly string[]): Arguments {
  const { positionals, values } = tokenize(argv);
  const [name, ...files] = positionals;
  const command = parseCommand(name, values);
  if (command !== 'help' && command !== 'version') rejectUnsupportedFlags(command, values);
  if (values.has('eventual') && values.has('html'))
    throw argumentError('--html cannot show the result of --eventual. Omit one of them.', '--html');
  return {
    command,
    files,
    isolation: parseChoice(values, 'isolation', ISOLATION_LEVELS),
    readOptions: parseReadOptions(values),
    limits: parseLimits(values),
    isJson: values.has('json'),
    shouldExplain: !values.has('no-explain'),
    isStrict: values.has('strict'),
    isEventual: values.has('eventual'),
    warnings: collectWarnings(command, files, values),
    html: values.get('html') ?? null,
    to: parseChoice(values, 'to', OUTPUT_FORMATS),
    out: values.get('out') ?? null,
  };
}

/** Maps each supplied flag to its value. Boolean flags map to the empty string. */
type FlagValues = ReadonlyMap<Flag, string>;

function tokenize(argv: readonly string[]): { positionals: string[]; values: FlagValues } {
  const { tokens } = parseArgs({
    args: [...argv],
    options: FLAGS,
    strict: false,
    allowPositionals: true,
    tokens: true,
  });
  const positionals: string[] = [];
  const values = new Map<Flag, string>();
  for (const token of tokens) {
    if (token.kind === 'positional') positionals.push(token.value);
    if (token.kind !== 'option') continue;
    const flag = parseFlag(token.name, token.rawName);
    const takesValue = FLAGS[flag].type === 'string';
    if (takesValue && (token.value === undefined || isFlag(token.value))) {
      throw argumentError(`--${flag} requires a value`, `--${flag}`);
    }
    if (!takesValue && token.value !== undefined) {
      throw argumentError(
        `--${flag} does not take a value, but received "${token.value}"`,
        `--${flag}`,
      );
    }
    if (values.has(flag))
      throw argumentError(`--${flag} was specified more than once`, `--${flag}`);
    values.set(flag, token.value ?? '');
  }
  return { positionals, values };
}

function isFlag(value: string): boolean {
  return value.startsWith('--');
}

function argumentError(message: string, where: string): Refusal {
  return new Refusal('arguments', message, where);
}

function parseFlag(name: string, rawName: string): Flag {
  const flags = Object.keys(FLAGS) as Flag[];
  const flag = flags.find((candidate) => candidate === name);
  if (flag !== undefined) return flag;
  throw argumentError(
    `unknown flag ${rawName}${didYouMean(
      rawName,
      flags.map((candidate) => `--${candidate}`),
    )}`,
    rawName,
  );
}

function parseCommand(name: string | undefined, values: FlagValues): Arguments['command'] {
  if (values.has('help') || name === 'help') return 'help';
  if (values.has('version')) return 'version';
  const names = Object.keys(COMMANDS) as CommandName[];
  const command = names.find((candidate) => candidate === name);
  if (command !== undefined) return command;
  if (name === undefined)
    throw argumentError(`missing command; expected one of ${names.join(', ')}`, '');
  throw argumentError(`unknown command ${name}${didYouMean(name, names)}`, name);
}

function rejectUnsupportedFlags(command: CommandName, values: FlagValues): void {
  const supported: readonly Flag[] = [...COMMANDS[command], ...GLOBAL_FLAGS];
  for (const flag of values.keys()) {
    if (!supported.includes(flag))
      throw argumentError(`${command} does not support --${flag}`, `--${flag}`);
  }
}

function collectWarnings(
  command: Arguments['command'],
  files: readonly string[],
  values: FlagValues,
): string[] {
  const warnings: string[] = [];
  if (values.has('independent') && values.has('no-independent')) {
    warnings.push('--independent has no effect: --no-independent overrides it');
  }
  for (const flag of values.has('isolation') ? values.keys() : []) {
    if (!ISOLATION_FLAGS.includes(flag)) warnings.push(`--${flag} has no effect with --isolation`);
  }
  for (const flag of values.has('eventual') ? values.keys() : []) {
    if (flag.startsWith('max-')) warnings.push(`--${flag} has no effect with --eventual`);
  }
  if (values.has('json') && ['help', 'version'].includes(command)) {
    warnings.push(`--json has no effect on the output of ${command}`);
  }
  if (command === 'models' && files.length > 0) {
    warnings.push(`${files.join(' ')} has no effect: models takes no arguments`);
  }
  return warnings;
}

/** Alternative names accepted for formats and models. */
const ALIASES = new Map([
  ['edn', 'jepsen-edn'],
  ['cas', 'cas-register'],
  ['strong-serializable', 'strict-serializable'],
]);

function parseChoice<T extends string>(
  values: FlagValues,
  flag: Flag,
  choices: readonly T[],
): T | null {
  const value = values.get(flag);
  if (value === undefined) return null;
  const canonical = ALIASES.get(value) ?? value;
  const found = choices.find((candidate) => candidate === canonical);
  if (found !== undefined) return found;
  const known = `${choices.join(', ')}${didYouMean(value, choices)}`;
  throw argumentError(`unknown --${flag} ${value}; expected one of ${known}`, `--${flag}`);
}

function parseReadOptions(values: FlagValues): ReadOptions {
  const model: ModelName | null = parseChoice(values, 'model', MODEL_NAMES);
  const isAuto = values.get('format') === 'auto';
  const format: FormatName | null = isAuto ? null : parseChoice(values, 'format', FORMATS);
  const nil = parseChoice(values, 'nil', ['absent', 'anything'] as const);
  const failures = parseChoice(values, 'failures', ['observed', 'ignored'] as const);
  const order = parseChoice(values, 'order', ORDERS);
  const returns = parseChoice(values, 'returns', ['new', 'old', 'ignored'] as const);
  const key = values.get('key');
  const skip = values.get('skip');
  const initial = values.get('initial');
  const rename = values.get('rename');
  const outcomes = values.get('outcomes');
  return {
    ...(model !== null && { model }),
    ...(format !== null && { format }),
    ...(nil !== null && { nil }),
    ...(failures !== null && { failures }),
    ...(order !== null && { order }),
    ...(returns !== null && { returns }),
    ...(key !== undefined && { key: parseKey(key) }),
    ...(skip !== undefined && { skip: parseNames(skip) }),
    ...(values.has('independent') && { independent: true }),
    ...(values.has('no-independent') && { independent: false }),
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
    throw argumentError(`${flag} ${(error as RangeError).message}`, flag);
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

function parseLimits(values: FlagValues): Limits {
  const maxStates = parsePositiveInteger(values, 'max-states');
  const maxMs = values.get('max-ms') === 'none' ? Infinity : parsePositiveInteger(values, 'max-ms');
  const megabytes = parsePositiveInteger(values, 'max-memory');
  return {
    ...(maxStates !== undefined && { maxStates }),
    ...(maxMs !== undefined && { maxMs }),
    ...(megabytes !== undefined && { maxMemoryBytes: megabytes * 2 ** 20 }),
  };
}

function parsePositiveInteger(values: FlagValues, flag: Flag): number | undefined {
  const text = values.get(flag);
  if (text === undefined) return undefined;
  const value = Number(text.replaceAll('_', ''));
  if (/^[\d_]+$/.test(text) && Number.isSafeInteger(value) && value > 0) return value;
  const remedy = flag === 'max-ms' ? '. To remove the time limit, use --max-ms none.' : '';
  throw argumentError(
    `--${flag} must be a positive integer, but received "${text}"${remedy}`,
    `--${flag}`,
  );
}
