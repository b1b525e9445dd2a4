/**
 * Compares results that contain generated values, which differ between executions. Generated IDs match
 * if one consistent renaming maps them onto each other, so a duplicate is still found. Timestamps that
 * have been seen to vary match if they are no further apart than the age of the test.
 */

import { inspect, isDeepStrictEqual, types } from 'node:util';
import { sleepRealTime } from '../engine/event-loop.ts';
import type { IdOrigins } from '../engine/id-origins.ts';
import { parseBody } from '../libraries/service-results.ts';
import type { Method } from '../engine/values.ts';
import { isPlain, isReference } from '../engine/values.ts';
import type { World } from '../engine/world.ts';

/** The method and the result of a call, the origins of its run's IDs, and the ID of the call. */
export type Outcome = readonly [
  method: string,
  output: unknown,
  ids: IdOrigins | undefined,
  owner: string,
];

/** Two values at the same position in two results. A path omits array indices, as in `list[].id`. */
type Pair = readonly [path: string, left: unknown, right: unknown];

const DEPTH_MAX = 12;
const YEAR_MS = 366 * 86_400_000;
/** Allows for timestamps that are rounded to seconds. */
const TIME_SLACK_MS = 2_000;
const CLOCK_TICK_MS = 1_050;
/** Shorter tokens of different kinds can be equal by chance. */
const UNIQUE_LENGTH = 16;

const ID_FIELD = /\._?(id|insertId)$/;
export const REFERENCE_FIELD = /([._]id|Id|ID)s?(\[\])?$/;

const UUID = /([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})/i;

/** Separates the generated parts of a JSON Web Token, or of a text with a UUID, from the rest. */
function unpackText(text: string): unknown {
  const claims = /^eyJ[\w-]+\.(eyJ[\w-]+)\.[\w-]*$/.exec(text)?.[1];
  if (claims !== undefined) return parseBody(Buffer.from(claims, 'base64url').toString());
  const parts = text.split(UUID);
  return parts.length === 1 || text.length === 36 ? text : { ...parts };
}

function unpack(value: unknown): unknown {
  if (typeof value === 'string') return unpackText(value);
  if (!isReference(value) || types.isDate(value)) return value;
  if (types.isUint8Array(value)) return Buffer.from(value).toString('hex');
  if (types.isMap(value) || types.isSet(value)) return [...value];
  if (types.isNativeError(value)) return String(value);
  const { toJSON } = value as { toJSON?: Method };
  return typeof toJSON === 'function' ? toJSON.call(value) : value;
}

function* pairsOf(
  path: string,
  first: unknown,
  second: unknown,
  parents: readonly unknown[] = [],
): Iterable<Pair> {
  if (parents.includes(first)) return;
  const [left, right] = [unpack(first), unpack(second)];
  const keysOf = (value: unknown): string[] | null => {
    if (typeof value !== 'object' || value === null || parents.length >= DEPTH_MAX) return null;
    const keys = Object.keys(value);
    return keys.length > 0 || isPlain(value) || Array.isArray(value) ? keys : null;
  };
  const keys = keysOf(left);
  const isAlike =
    Array.isArray(left) === Array.isArray(right) && keys?.length === keysOf(right)?.length;
  if (keys === null || !isAlike || !keys.every((key) => key in Object(right)))
    return yield [path, left, right];
  for (const key of keys) {
    const fieldPath = Array.isArray(left) ? `${path}[]` : `${path}.${key}`;
    yield* pairsOf(fieldPath, Reflect.get(Object(left), key), Reflect.get(Object(right), key), [
      ...parents,
      first,
    ]);
  }
}

const pairsOfAll = (left: readonly Outcome[], right: readonly Outcome[]): Pair[] =>
  left.flatMap(([method, output], index) => [...pairsOf(method, output, right[index]?.[1])]);

const isScalar = (value: unknown): boolean => ['string', 'number', 'bigint'].includes(typeof value);

const isNumeric = (value: unknown): boolean =>
  isScalar(value) && /^-?\d+(\.\d+)?$/.test(String(value));

/** Matches a mix of letters and digits, or digits with a leading zero. */
const TOKEN = /^(?=\D*\d)(?=\d*[a-z]|0\d)[a-z\d]+$/i;

/** Splits a value with exactly one positive integer, such as 17 or "/orders/17", into that integer and the rest. */
function splitId(value: unknown): readonly [id: string, rest: string] | null {
  const [, before, id, after] =
    (isScalar(value) && /^(\D*)([1-9]\d*)(\D*)$/.exec(String(value))) || [];
  return id === undefined || before === '-' ? null : [id, `${before}#${after}`];
}

/** Returns whether two texts differ only in words of a similar length, as two random tokens do. */
function haveSameShape(left: string, right: string): boolean {
  const [a = [], b = []] = [left, right].map((text) => text.split(/[\s"',{}]+/));
  const isSimilar = ({ length }: string, index: number): boolean =>
    Math.abs(length - (b[index]?.length ?? 0)) <= 2 + length / 4;
  return a.length === b.length && a.every(isSimilar);
}

/** Within its scope, such as a table, one ID always stands for the other. */
type Renaming = readonly [scope: string, from: string, to: string];

/**
 * Returns null unless two IDs can name the same row. Otherwise returns the renaming that this implies
 * for all methods, if their table is certain.
 */
function traceIds(
  from: string,
  to: string,
  [, , fromIds, fromOwner]: Outcome,
  [, , toIds, toOwner]: Outcome,
): Renaming[] | null {
  if (fromIds === undefined || toIds === undefined) return null;
  const shared = fromIds
    .of(from)
    .filter(({ source, position }) =>
      toIds
        .of(to)
        .some(
          (other) =>
            position !== 'fixed' &&
            other.position === position &&
            (other.source === source || other.source === '' || source === ''),
        ),
    );
  const [source, ...others] = new Set(shared.map((origin) => origin.source));
  if (source === undefined) return null;
  const isCertain =
    source !== '' && others.length === 0 && toIds.of(to).every((origin) => origin.source !== '');
  // Two equal values may be a constant that happens to equal a new ID.
  const isSameRow =
    from !== to ||
    (fromIds.isOnlyNewId(from, source, fromOwner) && toIds.isOnlyNewId(to, source, toOwner));
  return isCertain && isSameRow ? [[`table ${source}`, from, to]] : [];
}

export class GeneratedValues {
  /** For each path, whether every value that was seen there came from an auto-increment column. */
  readonly #isSerial = new Map<string, boolean>();
  /** The paths whose values differ between identical executions. */
  readonly #learned = new Map<string, 'id' | 'time' | 'arbitrary'>();
  /** The paths of IDs that the application or a service without known counters has issued. */
  readonly #issuing = new Set<string>();
  /** The paths at which an ID was renamed although no counter is known to have generated it. */
  readonly untracedPaths = new Set<string>();
  /** The paths that look like timestamps, but did not change with the clock. */
  readonly #fixedTimes = new Set<string>();
  /** The expected values that have been seen to differ between identical executions. */
  readonly #varying = new Set<unknown>();
  /** The path and length of each string that matches `TOKEN`. */
  readonly #tokenShapes = new Set<string>();
  readonly #startMs = Date.now();
  #virtualMs = 0;

  /** The fields that were found to differ between identical executions. */
  get learnedPaths(): string[] {
    return [...this.#learned.keys()];
  }

  /** Records the result of the call that is running in `world`. */
  observe(method: string, output: unknown, world: World): void {
    this.#virtualMs = Math.max(this.#virtualMs, world.nowMs);
    for (const [path, value] of pairsOf(method, output, output)) {
      if (typeof value === 'string' && TOKEN.test(value))
        this.#tokenShapes.add(`${path} ${value.length}`);
      const [id] = splitId(value) ?? [];
      if (id === undefined) continue;
      const { ids, owner } = world;
      const received = ids.of(id).filter((origin) => origin.owner !== '');
      // A reference may point to a row that another call inserted. With real concurrency, a pool may
      // send a request in the context of another call.
      const mayBeForeign = world.isConcurrent || REFERENCE_FIELD.test(path);
      const isSerial = received.some((each) => mayBeForeign || each.owner === owner);
      this.#isSerial.set(path, isSerial && this.#isSerial.get(path) !== false);
      if (received.length > 0 || !ID_FIELD.test(path)) continue;
      const mayBeNew = path.includes('[]') ? ids.creators.size > 0 : ids.creators.has(owner);
      if ((mayBeNew || ids.isOpaque) && !ids.passedIn.has(id)) this.#issuing.add(path);
      if (this.#issuing.has(path)) ids.add(id, { source: '', position: 'new', owner: '' });
    }
  }

  /** Returns whether two results of a method differ at most in fields that hold generated values. */
  isAlike(method: string, first: unknown, second: unknown): boolean {
    return [...pairsOf(method, first, second)].every(
      ([path, left, right]) =>
        isDeepStrictEqual(left, right) ||
        (typeof left === typeof right &&
          (this.#learned.has(path) ||
            this.#issuing.has(path) ||
            this.#isSerial.get(path) === true)),
    );
  }

  /** Returns whether two executions of the same calls had the same results. */
  matches(expected: readonly Outcome[], actual: readonly Outcome[]): boolean {
    return this.#mismatches(expected, actual).length === 0;
  }

  /**
   * Learns which values of `first`, which differs from `actual`, are generated, by executing the same calls again. Returns a
   * description of a difference that generated values do not explain, or null.
   */
  async learn(
    first: readonly Outcome[],
    actual: readonly Outcome[],
    execute: (seed: number) => Promise<readonly Outcome[]>,
  ): Promise<string | null> {
    const findTimes = (other: readonly Outcome[]): string[] =>
      this.#mismatches(first, other)
        .filter(([, left, right]) => this.#isSameTime(left, right))
        .map(([path]) => path);
    const second = await execute(2);
    for (const path of findTimes(second)) this.#learned.set(path, 'time');
    // A timestamp in whole seconds varies only after the next tick of the clock.
    const doubtful = findTimes(actual).filter((path) => !this.#fixedTimes.has(path));
    if (doubtful.length > 0) {
      await sleepRealTime(CLOCK_TICK_MS);
      for (const path of findTimes(await execute(2))) this.#learned.set(path, 'time');
      for (const path of doubtful) this.#fixedTimes.add(path);
    }
    let third: ReadonlySet<unknown> | undefined;
    for (const [path, left, right] of this.#mismatches(first, second)) {
      let isGenerated =
        typeof left === 'string' && typeof right === 'string' && haveSameShape(left, right);
      if (this.#isNumber(path, left) && this.#isNumber(path, right))
        isGenerated = REFERENCE_FIELD.test(path) || this.#isSerial.get(path) === true;
      else if (isGenerated && !this.#learned.has(path)) {
        // A generated string changes every time, while state that survives `reset` stops changing.
        third ??= new Set(pairsOfAll(first, await execute(3)).map(([, , value]) => value));
        isGenerated = !third.has(left) && !third.has(right);
      }
      if (!isGenerated)
        return `${path} is ${inspect(left)} in one execution and ${inspect(right)} in another`;
      if (!this.#learned.has(path)) this.#learned.set(path, 'id');
      this.#varying.add(left);
    }
    // Tokens that contain the time are equal in some executions and different in others.
    for (const [path] of this.#mismatches(first, second)) this.#learned.set(path, 'arbitrary');
    return null;
  }

  #mismatches(expected: readonly Outcome[], actual: readonly Outcome[]): Pair[] {
    const renames = new Map<string, string>();
    const rename = ([scope, from, to]: Renaming): boolean => {
      const [forward, backward] = [`${scope} > ${from}`, `${scope} < ${to}`];
      if ((renames.get(forward) ?? to) !== to || (renames.get(backward) ?? from) !== from)
        return false;
      renames.set(forward, to).set(backward, from);
      return true;
    };
    return expected.flatMap((outcome, index) =>
      [...pairsOf(outcome[0], outcome[1], actual[index]?.[1])].filter((pair) => {
        const [path, left, right] = pair;
        if (this.#learned.get(path) === 'time' && this.#isSameTime(left, right)) return false;
        const renamings = this.#renamingsOf(pair, outcome, actual[index] ?? outcome);
        if (renamings === null) return !isDeepStrictEqual(left, right);
        return this.#learned.get(path) !== 'arbitrary' && !renamings.every(rename);
      }),
    );
  }

  /**
   * Returns the renamings that make two values equal, or null if they are not generated IDs. A path
   * may hold an ID in one result and a fixed value, such as "taken" or 0, in another.
   */
  #renamingsOf([path, left, right]: Pair, expected: Outcome, actual: Outcome): Renaming[] | null {
    if (typeof left !== typeof right || !isScalar(left)) return null;
    const isLearned = this.#learned.has(path);
    const inField: Renaming = [path, String(left), String(right)];
    const [a, b] = [splitId(left), splitId(right)];
    const isId =
      this.#isSerial.get(path) === true ||
      (this.#isNumber(path, left) && (isLearned || ID_FIELD.test(path)));
    if (isId && a !== null && a[1] === b?.[1]) {
      const traced = traceIds(a[0], b[0], expected, actual);
      if (traced !== null) return [inField, ...traced];
      if (!isLearned && !this.#issuing.has(path)) return null;
      if (left !== right) this.untracedPaths.add(path);
      return [inField];
    }
    if (!isLearned || typeof left !== 'string' || !this.#varying.has(left)) return null;
    if (!haveSameShape(left, String(right))) return null;
    return [left.length >= UNIQUE_LENGTH ? ['', left, String(right)] : inField];
  }

  /** Returns false for a random token that happens to look like a number. */
  #isNumber(path: string, value: unknown): boolean {
    const isToken = typeof value === 'string' && this.#tokenShapes.has(`${path} ${value.length}`);
    return isNumeric(value) && !isToken;
  }

  #isSameTime(left: unknown, right: unknown): boolean {
    const ageMs = Date.now() - this.#startMs + this.#virtualMs + TIME_SLACK_MS;
    return (
      Math.abs(recentTimeOf(left, this.#startMs) - recentTimeOf(right, this.#startMs)) <= ageMs
    );
  }
}

/** Returns the Unix time that a value holds in any usual format, or NaN if it is not near today. */
export function recentTimeOf(value: unknown, todayMs: number): number {
  let times: number[] = [];
  if (types.isDate(value)) times = [value.getTime()];
  else if (isNumeric(value)) times = [Number(value), Number(value) * 1000];
  else if (
    typeof value === 'string' &&
    /^\d{4}-\d\d-\d\d[T ]\d\d:|^\w{3},? .*\d:\d\d:\d\d GMT/.test(value)
  )
    times = [Date.parse(value)];
  return times.find((ms) => Math.abs(ms - todayMs) < 2 * YEAR_MS) ?? NaN;
}
