/**
 * Recognizes the differences in data that may be correct, in a test that does not set `compareData`.
 * Correct code often writes data that no sequential order writes, such as a cache or a log of attempts.
 * These rules only guess at such data, so they never let a test pass: they leave it undecided.
 */

import { hasMode } from '../engine/plan.ts';
import { parsePlan } from '../engine/replay-string.ts';
import type { Run } from '../engine/run.ts';
import type { AnyRaceOptions } from '../options.ts';
import { STREAM_FIELD } from '../services/data/redis.ts';
import type { Selector } from './comparer.ts';
import type { DataCheck, DataScope } from './data-check.ts';
import { excusing } from './data-check.ts';
import type { DataUse } from './data-use.ts';
import type { Mismatch } from './difference.ts';
import { isFewer } from './difference.ts';
import type { RetryTraces } from './retry-traces.ts';
import { hasFailedCall, hasFault } from './retry-traces.ts';

export type AmbiguousData = 'differing-data' | 'refused-writes' | 'retry-traces' | 'fault-traces';

interface Context {
  readonly test: AnyRaceOptions;
  readonly dataCheck: DataCheck;
  readonly dataUse: DataUse;
  readonly traces: RetryTraces;
  /** The methods whose results vary. */
  readonly varied: ReadonlySet<string>;
}

const isStreamOrder = ({ kind, place }: Mismatch): boolean =>
  kind === 'order' && place.field === `.${STREAM_FIELD}`;

const isListed: Selector = ({ requests }) => requests === 'writes';

/** Takes a run with wrong data. Returns the code of its question, or the differences that still fail it. */
export async function classifyData(
  run: Run,
  fullScope: DataScope,
  { test, dataCheck, dataUse, traces, varied }: Context,
): Promise<AmbiguousData | readonly Mismatch[]> {
  // The test has stated that these requests have an effect, which no guess may overrule.
  if (run.changes?.some(isListed)) {
    const select: Selector = (change) => isListed(change) && fullScope.select(change);
    const repeated = await dataCheck.findDamage(run, excusing({ ...fullScope, select }, isFewer));
    if (repeated.length > 0) return repeated;
  }
  if (hasFailedCall(run)) return hasFault(run) ? 'fault-traces' : 'refused-writes';
  let scope = excusing(fullScope, isStreamOrder);
  // Correct results speak for the data that they may depend on.
  if (scope.withResults) {
    // A replay has too few results to tell which of them vary.
    const replaysResults = test.replay !== undefined && !hasMode(parsePlan(test.replay), 'data');
    if (replaysResults) return 'differing-data';
    const isHidden = dataUse.selectHidden(run, varied);
    scope = { ...scope, select: (change) => fullScope.select(change) && isHidden(change) };
  }
  const hidden = await dataCheck.findDamage(run, scope);
  if (hidden.length === 0) return 'differing-data';
  if (hasFault(run)) {
    const damage = await traces.checkFault(run, scope);
    return damage.length === 0 ? 'fault-traces' : damage;
  }
  const damage = dataUse.hasRetried(run) ? await traces.checkRetry(run, scope) : hidden;
  return damage.length === 0 ? 'retry-traces' : damage;
}
