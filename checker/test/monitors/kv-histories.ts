/**
 * Generates small random histories of one key. Each operation takes effect at a point within its
 * interval, and then some results are corrupted.
 */

import fc from 'fast-check';
import type { KvInput, KvOutput, Operation } from '../../src/index.ts';
import type { VersionedOutput } from '../../src/models/kv-versions.ts';
import type { Sequential } from '../oracle.ts';

export type KvOperation = Operation<KvInput, KvOutput>;
export type VersionedOperation = Operation<KvInput, VersionedOutput>;

/**
 * Selects the written values. With `unique` they are all distinct. With `few` they come from a
 * small set, so a read of "aa" could result from one write or from two appends of "a".
 */
export type ValueMode = 'unique' | 'few';

export const AMBIGUOUS_VALUES: readonly string[] = ['a', 'aa', '', 'b', 'ab'];

interface OperationPlan {
  readonly kind: 'get' | 'put' | 'append' | 'cas' | 'delete';
  readonly text: number;
  /**
   * Selects the value that a cas expects: 0 and 1 mean the current value, others any value so far.
   */
  readonly from: number;
  readonly moment: number;
  readonly before: number;
  readonly after: number;
  readonly isPending: boolean;
  /**
   * Selects how to corrupt the result: 0 and 1 substitute another result, 2 truncates it, and 3 and
   * 4 change its version. Other values leave it correct.
   */
  readonly change: number;
}

export interface Shape {
  readonly texts: ValueMode;
  readonly initial: string | null;
  readonly count: number;
  /** The relative frequency of each operation kind. */
  readonly kinds: Readonly<Record<OperationPlan['kind'], number>>;
}

export const shapes: fc.Arbitrary<Shape> = fc.record({
  texts: fc.constantFrom('unique', 'unique', 'unique', 'few'),
  initial: fc.constantFrom(null, '', 'i '),
  count: fc.constantFrom(5, 7, 8),
  kinds: fc.record({
    get: fc.constantFrom(2, 4),
    put: fc.constantFrom(0, 1, 2),
    append: fc.constantFrom(0, 2, 4),
    cas: fc.constantFrom(0, 0, 1, 4),
    delete: fc.constantFrom(0, 0, 0, 1),
  }),
});

export interface KeyHistory<O> {
  readonly shape: Shape;
  readonly operations: Operation<KvInput, O>[];
}

export const keyHistory: fc.Arbitrary<KeyHistory<KvOutput>> = historyArbitrary((executed, plan) =>
  corruptOutput(plan, executed.input, executed.output, executed.readResults),
);

export const versionedHistory: fc.Arbitrary<KeyHistory<VersionedOutput>> = historyArbitrary(
  (executed, plan) => ({
    value: corruptOutput(plan, executed.input, executed.output, executed.readResults),
    version: executed.version + (plan.change === 3 ? 1 : plan.change === 4 ? -1 : 0),
  }),
);

interface ExecutedOperation {
  readonly input: KvInput;
  readonly output: KvOutput;
  readonly version: number;
  /** The results of all gets in the history. */
  readonly readResults: readonly KvOutput[];
}

function historyArbitrary<O>(
  buildOutput: (executed: ExecutedOperation, plan: OperationPlan) => O,
): fc.Arbitrary<KeyHistory<O>> {
  return shapes.chain((shape) =>
    fc
      .array(operationPlanArbitrary(shape), { minLength: 4, maxLength: shape.count, size: 'max' })
      .map((plans) => ({ shape, operations: executePlans(shape, plans, buildOutput) })),
  );
}

function operationPlanArbitrary({ kinds, count }: Shape): fc.Arbitrary<OperationPlan> {
  const weighted = Object.entries(kinds).map(([kind, weight]) => ({
    weight,
    arbitrary: fc.constant(kind as OperationPlan['kind']),
  }));
  return fc.record({
    kind: fc.oneof(...weighted),
    text: fc.nat(AMBIGUOUS_VALUES.length - 1),
    from: fc.nat(5),
    moment: fc.nat(2 * count),
    before: fc.nat(4),
    after: fc.nat(4),
    isPending: fc.nat(5).map((n) => n === 0),
    change: fc.nat(15),
  });
}

/** Applies an input to one key, and returns the new value and the output. */
export function applyToKey(
  state: string | null,
  input: KvInput,
): readonly [string | null, KvOutput] {
  switch (input.kind) {
    case 'get':
      return [state, state];
    case 'put':
      return [input.value, null];
    case 'append':
      return [`${state ?? ''}${input.value}`, null];
    case 'delete':
      return [null, null];
    case 'cas':
      return state === input.from ? [input.to, true] : [state, false];
  }
}

/** Returns the oracle's reference implementation of one key. */
export function sequentialKey(
  initial: string | null,
): Sequential<string | null, KvInput, KvOutput> {
  return { initial, apply: applyToKey };
}

interface VersionedValue {
  readonly value: string | null;
  readonly version: number;
}

export function sequentialVersions(
  initial: string | null,
): Sequential<VersionedValue, KvInput, VersionedOutput> {
  return {
    initial: { value: initial, version: 0 },
    apply({ value, version }, input) {
      const [next, output] = applyToKey(value, input);
      const count = version + (isChange(input, output) ? 1 : 0);
      return [
        { value: next, version: count },
        { value: output, version: count },
      ];
    },
    accepts: (expected, actual, { kind }) =>
      expected.version === actual.version &&
      (expected.value === actual.value || (kind !== 'get' && kind !== 'cas')),
  };
}

function isChange({ kind }: KvInput, output: KvOutput): boolean {
  return kind === 'cas' ? output === true : kind !== 'get';
}

function executePlans<O>(
  shape: Shape,
  plans: readonly OperationPlan[],
  buildOutput: (executed: ExecutedOperation, plan: OperationPlan) => O,
): Operation<KvInput, O>[] {
  let state = shape.initial;
  let version = 0;
  const states = [state];
  const executed = plans
    .toSorted((a, b) => a.moment - b.moment)
    .map((draft, index) => {
      const input = buildInput(shape, draft, index, states);
      const [next, output] = applyToKey(state, input);
      if (isChange(input, output)) version++;
      state = next;
      states.push(state);
      return { draft, input, output, version };
    });
  const readResults = executed
    .filter(({ input }) => input.kind === 'get')
    .map((operation) => operation.output);
  return executed
    .map(({ draft, ...operation }, process): Operation<KvInput, O> => {
      const { input } = operation;
      const call = draft.moment - draft.before;
      if (draft.isPending) return { process, input, call, return: null };
      const output = buildOutput({ ...operation, readResults }, draft);
      return { process, input, output, call, return: draft.moment + draft.after };
    })
    .toSorted((a, b) => a.call - b.call);
}

function buildInput(
  { texts }: Shape,
  { kind, text, from }: OperationPlan,
  index: number,
  states: readonly (string | null)[],
): KvInput {
  const value = texts === 'unique' ? `${index} ` : (AMBIGUOUS_VALUES[text] ?? '');
  const expectedValue = from < 2 ? states.at(-1) : states[(from * 7 + text) % states.length];
  if (kind === 'cas') return { kind, key: 'x', from: expectedValue ?? null, to: value };
  return kind === 'get' || kind === 'delete' ? { kind, key: 'x' } : { kind, key: 'x', value };
}

function corruptOutput(
  { change, text }: OperationPlan,
  input: KvInput,
  output: KvOutput,
  readResults: readonly KvOutput[],
): KvOutput {
  if (input.kind === 'cas' && change < 2) return output !== true;
  if (input.kind !== 'get' || change > 2) return output;
  if (change < 2) return readResults[text % readResults.length] ?? null;
  return typeof output === 'string' ? output.slice(0, 2 * (text % 3)) : 'z ';
}

/**
 * Parses a history such as `put a [0,1]; get a [2,3]; cas a c ok [4,5]; cas a d no [4,5]; delete
 * [6,?]`. `-` means absent, `""` is the empty string, and a return time of `?` marks a pending
 * operation. Each operation gets its own process.
 */
export function parse(text: string): KvOperation[] {
  return text.split(';').map((entry, process): KvOperation => {
    const match = /^(\w+) ?(.*?) ?\[(\d+),(\d+|\?)\]$/.exec(entry.trim());
    if (match === null) throw new Error(`cannot read "${entry}"`);
    const [, kind = '', args = '', from = '', to = ''] = match;
    const [first = '', second = '', outcome = ''] = args.split(' ');
    const input = parseInput(kind, first, second);
    const call = Number(from);
    if (to === '?') return { process, input, call, return: null };
    const hasOutput = kind === 'get' || kind === 'cas';
    const output = !hasOutput ? null : kind === 'cas' ? outcome === 'ok' : parseValue(first);
    return { process, input, output, call, return: Number(to) };
  });
}

function parseInput(kind: string, first: string, second: string): KvInput {
  const key = 'x';
  const value = parseValue(first) ?? '';
  switch (kind) {
    case 'get':
    case 'delete':
      return { kind, key };
    case 'put':
    case 'append':
      return { kind, key, value };
    case 'cas':
      return { kind, key, from: parseValue(first), to: parseValue(second) ?? '' };
    default:
      throw new Error(`cannot read "${kind}"`);
  }
}

function parseValue(word: string): string | null {
  return word === '-' ? null : word === '""' ? '' : word;
}

/**
 * Generates a linearizable history of one key. Each interval extends less than `overlap` time units
 * on either side of the operation's linearization point.
 */
export function generateLongHistory(count: number, overlap: number, seed: number): KvOperation[] {
  let random = seed;
  const randomInt = (end: number): number => {
    random = (Math.imul(random, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((random / 2 ** 32) * end);
  };
  let state: string | null = '';
  const operations: KvOperation[] = [];
  for (let process = 0; process < count; process++) {
    const kind = (['put', 'append', 'append', 'get', 'get', 'get'] as const)[randomInt(6)] ?? 'get';
    const [next, output] = applyToKey(state, parseInput(kind, `${process}.`, ''));
    state = next;
    const input = parseInput(kind, `${process}.`, '');
    const call = process - randomInt(overlap);
    operations.push({ process, input, output, call, return: process + randomInt(overlap) });
  }
  return operations.toSorted((a, b) => a.call - b.call);
}
