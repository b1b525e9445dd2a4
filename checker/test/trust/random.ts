/**
 * Generates random histories from a seeded PRNG, which is much faster than fast-check for large
 * samples. Use `shrinkHistory` to reduce a failing history.
 */

import type { CompletedOperation } from '../../src/history.ts';
import type { Operation } from '../../src/index.ts';
import { EXCHANGES, OUTCOMES, buildHistory, SHIFTS } from '../arbitrary.ts';
import type { Draft } from '../arbitrary.ts';
import type { RandomInt, InputGenerator } from '../inputs.ts';
import type { Sequential } from '../oracle.ts';
import type { HasKind } from './subjects.ts';

/**
 * Generates a history of 4 to `count` operations, sorted by call time. It may contain a violation.
 */
export function generateHistory<S, I extends HasKind, O>(
  spec: Sequential<S, I, O>,
  input: InputGenerator<S, I>,
  randomInt: RandomInt,
  count = 8,
): Operation<I, O>[] {
  const length = Math.min(count, 4 + randomInt(count - 3));
  const span = 1 + length + randomInt(2 * length);
  const isUncorrupted = randomInt(5) === 0;
  const maxDistance = 1 + randomInt(4);
  const drafts = Array.from({ length }, (): Draft<S, I> => ({
    input: (serial, state) => input(randomInt, serial, state),
    effectTime: randomInt(span),
    before: randomInt(maxDistance),
    after: randomInt(maxDistance),
    outcome: pickOne(randomInt, OUTCOMES),
    exchange: isUncorrupted ? 0 : pickOne(randomInt, EXCHANGES),
    omitsOutput: randomInt(4) === 0,
    shift: isUncorrupted ? 0 : pickOne(randomInt, SHIFTS),
  }));
  return buildHistory(spec, drafts);
}

function pickOne<T>(randomInt: RandomInt, choices: readonly T[]): T {
  return choices[randomInt(choices.length)] as T;
}

export interface RunShape {
  readonly length: number;
  readonly clients: number;
  /** About one in this many operations never gets a response. 0 disables lost responses. */
  readonly unanswered: number;
}

interface Client<I, O> {
  process: number;
  phase: 'idle' | 'called' | 'done';
  call: number;
  /** The input and output of the current operation, once it has taken effect. */
  result: { readonly input: I; readonly output: O } | undefined;
}

/**
 * Generates a linearizable history by randomly interleaving the calls, effects and returns of
 * several clients. Timestamps may repeat. A client that times out continues with a new process ID.
 */
export function simulateClients<S, I extends HasKind, O>(
  spec: Sequential<S, I, O>,
  input: InputGenerator<S, I>,
  randomInt: RandomInt,
  { length, clients: count, unanswered }: RunShape,
): Operation<I, O>[] {
  const operations: Operation<I, O>[] = [];
  let state = spec.initial;
  let serial = 0;
  let time = 0;
  let processes = count;
  const apply = (): { readonly input: I; readonly output: O } => {
    const request = input(randomInt, serial++, state);
    const [next, output] = spec.apply(state, request);
    state = next;
    return { input: request, output };
  };
  const clients = Array.from({ length: count }, (_, process): Client<I, O> => ({
    process,
    phase: 'idle',
    call: 0,
    result: undefined,
  }));
  while (operations.length < length) {
    const client = pickOne(randomInt, clients);
    const { process, call, result } = client;
    if (client.phase === 'idle') {
      client.call = ++time;
      client.phase = 'called';
    } else if (unanswered > 0 && randomInt(2 * unanswered) === 0) {
      const pendingInput = result?.input ?? input(randomInt, serial++, state);
      operations.push({ process, input: pendingInput, call, return: null });
      client.process = processes++;
      client.phase = 'idle';
      client.result = undefined;
    } else if (result === undefined) {
      client.result = apply();
      client.phase = 'done';
    } else {
      time += randomInt(2);
      operations.push({ process, ...result, call, return: time });
      client.phase = 'idle';
      client.result = undefined;
    }
  }
  // Keep unfinished operations as pending, because other clients may have observed their effects.
  for (const { process, call, result } of clients) {
    if (result !== undefined) operations.push({ process, input: result.input, call, return: null });
  }
  return operations.toSorted((a, b) => a.call - b.call);
}

/**
 * Makes up to six changes. Each swaps two results or collapses an interval to one of its endpoints.
 */
export function corruptHistory<I extends HasKind, O>(
  operations: readonly Operation<I, O>[],
  randomInt: RandomInt,
  maxDistance: number,
): readonly Operation<I, O>[] {
  let result = operations;
  for (let remaining = 1 + randomInt(6); remaining > 0; remaining--)
    result = corruptOnce(result, randomInt, maxDistance);
  return result;
}

function corruptOnce<I extends HasKind, O>(
  operations: readonly Operation<I, O>[],
  randomInt: RandomInt,
  maxDistance: number,
): readonly Operation<I, O>[] {
  const id = randomInt(operations.length);
  const operation = operations[id];
  if (operation === undefined || operation.return === null) return operations;
  if (randomInt(3) === 0) {
    const end = randomInt(2) === 0 ? operation.call : operation.return;
    return operations.with(id, { ...operation, call: end, return: end });
  }
  const partners = operations.slice(id + 1, id + 1 + maxDistance).filter((candidate) => {
    return candidate.return !== null && candidate.input.kind === operation.input.kind;
  });
  const partner = partners[randomInt(Math.max(1, partners.length))];
  if (partner === undefined || partner.return === null) return operations;
  return operations
    .with(id, { ...operation, output: partner.output })
    .with(operations.indexOf(partner), { ...partner, output: operation.output });
}

/** Generates a sequential history in which every result is correct. */
export function generateSequentialHistory<S, I, O>(
  spec: Sequential<S, I, O>,
  input: InputGenerator<S, I>,
  randomInt: RandomInt,
  length: number,
): CompletedOperation<I, O>[] {
  let state = spec.initial;
  return Array.from({ length }, (_, serial) => {
    const request = input(randomInt, serial, state);
    const [next, output] = spec.apply(state, request);
    state = next;
    return { process: 0, input: request, output, call: 2 * serial, return: 2 * serial + 1 };
  });
}

/** Removes operations one at a time for as long as the remaining history still fails. */
export function shrinkHistory<I, O>(
  operations: readonly Operation<I, O>[],
  fails: (operations: readonly Operation<I, O>[]) => boolean,
): readonly Operation<I, O>[] {
  for (let id = operations.length - 1; id >= 0; id--) {
    const candidate = operations.toSpliced(id, 1);
    if (fails(candidate)) return shrinkHistory(candidate, fails);
  }
  return operations;
}
