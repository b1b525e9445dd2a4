// Runs a campaign: executes generated cases until a limit is reached, coverage plateaus, or the
// caller aborts.
//
// Failures are deduplicated by signature. Each new failure is shrunk in the simulator and confirmed
// over ZeroMQ, and then the campaign continues. Batches are counted in case order, so the first
// case of a finding does not depend on the number of workers.

import { joinWithAnd } from '../faults/describe.ts';
import type { Generator } from '../generate/generate.ts';
import { generateCase, newGenerator, scenarioFrom, strategyOf } from '../generate/generate.ts';
import { generatorSettingsFor } from '../generate/settings.ts';
import { plannerFor } from '../plan/prepare.ts';
import { isFatal } from '../run/fatal-error.ts';
import { capabilitiesOf, guaranteesField, HostError } from '../run/system.ts';
import type { Backend } from './execution/backend.ts';
import { localBackend } from './execution/backend.ts';
import type { BatchQueue, PendingBatch } from './execution/batch-queue.ts';
import {
  shouldStopCampaign,
  newBatchQueue,
  truncateAtPlateau,
  withdrawAtEnd,
} from './execution/batch-queue.ts';
import type { BatchResult } from './execution/batch.ts';
import type { BatchSettings, BatchWatch } from './execution/execute-batch.ts';
import { mergeSum, sumOfBrokenCase } from './execution/batch.ts';
import { ClusterPool } from './execution/cluster-pool.ts';
import { withRecheck } from './findings/recheck.ts';
import { Deadline, deadlineSecondsOf } from './execution/deadline.ts';
import { enabledFaults, missingFaults, newExtraQueue } from './execution/extra-cases.ts';
import { faultGaps } from './fault-gaps.ts';
import { casesWithNewCoverage } from './statistics/coverage-attribution.ts';
import type { Evidence } from './statistics/evidence.ts';
import { addEvidence, emptyEvidence } from './statistics/evidence.ts';
import type { ExaminerContext } from './findings/examiner.ts';
import { Examiner, hasEnoughFindings, isUnfinishedCase } from './findings/examiner.ts';
import { isReported } from './findings/finding.ts';
import type { StartedHosts } from './execution/hosts.ts';
import { startHosts } from './execution/hosts.ts';
import { assessEvidence, withUnfinishedCases } from './inconclusive.ts';
import { PlannedBackend } from './execution/planned-backend.ts';
import {
  newCoverageProbability,
  hasPlateaued,
  lastNewCoverageCase,
  findPlateauEnd,
} from './statistics/plateau.ts';
import { ProgressReporter } from './reporter.ts';
import type { CampaignRequest, CampaignResult, StopReason } from './request.ts';
import type { Tally } from './statistics/tally.ts';
import { newTally, ratePerSecond, checkpointOf, frozenCheckpointOf } from './statistics/tally.ts';
import { withBatchDeadline, withRunDeadline } from './execution/time-limits.ts';
import { newHintFilter } from './execution/wait-hint.ts';

export type { Shard } from './execution/batch-queue.ts';
export type { Progress } from './progress.ts';
export type { CampaignRequest, CampaignResult, StopReason } from './request.ts';
export type { CampaignState } from './statistics/tally.ts';

/** The interval between yields to the event loop, long enough to make their cost negligible. */
const YIELD_INTERVAL_MS = 40;

async function yieldToEventLoop(): Promise<void> {
  await new Promise((resume) => setImmediate(resume));
}

function endReasonOf(request: CampaignRequest, tally: Tally): StopReason {
  const { signal, casesMax, plateauCases, plateauChance } = request;
  const { firstSeen, cases } = tally.sum;
  if (hasEnoughFindings(request, tally)) return { kind: 'findings' };
  if (tally.sum.broken.slice(request.before?.sum.broken.length).some(isFatal))
    return { kind: 'fatal' };
  if (plateauCases !== null && findPlateauEnd(firstSeen, plateauCases, cases) !== null) {
    return { kind: 'plateau', lastNews: lastNewCoverageCase(firstSeen) };
  }
  if (plateauChance !== null && hasPlateaued(tally.sum, plateauChance)) {
    const chance = newCoverageProbability(tally.sum) ?? 0;
    return { kind: 'plateau', lastNews: lastNewCoverageCase(firstSeen, tally.sum.states), chance };
  }
  if (cases >= (casesMax ?? Infinity)) return { kind: 'cases' };
  if (request.untilPlan && tally.planner?.isFinished && !shouldStopCampaign(request, tally))
    return { kind: 'plan' };
  if (signal.aborted) return { kind: 'interrupt' };
  return { kind: 'time', ...(request.awaitsFaults && { isDefault: true }) };
}

/** Adds a batch to the tally and records which of its cases reached new coverage. */
function recordBatch(
  tally: Tally,
  generator: Generator,
  { seed }: CampaignRequest,
  { sum }: BatchResult,
): void {
  for (const index of casesWithNewCoverage(tally.sum, sum))
    tally.sum.tellers[index] = strategyOf(generator, seed, index);
  tally.sum = mergeSum(tally.sum, sum);
}

/** The opening cases take as long as the user has asked, so the deadline follows them. */
function reserveTime({ request, tally, deadline }: ExaminerContext, { cases }: PendingBatch): void {
  const { system, host, secondsMax } = request;
  const { openingCases = 0 } = capabilitiesOf(system, host);
  if (secondsMax === null || cases.every((index) => index >= openingCases)) return;
  tally.extraSeconds = Math.max(0, (tally.lastCaseAt - tally.startedAt) / 1000 - secondsMax / 2);
  if (hasOpened(request, tally.sum.cases))
    deadline.set(tally.startedAt + 1000 * (tally.extraSeconds + deadlineSecondsOf(request)));
}

function hasOpened({ system, host, shard }: CampaignRequest, cases: number): boolean {
  return shard.index - 1 + cases * shard.of >= (capabilitiesOf(system, host).openingCases ?? 0);
}

interface CampaignContext extends ExaminerContext {
  readonly backend: Backend;
  readonly queue: BatchQueue;
  readonly examiner: Examiner;
  /** The pool behind `backend`, if the cases may run on several clusters in this process. */
  readonly pool: ClusterPool | null;
}

/** Counts a batch and examines its failures. Returns false if later batches must not count. */
async function processBatch(
  context: CampaignContext,
  next: PendingBatch,
  batch: BatchResult,
  takeHint: ReturnType<typeof newHintFilter>,
): Promise<boolean> {
  const { request, queue, generator, tally, examiner, reporter } = context;
  tally.lastCaseAt = performance.now();
  const result = await examiner.open(next, batch);
  const unfinished = result.undecided.filter(isUnfinishedCase);
  // A resumed campaign runs an unfinished case again.
  if (unfinished.length > 0) tally.finalState ??= frozenCheckpointOf(tally);
  tally.unfinished.push(...unfinished.map((each) => each.case));
  recordBatch(tally, generator, request, result);
  reserveTime(context, next);
  const hint = takeHint(result.waitHint);
  if (hint !== undefined) reporter.report('running', hint);
  if (result.artifacts !== undefined) request.onArtifacts?.(result.artifacts);
  if (result.example !== undefined) request.onExample?.(result.example);
  await examiner.finish(result);
  queue.dequeue();
  tally.examiningMs += performance.now() - tally.lastCaseAt;
  tally.lastCaseAt = performance.now();
  return result.sum.cases === next.cases.length || unfinished.length > 0;
}

async function runCases(context: CampaignContext): Promise<void> {
  const { request, backend, pool, queue, tally, reporter } = context;
  let lastYieldAt = performance.now();
  const takeHint = newHintFilter(request.system, request.guarantees);
  reporter.enter('running');
  // The campaign can be resumed even if it is killed while it examines its first failure.
  request.onState?.(checkpointOf(tally));
  while (!['findings', 'fatal', 'plateau'].includes(endReasonOf(request, tally).kind)) {
    const next = queue.first();
    const batch = next && (await truncateAtPlateau(request, backend, tally.sum, next));
    // The totals must cover consecutive cases without gaps, so ignore all batches after a canceled
    // one.
    if (next === null || batch === null || batch.sum.cases === 0) return;
    const count = (result: BatchResult): Promise<boolean> =>
      processBatch(context, next, result, takeHint);
    const mayContinue = await (pool
      ? withRecheck(context, pool, next, batch, count)
      : count(batch));
    if (!mayContinue) return;
    if (performance.now() - lastYieldAt > YIELD_INTERVAL_MS) {
      reporter.report('running');
      request.onState?.(checkpointOf(tally));
      await yieldToEventLoop();
      lastYieldAt = performance.now();
    }
  }
}

/** The batch size in the simulator. This many simulated cases take about one yield interval. */
const SIMULATED_BATCH_SIZE = 8;

function batchSettingsOf(
  { request: { seed, guarantees, statesMax }, generator, deadline, reporter }: ExaminerContext,
  { announcer }: Examiner,
  shouldStop: () => boolean,
): BatchSettings & { readonly watch: BatchWatch } {
  const watch: BatchWatch = {
    signal: deadline.runSignal,
    onWait: (index, phrase) => reporter.onWait(index, phrase),
    onEarlyResult: announcer.early,
  };
  return { generator, seed, guarantees, statesMax, shouldStop, watch };
}

function poolFor(context: ExaminerContext, examiner: Examiner): ClusterPool | null {
  const { request, hosts, tally, reporter } = context;
  const { system, host, backend, clustersMax } = request;
  if (backend || clustersMax === 1 || !capabilitiesOf(system, host).allowsClusters) return null;
  const batch = batchSettingsOf(context, examiner, () => false);
  const onHint = (hint: string): void => reporter.report('running', hint);
  return new ClusterPool({ hosts, batch, limits: request, tally, onHint });
}

function backendFor(context: ExaminerContext, examiner: Examiner, pool: Backend | null): Backend {
  const { request, hosts, generator, tally, deadline } = context;
  const { system, host, seed, guarantees, statesMax, untilPlan: endsWithPlan = false } = request;
  const { planner, observations } = tally;
  const shouldStop = (): boolean => shouldStopCampaign(request, tally);
  const settings = batchSettingsOf(context, examiner, shouldStop);
  const size =
    host === 'sim' && !capabilitiesOf(system, host).isExpensive ? SIMULATED_BATCH_SIZE : 1;
  const given = request.backend;
  given?.watch?.(settings.watch);
  const isLive = host === 'live';
  const backend = given
    ? withBatchDeadline(given, deadline, { generator, seed, guarantees, statesMax, isLive })
    : (pool ?? localBackend(hosts.running, settings, size));
  if (planner === null) return backend;
  return new PlannedBackend({
    backend,
    planner,
    observations,
    endsWithPlan,
    shouldStop,
  });
}

/** The extra cases run in this process, and each gets the whole time that the deadline allows for one. */
async function runExtraCases(context: ExaminerContext, examiner: Examiner): Promise<void> {
  const { request, hosts, generator, tally, deadline, reporter } = context;
  const { seed, shard } = request;
  const { signal } = deadline;
  const missing = missingFaults(generator, tally);
  if (missing.length === 0 || signal.aborted) return;
  reporter.report('running', `running extra cases to apply ${joinWithAnd(missing)}`);
  const backend = localBackend(
    hosts.running,
    batchSettingsOf(context, examiner, () => signal.aborted),
    1,
  );
  const onStart = (): void => deadline.set(performance.now() + 1000 * deadlineSecondsOf(request));
  const queue = newExtraQueue({ backend, generator, seed, shard, tally, signal, onStart });
  await runCases({ ...context, backend, pool: null, queue, examiner });
}

async function runOnHosts(started: Omit<ExaminerContext, 'tally'>): Promise<Tally> {
  const { request, generator, deadline, reporter } = started;
  const before = request.before ?? null;
  if (hasOpened(request, before?.sum.cases ?? 0))
    deadline.set(performance.now() + 1000 * deadlineSecondsOf(request));
  const planner = plannerFor(request, generator, before?.planStart ?? 0);
  const tally = (reporter.tally = newTally(before, planner));
  const context = { ...started, tally };
  const examiner = new Examiner(context);
  const pool = poolFor(context, examiner);
  const backend = backendFor(context, examiner, pool);
  const queue = newBatchQueue({ ...request, signal: deadline.signal }, backend, tally);
  if (pool) pool.onGrowth = () => void queue.first();
  const cleanup = withdrawAtEnd(request, backend, tally);
  try {
    await runCases({ ...context, backend, pool, queue, examiner });
    queue.end();
    await pool?.stop();
    if (request.awaitsFaults) await runExtraCases(context, examiner);
  } finally {
    queue.end();
    cleanup();
    request.onState?.(checkpointOf(tally));
    try {
      reporter.report('stopping');
    } finally {
      await backend.stop();
    }
  }
  return tally;
}

function startFor(
  { system, host }: CampaignRequest,
  deadline: Deadline,
  reporter: ProgressReporter,
): Promise<StartedHosts> {
  const { hasServerFaults, runsServers, isExpensive } = capabilitiesOf(system, host);
  if (host !== 'sim' || runsServers || isExpensive) reporter.startTimer();
  const attention = {
    signal: deadline.runSignal,
    onWait: (phrase: string | null) => reporter.onWait(null, phrase),
  };
  // Only linlab's own servers are known to obey the signal.
  const mayIgnoreSignal = host === 'live' && !hasServerFaults;
  return startHosts(system, host, attention, (running) =>
    mayIgnoreSignal ? withRunDeadline(running, deadline) : running,
  );
}

/** The error of an interrupted start has the nodes' output, so the first case reports it. */
function interruptedStart(request: CampaignRequest, generator: Generator, error: unknown): Tally {
  if (!request.signal.aborted || !(error instanceof HostError)) throw error;
  const { seed, shard, before = null } = request;
  const tally = newTally(before);
  if (before === null) request.onState?.(frozenCheckpointOf(tally));
  const index = shard.index - 1 + tally.sum.cases * shard.of;
  const scenario = scenarioFrom(generateCase(generator, seed, index), { seed, case: index });
  tally.sum = mergeSum(tally.sum, sumOfBrokenCase(scenario, index, error));
  return tally;
}

/** Runs a campaign to completion. Rejects only if the system cannot be started. */
export async function runCampaign(request: CampaignRequest): Promise<CampaignResult> {
  const { system, host, replicas, limits } = request;
  const generator = newGenerator({
    ...limits,
    ...(await generatorSettingsFor(system, host, replicas, limits.faults)),
    ...guaranteesField(system, request.guarantees),
  });
  const reporter = new ProgressReporter(request, newTally(request.before ?? null));
  const deadline = new Deadline(request.signal);
  let hosts: StartedHosts | null = null;
  try {
    reporter.report();
    hosts = await startFor(request, deadline, reporter);
    const tally = await runOnHosts({ request, hosts, generator, deadline, reporter });
    return resultOf(request, generator, tally);
  } catch (error) {
    if (hosts !== null) throw error;
    return resultOf(request, generator, interruptedStart(request, generator, error));
  } finally {
    deadline.dispose();
    await Promise.resolve(hosts?.stop()).finally(() => reporter.stop());
  }
}

/** Returns what the campaign was to cover, and what it could not. Real servers have no plan to finish. */
function expectedEvidence(request: CampaignRequest, generator: Generator, tally: Tally): Evidence {
  const { planner } = tally;
  const hasTriedAll = request.awaitsFaults === true && !request.signal.aborted;
  const enabled = enabledFaults(generator);
  const gaps = faultGaps(request, enabled, hasTriedAll ? missingFaults(generator, tally) : []);
  return {
    ...emptyEvidence(request.system, enabled),
    ...(planner?.settings.hasProbes && { plan: planner.coverage() }),
    ...(gaps.length > 0 && { gaps }),
  };
}

function resultOf(request: CampaignRequest, generator: Generator, tally: Tally): CampaignResult {
  const { system, host, seed, shard } = request;
  // A campaign that reached `findingsMax` is complete, even if it was aborted afterward.
  const interrupted = request.signal.aborted && !hasEnoughFindings(request, tally);
  const expected = expectedEvidence(request, generator, tally);
  const sum = { ...tally.sum, evidence: addEvidence(expected, tally.sum.evidence) };
  return {
    ...sum,
    ...withUnfinishedCases(
      assessEvidence(sum, system.marks ?? [], shard.of > 1),
      interrupted || sum.verdicts.violation > 0 ? [] : tally.unfinished,
    ),
    system: system.name,
    host,
    seed,
    shard,
    guarantees: request.guarantees,
    casesPerSecond: ratePerSecond(tally),
    ...(system.property === undefined ? {} : { property: system.property }),
    findings: [...tally.findings.values()],
    others: [...tally.others.values()].filter(
      ({ signature }) => !isReported(tally.findings.values(), signature),
    ),
    unknowns: [...tally.unknowns.values()],
    ...(tally.extraCases > 0 && { extraCases: tally.extraCases }),
    interrupted,
    ended: interrupted ? { kind: 'interrupt' } : endReasonOf(request, tally),
  };
}
