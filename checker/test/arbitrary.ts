/**
 * Generates small random histories. Each operation is first applied at a point within its interval,
 * which gives a linearizable history. The generator then swaps results, shifts intervals and leaves
 * operations pending. Timestamps are small integers, so ties are frequent.
 */

import fc from 'fast-check';
import type { CasRegisterInput, KvInput, Operation, RegisterInput } from '../src/index.ts';
import { casInputs, kvInputs, registerInputs } from './inputs.ts';
import type { RandomInt, InputGenerator, InputGenerators } from './inputs.ts';
import type { Sequential } from './oracle.ts';

/** The random choices from which an input is built. They shrink toward the first option. */
const numbers = fc.array(fc.nat(5039), { minLength: 6, maxLength: 6 });

function replayChoices(choices: readonly number[]): RandomInt {
  let next = 0;
  return (end) => (choices[next++ % choices.length] ?? 0) % end;
}

function arbitraryOf<S, I>({ few }: InputGenerators<S, I>): fc.Arbitrary<I> {
  return numbers.map((choices) => few(replayChoices(choices), 0, undefined));
}

export const registerInput: fc.Arbitrary<RegisterInput> = arbitraryOf(registerInputs);
export const casInput: fc.Arbitrary<CasRegisterInput> = arbitraryOf(casInputs);
export const kvInput: fc.Arbitrary<KvInput> = arbitraryOf(kvInputs);

/** The random parameters of one generated operation. */
export interface Draft<S, I> {
  readonly input: (serial: number, state: S) => I;
  readonly effectTime: number;
  readonly before: number;
  readonly after: number;
  /** A `pending` operation takes effect but never returns. A `lost` one does neither. */
  readonly outcome: 'answered' | 'pending' | 'lost';
  /**
   * If nonzero, selects another operation of the same kind whose result replaces this operation's
   * result.
   */
  readonly exchange: number;
  /** Whether to omit the result, if the data type allows that. */
  readonly omitsOutput: boolean;
  /** The offset added to the recorded call and return times. */
  readonly shift: number;
}

/**
 * Generates histories of up to `count` operations, sorted by call time. `input` is an arbitrary or
 * a generator that can read the current state.
 */
export function history<S, I extends { readonly kind: string }, O>(
  spec: Sequential<S, I, O>,
  input: fc.Arbitrary<I> | InputGenerator<S, I>,
  count = 8,
): fc.Arbitrary<Operation<I, O>[]> {
  const draft: fc.Arbitrary<Draft<S, I>> = fc.record({
    input: deferredInput(input),
    effectTime: fc.integer({ min: 0, max: 2 * count }),
    before: fc.nat(3),
    after: fc.nat(3),
    outcome: fc.constantFrom(...OUTCOMES),
    exchange: fc.constantFrom(...EXCHANGES),
    omitsOutput: fc.nat(3).map((n) => n === 3),
    shift: fc.constantFrom(...SHIFTS),
  });
  return fc
    .array(draft, { minLength: Math.min(4, count), maxLength: count, size: 'max' })
    .map((drafts) => buildHistory(spec, drafts));
}

/**
 * The outcomes that a generated operation can have. Repeating an entry makes it more likely.
 * Shrinking prefers the first entry, a normal response.
 */
export const OUTCOMES: readonly Draft<unknown, unknown>['outcome'][] = [
  ...new Array<'answered'>(10).fill('answered'),
  'pending',
  'lost',
];
export const EXCHANGES: readonly number[] = [...new Array<number>(5).fill(0), 1, 2, 3];
export const SHIFTS: readonly number[] = [...new Array<number>(14).fill(0), -3, -2, -1, 1, 2, 3];

function deferredInput<S, I>(
  input: fc.Arbitrary<I> | InputGenerator<S, I>,
): fc.Arbitrary<Draft<S, I>['input']> {
  if (typeof input !== 'function') return input.map((value) => () => value);
  return numbers.map((choices) => (serial, state) => input(replayChoices(choices), serial, state));
}

interface AppliedOperation<S, I, O> {
  readonly draft: Draft<S, I>;
  readonly input: I;
  readonly output: O;
}

/** Builds a history by applying the drafts in the order in which they take effect. */
export function buildHistory<S, I extends { readonly kind: string }, O>(
  spec: Sequential<S, I, O>,
  drafts: readonly Draft<S, I>[],
): Operation<I, O>[] {
  let state = spec.initial;
  const appliedOperations = drafts
    .toSorted((a, b) => a.effectTime - b.effectTime)
    .map((draft, serial): AppliedOperation<S, I, O> => {
      const input = draft.input(serial, state);
      const [next, output] = spec.apply(state, input);
      if (draft.outcome !== 'lost') state = next;
      return { draft, input, output };
    });
  return appliedOperations
    .map((operation, process): Operation<I, O> => {
      const { draft, input } = operation;
      const call = draft.effectTime - draft.before + draft.shift;
      if (draft.outcome !== 'answered') return { process, input, call, return: null };
      const end = draft.effectTime + draft.after + draft.shift;
      const output = recordedOutput(operation, appliedOperations);
      const isOutputOmitted =
        draft.omitsOutput && spec.accepts?.(output, null as O, input) === true;
      return { process, input, output: isOutputOmitted ? (null as O) : output, call, return: end };
    })
    .toSorted((a, b) => a.call - b.call);
}

function recordedOutput<S, I extends { readonly kind: string }, O>(
  { draft, input, output }: AppliedOperation<S, I, O>,
  appliedOperations: readonly AppliedOperation<S, I, O>[],
): O {
  if (draft.exchange === 0) return output;
  const others = appliedOperations.filter(
    (operation) => operation.output !== output && operation.input.kind === input.kind,
  );
  const other = others[draft.exchange % others.length];
  return other === undefined ? output : other.output;
}
