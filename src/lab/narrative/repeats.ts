// Finds the operations that only repeat the one before them, such as the retries of a stalled client.

import type { RunRecord } from '../run/record.ts';
import { processStride, FIRST_PROBE_PROCESS } from '../scenario/size.ts';
import type { RunOperation } from './events.ts';
import { clientName } from './names.ts';

/** Shorter series are easier to read in full. */
const SERIES_MIN = 4;

/**
 * Returns each long series of one client's operations with the same call and outcome. The unsuccessful
 * attempts of a write may differ in their values. An operation in `kept` is part of no series.
 */
export function findRepeats(
  record: RunRecord,
  operations: readonly RunOperation[],
  kept: ReadonlySet<RunOperation>,
): RunOperation[][] {
  const stride = processStride(record.scenario.clients);
  const all: RunOperation[][] = [];
  const latest = new Map<
    string,
    { readonly text: string | null; readonly series: RunOperation[] }
  >();
  for (const operation of operations) {
    const { process, input, outcome, completeIndex } = operation;
    const client = clientName(record, process < FIRST_PROBE_PROCESS ? process % stride : process);
    const { output, note } = record.history[completeIndex ?? -1] ?? {};
    const text = kept.has(operation)
      ? null
      : JSON.stringify(outcome === 'ok' ? [input, output] : [input.kind, input.key, outcome, note]);
    const before = latest.get(client);
    if (text === null || before?.text !== text) latest.set(client, { text, series: [operation] });
    else if (before.series.push(operation) === SERIES_MIN) all.push(before.series);
  }
  return all;
}
