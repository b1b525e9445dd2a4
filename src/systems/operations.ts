// Generates, shrinks and validates a system's operations, using the arbitraries in its definition.

import fc from 'fast-check';
import type { Arbitrary } from 'fast-check';
import { kvModel, registerModel } from 'linlab/porcupine';
import { casRegisterModel } from 'linlab/porcupine/internal';
import type { AnyModel, Operation, Operations, ValueArguments } from '../lab/run/operations.ts';
import { mapObjects, referencesIn } from '../lab/run/references.ts';
import type { Arguments, OperationGenerators } from './definition.ts';

const freshArbitraries = new WeakSet<object>();

/**
 * Generates values that are written only once in a scenario, so that a read identifies its write.
 * In `{ from: fresh(), to: fresh() }`, `from` receives a value that another operation writes.
 *
 * @example
 * ```ts
 * const operations = { put: { key: fc.constantFrom('x', 'y'), value: fresh() } };
 * ```
 */
export function fresh(): Arbitrary<string> {
  const arbitrary = fc.nat().map(uniqueValue);
  freshArbitraries.add(arbitrary);
  return arbitrary;
}

/**
 * Returns a value such as `7.`. The dot is a delimiter, so that appended values can be split apart
 * again.
 */
const uniqueValue = (nth: number): string => `${String(nth)}.`;

/**
 * Keeps the `fresh()` arguments of one operation distinct. For example, operation 7 gets the values
 * `7.` and `100007.`.
 */
const ARGUMENT_STRIDE = 100_000;

/** Matches common argument names for the expected value of a compare-and-set. */
const EXPECTED_NAME = /^(from|expect(ed)?|old|prev(ious)?|current|compare)(_?val(ue)?)?$/i;

/** Returns the names of the `fresh()` arguments. Written values come before expected values. */
function freshNames(arbitraries: Arguments): string[] {
  return Object.entries(arbitraries)
    .filter(([, arbitrary]) => freshArbitraries.has(arbitrary))
    .map(([name]) => name)
    .sort((left, right) => Number(EXPECTED_NAME.test(left)) - Number(EXPECTED_NAME.test(right)));
}

function valueArgumentsOf(arbitraries: Arguments): ValueArguments {
  const [first, ...others] = freshNames(arbitraries);
  return { written: first, expected: others.find((name) => EXPECTED_NAME.test(name)) };
}

/**
 * Returns the arguments that are generated randomly, which are all except the `fresh()` arguments.
 */
const randomArguments = (arbitraries: Arguments): [string, Arbitrary<unknown>][] =>
  Object.entries(arbitraries).filter(([, arbitrary]) => !freshArbitraries.has(arbitrary));

/** `fc.record` and `fc.dictionary` also generate objects without a prototype, which a file cannot store. */
export const withPrototypes = <T>(value: T): T =>
  mapObjects(value, (object) => (Reflect.getPrototypeOf(object) === null ? { ...object } : object));

const recordOf = (arbitraries: Arguments): Arbitrary<Record<string, unknown>> =>
  fc.noBias(fc.record(Object.fromEntries(randomArguments(arbitraries))));

/**
 * Describes an operation's missing or unknown arguments. Returns null if its arguments match
 * `names`.
 */
function findArgumentProblem(
  names: readonly string[],
  { kind, ...args }: Operation,
): string | null {
  const missing = names.filter((name) => !(name in args));
  const others = Object.keys(args).filter((name) => !names.includes(name));
  if (missing.length > 0) return `${kind} is missing arguments: ${missing.join(', ')}`;
  if (others.length === 0) return null;
  const expected = names.length === 0 ? 'no arguments' : names.join(', ');
  return `${kind} has unknown arguments: ${others.join(', ')} (expected ${expected})`;
}

/** The built-in models that check overlapping writes of unique values quickly, and their write. */
const OVERWRITES = new Map<unknown, string>([
  [kvModel, 'put'],
  [registerModel, 'write'],
  [casRegisterModel, 'write'],
]);

export function createOperations(generators: OperationGenerators, model: AnyModel): Operations {
  const kinds = Object.keys(generators);
  const records = new Map(
    Object.entries(generators).map(([kind, arbitraries]) => [kind, recordOf(arbitraries)]),
  );
  const argumentsOf = (kind: string): Arguments => generators[kind] ?? {};
  const ifUnique = (name: string | undefined): string[] =>
    kinds.filter((kind) => kind === name && freshNames(argumentsOf(kind)).includes('value'));
  return {
    kinds,
    overwritingKinds: ifUnique(OVERWRITES.get(model)),
    appendingKinds: Object.is(model, kvModel) ? ifUnique('append') : [],
    draw(kind, seed, nth) {
      const record = records.get(kind) ?? recordOf({});
      const [generated = {}] = fc.sample(record, { seed, numRuns: 1 });
      const unique = freshNames(argumentsOf(kind));
      const entries = Object.keys(argumentsOf(kind)).map((name) => {
        const index = unique.indexOf(name);
        return [
          name,
          index < 0 ? withPrototypes(generated[name]) : uniqueValue(nth + index * ARGUMENT_STRIDE),
        ];
      });
      return { kind, ...(Object.fromEntries(entries) as object) };
    },
    valueArguments: (kind) => valueArgumentsOf(argumentsOf(kind)),
    mayShareKey(kind, other) {
      const { key } = argumentsOf(kind);
      if (key === undefined || freshArbitraries.has(key)) return false;
      return key === argumentsOf(other.kind)['key'] || key.canShrinkWithoutContext(other['key']);
    },
    *simpler({ kind, ...args }) {
      const shrinkable = randomArguments(argumentsOf(kind)).filter(
        ([name]) => referencesIn(args[name]).length === 0,
      );
      const record = recordOf(Object.fromEntries(shrinkable));
      const generated = Object.fromEntries(shrinkable.map(([name]) => [name, args[name]]));
      if (!record.canShrinkWithoutContext(generated)) return;
      for (const { value } of record.shrink(generated, undefined))
        yield { kind, ...args, ...withPrototypes(value) };
    },
    problemWith(operation) {
      if (kinds.includes(operation.kind)) {
        return findArgumentProblem(Object.keys(argumentsOf(operation.kind)), operation);
      }
      return `unknown operation ${JSON.stringify(operation.kind)} (expected one of: ${kinds.join(', ')})`;
    },
    isReadOnly: (operation) => model.isReadOnly?.(operation) ?? false,
  };
}
