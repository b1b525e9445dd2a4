/**
 * Validates the options of `race()` at run time, for callers without type checking. Without
 * validation, a test that calls no methods, or a method that does not exist, would pass.
 */

import type { HistoryEvent } from '../index.ts';
import { formatValue } from './engine/format-value.ts';
import type { MethodArbitraries } from './search/generate.ts';
import { FINAL_CLIENT, clientLetter } from './engine/plan.ts';
import type { Call, Plan, PlannedCall } from './engine/plan.ts';
import type { Reference } from './engine/references.ts';
import { formatReference, referencesIn } from './engine/references.ts';

interface UncheckedOptions {
  readonly object: unknown;
  readonly reference?: unknown;
  readonly model?: unknown;
  readonly calls: MethodArbitraries;
  readonly then?: MethodArbitraries;
  readonly setup?: unknown;
  readonly clients?: number;
  readonly runs?: number;
  readonly seed?: number;
  readonly exhaustive?: unknown;
  readonly keep?: unknown;
  readonly services?: unknown;
  readonly reset?: unknown;
  readonly instances?: number;
  readonly crashes?: unknown;
  readonly ignore?: unknown;
}

/** Each client is identified by a letter, and the last letter is reserved for the final calls. */
const CLIENTS_MAX = [...Array(100).keys()].findIndex(
  (client) => clientLetter(client) === FINAL_CLIENT,
);

/** Throws a TypeError that names the first invalid option and the expected value. */
export function validateRaceOptions({
  object,
  reference,
  model,
  calls,
  then = {},
  ...otherOptions
}: UncheckedOptions): void {
  if (typeof object !== 'function')
    throw optionError(
      `\`object\` must be a function that creates the object under test, such as (slow) => new Cache(slow(database)), but received ${formatValue(object)}`,
    );
  if (reference !== undefined && typeof reference !== 'function')
    throw optionError(
      `\`reference\` must be a function that creates a reference implementation, but received ${formatValue(reference)}`,
    );
  if (model !== undefined && !(hasMethod(model, 'init') && hasMethod(model, 'step')))
    throw optionError(
      `\`model\` must be an object with init() and step() methods, such as the exported models.counter, but received ${formatValue(model)}`,
    );
  validateArbitraries('calls', calls);
  validateArbitraries('then', then);
  validateSetup(otherOptions.setup ?? []);
  if (Object.keys(calls).length === 0) throw optionError('`calls` must list at least one method');
  const { clients = 1, runs = 0, seed = 0 } = otherOptions;
  if (!Number.isInteger(clients) || clients < 1 || clients > CLIENTS_MAX)
    throw optionError(
      `\`clients\` must be an integer from 1 to ${CLIENTS_MAX}, not ${String(clients)}`,
    );
  if (!(runs >= 0))
    throw optionError(`\`runs\` must be a non-negative number, not ${String(runs)}`);
  if (!Number.isInteger(seed))
    throw optionError(`\`seed\` must be an integer, not ${String(seed)}`);
  validateOptionTypes(otherOptions, OPTION_TYPES);
  const { exhaustive = false, keep = false, services, reset, ignore = [] } = otherOptions;
  if (!Array.isArray(ignore) || !ignore.every((path) => typeof path === 'string'))
    throw optionError(
      `\`ignore\` must be a list of fields or tables, such as ['list.total', 'audit_log'], not ${formatValue(ignore)}`,
    );
  if (services !== undefined && reset === undefined)
    throw optionError(
      "`services` needs `reset`, a function that restores the data before each run, such as () => pool.query('truncate bookings')",
    );
  const { instances = 1, crashes } = otherOptions;
  if (!Number.isInteger(instances) || instances < 1 || instances > CLIENTS_MAX)
    throw optionError(
      `\`instances\` must be an integer from 1 to ${CLIENTS_MAX}, not ${formatValue(instances)}`,
    );
  if (services === undefined && (instances > 1 || crashes === true))
    throw optionError(
      '`instances` and `crashes` need `services`. List the database that the instances share',
    );
  if (keep !== false && typeof keep !== 'string')
    throw optionError(`\`keep\` must be a directory path or false, not ${formatValue(keep)}`);
  if (
    typeof exhaustive !== 'boolean' &&
    !(Array.isArray(exhaustive) && exhaustive.every(isCallList))
  )
    throw optionError(
      `\`exhaustive\` must be true or a list of calls for each client, such as [[['get', 'x']], [['put', 'x', 1]]], not ${formatValue(exhaustive)}`,
    );
}

const OPTION_TYPES = {
  input: 'function',
  reset: 'function',
  close: 'function',
  crashes: 'boolean',
  invariant: 'function',
  mayRefuse: 'function',
  accepted: 'string',
  thorough: 'boolean',
  inMemory: 'boolean',
  constantResults: 'boolean',
  compareData: 'boolean',
  allowInconclusive: 'boolean',
  replay: 'string',
  name: 'string',
  lateMs: 'number',
};

function validateSetup(setup: unknown): void {
  if (!isCallList(setup))
    throw optionError(
      `\`setup\` must be a list of calls, such as [['signUp', 'ann']], not ${formatValue(setup)}`,
    );
  const generated = setup.find((call) =>
    call.some((arg) => isArbitrary(arg) && referencesIn([arg]).length === 0),
  );
  if (generated !== undefined)
    throw optionError(
      `\`setup\` passes an arbitrary to ${generated[0]}. Pass a value or \`resultOf\`, or list the method in \`calls\`.`,
    );
}

/** Throws unless every call of `setup` has returned in a run without clients. */
export function validateSetupRun({
  history,
  skipped,
}: {
  readonly history: readonly HistoryEvent<{ readonly plannedCall: PlannedCall }, unknown>[];
  readonly skipped: ReadonlyMap<string, Reference>;
}): void {
  for (const [index, { input }] of history.entries()) {
    const { note } = history[index + 1] ?? { note: 'it never returns' };
    if (input !== undefined && note !== undefined)
      throw optionError(
        `the call to ${input.plannedCall.call[0]} in \`setup\` fails: ${note}. Check its arguments and \`reset\`.`,
      );
  }
  for (const [method, reference] of skipped)
    throw optionError(
      `\`setup\` cannot call ${method}, because ${formatReference(reference)} has no value. Check the path in \`resultOf\`, and that ${reference.$result} succeeds.`,
    );
}

/** Rejects calls that would always be skipped, because they refer to a call that is not among them. */
export function validateReferences(source: string, calls: readonly PlannedCall[]): void {
  for (const [index, { call }] of calls.entries())
    for (const { $result, call: id } of referencesIn(call))
      if (!calls.slice(0, index).some((each) => each.id === id && each.call[0] === $result))
        throw optionError(
          `${source} passes a result of ${$result} to ${call[0]}, but that call to ${$result} is missing. Add it to \`setup\`, or remove the reference.`,
        );
}

const isCallList = (calls: unknown): calls is readonly Call[] =>
  Array.isArray(calls) && calls.every((call) => Array.isArray(call) && typeof call[0] === 'string');

/**
 * Throws a TypeError if an option does not have the type listed in `types`, or is a negative
 * number.
 */
export function validateOptionTypes(
  options: object,
  types: Readonly<Record<string, string>>,
  owner = 'race',
): void {
  for (const [option, value] of Object.entries(options)) {
    const type = types[option];
    if (type === undefined || value === undefined || value === null) continue;
    if (typeof value !== type)
      throw optionError(`\`${option}\` must be a ${type}, not ${formatValue(value)}`, owner);
    if (typeof value === 'number' && !(value >= 0))
      throw optionError(`\`${option}\` must be at least 0, not ${value}`, owner);
  }
}

function validateArbitraries(option: string, value: unknown): void {
  if (typeof value !== 'object' || value === null)
    throw optionError(
      `\`${option}\` must be an object that maps method names to lists of arbitraries, not ${formatValue(value)}`,
    );
  for (const [method, args] of Object.entries(value)) {
    if (args !== undefined && !(Array.isArray(args) && args.every(isArbitrary)))
      throw optionError(
        `\`${option}.${method}\` must be a list with one fast-check arbitrary per argument, such as [fc.string()], but received ${isArbitrary(args) ? 'an arbitrary that is not in a list' : formatArguments(args)}. For a fixed argument, use fc.constant(value).`,
      );
  }
}

const formatArguments = (args: unknown): string =>
  Array.isArray(args)
    ? `[${args.map((arg) => (isArbitrary(arg) ? '<arbitrary>' : formatValue(arg))).join(', ')}]`
    : formatValue(args);

const hasMethod = (value: unknown, name: string): boolean =>
  typeof Reflect.get(Object(value), name) === 'function';

/** Lists own and inherited methods, except those of `Object`, without invoking getters. */
export function listMethods(object: object | null): string[] {
  if (object === null) return [];
  const own = Object.entries(Object.getOwnPropertyDescriptors(object))
    .filter(([name, { value }]) => typeof value === 'function' && !(name in Object.prototype))
    .map(([name]) => name);
  return [...new Set([...own, ...listMethods(Reflect.getPrototypeOf(object))])];
}

const isArbitrary = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && 'generate' in value && 'shrink' in value;

/**
 * Wraps a factory so that it rejects with a TypeError if the created object lacks one of `methods`.
 */
export const requireMethods =
  <A extends unknown[]>(
    option: string,
    create: (...args: A) => unknown,
    methods: readonly string[],
  ) =>
  async (...args: A): Promise<unknown> => {
    const instance = await create(...args);
    if (typeof instance !== 'object' || instance === null) return instance;
    const missing = methods.find((method) => !hasMethod(instance, method));
    if (missing === undefined) return instance;
    throw optionError(
      `the object returned by \`${option}\` has no method ${missing}. Available methods: ${listMethods(instance).join(', ') || 'none'}`,
    );
  };

/**
 * Rejects a saved plan that calls a method which has been renamed or removed. Such a plan would
 * pass regardless of the object's behavior.
 */
export function validatePlanMethods(
  source: string,
  { calls, last }: Plan,
  methods: readonly string[],
): void {
  const unknownCall = [...calls, ...last].find(({ call: [method] }) => !methods.includes(method));
  if (unknownCall === undefined) return;
  throw optionError(
    `${source} calls ${unknownCall.call[0]}, which is not listed in \`calls\` (${methods.join(', ')}). Remove \`replay\`, or add the method to \`calls\`.`,
  );
}

/** Validates the `fails` option. Throws a TypeError for an unknown fault. */
export function validateFaults<F>(
  fails: readonly unknown[],
  valid: readonly F[],
  owner: string,
): readonly F[] {
  if (!Array.isArray(fails))
    throw optionError(
      `\`fails\` must be true or a list such as ['lost'], not ${formatValue(fails)}`,
      owner,
    );
  const unknown: unknown = fails.find((fault) => !valid.includes(fault as F));
  if (unknown === undefined) return fails as readonly F[];
  throw optionError(
    `\`fails\` contains the unknown fault ${String(unknown)}. Valid faults: ${valid.join(', ')}`,
    owner,
  );
}

const optionError = (reason: string, owner = 'race'): TypeError =>
  new TypeError(`${owner}: ${reason}`);
