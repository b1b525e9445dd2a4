// Extracts the events of a run, and finds the response to blame for its violation.

import { stepEvents } from './cause.ts';
import { withDepartures } from './departures.ts';
import type { RunEvent, RunOperation } from './events.ts';
import { pairedOperationsOf } from './events.ts';
import type { NarratedRun } from './narrator.ts';
import { wrongKvResponse } from './summary.ts';
import { eventsFromHistory } from './untraced.ts';

/**
 * Returns the operations that together violate linearizability. The checker's indexes do not count
 * failed operations, so those are filtered out first.
 */
function coreOf(record: NarratedRun, operations: readonly RunOperation[]): RunOperation[] {
  const effective = operations.filter(({ outcome }) => outcome !== 'fail');
  return record.judgement.core.flatMap((index) => effective[index] ?? []);
}

/** The operations and events extracted from a run. */
interface RunAnalysis {
  readonly operations: readonly RunOperation[];
  /** The operations that together violate linearizability. */
  readonly core: readonly RunOperation[];
  readonly events: readonly RunEvent[];
}

const analysisCache = new WeakMap<NarratedRun, RunAnalysis>();

/**
 * Extracts the operations and events of a run. The result is cached because a report needs it
 * several times.
 */
export function analyzeRun(record: NarratedRun): RunAnalysis {
  const cached = analysisCache.get(record);
  if (cached !== undefined) return cached;
  const operations = pairedOperationsOf(record);
  const core = coreOf(record, operations);
  const { trace } = record;
  const events = withDepartures(
    record,
    (trace && record.plugin.traceEvents?.(record, trace, operations, core)) ??
      eventsFromHistory(record, operations, stepEvents(record)),
  );
  const analysis = { operations, core, events };
  analysisCache.set(record, analysis);
  return analysis;
}

/** A response that conflicts with other responses, and its cause. */
export interface IncorrectResponse {
  /** The index of the operation in the history. */
  readonly operation: number;
  /** The cause, such as `r0 does not confirm that it is still the leader`, or null if unknown. */
  readonly why: string | null;
}

/**
 * Picks the response to blame for a linearizability violation. Among the responses involved,
 * returns the last with a known cause, or else the first that the checker finds impossible.
 */
export function findIncorrectResponse(record: NarratedRun): IncorrectResponse | null {
  if (record.judgement.core.length === 0) return null;
  const { operations, core, events } = analyzeRun(record);
  const responses = events.flatMap((event, index) => {
    if (event.kind !== 'end' || !core.includes(event.operation)) return [];
    const next = events[index + 1];
    const why = next?.kind === 'other' && next.isDetail === true ? next.text : null;
    return [{ operation: operations.indexOf(event.operation), why }];
  });
  const explained = responses.findLast(({ why }) => why !== null);
  if (explained !== undefined) return explained;
  const wrong = core[record.judgement.core.indexOf(wrongKvResponse(record) ?? -1)];
  if (wrong !== undefined) return { operation: operations.indexOf(wrong), why: null };
  // Without the model, only the second of two responses is known to contradict earlier ones.
  return responses.length <= 2 ? (responses.at(-1) ?? null) : null;
}

/**
 * Returns lines that explain a violation: the details of the failure event or, if there are none,
 * the cause of the incorrect response. The last incorrect replica action, if any, is appended.
 */
export function explainViolation(record: NarratedRun): readonly string[] {
  if (record.judgement.verdict !== 'violation') return [];
  const { events } = analyzeRun(record);
  const failureIndex = events.findLastIndex(
    (event) => event.kind === 'other' && event.isFailure && event.isDetail !== true,
  );
  const details: string[] = [];
  for (const event of failureIndex < 0 ? [] : events.slice(failureIndex + 1)) {
    if (event.kind !== 'other' || event.isDetail !== true) break;
    if (!record.judgement.explanation.includes(event.text)) details.push(event.text);
  }
  const { why = null } = details.length > 0 ? {} : (findIncorrectResponse(record) ?? {});
  const clue = events.findLast((event) => event.kind === 'other' && event.isClue === true);
  const before = clue?.kind === 'other' ? [clue.text] : [];
  return [...(why === null ? details : [why]), ...before];
}
