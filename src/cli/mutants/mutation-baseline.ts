// Compares mutation benchmark results with a baseline.

import type { MutantSummary } from '../../lab/benchmark/mutation-benchmark.ts';
import { describeRegression } from '../../lab/benchmark/mutation-benchmark.ts';

/**
 * Maps each system that regressed to a description of the regression. Ignores systems that are
 * missing from either result.
 */
export function findRegressions(
  rows: readonly MutantSummary[],
  baseline: readonly MutantSummary[],
): ReadonlyMap<string, string> {
  return new Map(
    rows.flatMap((row) => {
      const baselineRow = baseline.find(({ system }) => system === row.system);
      const regression = baselineRow === undefined ? null : describeRegression(row, baselineRow);
      return regression === null ? [] : [[row.system, regression] as const];
    }),
  );
}
