// Replays a saved scenario, and decides whether its failure is fixed.

import type { Verdict } from '../run/check-run.ts';
import { downgradeToUnknown, isPass } from '../run/check-run.ts';
import type { RunOptions, RunOutcome } from '../run/outcome.ts';
import type { RunLog } from '../run/log.ts';
import type { Rate } from '../run/rate.ts';
import { isReproduced, measureRate } from '../run/rate.ts';
import type { RunRecord } from '../run/record.ts';
import type { HostName, RunningSystem } from '../run/system.ts';
import { capabilitiesOf, HostError, waitsToSettle } from '../run/system.ts';
import { buildCheckedRecord, withSystem, scenarioToRun, guaranteesFor } from './execute.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
import { withFullFaults } from './full-faults.ts';
import type { SearchRequest, VariationSearch, VariationResult } from './search.ts';
import { isSavedFailure, runVariations } from './search.ts';
import { mayStrikeElsewhere } from './substitutes.ts';
import { stopPointOf } from '../faults/fault.ts';
import { describeUnapplied } from '../narrative/unapplied.ts';
import { unappliedFaults } from '../run/unapplied.ts';
import { canExplain, withCause } from '../cause/explain.ts';
import { undecidedIfFatal } from '../run/fatal-error.ts';
import { findUntestedFiles } from '../run/activity.ts';
import { isUnfinished } from '../run/watch.ts';
import { describeMissingSecrets, restoreSecrets } from 'linlab/porcupine/internal/text';

export interface ReplayRequest extends Omit<SearchRequest, 'signature'> {
  readonly host: HostName;
  /** How often to run the saved schedule. Default: once. */
  readonly times?: number | undefined;
  /** Skips the search of nearby schedules. */
  readonly isExact?: boolean | undefined;
  /** Replaces the budget with a small number of variations that is the same on every machine. */
  readonly isBrief?: boolean;
  /** Default: only for a single run. */
  readonly needsTrace?: boolean;
  /** Collects the evidence for the cause if the saved schedule fails. Default: `false`. */
  readonly needsCause?: boolean;
  /** An earlier run of the unchanged programs. Its evidence is used if the replay repeats it. */
  readonly explained?: RunRecord | undefined;
  /** Called with the anomaly of a failure before further runs look for its cause. */
  readonly onCause?: (anomaly: string) => void;
  readonly onSearch?: (unapplied: readonly string[]) => void;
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
  /** Describes the faults that `exact` lacked, if it cannot pass without them. */
  readonly unapplied: readonly string[];
  /** The files that the nodes changed in `exact`, and that no disk fault reaches. */
  readonly outsideFiles?: readonly string[] | undefined;
  /** Null if no search was needed or wanted. */
  readonly nearby: NearbyResult | null;
  readonly rate: Rate;
  /** The number of failing runs per signature. */
  readonly signatures: ReadonlyMap<string, number>;
  /** The number of runs that ended in a host error. */
  readonly broken: number;
}

/**
 * A saved failure needs all of its faults. Other scenarios often plan more faults than a run has time
 * for, so they need only those that name a location in the program.
 */
function missingFaults(
  { scenario, host, guarantees }: ReplayRequest,
  outcome: RunOutcome,
): string[] {
  const unapplied = unappliedFaults(scenario, outcome);
  const isNeeded =
    isSavedFailure(scenario, host, guarantees) ||
    scenario.faults.some((fault, index) => unapplied.includes(index) && stopPointOf(fault)?.stack);
  return isNeeded ? describeUnapplied(scenario, outcome) : [];
}

/** The evidence depends on the scenario too, because it names faults by their index. */
const identityOf = ({ traceHash, judgement, scenario }: RunRecord): string =>
  JSON.stringify([traceHash, judgement.signature, scenario.faults.length]);

async function explain(
  { system, signal, needsCause, explained, onCause }: ReplayRequest,
  running: RunningSystem,
  record: RunRecord,
): Promise<RunRecord> {
  if (needsCause !== true || !canExplain(system, record)) return record;
  if (explained?.cause && record.traceHash !== null && identityOf(explained) === identityOf(record))
    return { ...record, cause: explained.cause };
  onCause?.(String(record.judgement.anomaly));
  return withCause({ system, running, record, signal });
}

/** Repeats a pass whose faults were shortened. If that passes too, a saved trace keeps the first run. */
async function runInFull(
  { system, host, guarantees, statesMax }: ReplayRequest,
  running: RunningSystem,
  scenario: Scenario,
  options: RunOptions,
): Promise<{ readonly outcome: RunOutcome; readonly record: RunRecord }> {
  const run = async (given: Scenario) => {
    const outcome = await running.execute(given, options).catch(undecidedIfFatal);
    return {
      outcome,
      record: buildCheckedRecord(system, host, given, outcome, guarantees, statesMax),
    };
  };
  const first = await run(scenario);
  const full = withFullFaults(scenario, first.outcome);
  if (full === null || !isPass(first.record.judgement.verdict)) return first;
  const second = await run(full);
  return scenario.expected && isPass(second.record.judgement.verdict) ? first : second;
}

/** Runs only the saved schedule. Rejects with the last HostError if no run completes. */
export async function replayExactly(
  request: ReplayRequest,
  running: RunningSystem,
): Promise<ReplayResult> {
  const { system, guarantees, stepsMax, times = 1, signal } = request;
  let scenario = scenarioToRun(system, request.scenario, guarantees);
  const options = {
    trace: request.needsTrace ?? times === 1,
    deviations: scenario.overrides.length > 0,
    ...(stepsMax !== undefined && { stepsMax }),
  };
  const signatures = new Map<string, number>();
  const firstRuns = new Map<
    Verdict | 'reproduced',
    Pick<ReplayResult, 'exact' | 'output' | 'unapplied' | 'outsideFiles'>
  >();
  const errors: HostError[] = [];
  const runOnce = async (): Promise<boolean | null> => {
    try {
      const { outcome, record } = await runInFull(request, running, scenario, options);
      // Further runs need not try the shortened faults again.
      if (record.scenario.backgroundMs !== scenario.backgroundMs) scenario = record.scenario;
      const { signature, verdict } = record.judgement;
      const reproduced = isReproduced(record.judgement, scenario.expected?.signature ?? null);
      const kind = reproduced ? 'reproduced' : verdict;
      const unapplied = isPass(verdict) ? missingFaults(request, outcome) : [];
      if (unapplied.length < (firstRuns.get(kind)?.unapplied.length ?? Infinity))
        firstRuns.set(kind, {
          exact: record,
          output: outcome,
          unapplied,
          outsideFiles: outcome.activity?.outsideFiles,
        });
      if (signature !== null) signatures.set(signature, (signatures.get(signature) ?? 0) + 1);
      return !reproduced && isUnfinished(outcome) ? null : reproduced;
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
  const exact = await explain(request, running, first.exact);
  const broken = errors.length;
  const verdict =
    broken > 0 && isPass(exact.judgement.verdict) ? 'unknown' : exact.judgement.verdict;
  return {
    ...first,
    verdict,
    exact,
    record: exact,
    nearby: null,
    rate,
    signatures,
    broken,
  };
}

/** An unrelated change can move the schedule away from a bug, so a pass of a saved failure proves little. */
export function needsSearch(
  { scenario, host, guarantees, isExact }: ReplayRequest,
  { exact, unapplied }: ReplayResult,
): boolean {
  return (
    isExact !== true &&
    isPass(exact.judgement.verdict) &&
    (unapplied.length > 0 || isSavedFailure(scenario, host, guarantees))
  );
}

/** A brief search has to fit into a test runner's timeout, so longer runs get fewer variations. */
const BRIEF = { steps: 100_000, runsMin: 3, runsMax: 1000, expensiveRunsMax: 20 } as const;

function briefBudget(
  { system, host }: ReplayRequest,
  { steps }: RunRecord,
): Pick<VariationSearch, 'runsMax' | 'msMax'> {
  const { isExpensive, runsServers } = capabilitiesOf(system, host);
  const most = isExpensive || runsServers ? BRIEF.expensiveRunsMax : BRIEF.runsMax;
  const runs = host === 'live' ? 0 : Math.min(most, Math.floor(BRIEF.steps / steps));
  return { runsMax: Math.max(BRIEF.runsMin, runs), msMax: Infinity };
}

function withdrawPass(replay: ReplayResult, undecided: string): ReplayResult {
  const judgement = downgradeToUnknown(replay.exact.judgement, undecided);
  const exact = { ...replay.exact, judgement, undecided };
  return { ...replay, verdict: 'unknown', exact, record: exact };
}

/** Withdraws the pass of a run that lacked a saved fault. */
function requireFaults(replay: ReplayResult): ReplayResult {
  if (replay.unapplied.length === 0) return replay;
  const remedy = replay.nearby === null ? '. Run linlab replay without --exact' : '';
  return withdrawPass(replay, replay.unapplied.join('; ') + remedy);
}

/** After an edit, a saved location or seed may select something else, so its substitutes must pass too. */
async function verifyFaults(request: ReplayRequest, replay: ReplayResult): Promise<ReplayResult> {
  const mayDiffer =
    replay.unapplied.length === 0 &&
    request.scenario.faults.some(mayStrikeElsewhere) &&
    needsSearch({ ...request, isExact: false }, replay);
  if (!mayDiffer) return replay;
  const { failure, undecided } = await runVariations({
    ...request,
    signature: null,
    runsMax: 0,
  });
  const reason = failure === null ? undecided : 'a substitute for it fails';
  if (reason === undefined) return replay;
  const change = request.scenario.faults.some(stopPointOf)
    ? 'the saved crash point may now name a different call'
    : 'the saved power loss may now discard different writes';
  return { ...replay, unapplied: [`${change}, and ${reason}`] };
}

/** An interrupted search counts no variations. */
async function searchIfNeeded(request: ReplayRequest, replay: ReplayResult): Promise<ReplayResult> {
  if (!needsSearch(request, replay)) return requireFaults(await verifyFaults(request, replay));
  const isAborted = (): boolean => request.signal?.aborted === true;
  if (!isAborted()) request.onSearch?.(replay.unapplied);
  const budget = request.isBrief === true ? briefBudget(request, replay.exact) : {};
  let found = isAborted() ? null : await runVariations({ ...request, ...budget });
  if (found === null || (isAborted() && found.failure === null))
    found = { variations: 0, passed: 0, failure: null };
  const { variations, passed, failure, undecided, warning } = found;
  // A run without a verdict after its final wait may be the saved failure with too short a wait.
  const { guarantees = guaranteesFor(request.scenario, request.system) } = request;
  const isFixed =
    passed > 0 && (passed === variations || !waitsToSettle(request.system, guarantees));
  const verdict = failure !== null ? 'violation' : isFixed ? 'holds' : 'unknown';
  const nearby: NearbyResult = {
    verdict,
    signature: failure?.judgement.signature ?? null,
    variations,
    passed,
    ...(undecided !== undefined && { undecided }),
    ...(verdict === 'holds' && warning !== undefined && { warning }),
  };
  if (verdict === 'holds') return { ...replay, nearby };
  const result = { ...requireFaults({ ...replay, nearby }), verdict } as const;
  return failure === null ? result : { ...result, record: failure, output: failure };
}

/** A saved failure is exempt, because its search needs a variation with a result. */
function describeMissingResults(
  { scenario, host, guarantees }: ReplayRequest,
  { history }: RunRecord,
): string | null {
  const lacksResults =
    scenario.format === SYSTEM_SCENARIO_FORMAT &&
    history.length > 0 &&
    history.every(({ type }) => type !== 'ok') &&
    !isSavedFailure(scenario, host, guarantees);
  return lacksResults
    ? 'no operation succeeded, so the history had no result to check. End the faults earlier, or start an operation after them'
    : null;
}

function describeUntestedFiles({ exact, outsideFiles }: ReplayResult): string | null {
  const untested = findUntestedFiles(
    exact.scenario.faults.map(({ kind }) => kind),
    outsideFiles,
  );
  return untested && `${untested.reason}; ${untested.remedy}`;
}

/** Completes a replay with a search, if it needs one and its run has tested enough to pass. */
export async function searchNearby(
  request: ReplayRequest,
  replay: ReplayResult,
): Promise<ReplayResult> {
  const undecided = isPass(replay.verdict)
    ? (describeMissingSecrets(request.scenario.clients) ??
      describeMissingResults(request, replay.exact) ??
      describeUntestedFiles(replay))
    : null;
  return undecided === null ? searchIfNeeded(request, replay) : withdrawPass(replay, undecided);
}

/** Runs a saved scenario. If it was saved as a failure and now passes, also searches nearby schedules. */
export async function replayScenario(given: ReplayRequest): Promise<ReplayResult> {
  // The system's module may have loaded a `.env` file after the scenario was read.
  const request = { ...given, scenario: restoreSecrets(given.scenario) };
  const exact = await withSystem(request.system, request.host, (running) =>
    replayExactly(request, running),
  );
  return searchNearby(request, exact);
}
