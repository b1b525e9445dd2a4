/** Interprets results that no operation wrote, and that may stand for a missing value or an error. */

import type { Operation, Scalar } from '../index.ts';
import type { HistoryFile, ModelName, ReadOptions } from './history-file.ts';
import { newOutcomeLookup } from './outcome-option.ts';
import type { Outcome, OutcomeLookup } from './outcome-option.ts';
import { missingResult } from './outcomes.ts';
import { meaningOf } from './spellings.ts';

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

/** A cheap test that spares most histories a search for their written values. */
const MAY_BE_KNOWN = /no|nil|miss|absent|empty|err|time|fail/i;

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

/** Applies `interpret` to the unwritten results that `isCandidate` selects, and counts their texts. */
function replaceResults(
  history: HistoryFile,
  isCandidate: (result: Scalar) => boolean,
  interpret: (text: string, input: Input) => Outcome | undefined,
): { history: HistoryFile; texts: Map<string, number> } {
  const texts = new Map<string, number>();
  if (!hasPlaceholders(history)) return { history, texts };
  let isWritten: ((value: Scalar) => boolean) | undefined;
  const operations = (history.operations as Operations).map((operation) => {
    if (operation.return === null) return operation;
    const { process, input, call, output } = operation;
    if (output === null || input.kind === 'cas' || !isCandidate(output)) return operation;
    if ((isWritten ??= newWrittenTest(history))(output)) return operation;
    const text = textOf(output);
    const outcome = interpret(text, input) ?? 'ok';
    if (outcome === 'ok') return operation;
    texts.set(text, (texts.get(text) ?? 0) + 1);
    return outcome === 'missing'
      ? { ...operation, output: missingResult(history.model, history.initial) }
      : { process, input, call, return: null };
  });
  return {
    history: texts.size === 0 ? history : ({ ...history, operations } as HistoryFile),
    texts,
  };
}

/** Replaces a result such as `Optional[a]` with `a`, if only the latter was written. */
function unwrapOptionals(history: HistoryFile, lookup: OutcomeLookup): HistoryFile {
  if (!hasPlaceholders(history)) return history;
  let isWritten: ((value: Scalar) => boolean) | undefined;
  const operations = (history.operations as Operations).map((operation) => {
    if (operation.return === null || typeof operation.output !== 'string') return operation;
    const { input, output } = operation;
    const inner = OPTIONAL.exec(output)?.[1];
    if (!inner || lookup(input.kind, output)) return operation;
    isWritten ??= newWrittenTest(history);
    return { ...operation, output: [output, inner, Number(inner)].find(isWritten) ?? output };
  });
  return isWritten ? ({ ...history, operations } as HistoryFile) : history;
}

/** Replaces the placeholders whose meaning is known, or stated in the options. */
export function resolvePlaceholders(recorded: HistoryFile, { outcomes }: ReadOptions): HistoryFile {
  const lookup = newOutcomeLookup(outcomes);
  const { history, texts } = replaceResults(
    unwrapOptionals(recorded, lookup),
    (result) =>
      outcomes !== undefined ||
      (typeof result === 'string' && result.length < 100 && MAY_BE_KNOWN.test(result)),
    (text, { kind, key }) => {
      const [stated, meaning] = [lookup(kind, text), meaningOf(text, key)];
      if (stated !== undefined || !MAY_BE_KNOWN.test(text)) return stated;
      if (meaning === 'missing' || meaning === 'empty') return 'missing';
      // A text such as "undefined" stays ambiguous, because it may be corrupt data.
      return meaning === 'unknown' || meaning === 'error' || meaning === 'fail'
        ? 'unknown'
        : undefined;
    },
  );
  const notes = [...texts].slice(0, 10).map(([text, count]) => ({
    text: `results of ${JSON.stringify(text.slice(0, 100))}, read as an outcome because nothing wrote that value`,
    count,
  }));
  return notes.length === 0 ? history : { ...history, notes: [...history.notes, ...notes] };
}

/** Returns a text that `v1` shares with `v23`, and `a` with `b`. */
const shapeOf = (text: string): string => text.replace(/\d+/g, '0').replace(/^[a-z]$/, 'a');

/** Returns the history in which the results that do not resemble written data are placeholders too. */
export function assumePlaceholders(
  history: HistoryFile,
  { outcomes }: ReadOptions,
): ReturnType<typeof replaceResults> {
  const lookup = newOutcomeLookup(outcomes);
  // A register that starts at 0 is a matter for the `initial` option.
  const numbers = history.model.endsWith('register') ? ['-1'] : ['-1', '0', '404'];
  let shapes: ReadonlySet<string> | undefined;
  return replaceResults(
    history,
    (result) => typeof result !== 'number' || result <= 0,
    (text, { kind, key }) => {
      if (lookup(kind, text) !== undefined) return undefined;
      if (!/\p{L}/u.test(text) && /\d/.test(text))
        return numbers.includes(text) ? 'missing' : undefined;
      shapes ??= new Set(
        (history.operations as Operations).flatMap(({ input: { to, value = to } }) =>
          value ? shapeOf(textOf(value)) : [],
        ),
      );
      // A single letter is no word, so it is data even if nothing was written.
      if (shapeOf(text) === 'a' || shapes.has(shapeOf(text))) return undefined;
      // Any other word may be an error, or data in a wrapper.
      return /\p{L}/u.test(text) && meaningOf(text, key) !== 'none' ? 'unknown' : 'missing';
    },
  );
}

/** Whether reads return 0 and never null, as in a language whose registers start at a zero value. */
export function mayStartAtZero(history: HistoryFile): boolean {
  const { format, model, initial, operations } = history;
  if (format !== 'lin-hist' && format !== 'jepsen-json') return false;
  if (initial !== undefined || !hasPlaceholders(history) || !model.endsWith('register'))
    return false;
  const results = (operations as Operations).flatMap((operation) =>
    operation.return === null || operation.input.kind === 'write' ? [] : [operation.output],
  );
  return results.includes(0) && !results.includes(null);
}
