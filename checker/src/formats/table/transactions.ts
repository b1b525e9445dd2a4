/** Turns a table with one row for each transaction into the events of the isolation checker. */

import type { Source } from '../format-error.ts';
import { newTally } from '../history-file.ts';
import type { Reading, Tally } from '../history-file.ts';
import type { LocatedFields } from '../jepsen/fields.ts';
import { jsonToEdn } from '../jepsen/json.ts';
import { orderEvents } from '../jepsen/order.ts';
import { parseTable } from './table.ts';

/** Returns the events in real-time order, each with the offset of its row. */
export function readTableEvents(source: Source, options: Reading, tally: Tally): LocatedFields[] {
  // A register leaves the cells of its operations as they are.
  const { operations } = parseTable(
    source,
    { ...options, model: 'register', order: 'time' },
    tally,
  );
  const events = operations.flatMap(
    ({ process, payload, outcome, call, return: end, callOffset: at }) => {
      const { f, argument, result } = payload;
      const request = argument ?? result;
      const response = outcome === 'ok' && Array.isArray(result) ? result : request;
      const isOpen = outcome === 'pending' || end === Infinity;
      return [
        { process, type: 'invoke', f, value: request, time: call, at },
        {
          process,
          type: outcome === 'pending' ? 'info' : outcome,
          f,
          value: response,
          time: isOpen ? call : end,
          at,
        },
      ];
    },
  );
  return orderEvents(source, events, { order: 'time' }, newTally()).map(
    ({ process, type, f, value, at }) => [at, { process, type, f, value: jsonToEdn(value) }],
  );
}
