/** Renders the HTML report for `check --html`. */

import type { Fault } from '../internal/formats.ts';
import type { VerdictDoubt } from '../formats/index.ts';
import { partialLinearizations } from '../index.ts';
import type { CheckOptions, CheckResult, Model, Operation } from '../index.ts';
import { renderPage } from '../page/index.ts';

/** The content of the report. `core` and `sentences` are empty if there is no explanation. */
interface ReportInput {
  readonly title: string;
  readonly result: CheckResult;
  readonly anomaly: string | null;
  readonly sentences: readonly string[];
  readonly core: readonly number[];
  readonly closeUp: readonly number[] | null;
  readonly model: Model<unknown, unknown, unknown>;
  readonly operations: readonly Operation<unknown, unknown>[];
  readonly faults: readonly Fault[];
  readonly limits: CheckOptions;
  readonly doubt: VerdictDoubt | undefined;
  readonly warnings: readonly string[];
}

/**
 * Limits on the search for partial linearizations, and on the total number of their operations
 * shown in the report.
 */
const PARTIALS_MS_MAX = 3_000;
const PARTIALS_STATES_MAX = 100_000;
const PARTIALS_OPERATIONS_MAX = 200_000;

export function renderCheckReport(input: ReportInput): Promise<string> {
  const { title, model, operations, faults, warnings, result, doubt } = input;
  const history = { title, model, operations, faults, warnings };
  if (doubt) {
    const explanation = { anomaly: doubt.cause, sentences: [doubt.explanation], core: [] };
    return renderPage({ ...history, result: { verdict: 'unknown' }, explanation });
  }
  const { anomaly, sentences, core, closeUp } = input;
  const content = { ...history, result, partials: findPartials(input) };
  if (anomaly === null) return renderPage(content);
  return renderPage({ ...content, explanation: { anomaly, sentences, core, closeUp } });
}

/**
 * Returns the longest valid partial linearizations of the partition that failed the check or was
 * left undecided.
 */
function findPartials({
  model,
  operations,
  result,
  limits,
}: Pick<ReportInput, 'model' | 'operations' | 'result' | 'limits'>): (readonly number[])[] {
  if (result.verdict === 'linearizable') return [];
  const { partition } = result;
  const ids = [...operations.keys()].filter(
    (id) => (model.partition?.(operations[id]?.input) ?? '') === partition,
  );
  const partitionOperations = ids.flatMap((id) => operations[id] ?? []);
  const maxMs = Math.min(PARTIALS_MS_MAX, limits.maxMs ?? Infinity);
  const maxStates = Math.min(PARTIALS_STATES_MAX, limits.maxStates ?? Infinity);
  const [partials] = partialLinearizations(model, partitionOperations, {
    ...limits,
    maxMs,
    maxStates,
  });
  let budget = PARTIALS_OPERATIONS_MAX;
  const visibleOrders = (partials?.orders ?? []).filter((order) => (budget -= order.length) >= 0);
  return visibleOrders.map((order) => order.map((index) => ids[index] ?? index));
}
