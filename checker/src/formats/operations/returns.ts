/**
 * Decides how to read the results of updates. Such a result may be the new state, the old state, an
 * echo of the argument, or something that no model knows, such as a version.
 *
 * Unless the format or the `returns` option states the meaning, the results stay unchecked, and the
 * meaning that they resemble becomes a second reading. A resemblance alone never gives a violation.
 */

import type { Operation } from '../../index.ts';
import type { Scalar } from '../../internal/index.ts';
import type { HistoryFile, HistoryOf, ModelName, Question } from '../history-file.ts';
import { isScalar } from './payload.ts';
import type { OperationPayload } from './payload.ts';
import type { ResultMeaning, UpdateInput } from './result-model.ts';
import { guessTotals, withTotals } from './totals.ts';

/** The result of an update, as the file records it. */
export interface Reply {
  /** The index of the operation. */
  readonly id: number;
  readonly value: Scalar;
  /** Whether the result repeats an argument that the file states. */
  readonly isEcho: boolean;
}

interface ResultReading {
  readonly history: HistoryFile;
  /** The meaning that unchecked results may have. */
  readonly possibleMeaning?: ResultMeaning;
}

type Returns = ResultMeaning | 'ignored' | undefined;
type Update = Reply & { readonly input: UpdateInput };

/** The operations whose results can have several meanings. */
export const UPDATE_KINDS: Partial<Record<ModelName, readonly string[]>> = {
  register: ['write'],
  'cas-register': ['write'],
  'swap-register': ['swap'],
  kv: ['put', 'append', 'delete'],
  counter: ['add'],
  setall: ['add'],
  queue: ['enq'],
  stack: ['push'],
  pqueue: ['insert'],
};

/** Returns the result of a completed operation, if it is an update and has one. */
export function replyOf(
  model: ModelName,
  id: number,
  input: unknown,
  { argument, result, response = result }: OperationPayload,
): Reply | undefined {
  if (!isScalar(response) || !UPDATE_KINDS[model]?.includes((input as UpdateInput).kind))
    return undefined;
  return {
    id,
    value: response,
    isEcho: isScalar(argument) && String(argument) === String(response),
  };
}

/** Applies the `returns` option. Without it, adds a question if the results resemble a state. */
export function readResults(
  recorded: HistoryFile,
  replies: readonly Reply[],
  returns: Returns,
): HistoryFile {
  const { history, possibleMeaning } = interpret(recorded, replies, returns);
  if (possibleMeaning === undefined) return history;
  const question: Question = {
    subject: `whether the result of an update reports the state ${possibleMeaning === 'new' ? 'after' : 'before'} it`,
    remedy: `If so, use --returns ${possibleMeaning}. If it is something else, such as a version or the argument, use --returns ignored.`,
    affects: 'pass',
    reading: { returns: possibleMeaning },
  };
  return { ...history, questions: [...(history.questions ?? []), question] };
}

function interpret(
  history: HistoryFile,
  replies: readonly Reply[],
  returns: Returns,
): ResultReading {
  if (history.model === 'counter') return readTotals(history, replies, returns);
  if (history.model === 'swap-register') return readSwaps(history, replies, returns);
  if (returns === 'ignored' || (returns === undefined && replies.every(({ isEcho }) => isEcho)))
    return { history };
  const guesses = guessMeanings(history, replies);
  if (returns !== undefined) return { history: withResults(history, replies, guesses, returns) };
  const meanings = [...guesses.values()];
  if (meanings.length === 0) return { history };
  const isNew = meanings.includes('new') && !meanings.includes('old');
  return { history, possibleMeaning: isNew ? 'new' : 'old' };
}

/** A table's output column and Jepsen's `[amount total]` hold the new total, as lin-hist does. */
function readTotals(
  history: HistoryOf<'counter'>,
  replies: readonly Reply[],
  returns: Returns,
): ResultReading {
  const statedTotal = (id: number): number | null => {
    const operation = history.operations[id];
    return operation && operation.return !== null ? operation.output : null;
  };
  const totals = new Map(
    replies.flatMap(({ id, value }) => {
      const total = statedTotal(id) ?? value;
      return typeof total === 'number' ? [[id, total] as const] : [];
    }),
  );
  if (totals.size === 0) return { history };
  if (returns !== undefined) return { history: withTotals(history, totals, returns) };
  const isEcho = replies.every((reply) => reply.isEcho);
  if (history.format !== 'table') {
    // By Jepsen's convention, a response repeats the value of its invocation.
    const isSettled = isEcho || [...totals.keys()].every((id) => statedTotal(id) !== null);
    return isSettled ? { history } : { history, possibleMeaning: guessTotals(history, totals) };
  }
  const possibleMeaning = guessTotals(history, totals);
  if (!isEcho && possibleMeaning === 'new') return { history };
  return { history: withTotals(history, totals, 'ignored'), possibleMeaning };
}

/** A swap returns the old value, unless each one only repeats its argument. It is then a write. */
function readSwaps(
  history: HistoryOf<'swap-register'>,
  replies: readonly Reply[],
  returns: Returns,
): ResultReading {
  const swaps = history.operations.filter(
    ({ input, return: end }) => input.kind === 'swap' && end !== null,
  );
  const echoes = replies.filter(({ isEcho }) => isEcho);
  const mayBeEcho =
    history.format !== 'lin-hist' && swaps.length > 0 && echoes.length === swaps.length;
  const isUnchecked = returns === 'ignored' || (mayBeEcho && returns !== 'old');
  if (!isUnchecked) return { history };
  const asWrite = (operation: Operation<UpdateInput, unknown>): unknown =>
    operation.input.kind === 'swap'
      ? {
          ...operation,
          input: { ...operation.input, kind: 'write' },
          ...(operation.return !== null && { output: null }),
        }
      : operation;
  const operations = history.operations.map(asWrite);
  const failed = history.failed.map(asWrite);
  return {
    history: { ...history, model: 'register', operations, failed } as HistoryFile,
    ...(returns === undefined && { possibleMeaning: 'old' }),
  };
}

/** Flags report the old state whatever the other updates return, so they have the meaning `flag`. */
type Guesses = ReadonlyMap<string, ResultMeaning | 'flag'>;

const FLAGS: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['1', true],
  ['false', false],
  ['0', false],
]);

function inputsOf({ operations, failed }: HistoryFile): UpdateInput[] {
  return [...operations, ...failed].map(({ input }) => input as UpdateInput);
}

/** Returns the likely meaning for each kind of update whose results resemble a state. */
function guessMeanings(history: HistoryFile, replies: readonly Reply[]): Guesses {
  const inputs = inputsOf(history);
  const all = replies.map((reply): Update => ({
    ...reply,
    input: inputs[reply.id] as UpdateInput,
  }));
  const guesses = new Map<string, ResultMeaning | 'flag'>();
  for (const kind of UPDATE_KINDS[history.model] ?? []) {
    const updates = all.filter(({ input }) => input.kind === kind);
    if (updates.every(({ isEcho }) => isEcho)) continue;
    const guess =
      kind === 'add' || (kind === 'delete' && areFlags(updates))
        ? guessFlags(updates, all, inputs)
        : history.model === 'kv' || kind === 'write'
          ? guessValues(updates, inputs, history)
          : guessLengths(updates, inputs);
    if (guess !== undefined) guesses.set(kind, guess);
  }
  return guesses;
}

const areFlags = (updates: readonly Reply[]): boolean =>
  updates.every(({ value }) => FLAGS.has(String(value)));

const isConstant = (updates: readonly Reply[]): boolean =>
  updates.every(({ value }) => value === updates[0]?.value);

const hasDuplicates = (texts: readonly string[]): boolean => new Set(texts).size < texts.length;

/** Recognizes whether a delete found its key, or whether an add found its element new. */
function guessFlags(
  updates: readonly Update[],
  all: readonly Update[],
  inputs: readonly UpdateInput[],
): 'flag' | undefined {
  if (!areFlags(updates)) return undefined;
  // A result that other updates share is an acknowledgement. So is the zero value of an unused field.
  const isUnused = updates[0]?.input.kind === 'add' && !FLAGS.get(String(updates[0].value));
  if (isConstant(all) && (all.length > updates.length || isUnused)) return undefined;
  const added = inputs.filter(({ kind }) => kind === 'add');
  const isAlwaysNew =
    added.length > 0 &&
    updates.every(({ value }) => FLAGS.get(String(value))) &&
    !hasDuplicates(added.map(({ key, element }) => JSON.stringify([key, element])));
  // Such flags hold in every order, so the check can keep its fast path.
  return isAlwaysNew ? undefined : 'flag';
}

/** Recognizes results that are mostly values of the history, and not versions or statuses. */
function guessValues(
  updates: readonly Update[],
  inputs: readonly (UpdateInput & { readonly to?: unknown })[],
  { initial, operations }: HistoryFile,
): ResultMeaning | undefined {
  const [{ input: first, value: result }] = updates as [Update];
  const completed = operations.filter(
    ({ input, return: end }) => end !== null && input.kind === first.kind,
  );
  // One result for all updates is an acknowledgement, or the zero value of an unused field.
  const isAlways = updates.length === completed.length && result !== initial;
  if (isConstant(updates) && (isAlways || !result || result === '0')) return undefined;
  const written = new Set(
    [initial ?? '', ...inputs.map(({ value, to }) => value ?? to ?? '')].map(String),
  );
  const appended = inputs.filter(({ kind }) => kind === 'append');
  const lengths = [...new Set(appended.map(({ value }) => String(value).length))];
  const isValue = (text: string): boolean =>
    written.has(text) || lengths.some((length) => written.has(text.slice(-length)));
  const share = (matches: (update: Update) => boolean): number =>
    updates.filter(matches).length / updates.length;
  if (share(({ value }) => isValue(String(value))) <= 1 / 2) return undefined;
  const isOwn = ({ input, value, isEcho }: Update): boolean =>
    isEcho || (input.kind === 'append' && String(value).endsWith(String(input.value)));
  return share(isOwn) > 3 / 4 ? 'new' : 'old';
}

/** Recognizes the lengths of a collection. Unlike IDs and offsets, they repeat. */
function guessLengths(
  updates: readonly Update[],
  inputs: readonly UpdateInput[],
): ResultMeaning | undefined {
  const isLength = ({ value }: Update): boolean =>
    Number.isInteger(value) && Number(value) >= 0 && Number(value) <= inputs.length;
  const zeros = updates.filter(({ value }) => value === 0).length;
  const isRepeated = hasDuplicates(updates.map(({ input, value }) => `${input.key} ${value}`));
  if (!updates.every(isLength) || !isRepeated || zeros === updates.length) return undefined;
  return zeros > 0 ? 'old' : 'new';
}

/**
 * Turns the results into outputs, for the kinds of updates whose results resemble a state. If there
 * is no such kind, the option is meant for all that return more than an acknowledgement.
 */
function withResults(
  history: HistoryFile,
  replies: readonly Reply[],
  guesses: Guesses,
  meaning: ResultMeaning,
): HistoryFile {
  const { model } = history;
  const acknowledged = new Set<string>(
    replies.flatMap(({ id, value }) =>
      /^(?:true|:?ok)$/i.test(String(value)) ? (history.operations[id]?.input.kind ?? []) : [],
    ),
  );
  const others = (UPDATE_KINDS[model] ?? []).filter((kind) => !acknowledged.has(kind));
  const kinds = guesses.size > 0 ? [...guesses.keys()] : others;
  if (kinds.length === 0) return history;
  const operations = [...history.operations] as Operation<UpdateInput, unknown>[];
  for (const { id, value } of replies) {
    const operation = operations[id];
    if (operation === undefined || operation.return === null) continue;
    const { kind } = operation.input;
    if (!kinds.includes(kind)) continue;
    const isFlag =
      guesses.get(kind) === 'flag' ||
      model === 'setall' ||
      (kind === 'delete' && !guesses.has(kind));
    const flag = isFlag ? FLAGS.get(String(value)) : undefined;
    operations[id] = { ...operation, output: flag ?? (model === 'kv' ? String(value) : value) };
  }
  return { ...history, operations, checkedResults: { meaning, kinds } } as HistoryFile;
}
