/**
 * The page that `check --html` writes. Called by judge.ts.
 */

import type { Fault } from '../formats/index.ts';
import { partialLinearizations } from '../index.ts';
import type { CheckOptions, CheckResult, Model, Operation } from '../index.ts';
import { renderPage } from '../page/index.ts';

/** `core` and `sentences` are empty without an explanation. */
interface Shown {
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
}

/** Longest legal beginnings: what may be spent on them, and operations in all that are drawn. */
const BEGINNINGS_MS = 3_000;
const BEGINNINGS_STATES = 100_000;
const DRAWN_MAX = 200_000;

export function pageOf({ anomaly, sentences, core, closeUp, ...rest }: Shown): Promise<string> {
  const shown = { ...rest, partials: beginningsOf(rest) };
  if (anomaly === null) return renderPage(shown);
  return renderPage({ ...shown, explanation: { anomaly, sentences, core, closeUp } });
}

/** How far one can get in the partition that has no legal order, or that was not decided. */
function beginningsOf({
  model,
  operations,
  result,
  limits,
}: Pick<Shown, 'model' | 'operations' | 'result' | 'limits'>): (readonly number[])[] {
  if (result.verdict === 'linearizable') return [];
  const { partition } = result;
  const ids = [...operations.keys()].filter(
    (id) => (model.partition?.(operations[id]?.input) ?? '') === partition,
  );
  const part = ids.flatMap((id) => operations[id] ?? []);
  const maxMs = Math.min(BEGINNINGS_MS, limits.maxMs ?? Infinity);
  const maxStates = Math.min(BEGINNINGS_STATES, limits.maxStates ?? Infinity);
  const [found] = partialLinearizations(model, part, { ...limits, maxMs, maxStates });
  let left = DRAWN_MAX;
  const drawn = (found?.orders ?? []).filter((order) => (left -= order.length) >= 0);
  return drawn.map((order) => order.map((place) => ids[place] ?? place));
}
