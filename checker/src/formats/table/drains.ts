/** Expands the drains of a table by the rule for Jepsen histories. */

import type { ParsedOperation } from '../operations/build.ts';
import { expandDrains } from '../jepsen/drain.ts';
import type { PlainValue } from '../syntax/edn.ts';
import type { Source } from '../format-error.ts';
import type { Tally } from '../history-file.ts';
import { jsonToEdn } from '../jepsen/json.ts';
import type { OutcomeReader } from '../outcomes/outcomes.ts';
import type { RawEvent, RawOperation } from '../jepsen/pairing.ts';

export function expandDrainRows(
  source: Source,
  rows: readonly ParsedOperation[],
  outcomes: OutcomeReader,
  tally: Tally,
): ParsedOperation[] {
  const rowAt = new Map(rows.map((row) => [row.callOffset, row]));
  const operations = rows.map((row): RawOperation => {
    const { process, payload, outcome, objectKey, callOffset: at } = row;
    const event = (type: RawEvent['type'], cell: PlainValue): RawEvent => {
      const value = [objectKey, jsonToEdn(cell)];
      return { process, type, f: payload.f, key: undefined, value, error: null, at };
    };
    const completion = outcome === 'pending' ? null : event(outcome, payload.result);
    return {
      invocation: event('invoke', payload.argument),
      completion,
      call: row.call,
      return: row.return,
    };
  });
  const isAlone = (drain: RawOperation): boolean =>
    operations.every(
      (other) =>
        other === drain ||
        other.call > drain.return ||
        (other.completion ? other.return : other.call) < drain.call,
    );
  const expanded = new Map<ParsedOperation, number>();
  return expandDrains(source, operations, true, outcomes, tally, isAlone).map(
    ({ invocation, completion, ...times }) => {
      const row = rowAt.get(invocation.at) as ParsedOperation;
      if (row.payload.f !== 'drain') return row;
      const index = expanded.get(row) ?? 0;
      expanded.set(row, index + 1);
      const { result: elements } = row.payload;
      const result = Array.isArray(elements) ? ((elements as PlainValue[])[index] ?? null) : null;
      const hasResult = completion?.type === 'ok';
      return {
        ...row,
        ...times,
        outcome: completion === null ? 'pending' : row.outcome,
        payload: { ...row.payload, f: 'dequeue', argument: null, result, hasResult },
      };
    },
  );
}
