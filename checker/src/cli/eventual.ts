/** Implements `check --eventual` for a parsed history, one independent key at a time. */

import { FormatError, readSources } from '../formats/index.ts';
import type { HistoryFile, ReadOptions, Source } from '../formats/index.ts';
import type { Note } from '../internal/formats.ts';
import { checkEventualCounter, checkEventualSet } from '../index.ts';
import type { EventualOptions, EventualResult, Operation } from '../index.ts';
import type { PendingOperation } from '../internal/index.ts';
import { Refusal } from './errors.ts';
import { groupByKey } from '../formats/verdict/invariants.ts';

const ASSUMPTION =
  "assumption: no read is marked :final?, so a client's last operation is a final read if it is a read that started after all adds";

/**
 * Parses a history. Only the result of a read distinguishes a set from a counter, but without one the
 * verdict is `unknown` for both, so the user need not choose.
 */
export function readEventualSources(sources: readonly Source[], options: ReadOptions): HistoryFile {
  try {
    return readSources(sources, options);
  } catch (error) {
    if (!(error instanceof FormatError && /--model, because .*setall/.test(error.expected)))
      throw error;
    const history = readSources(sources, { ...options, model: 'setall' });
    if (
      history.model !== 'setall' ||
      history.operations.some(({ input, return: end }) => input.kind === 'read' && end !== null)
    )
      throw error;
    const text = 'assumption: the model is setall, because no read shows the data type';
    return { ...history, notes: [...history.notes, { count: 1, text }] };
  }
}

/** Returns the most severe result of any key. Throws `Refusal` for an unsupported model. */
export function checkEventualFile(history: HistoryFile): EventualResult & { readonly note: Note } {
  const { finalCalls, initial } = history;
  const marked = new Set(finalCalls);
  const options = finalCalls && { isFinal: ({ call }: { call: number }) => marked.has(call) };
  const note = finalCalls
    ? { count: marked.size, text: 'operations marked :final?' }
    : { count: 1, text: ASSUMPTION };
  if (history.model === 'setall')
    return {
      ...checkKeys(history, (operations, keyOptions) =>
        checkEventualSet(operations, { ...options, ...keyOptions }),
      ),
      note,
    };
  if (history.model === 'counter')
    return {
      ...checkKeys(history, (operations, keyOptions) =>
        checkEventualCounter(operations, {
          ...options,
          ...keyOptions,
          initial: Number(initial ?? 0),
        }),
      ),
      note,
    };
  const message = `--eventual supports the setall and counter models, but the history uses ${history.model}. Choose one with --model, or omit --eventual.`;
  throw new Refusal('arguments', message, '--eventual');
}

function checkKeys<I, O>(
  history: {
    readonly operations: readonly Operation<I, O>[];
    readonly failed: readonly PendingOperation<I>[];
  },
  check: (operations: readonly Operation<I, O>[], options: EventualOptions<I>) => EventualResult,
): EventualResult {
  const failedByKey = groupByKey(history.failed);
  const results = Array.from(groupByKey(history.operations), ([key, group]) => {
    const failed = (failedByKey.get(key) ?? []).map(
      ([, operation]) => operation as PendingOperation<I>,
    );
    const result = check(
      group.map(([, operation]) => operation),
      { failed },
    );
    const sentences = result.sentences.map((text) => (key === '' ? text : `Key ${key}: ${text}`));
    return { ...result, sentences, core: result.core.map((index) => group[index]?.[0] ?? index) };
  });
  return (
    results.find(({ verdict }) => verdict === 'violation') ??
    results.find(({ verdict }) => verdict === 'unknown') ??
    results[0] ??
    check([], {})
  );
}
