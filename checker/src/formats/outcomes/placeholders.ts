/** Applies the `outcomes` option and the notation of optional values to the results of any format. */

import type { Operation } from '../../index.ts';
import type { Scalar } from '../../internal/index.ts';
import { newTally, quoteForShell } from '../history-file.ts';
import type { HistoryFile, ModelName, Question, ReadOptions } from '../history-file.ts';
import { WRITE_OPERATIONS } from '../operations/written-values.ts';
import { newOutcomeLookup } from './option.ts';
import type { OutcomeLookup } from './option.ts';
import { missingResult } from './outcomes.ts';
import { NULL_WORD } from './spellings.ts';

type Input = { kind: string; key?: string; value?: Scalar | null; to?: Scalar | null };
type Operations = readonly Operation<Input, Scalar | null>[];

/** The models whose reads return null or something that was written. */
const MODELS: readonly ModelName[] = [
  'register',
  'cas-register',
  'swap-register',
  'kv',
  'queue',
  'stack',
  'pqueue',
];

/** The two excluded formats define how a missing value is written. */
const hasPlaceholders = ({ format, model }: HistoryFile): boolean =>
  format !== 'linlab' && format !== 'etcd-report' && MODELS.includes(model);

/** An optional value, as Java, Scala, Rust and Swift print it. */
const OPTIONAL = /^(?:Optional(?:Int|Long)?|Some)[[(]"?(.*?)"?[\])]$/s;

const textOf = (value: Scalar): string => String(value).replace(/^:|^"(.*)"$/s, '$1');

/** Returns a test of whether the operations or the initial state may have produced a value. */
function newWrittenTest(history: HistoryFile): (value: Scalar) => boolean {
  const inputs = [...history.operations, ...history.failed].map(({ input }) => input as Input);
  const written = new Set<unknown>(inputs.map(({ value, to }) => value ?? to)).add(history.initial);
  const appended = new Set(
    inputs.flatMap(({ kind, value }) => (kind === 'append' && value ? String(value) : [])),
  );
  const lengths = [...new Set(Array.from(appended, ({ length }) => length))];
  return (value) =>
    written.has(value) || lengths.some((length) => appended.has(String(value).slice(-length)));
}

const NO_OBSERVATION = ['cas', 'delete', ...WRITE_OPERATIONS];

/** Returns the value that an operation observed, or null if it observed none. */
const resultOf = (operation: Operations[number]): Scalar | null =>
  operation.return === null || NO_OBSERVATION.includes(operation.input.kind)
    ? null
    : operation.output;

/** Replaces the results that nothing wrote and that have an entry in the `outcomes` option. */
function applyEntries(history: HistoryFile, lookup: OutcomeLookup): HistoryFile {
  const isWritten = newWrittenTest(history);
  const tally = newTally();
  const operations = (history.operations as Operations).map((operation) => {
    const { process, input, call } = operation;
    const result = resultOf(operation);
    if (result === null || isWritten(result)) return operation;
    const outcome = lookup(input.kind, textOf(result)) ?? 'ok';
    if (outcome === 'ok') return operation;
    tally.count(`results that nothing wrote, read as ${outcome} because of --outcomes`);
    return outcome === 'missing'
      ? { ...operation, output: missingResult(history.model, history.initial) }
      : { process, input, call, return: null };
  });
  return { ...history, operations, notes: [...history.notes, ...tally.notes()] } as HistoryFile;
}

/** Unwraps results such as `Optional[a]`, if every result of the file has that notation. */
function unwrapOptionals(history: HistoryFile, lookup: OutcomeLookup): HistoryFile {
  const recorded = history.operations as Operations;
  const isOptional = (operation: Operations[number]): boolean => {
    const text = String(resultOf(operation));
    return OPTIONAL.test(text) && lookup(operation.input.kind, text) === undefined;
  };
  const isNotation =
    recorded.every((each) => isOptional(each) || NULL_WORD.test(String(resultOf(each)))) &&
    recorded.some(isOptional);
  if (!isNotation) return history;
  const isWritten = newWrittenTest(history);
  if (recorded.map(resultOf).some((result) => result !== null && isWritten(result))) return history;
  const operations = recorded.map((operation) => {
    const result = resultOf(operation);
    if (result === null) return operation;
    const inner = OPTIONAL.exec(String(result))?.[1];
    if (inner === undefined)
      return { ...operation, output: missingResult(history.model, history.initial) };
    return { ...operation, output: [inner, Number(inner || NaN)].find(isWritten) ?? result };
  });
  const note = {
    text: 'assumption: every result is an optional value, and stands for its contents',
    count: 1,
  };
  return { ...history, operations, notes: [...history.notes, note] } as HistoryFile;
}

export function resolvePlaceholders(history: HistoryFile, { outcomes }: ReadOptions): HistoryFile {
  if (!hasPlaceholders(history)) return history;
  const lookup = newOutcomeLookup(outcomes);
  return unwrapOptionals(outcomes ? applyEntries(history, lookup) : history, lookup);
}

/** Returns a result that nothing wrote, as the `outcomes` option would name it. */
export function findUnwritten(history: HistoryFile): string | undefined {
  if (!hasPlaceholders(history)) return undefined;
  const isWritten = newWrittenTest(history);
  for (const operation of history.operations as Operations) {
    const result = resultOf(operation);
    if (result !== null && !isWritten(result)) return textOf(result);
  }
  return undefined;
}

/** Asks whether `initial` is the initial value, if the history fails with `otherwise`. */
export function initialQuestion(initial: Scalar | null, otherwise: '' | null): Question {
  const flag = (value: Scalar | null): string =>
    `--initial ${quoteForShell(JSON.stringify(value))}`;
  return {
    subject: `whether the result ${JSON.stringify(initial)} is the initial value`,
    remedy: `Use ${flag(initial)} if it is, and ${flag(otherwise)} otherwise.`,
    affects: 'violation',
    reading: { initial },
  };
}

/** Asks about the result of `zeroResult`, unless the format defines the initial value of a register. */
export function initialQuestions(history: HistoryFile): Question[] {
  const isOpen = ['lin-hist', 'table', 'jepsen-json'].includes(history.format);
  const zero = isOpen ? zeroResult(history) : undefined;
  return zero === undefined ? [] : [initialQuestion(zero, null)];
}

/**
 * Returns the zero value that reads return, if they never return null. The file then does not show
 * its initial value, and may come from a language whose variables start at zero.
 */
export function zeroResult(history: HistoryFile): Scalar | undefined {
  const { model, initial, operations } = history;
  if (initial !== undefined) return undefined;
  if (!hasPlaceholders(history) || !(model === 'kv' || model.endsWith('register')))
    return undefined;
  const zeros = [model === 'kv' ? '0' : 0, ''];
  const seen = new Set<Scalar>();
  for (const each of operations as Operations) {
    if (each.return === null || !['read', 'get', 'swap'].includes(each.input.kind)) continue;
    if (each.output === null) return undefined;
    if (zeros.includes(each.output as string)) seen.add(each.output);
  }
  return zeros.find((zero) => seen.has(zero));
}
