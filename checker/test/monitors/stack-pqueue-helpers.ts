/**
 * Compares the stack and priority queue monitors with the brute-force oracle and the general search
 * on random histories.
 */

import {
  checkOperations,
  pqueue,
  stack,
  verifyCertificate,
  verifyWitness,
} from '../../src/index.ts';
import type { Certificate, Model, Operation, PqueueInput, StackInput } from '../../src/index.ts';
import type { CertificateStep } from '../../src/proof/certificate.ts';
import type { PqueueOutput } from '../../src/models/pqueue.ts';
import type { Scalar } from '../../src/models/scalar.ts';
import type { StackOutput } from '../../src/models/stack.ts';
import type { PqueueState } from '../../src/models/pqueue.ts';
import type { StackState } from '../../src/models/stack.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { pqueueInputs, stackInputs } from '../inputs.ts';
import type { RandomInt, InputGenerators } from '../inputs.ts';
import { isLinearizable, sequentialPqueue, sequentialStack } from '../oracle.ts';
import type { Sequential } from '../oracle.ts';
import {
  corruptHistory,
  generateHistory,
  simulateClients,
  shrinkHistory,
} from '../trust/random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import type { HasKind } from '../trust/subjects.ts';

export interface Tally {
  linearizable: number;
  violation: number;
  open: number;
  pending: number;
  /** The number of linearizations that include a pending operation. */
  pendingUsed: number;
  /** The number of certificate lines that use each rule. */
  readonly rules: Map<string, number>;
}

function newTally(): Tally {
  return {
    linearizable: 0,
    violation: 0,
    open: 0,
    pending: 0,
    pendingUsed: 0,
    rules: new Map(),
  };
}

/** The names of the container's insert, remove and peek operations. */
interface OperationKinds {
  readonly add: string;
  readonly remove: string;
  readonly peek: string | null;
}

interface Container<S, T, I extends HasKind, O> {
  readonly name: string;
  readonly model: Model<S, I, O>;
  readonly spec: Sequential<T, I, O>;
  readonly inputs: InputGenerators<T, I>;
  readonly kinds: OperationKinds;
}

interface TimedOperation {
  readonly input: { readonly kind: string; readonly value?: number };
  readonly output: number | null;
  readonly call: number;
  readonly length: number;
}

/**
 * Generates inserts and removals at random times, with each removal returning no earlier than its
 * insert is called. The container's ordering is ignored, so the values' lifetimes overlap and nest
 * in every way.
 */
export function generateOverlappingValues<I extends HasKind, O>(
  kinds: OperationKinds,
  randomInt: RandomInt,
  values: number,
): Operation<I, O>[] {
  const count = 1 + randomInt(values);
  const span = 3 + randomInt(3 * count);
  const maxDuration = 1 + randomInt(5);
  const pendingOneIn = 4 + randomInt(30);
  const timedOperations: TimedOperation[] = [];
  for (let serial = 0; serial < count; serial++) {
    const value = (serial * 37) % 101;
    const call = randomInt(span);
    if (randomInt(60) > 0) {
      timedOperations.push({
        input: { kind: kinds.add, value },
        output: null,
        call,
        length: randomInt(maxDuration),
      });
    }
    const until = call + randomInt(maxDuration);
    for (
      let removals = randomInt(10) > 0 ? 1 + Number(randomInt(80) === 0) : 0;
      removals > 0;
      removals--
    ) {
      const removeTime = Math.max(0, call + randomInt(span) - randomInt(3));
      const end = Math.max(until, removeTime + randomInt(maxDuration));
      timedOperations.push({
        input: { kind: kinds.remove },
        output: value,
        call: removeTime,
        length: end - removeTime,
      });
    }
    if (kinds.peek === null || randomInt(3) > 0) continue;
    const peekTime = randomInt(span);
    timedOperations.push({
      input: { kind: kinds.peek },
      output: value,
      call: peekTime,
      length: randomInt(maxDuration),
    });
  }
  if (randomInt(3) === 0) {
    const input = { kind: kinds.peek !== null && randomInt(2) === 0 ? kinds.peek : kinds.remove };
    timedOperations.push({
      input,
      output: null,
      call: randomInt(span),
      length: randomInt(maxDuration),
    });
  }
  return timedOperations
    .toSorted((a, b) => a.call - b.call)
    .map(({ input, output, call, length }, process) => {
      const operation = { process, input: input as unknown as I, call };
      if (randomInt(pendingOneIn) === 0) return { ...operation, return: null };
      return { ...operation, output: output as O, return: call + length };
    });
}

export const stackSubject: Container<StackState, readonly Scalar[], StackInput, StackOutput> = {
  name: 'stack',
  model: stack,
  spec: sequentialStack,
  inputs: stackInputs,
  kinds: { add: 'push', remove: 'pop', peek: null },
};

export const pqueueSubject: Container<PqueueState, readonly number[], PqueueInput, PqueueOutput> = {
  name: 'pqueue',
  model: pqueue,
  spec: sequentialPqueue,
  inputs: pqueueInputs,
  kinds: { add: 'insert', remove: 'poll', peek: 'peek' },
};

/**
 * Compares the monitor with the oracle, alternating between perturbed sequential executions and
 * randomly timed histories. Throws at the first wrong result.
 */
export function compareWithOracle<S, T, I extends HasKind, O>(
  subject: Container<S, T, I, O>,
  count: number,
  seed: number,
  length: number,
): Tally {
  const tally = newTally();
  const randomInt = seededRandom(seed);
  for (let run = 0; run < count; run++) {
    const operations =
      run % 2 === 0
        ? generateHistory(subject.spec, subject.inputs.unique, randomInt, length)
        : generateOverlappingValues<I, O>(subject.kinds, randomInt, Math.ceil(length / 2));
    const isLegal = (candidate: readonly Operation<I, O>[]): boolean =>
      isLinearizable(subject.spec, candidate);
    assertMonitorCorrect(subject, operations, tally, isLegal);
  }
  return tally;
}

/** Compares the monitor with the oracle after making 25% to 50% of the removals pending. */
export function compareWithPendingRemovals<S, T, I extends HasKind, O>(
  subject: Container<S, T, I, O>,
  count: number,
  seed: number,
): Tally {
  const tally = newTally();
  const randomInt = seededRandom(seed);
  const { kinds, spec, inputs } = subject;
  for (let run = 0; run < count; run++) {
    const generated =
      run % 2 === 0
        ? generateHistory(spec, inputs.unique, randomInt, 9)
        : generateOverlappingValues<I, O>(kinds, randomInt, 5);
    const pendingOneIn = 2 + randomInt(3);
    const operations = generated.map((operation): Operation<I, O> => {
      const { process, input, call } = operation;
      const isPending = input.kind === kinds.remove && randomInt(pendingOneIn) === 0;
      return isPending ? { process, input, call, return: null } : operation;
    });
    assertMonitorCorrect(subject, operations, tally, (candidate) =>
      isLinearizable(spec, candidate),
    );
  }
  return tally;
}

/** Compares the monitor with the general search on longer histories, both valid and corrupted. */
export function compareWithSearch<S, T, I extends HasKind, O>(
  subject: Container<S, T, I, O>,
  count: number,
  seed: number,
): Tally {
  const tally = newTally();
  const randomInt = seededRandom(seed);
  const { monitor: _, ...searchOnlyModel } = subject.model;
  const isLegal = (candidate: readonly Operation<I, O>[]): boolean =>
    checkOperations(searchOnlyModel, candidate).verdict === 'linearizable';
  for (let run = 0; run < count; run++) {
    const shape = {
      length: 12 + randomInt(19),
      clients: 2 + randomInt(4),
      unanswered: [0, 0, 8, 20][randomInt(4)] ?? 0,
    };
    const validHistory = simulateClients(subject.spec, subject.inputs.unique, randomInt, shape);
    assertMonitorCorrect(
      subject,
      randomInt(3) === 0 ? validHistory : corruptHistory(validHistory, randomInt, 10),
      tally,
      isLegal,
    );
  }
  return tally;
}

/** Throws with a shrunk counterexample if the monitor's result is wrong. */
function assertMonitorCorrect<S, T, I extends HasKind, O>(
  { name, model }: Container<S, T, I, O>,
  operations: readonly Operation<I, O>[],
  tally: Tally,
  isLegal: (operations: readonly Operation<I, O>[]) => boolean,
): void {
  const problem = findProblem(model, operations, isLegal(operations), tally);
  if (problem === undefined) return;
  const fails = (candidate: readonly Operation<I, O>[]): boolean =>
    findProblem(model, candidate, isLegal(candidate)) !== undefined;
  const shrunk = shrinkHistory(operations, fails);
  const reason = findProblem(model, shrunk, isLegal(shrunk)) ?? problem;
  throw new Error(
    `${name}: ${reason}\n${shrunk.map((operation) => JSON.stringify(operation)).join('\n')}`,
  );
}

/**
 * Returns the reason why the monitor's result is wrong, or undefined if it is correct or undecided.
 */
function findProblem<S, I extends HasKind, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  isLegal: boolean,
  tally: Tally = newTally(),
): string | undefined {
  const { monitor } = model;
  if (monitor?.check === undefined) return 'the model has no monitor';
  const { callAt, returnAt, calls, returns } = buildTimeline(model, operations);
  const result = monitor.check({ operations, callAt, returnAt, calls, returns });
  const isPending = (id: number): boolean => operations[id]?.return === null;
  if (operations.some((_, id) => isPending(id))) tally.pending++;
  switch (result.kind) {
    case 'open':
      tally.open++;
      return undefined;
    case 'linearizable': {
      tally.linearizable++;
      if (!isLegal) return 'the monitor accepted a history that is not linearizable';
      const order = Array.from(result.order);
      if (order.some(isPending)) tally.pendingUsed++;
      return verifyWitness(model, operations, order);
    }
    case 'violation': {
      tally.violation++;
      if (isLegal)
        return `the monitor reported a false violation: ${JSON.stringify(result.certificate)}`;
      for (const { by } of result.certificate.lines) {
        tally.rules.set(by, (tally.rules.get(by) ?? 0) + 1);
      }
      const claim = { operations, ids: calls };
      return verifyCertificate(claim, result.certificate, monitor.rules(claim));
    }
  }
}

/**
 * Makes violating histories linearizable by widening intervals or dropping responses. The original
 * certificates and corrupted copies of them must then be rejected. Returns the number of
 * rejections, and throws if one is accepted.
 */
export function countRejectedForgeries<S, T, I extends HasKind, O>(
  { model, spec, kinds }: Container<S, T, I, O>,
  count: number,
  seed: number,
): number {
  const randomInt = seededRandom(seed);
  let rejectedCount = 0;
  while (rejectedCount < count) {
    const operations = generateOverlappingValues<I, O>(kinds, randomInt, 4);
    const result = checkOperations(model, operations);
    if (result.verdict !== 'violation' || result.certificate === null) continue;
    for (let attempt = 0; attempt < 12; attempt++) {
      const relaxedHistory = relaxHistory(operations, randomInt);
      if (!isLinearizable(spec, relaxedHistory)) continue;
      const claim = { operations: relaxedHistory, ids: relaxedHistory.map((_, id) => id) };
      const rules = model.monitor?.rules(claim);
      if (rules === undefined) throw new Error('the model has no monitor');
      const certificate =
        attempt < 4
          ? result.certificate
          : corruptCertificate(result.certificate, randomInt, relaxedHistory.length);
      rejectedCount++;
      if (verifyCertificate(claim, certificate, rules) !== undefined) continue;
      throw new Error(
        `accepted: ${JSON.stringify(certificate)}\n${JSON.stringify(relaxedHistory)}`,
      );
    }
  }
  return rejectedCount;
}

/** Widens the intervals of a few operations or makes them pending. */
function relaxHistory<I, O>(
  operations: readonly Operation<I, O>[],
  randomInt: RandomInt,
): Operation<I, O>[] {
  const threshold = 1 + randomInt(3);
  return operations.map((operation) => {
    if (operation.return === null || randomInt(operations.length) > threshold) return operation;
    const { process, input, call } = operation;
    if (randomInt(3) === 0) return { process, input, call, return: null };
    return { ...operation, call: call - randomInt(6), return: operation.return + randomInt(6) };
  });
}

function corruptCertificate(
  { lines }: Certificate,
  randomInt: RandomInt,
  ids: number,
): Certificate {
  const position = randomInt(lines.length);
  const line = lines[position];
  if (line === undefined) return { lines };
  const id = randomInt(ids);
  const otherLine = lines[randomInt(lines.length)] ?? line;
  const changes: (() => readonly CertificateStep[])[] = [
    () => lines.toSpliced(position, 1),
    () => lines.toSpliced(position, 1, otherLine),
    () => lines.with(position, { ...line, before: id }),
    () => lines.with(position, { ...line, after: id }),
    () => lines.with(position, { ...line, before: id, after: id }),
    () => lines.with(position, { ...line, by: otherLine.by }),
    () => lines.with(position, { ...line, from: otherLine.from }),
    () => lines.with(position, { ...line, from: [] }),
    () => lines.with(position, { ...line, cites: line.cites.slice(1) }),
    () => lines.with(position, { ...line, cites: [...line.cites, id] }),
  ];
  return { lines: changes[randomInt(changes.length)]?.() ?? lines };
}
