/**
 * Verifies the explanations of random histories of any data type.
 *
 * By naming an anomaly, a classifier claims that the core has no legal order. Classifiers therefore
 * also receive random subsets, including legal ones, and the oracle must confirm every claim.
 * Statements about timing are parsed from the text and compared with the history.
 */

import { checkOperations, explain } from '../../src/index.ts';
import { formatOperation } from '../../src/explain/format-operation.ts';
import type { CoreView } from '../../src/explain/view.ts';
import type { Model, Operation } from '../../src/index.ts';
import type { RandomInt } from '../inputs.ts';
import { isLinearizable } from '../oracle.ts';
import { generateHistory } from '../trust/random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import type { HasKind, Subject } from '../trust/subjects.ts';

export interface Tally {
  violation: number;
  pending: number;
  /** The number of violations classified as a specific anomaly. */
  named: number;
  /** The number of random subsets for which the classifier named an anomaly. */
  claims: number;
}

export function relax<I, O>(operation: Operation<I, O>): Operation<I, O> {
  return { process: operation.process, input: operation.input, call: operation.call, return: null };
}

/** Explains `count` random histories and throws at the first incorrect explanation. */
export function verifyExplanations<S, T, I extends HasKind, O>(
  subject: Subject<S, T, I, O>,
  count: number,
  seed: number,
  anomalyCounts: Map<string, number> = new Map<string, number>(),
): Tally {
  const tally: Tally = { violation: 0, pending: 0, named: 0, claims: 0 };
  const randomInt = seededRandom(seed);
  for (let run = 0; run < count; run++) {
    const input = run % 2 === 0 ? subject.inputs.few : subject.inputs.unique;
    const operations = generateHistory(subject.spec, input, randomInt, 8);
    const problem =
      findExplanationError(subject, operations, tally, anomalyCounts) ??
      findFalseAnomaly(subject, operations, randomInt, tally);
    if (problem === undefined) continue;
    const lines = operations.map((operation, id) => `${id}: ${JSON.stringify(operation)}`);
    throw new Error(`${subject.name}: ${problem}\n${lines.join('\n')}`);
  }
  return tally;
}

function findExplanationError<S, T, I extends HasKind, O>(
  { model, spec }: Subject<S, T, I, O>,
  operations: readonly Operation<I, O>[],
  tally: Tally,
  anomalyCounts: Map<string, number>,
): string | undefined {
  const explanation = explain(model, operations);
  const { verdict } = checkOperations(model, operations);
  if (explanation.verdict !== verdict) return `${explanation.verdict}, not ${verdict}`;
  if (explanation.verdict !== 'violation') return undefined;
  const { core, minimal, anomaly, sentences } = explanation;
  tally.violation++;
  if (operations.some((operation) => operation.return === null)) tally.pending++;
  if (anomaly !== 'non-linearizable') tally.named++;
  anomalyCounts.set(anomaly, (anomalyCounts.get(anomaly) ?? 0) + 1);
  const details = `${anomaly}, ${core.join(' ')}: ${sentences.join(' ')}`;
  if (!minimal) return `not minimal: ${details}`;
  const kept = operations.map((operation, id) =>
    core.includes(id) ? operation : relax(operation),
  );
  if (isLinearizable(spec, kept)) return `the core is not a violation: ${details}`;
  for (const id of core) {
    const reduced = kept.map((operation, other) => (other === id ? relax(operation) : operation));
    if (!isLinearizable(spec, reduced)) return `${id} can be relaxed: ${details}`;
  }
  const isQuoted = (operation: Operation<I, O>): boolean =>
    [operation, relax(operation)].some((form) =>
      sentences.join().includes(formatOperation(model, form, String)),
    );
  const hidden = operations.findIndex(
    (operation, id) => isQuoted(operation) && !explanation.conflict.includes(id),
  );
  if (hidden >= 0) return `${hidden} is quoted, but not in the conflict: ${details}`;
  const problem = findSentenceError(model, operations, sentences);
  return problem === undefined ? undefined : `${problem}: ${details}`;
}

/**
 * Describes the first problem in `sentences`, such as an unknown operation or a false ordering.
 * Returns undefined if there is none.
 */
function findSentenceError<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  sentences: readonly string[],
): string | undefined {
  if (sentences.length === 0 || sentences.length > 3) return `${sentences.length} sentences`;
  const intervals = new Map(
    operations.map((operation) => [formatOperation(model, operation, String), operation] as const),
  );
  let mentioned = 0;
  for (const sentence of sentences) {
    const marked = replaceWithIndices([...intervals.keys()], sentence);
    if (/process \d+'s/.test(marked))
      return 'the explanation names an operation that is not in the history';
    mentioned += marked.split('⟦').length - 1;
    for (const [, first = '', second = ''] of marked.matchAll(BEFORE)) {
      const all = [...intervals.values()];
      const [before, after] = [all[Number(first)], all[Number(second)]];
      if ((before?.return ?? Infinity) >= (after?.call ?? -Infinity)) return `"${marked}" is false`;
    }
  }
  return mentioned === 0 ? 'the explanation names no operation' : undefined;
}

/** Matches an ordering claim after operations have been replaced by their indices. */
const BEFORE = /⟦(\d+)⟧ had returned before ⟦(\d+)⟧ was called/g;

function replaceWithIndices(texts: readonly string[], sentence: string): string {
  return texts.reduce((marked, text, index) => marked.replaceAll(text, `⟦${index}⟧`), sentence);
}

/**
 * Passes a random subset to the classifier, and returns an error message if it names an anomaly in
 * a legal subset.
 */
function findFalseAnomaly<S, T, I extends HasKind, O>(
  { model, spec }: Subject<S, T, I, O>,
  operations: readonly Operation<I, O>[],
  randomInt: RandomInt,
  tally: Tally,
): string | undefined {
  const key = model.partition?.((operations[0] as Operation<I, O>).input);
  const partition = operations.filter(({ input }) => model.partition?.(input) === key);
  const relaxed = partition.map((operation) => (randomInt(4) === 0 ? relax(operation) : operation));
  const classification = model.classify?.(viewOf(model, relaxed, partition));
  if (classification === undefined) return undefined;
  tally.claims++;
  if (!isLinearizable(spec, relaxed)) return undefined;
  const kept = relaxed.map((operation, id) => `${id} ${JSON.stringify(operation)}`).join('\n');
  return `a false claim: ${classification.anomaly}: ${classification.sentences.join(' ')}\n${kept}\n`;
}

function viewOf<S, I, O>(
  model: Model<S, I, O>,
  relaxed: readonly Operation<I, O>[],
  recorded: readonly Operation<I, O>[],
): CoreView<I, O> {
  return {
    initial: model.init(),
    core: relaxed.flatMap((operation, id) =>
      operation.return === null ? [] : [{ ...operation, id }],
    ),
    others: relaxed.flatMap((operation) =>
      operation.return === null && model.isReadOnly?.(operation.input) !== true ? [operation] : [],
    ),
    recorded,
    failed: [],
    tell: (operation) =>
      `process ${operation.process} [${operation.call}, ${String(operation.return)}]`,
    goOn: () => true,
  };
}
