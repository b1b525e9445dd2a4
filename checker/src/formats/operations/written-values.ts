/** Determines the value of a write whose invocation and response disagree. */

import { formatEdn, isList } from '../syntax/edn.ts';
import type { Edn } from '../syntax/edn.ts';
import { errorAt } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import { ednEquals, unwrapValue } from '../jepsen/infer.ts';
import type { Tally } from '../history-file.ts';
import type { RawEvent, RawOperation } from '../jepsen/pairing.ts';
import { isTransaction } from './transaction.ts';

/** Operations whose response normally repeats the argument. */
export const WRITE_OPERATIONS = ['write', 'w', 'put', 'append', 'enq', 'enqueue', 'push', 'insert'];

const ACKNOWLEDGEMENT = /^[:"]ok"?$/i;

/**
 * Fills in writes that were invoked with nil, using the value in the response, as Knossos does. If
 * any response contradicts its invocation, responses are assumed to hold other data, such as a
 * revision, and none is used. Throws `FormatError` if a write may have taken effect but its value
 * is unknown.
 */
export function resolveWriteValues(
  source: Source,
  operations: readonly RawOperation[],
  isIndependent: boolean,
  tally: Tally,
): readonly RawOperation[] {
  const valueOf = (event: RawEvent): Edn => unwrapValue(event.value, isIndependent);
  const responseValues = new Map<RawEvent, Edn>();
  let unknownWrite: RawEvent | undefined;
  let hasConflict = false;
  for (const { invocation, completion } of operations) {
    if (!WRITE_OPERATIONS.includes(invocation.f) || completion?.type === 'fail') continue;
    const argument = valueOf(invocation);
    if (completion?.type !== 'ok') {
      if (argument !== null) continue;
      // An info response may hold an error such as :timeout, so only a number counts as the value.
      if (
        completion &&
        (!isIndependent || isList(completion.value)) &&
        typeof valueOf(completion) === 'number'
      )
        responseValues.set(invocation, completion.value);
      else unknownWrite ??= invocation;
      continue;
    }
    const response = valueOf(completion);
    if (response === null || isTransaction(argument) || ednEquals(argument, response)) continue;
    if (ACKNOWLEDGEMENT.test(formatEdn(response))) continue;
    if (argument === null) responseValues.set(invocation, completion.value);
    else {
      hasConflict = true;
      tally.count("writes with a different value in the response: the invocation's value was used");
    }
  }
  if (hasConflict || responseValues.size === 0) return operations;
  if (unknownWrite !== undefined) {
    const found = `an indeterminate ${unknownWrite.f} of nil, although other writes have their value only in the response`;
    throw errorAt(source, unknownWrite.at, found, 'the value in the invocation');
  }
  return operations.map((operation) => {
    const value = responseValues.get(operation.invocation);
    if (value === undefined) return operation;
    tally.count("writes invoked with nil: the response's value was used");
    return { ...operation, invocation: { ...operation.invocation, value } };
  });
}
