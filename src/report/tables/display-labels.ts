// Translates exported tables for display. The column and metric names in CSV and JSON exports are a
// stable format, so pages and terminal output use this module to show more descriptive ones.

import type { DataTable } from '../view/rows.ts';

/** Maps exported titles, column names and metric names to the text that readers see. */
const DISPLAY_LABELS: ReadonlyMap<string, string> = new Map([
  // Runs
  ['Longest beginning', 'Longest linearizable prefix'],
  ['Took (ms)', 'Latency (ms)'],
  ['Place', 'Position'],
  ['Value after it, or why not', 'Resulting value or mismatch'],
  ['What', 'Description'],
  ['Who votes', 'Voters'],
  ['Known at (ms)', 'First learned (ms)'],
  ['To', 'Learned by'],
  ['Frame', 'ID'],
  ['Fate', 'Delivery'],
  // Campaigns
  ['Broken', 'Violated'],
  ['Over the commits', 'History'],
  ['Began', 'Injected'],
  ['Cases with', 'Feature'],
  ['Replicas in all', 'Total replicas'],
  ['Operations in a case', 'Operations per case'],
  ['Faults in a case', 'Faults per case'],
  ['Service by operation', 'Availability and latency by operation'],
  ['Service by fault under way', 'Availability and latency by active fault'],
  ['While', 'Active fault'],
  ['ok a second', 'ok per second'],
  ['Under a fault (%)', 'Fault active (%)'],
  ['Mark', 'Coverage point'],
  ['First in case', 'First case'],
  // Campaign comparisons
  ['Numbers', 'Metrics'],
  ['Marks that only one reached', 'Coverage points reached by only one campaign'],
  ['First in case, first', 'Found in case, first'],
  ['Cases a second', 'Cases per second'],
  ['Cases in which a fault met a write (%)', 'Cases with a fault during a write (%)'],
  ['Marks reached', 'Coverage points reached'],
  ['Chance that the next case shows a new state (%)', 'Probability of a new state per case (%)'],
  // Mutation benchmark
  ['Planted bug', 'Mutant'],
  ['Least', 'Min'],
  ['Most', 'Max'],
  ['Median before', 'Baseline median'],
  ['Worse', 'Regressed'],
  ['Parts', 'Shrunk size'],
  ['Runs', 'Shrink runs'],
  ['Found as', 'Signatures'],
]);

/** Returns the display text for an exported title, column name or metric name. */
export const displayLabel = (label: string): string => DISPLAY_LABELS.get(label) ?? label;

/**
 * Makes the column names of a campaign comparison unique. For example, a column named `second` that
 * follows `p50 (ms), first` becomes `p50 (ms), second`.
 */
export function qualifyColumns(columns: readonly string[]): string[] {
  return columns.map((column, index) =>
    column === 'second' ? (columns[index - 1]?.replace(/first$/, column) ?? column) : column,
  );
}

/** Translates built-in row labels. Other rows can contain user-defined names, which are kept. */
function displayRowLabel({ id, columns }: DataTable, label: string): string {
  if (id === 'numbers') return displayLabel(label);
  return columns[0] === 'While' && label === 'quiet' ? 'no fault' : label;
}

/** Returns a copy of the table with display labels. Do not use the result for CSV or JSON output. */
export function withDisplayLabels(table: DataTable): DataTable {
  return {
    id: table.id,
    title: displayLabel(table.title),
    columns: qualifyColumns(table.columns.map(displayLabel)),
    rows: table.rows.map(([label = null, ...cells]) => [
      typeof label === 'string' ? displayRowLabel(table, label) : label,
      ...cells,
    ]),
  };
}
