/**
 * What compilers find in a race that is written in TypeScript, for those who write JavaScript: a race that
 * calls nobody, or a method that is not there, would pass. Called by race.ts.
 */

import { tell } from './data.ts';
import type { Arguments } from './draw.ts';
import { LAST, letterOf } from './plan.ts';
import type { Plan } from './plan.ts';
import { MISHAPS } from './turn.ts';
import type { Mishap } from './turn.ts';

interface Asked {
  readonly object: unknown;
  readonly like?: unknown;
  readonly calls: Arguments;
  readonly then?: Arguments;
  readonly clients?: number;
  readonly runs?: number;
  readonly seed?: number;
  readonly every?: unknown;
  readonly keep?: unknown;
}

/** Each has a letter of its own. */
const CLIENTS_MAX = [...Array(100).keys()].findIndex((client) => letterOf(client) === LAST);

/** Throws a TypeError that says what is wrong, and what is right. */
export function mustMakeSense({ object, like, calls, then = {}, ...counts }: Asked): void {
  if (typeof object !== 'function')
    throw wrong('`object` is a function that makes it: (slow) => new Cache(slow(database))');
  if (like !== undefined && typeof like !== 'function')
    throw wrong('`like` is a function that makes another object');
  mustBeArguments('calls', calls);
  mustBeArguments('then', then);
  if (Object.keys(calls).length === 0) throw wrong('`calls` names no method');
  const { clients = 1, runs = 0, seed = 0 } = counts;
  if (!Number.isInteger(clients) || clients < 1 || clients > CLIENTS_MAX)
    throw wrong(`\`clients\` is a number from 1 to ${CLIENTS_MAX}, not ${String(clients)}`);
  if (!(runs >= 0)) throw wrong(`\`runs\` is a number, not ${String(runs)}`);
  if (!Number.isInteger(seed)) throw wrong(`\`seed\` is a whole number, not ${String(seed)}`);
  mustHaveTypes(counts, OPTION_TYPES);
  const { every = false, keep = false } = counts;
  if (keep !== false && typeof keep !== 'string')
    throw wrong(`\`keep\` must be a folder or false, not ${tell(keep)}`);
  if (typeof every !== 'boolean' && !(Array.isArray(every) && every.every(isCallList)))
    throw wrong(
      `\`every\` must be true or a list of calls for each client, such as [[['get', 'x']], [['put', 'x', 1]]], not ${tell(every)}`,
    );
}

const OPTION_TYPES = {
  input: 'function',
  mayRefuse: 'function',
  inMemory: 'boolean',
  allowInconclusive: 'boolean',
  again: 'string',
  name: 'string',
  lateMs: 'number',
};

const isCallList = (calls: unknown): boolean =>
  Array.isArray(calls) && calls.every((call) => Array.isArray(call) && typeof call[0] === 'string');

/** Throws a TypeError for an option of another type than `types` names, or for a negative number. */
export function mustHaveTypes(options: object, types: Readonly<Record<string, string>>): void {
  for (const [option, value] of Object.entries(options)) {
    const type = types[option];
    if (type === undefined || value === undefined || value === null) continue;
    if (typeof value !== type) throw wrong(`\`${option}\` must be a ${type}, not ${tell(value)}`);
    if (typeof value === 'number' && !(value >= 0))
      throw wrong(`\`${option}\` must be at least 0, not ${value}`);
  }
}

function mustBeArguments(option: string, of: unknown): void {
  if (typeof of !== 'object' || of === null) throw wrong(`\`${option}\` names methods`);
  for (const [method, args] of Object.entries(of)) {
    if (args !== undefined && !(Array.isArray(args) && args.every(isArbitrary)))
      throw wrong(
        `\`${option}.${method}\` is a list of fast-check's arbitraries, one for each argument: [fc.string()]`,
      );
  }
}

const isArbitrary = (one: unknown): boolean =>
  typeof one === 'object' && one !== null && 'generate' in one && 'shrink' in one;

/** The same function, but what it makes has all that is called. */
export const having =
  <A extends unknown[]>(
    option: string,
    make: (...args: A) => unknown,
    methods: readonly string[],
  ) =>
  async (...args: A): Promise<unknown> => {
    const made = await make(...args);
    if (typeof made !== 'object' || made === null) return made;
    const missing = methods.find((method) => typeof Reflect.get(made, method) !== 'function');
    if (missing === undefined) return made;
    throw wrong(`what \`${option}\` makes has no method ${missing}`);
  };

/** What was written down may call what is called otherwise by now: it would pass, whatever the object does. */
export function mustCall(where: string, { calls, last }: Plan, methods: readonly string[]): void {
  const gone = [...calls, ...last].find(({ call: [method] }) => !methods.includes(method));
  if (gone === undefined) return;
  throw wrong(
    `${where} calls ${gone.call[0]}, which is not among \`calls\` (${methods.join(', ')}); take it away, or call that method again`,
  );
}

/** Throws a TypeError for a kind of failure that no dependency can have. */
export function mustBeMishaps(fails: readonly unknown[]): readonly Mishap[] {
  if (!Array.isArray(fails))
    throw wrong(`\`fails\` must be true or a list such as ['lost'], not ${tell(fails)}`);
  const unknown: unknown = fails.find((one) => !MISHAPS.includes(one as Mishap));
  if (unknown === undefined) return fails as readonly Mishap[];
  throw wrong(`\`fails\` names ${String(unknown)}; there are ${MISHAPS.join(', ')}`);
}

const wrong = (why: string): TypeError => new TypeError(`race: ${why}`);
