/** Applies the rule for outcomes to paired Jepsen events. */

import { formatEdn, isList, nameOf } from '../syntax/edn.ts';
import type { Edn } from '../syntax/edn.ts';
import type { ReadOptions } from '../history-file.ts';
import { READ_OPERATIONS, TAKE_OPERATIONS, unwrapValue } from './infer.ts';
import type { OutcomeReader } from '../outcomes/outcomes.ts';
import type { RawEvent, RawOperation } from './pairing.ts';
import { toReports } from '../outcomes/reports.ts';
import type { Report } from '../outcomes/spellings.ts';
import { isTransaction } from '../operations/transaction.ts';

/** The error codes and names of Maelstrom and Jepsen. The text that follows one is arbitrary. */
const KNOWN_ERRORS = new Map<Edn | undefined, string>([
  [20, 'key-does-not-exist'],
  ['key-does-not-exist', 'key-does-not-exist'],
  [22, 'precondition-failed'],
  ['precondition-failed', 'precondition-failed'],
  ['empty', 'empty'],
  ['exhausted', 'empty'],
  ['queue-empty', 'empty'],
  ['did-not-succeed', 'precondition-failed'],
  [0, 'timeout'],
  [11, 'temporarily-unavailable'],
  [13, 'crash'],
  [14, 'abort'],
  [30, 'abort'],
  ['txn-conflict', 'abort'],
]);

const TYPES = { ok: 'ok', missing: 'ok', refused: 'ok', fail: 'fail', unknown: 'info' } as const;

function conventionalError(error: Edn): string | undefined {
  const head = isList(error) ? error[0] : error;
  return KNOWN_ERRORS.get(nameOf(head) ?? head);
}

function reportsOf({ type, error, reports = [] }: RawEvent, isObserved: boolean): Report[] {
  // A bare number may be the code of any harness, unless the user asks to observe failures.
  const isConventional = type !== 'ok' && (typeof error !== 'number' || isObserved);
  const known = isConventional ? conventionalError(error) : undefined;
  return [...toReports('error', known ?? error), ...reports];
}

/** Gives each completion the type that its error and flags imply, and marks negative answers. */
export function resolveOutcomes(
  operations: readonly RawOperation[],
  isIndependent: boolean,
  reader: OutcomeReader,
  { failures }: ReadOptions,
  isJepsenFormat: boolean,
): readonly RawOperation[] {
  let written: ReadonlySet<string | undefined> | undefined;
  /** A failed read may hold its reason in place of a value, but a written value is data. */
  const detailOf = (result: Edn): string | undefined => {
    const name = nameOf(result);
    if (name === undefined) return undefined;
    written ??= new Set(
      operations
        .flatMap(({ invocation }) => unwrapValue(invocation.value, isIndependent))
        .map(nameOf),
    );
    return written.has(name) ? undefined : name;
  };
  return operations.map((operation) => {
    const { invocation, completion } = operation;
    if (completion === null) return operation;
    const { f, type, error, reports, at } = completion;
    if (type === 'ok' && error === null && reports === undefined) return operation;
    const isQuery = READ_OPERATIONS.includes(f) || TAKE_OPERATIONS.includes(f);
    const result = isQuery ? unwrapValue(completion.value, isIndependent) : null;
    const key =
      (isIndependent && isList(invocation.value) ? invocation.value[0] : invocation.key) ?? '';
    const outcome = reader.read({
      f: isTransaction(unwrapValue(invocation.value, isIndependent)) ? 'txn' : f,
      key: nameOf(key) ?? formatEdn(key),
      type,
      isJepsen:
        isJepsenFormat ||
        (type !== 'ok' &&
          typeof error !== 'number' &&
          conventionalError(error ?? result) !== undefined),
      reports: reportsOf(completion, failures === 'observed'),
      detail: type === 'ok' ? undefined : detailOf(result),
      hasValue: type === 'ok' && Boolean(result),
      at,
    });
    if (outcome === 'missing' || outcome === 'refused') {
      const value = isIndependent ? [key, null] : null;
      return { ...operation, completion: { ...completion, type: 'ok', value, isNegative: true } };
    }
    return TYPES[outcome] === type
      ? operation
      : { ...operation, completion: { ...completion, type: TYPES[outcome] } };
  });
}
