// Checks the final values of replicated registers, keys, counters and documents.

import { isDeepStrictEqual } from 'node:util';
import { checkEventualCounter } from 'linlab/porcupine';
import { formatOperationCall } from '../definition.ts';
import type { Call, Check } from './run-view.ts';
import { firstProblem, isAcknowledged, precedes, problem, show } from './run-view.ts';

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

/** Returns the path of the first difference between two JSON values, and the values at that path. */
function findDifference(left: unknown, right: unknown, path = ''): [string, unknown, unknown] {
  if (!isObject(left) || !isObject(right)) return [path, left, right];
  const key = Object.keys({ ...left, ...right }).find(
    (name) => !isDeepStrictEqual(left[name], right[name]),
  );
  if (key === undefined) return [path, left, right];
  return findDifference(
    left[key],
    right[key],
    path + (Array.isArray(left) ? `[${key}]` : `.${key}`),
  );
}

export const divergedValues: Check = ({ finalReads }) =>
  firstProblem(finalReads, ([first, ...rest]) => {
    const other = rest.find(({ output }) => !isDeepStrictEqual(output, first?.output));
    if (first === undefined || other === undefined) return null;
    const [path, left, right] = findDifference(first.output, other.output);
    const sentence = `The replicas diverged: ${formatOperationCall(first.input)}${path} is ${show(left)} at ${first.node}, but ${show(right)} at ${other.node}.`;
    return problem('diverged', sentence, [first, other]);
  });

const valueOf = ({ input }: Call): unknown =>
  (input.kind === 'cas' ? input.to : input.value) ?? null;

/**
 * Any write may win a conflict between nodes. A value must not survive a later write that the same
 * node acknowledged, and the initial value must not survive any acknowledged write.
 */
export const lostOverwrite =
  (initial: unknown): Check =>
  ({ writes: allWrites, finalReads }) =>
    firstProblem(finalReads.flat(), (read) => {
      const writes = allWrites.filter(
        ({ input, output }) =>
          input.key === read.input.key && !(input.kind === 'cas' && output === false),
      );
      const applied = writes.filter((write) => isAcknowledged(write) && write.output !== false);
      const sources = writes.filter((write) => isDeepStrictEqual(valueOf(write), read.output));
      const successors = sources.map((source) =>
        applied.findLast((write) => write.node === source.node && precedes(source, write)),
      );
      if (read.output === initial) successors.push(applied.at(-1));
      if (successors.includes(undefined)) return null;
      const [lost] = successors;
      const result = `${formatOperationCall(read.input)} returns ${show(read.output)}`;
      if (lost === undefined)
        return problem('invented-value', `At ${read.node}, ${result}, which was never written.`, [
          read,
        ]);
      const sentence = `The update ${formatOperationCall(lost.input)} was lost: ${lost.node} acknowledged it, but ${result}, which is older.`;
      return problem('lost', sentence, [...sources.slice(0, 1), lost, read]);
    });

/** Throws a RangeError if the amounts are unsuitable. */
export const wrongSum =
  (initial: number): Check =>
  ({ writes, finalReads }) => {
    const [read] = finalReads.flat();
    if (read === undefined) return null;
    // The reply to an addition need not be a total.
    const adds = writes.map((write) => ({ ...write, output: null }));
    const operations = [...adds, read] as unknown as Parameters<typeof checkEventualCounter>[0];
    const { verdict, cause, sentences } = checkEventualCounter(operations, { initial });
    if (cause === 'amounts') throw new RangeError(sentences.join(' '));
    if (verdict !== 'violation') return null;
    const sumOf = (calls: readonly Call[]): number =>
      calls.reduce((sum, { input }) => sum + Number(input.amount), initial);
    const value = Number(read.output);
    const expected = sumOf(writes.filter(isAcknowledged));
    const facts = `the counter is ${show(read.output)}, but the acknowledged additions give ${String(expected)}.`;
    const onlyGrows = writes.every(({ input }) => Number(input.amount) >= 0);
    if (!onlyGrows || (value >= expected && value <= sumOf(writes)))
      return problem('wrong-sum', `An addition was lost or duplicated: ${facts}`, [
        ...writes,
        read,
      ]);
    const anomaly = value < expected ? 'lost' : 'duplicated';
    return problem(anomaly, `An addition was ${anomaly}: ${facts}`, [...writes, read]);
  };
