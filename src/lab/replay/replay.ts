// Replays a saved scenario, and decides whether its failure is fixed.

import type { Verdict } from '../run/check-run.ts';
import type { RunLog } from '../run/log.ts';
import type { Rate } from '../run/rate.ts';
import { isReproduced, measureRate } from '../run/rate.ts';
import type { RunRecord } from '../run/record.ts';
import type { HostName, RunningSystem } from '../run/system.ts';
import { HostError } from '../run/system.ts';
import { buildCheckedRecord, withSystem, withGuarantees, guaranteesFor } from './execute.ts';
import type { VariationSearch, VariationResult } from './search.ts';
import { isPass, isSavedFailure, searchVariations } from './search.ts';
import { isEventual } from '../scenario/guarantee.ts';

export interface ReplayRequest extends Omit<VariationSearch, 'signature'> {
  readonly host: HostName;
  /** How often to run the saved schedule. Default: once. */
  readonly times?: number | undefined;
  /** Skips the search of nearby schedules. */
  readonly isExact?: boolean | undefined;
  /** Default: only for a single run. */
  readonly needsTrace?: boolean;
  readonly onSearch?: () => void;
}

/** The result of searching the schedules near a saved failure. */
export interface NearbyResult extends Omit<VariationResult, 'failure'> {
  readonly verdict: Exclude<Verdict, 'linearizable'>;
  readonly signature: string | null;
}

export interface ReplayResult {
  readonly verdict: Verdict;
  /** The run to show: a failing variation if there is one, and otherwise `exact`. */
  readonly record: RunRecord;
  /** The first run of the saved schedule with the saved failure, or else with the worst verdict. */
  readonly exact: RunRecord;
  /** The nodes' output in the run to show. A record keeps only an excerpt. */
  readonly output: RunLog;
  /** Null if no search was needed or wanted. */
  readonly nearby: NearbyResult | null;
  readonly rate: Rate;
  /** The number of failing runs per signature. */
  readonly signatures: ReadonlyMap<string, number>;
  /** The number of runs that ended in a host error. */
  readonly broken: number;
}

/** Runs only the saved schedule. Rejects with the last HostError if no run completes. */
export async function replayExactly(
  request: ReplayRequest,
  running: RunningSystem,
): Promise<ReplayResult> {
  const { system, host, guarantees, statesMax, stepsMax, times = 1, signal } = request;
  const scenario = withGuarantees(system, request.scenario, guarantees);
  const options = {
    trace: request.needsTrace ?? times === 1,
    ...(stepsMax !== undefined && { stepsMax }),
  };
  const signatures = new Map<string, number>();
  const firstRuns = new Map<Verdict | 'reproduced', { exact: RunRecord; output: RunLog }>();
  const errors: HostError[] = [];
  const runOnce = async (): Promise<boolean | null> => {
    try {
      const outcome = await running.execute(scenario, options);
      const record = buildCheckedRecord(system, host, scenario, outcome, guarantees, statesMax);
      const { signature, verdict } = record.judgement;
      const reproduced = isReproduced(record.judgement, scenario.expected?.signature ?? null);
      const kind = reproduced ? 'reproduced' : verdict;
      if (!firstRuns.has(kind)) firstRuns.set(kind, { exact: record, output: outcome });
      if (signature !== null) signatures.set(signature, (signatures.get(signature) ?? 0) + 1);
      return reproduced;
    } catch (error) {
      if (!(error instanceof HostError) || error.code === 'unsupported') throw error;
      errors.push(error);
      return null;
    }
  };
  const rate = await measureRate(runOnce, times, () => times > 1 && signal?.aborted === true);
  const [first] = (
    ['reproduced', 'violation', 'unknown', 'holds', 'linearizable'] as const
  ).flatMap((kind) => firstRuns.get(kind) ?? []);
  if (first === undefined)
    throw errors.at(-1) ?? new HostError('interrupted', 'interrupted before any run completed');
  const { exact, output } = first;
  const broken = errors.length;
  const verdict =
    broken > 0 && isPass(exact.judgement.verdict) ? 'unknown' : exact.judgement.verdict;
  return { verdict, record: exact, exact, output, nearby: null, rate, signatures, broken };
}

/** An unrelated change can move the schedule away from a bug, so a pass of a saved failure proves little. */
export function needsSearch(
  { scenario, host, guarantees, isExact }: ReplayRequest,
  { exact }: ReplayResult,
): boolean {
  return (
    isExact !== true &&
    isPass(exact.judgement.verdict) &&
    isSavedFailure(scenario, host, guarantees)
  );
}

/** Completes a replay with a search, if it needs one. An interrupted search counts no variations. */
export async function searchNearby(
  request: ReplayRequest,
  replay: ReplayResult,
): Promise<ReplayResult> {
  if (!needsSearch(request, replay)) return replay;
  const isAborted = (): boolean => request.signal?.aborted === true;
  if (!isAborted()) request.onSearch?.();
  let found = isAborted() ? null : await searchVariations(request);
  if (found === null || (isAborted() && found.failure === null))
    found = { variations: 0, passed: 0, failure: null };
  const { variations, passed, failure } = found;
  // A run without a verdict on convergence or delivery may be the saved failure with too short a wait.
  const { guarantees = guaranteesFor(request.scenario, request.system) } = request;
  const isFixed = passed > 0 && (passed === variations || !guarantees.some(isEventual));
  const verdict = failure !== null ? 'violation' : isFixed ? 'holds' : 'unknown';
  const nearby: NearbyResult = {
    verdict,
    signature: failure?.judgement.signature ?? null,
    variations,
    passed,
  };
  return {
    ...replay,
    nearby,
    record: failure ?? replay.exact,
    output: failure ?? replay.output,
    verdict: verdict === 'holds' ? replay.verdict : verdict,
  };
}

/** Runs a saved scenario. If it was saved as a failure and now passes, also searches nearby schedules. */
export async function replayScenario(request: ReplayRequest): Promise<ReplayResult> {
  const exact = await withSystem(request.system, request.host, (running) =>
    replayExactly(request, running),
  );
  return searchNearby(request, exact);
}
