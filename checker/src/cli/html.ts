/** Renders the HTML report for `check --html`. */

import type { FileCheck } from '../formats/index.ts';
import type { Fault } from '../internal/formats.ts';
import { partialLinearizations, UNKNOWN } from '../index.ts';
import type { CheckOptions, Model, Operation } from '../index.ts';
import { createMasker, mapStrings } from '../internal/text.ts';
import { formatOperationLabel } from '../internal/page.ts';
import type { PageInput } from '../page/index.ts';
import { renderPage } from '../page/index.ts';
import { formatRemarks } from './remarks.ts';
import type { Remarks } from './remarks.ts';

interface ReportInput {
  /** The output that the terminal shows. */
  readonly output: Remarks & {
    readonly file: string;
    readonly cause: string | null;
    readonly anomaly: string | null;
    readonly warnings: readonly string[];
  };
  readonly sentences: readonly string[];
  /** The IDs of the operations that show the violation. */
  readonly conflict: readonly number[];
  readonly result: FileCheck['result'];
  readonly model: Model<unknown, unknown, unknown>;
  readonly operations: readonly Operation<unknown, unknown>[];
  readonly faults: readonly Fault[];
  readonly limits: CheckOptions;
}

/**
 * Limits on the search for partial linearizations, and on the total number of their operations
 * shown in the report.
 */
const PARTIALS_MS_MAX = 3_000;
const PARTIALS_STATES_MAX = 100_000;
const PARTIALS_OPERATIONS_MAX = 200_000;

type Page = PageInput<unknown, unknown, unknown>;

/** Masks the texts of the operations, and not their values, which the model must still understand. */
function withoutSecrets({ model, operations, result, ...texts }: Page): Page {
  const mask = createMasker();
  const { partition } = model;
  const describeOperation = (input: unknown, output: unknown): string => {
    const times = { process: 0, call: 0, return: output === UNKNOWN ? null : 0 };
    return mask(formatOperationLabel(model, { ...times, input, output }));
  };
  const masked: Page['model'] = {
    ...model,
    describeOperation,
    ...(partition && { partition: (input: unknown) => mapStrings(partition(input), mask) }),
  };
  return { ...mapStrings(texts, mask), model: masked, operations, result };
}

export function renderCheckReport(input: ReportInput, masksSecrets: boolean): Promise<string> {
  const { output, sentences, conflict, result, model, operations, faults } = input;
  const { file: title, warnings } = output;
  const anomaly = output.anomaly ?? output.cause;
  const page: Page = {
    title,
    model,
    operations,
    faults,
    notes: formatRemarks(output),
    warnings,
    result,
    partials: findPartials(input),
    ...(anomaly !== null && { explanation: { anomaly, sentences, core: conflict } }),
  };
  return renderPage(masksSecrets ? withoutSecrets(page) : page);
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
  if (!('partition' in result)) return [];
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
