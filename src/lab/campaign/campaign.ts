// Runs a campaign: executes generated cases until a limit is reached, coverage plateaus, or the
// caller aborts.
//
// Failures are deduplicated by signature. Each new failure is shrunk in the simulator and confirmed
// over ZeroMQ, and then the campaign continues. Batches are counted in case order, so the first
// case of a finding does not depend on the number of workers. With the `novelty` strategy, the
// coverage of earlier cases guides the generation of later cases.

import type { GeneratedCase, Generator, SearchLimits } from '../generate/generate.ts';
import { generateCase, newGenerator, defaultPlan, scenarioFrom } from '../generate/generate.ts';
import { generatorSettingsFor } from '../generate/settings.ts';
import type { HostName, SystemUnderTest } from '../run/system.ts';
import type { RunArtifacts } from '../run/outcome.ts';
import { capabilitiesOf, guaranteesField } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { FailureListener } from './announce.ts';
import { announceFailure } from './announce.ts';
import type { Backend } from './backend.ts';
import { localBackend } from './backend.ts';
import type { BatchResult, FailingCase, CaseStatistics, UndecidedCase } from './batch.ts';
import { mergeSum } from './batch.ts';
import type { Explorer } from './explorer.ts';
import {
  isCoverageGuided,
  newExplorer,
  findNewCoverage,
  INITIAL_EXPLORER_STATE,
} from './explorer.ts';
import type { ExaminationResult, Finding, OtherFailure } from './finding.ts';
import { examineFailure, isReported } from './finding.ts';
import type { BatchQueue, Shard, PendingBatch } from './batch-queue.ts';
import {
  shouldStopCampaign,
  newBatchQueue,
  truncateAtPlateau,
  withdrawAtEnd,
} from './batch-queue.ts';
import { addEvidence, emptyEvidence } from './evidence.ts';
import type { StartedHosts } from './hosts.ts';
import { startHosts } from './hosts.ts';
import type { Assessment } from './inconclusive.ts';
import { assessEvidence } from './inconclusive.ts';
import {
  newCoverageProbability,
  hasPlateaued,
  lastNewCoverageCase,
  findPlateauEnd,
} from './plateau.ts';
import type { Progress } from './progress.ts';
import { progressOf } from './progress.ts';
import type { CampaignState, Tally } from './tally.ts';
import { newTally, ratePerSecond, checkpointOf, withCurrentPlan } from './tally.ts';
import type { UnknownCase } from './unknown.ts';
import { recordUnknownCase, UNKNOWNS_MAX } from './unknown.ts';
import { plannerFor } from '../plan/prepare.ts';
import { planEvidence, PlannedBackend } from './planned-backend.ts';
import { newHintFilter } from './wait-hint.ts';

export type { Shard } from './batch-queue.ts';
export type { Progress } from './progress.ts';
export type { CampaignState } from './tally.ts';

/** The options of `runCampaign`. */
export interface CampaignRequest extends FailureListener {
  /** The system to test. */
  readonly system: SystemUnderTest;
  /** The host that executes the cases. Must be one of `system.hosts`. */
  readonly host: HostName;
  /** The random seed. The same seed and settings generate the same cases. */
  readonly seed: number;
  /**
   * The maximum number of cases for this shard, or null for no limit. Set at least one of
   * `casesMax`, `secondsMax`, `untilPlan` and a plateau limit.
   */
  readonly casesMax: number | null;
  /** The time limit in seconds, or null for no limit. */
  readonly secondsMax: number | null;
  /**
   * Stops after this many consecutive cases without a new coverage point or outcome. Null disables
   * the limit. Not supported for sharded campaigns.
   */
  readonly plateauCases: number | null;
  /**
   * Stops when the estimated probability (0 to 1) that the next case reaches a new coverage point
   * or abstract state falls below this value. Null disables the limit.
   */
  readonly plateauChance: number | null;
  /** For simulated servers: stops when every planned case has run. Default: `false`. */
  readonly untilPlan?: boolean | undefined;
  /**
   * Stops after this many findings, without examining further failures. Null disables the limit.
   */
  readonly findingsMax: number | null;
  /** The number of replicas. Ignored if the system sets its own number of nodes. */
  readonly replicas: number;
  /** The size limits, strategies and fault kinds of generated cases. See `DEFAULT_LIMITS`. */
  readonly limits: SearchLimits;
  /** The part of the campaign to run. Use `{ index: 1, of: 1 }` to run all cases. */
  readonly shard: Shard;
  /** The consistency guarantees to check in every case. */
  readonly guarantees: readonly Guarantee[];
  /**
   * The maximum number of states that the checker may explore per case. Null selects the default:
   * 2,000,000 for linearizability alone, otherwise 500,000 per guarantee.
   */
  readonly statesMax: number | null;
  /**
   * Accepts a campaign that found no violation but exercised the system too little, for example
   * because no calls overlapped. Default: `false`.
   */
  readonly allowInconclusive?: boolean | undefined;
  /**
   * Whether to shrink failures. If false, each finding holds the scenario as it was generated. The
   * campaign still reruns it to check that it reproduces. Default: `true`.
   */
  readonly shrink?: boolean | undefined;
  /**
   * The backend that executes the cases, or null to use this process. The campaign stops the
   * backend when it ends.
   */
  readonly backend: Backend | null;
  /**
   * The saved state of an interrupted campaign to resume, or null to start from scratch. Completed
   * cases are not rerun.
   */
  readonly before: CampaignState | null;
  /** Aborts the campaign once the cases in progress have finished. */
  readonly signal: AbortSignal;
  /** Called periodically, and when the campaign enters a new phase. */
  readonly onProgress: (progress: Progress) => void;
  /** Called with the measurements and files of each case that has any. Default: none. */
  readonly onArtifacts?: (artifacts: RunArtifacts) => void;
  /** Called with a few early runs that pass, one of which a report shows. Default: none. */
  readonly onExample?: (example: NonNullable<BatchResult['example']>) => void;
  /** Called with each finding after it has been shrunk and confirmed. */
  readonly onFinding: (finding: Finding) => void;
  /** Called for each of the first ten cases for which the checker reached no verdict. */
  readonly onUnknown: (unknown: UnknownCase) => void;
  /** Called with a checkpoint that can be passed as `before` to resume the campaign. */
  readonly onState: (state: CampaignState) => void;
}

/** The options that only a stage of a larger campaign has. */
export interface StageOptions {
  /** The time limit from which shrinking and the evidence get theirs. Default: `secondsMax`. */
  readonly examineSeconds?: number | null | undefined;
}

/** The reason why a campaign ended. */
export type StopReason =
  | { readonly kind: 'cases' | 'time' | 'findings' | 'interrupt' }
  /**
   * Coverage stopped growing. `lastNews` is the index of the last case with new coverage, or null
   * if there was none.
   */
  | {
      readonly kind: 'plateau';
      readonly lastNews: number | null;
      /**
       * The estimated probability of new coverage in the next case. Present if `plateauChance`
       * ended the campaign.
       */
      readonly chance?: number;
    };

/** The findings and statistics of a finished campaign. */
export interface CampaignResult extends CaseStatistics, Assessment {
  readonly system: string;
  readonly host: HostName;
  readonly seed: number;
  readonly shard: Shard;
  readonly guarantees: readonly Guarantee[];
  readonly casesPerSecond: number;
  /** The property that was checked, if it is not linearizability. */
  readonly property?: string | undefined;
  readonly findings: readonly Finding[];
  /** Additional failures that were not shrunk or confirmed. */
  readonly others: readonly OtherFailure[];
  /**
   * The first ten cases for which the checker reached no verdict. `verdicts.unknown` has the total.
   */
  readonly unknowns: readonly UnknownCase[];
  /** True if the campaign was aborted before it reached its limits. */
  readonly interrupted: boolean;
  /** The reason why the campaign ended. Null for merged shards that ended for different reasons. */
  readonly ended: StopReason | null;
}

/** The interval between yields to the event loop, long enough to make their cost negligible. */
const YIELD_INTERVAL_MS = 40;

async function yieldToEventLoop(): Promise<void> {
  await new Promise((resume) => setImmediate(resume));
}

const hasEnoughFindings = ({ findingsMax }: CampaignRequest, { findings }: Tally): boolean =>
  findings.size >= (findingsMax ?? Infinity);

function endReasonOf(request: CampaignRequest, tally: Tally): StopReason {
  const { signal, casesMax, plateauCases, plateauChance } = request;
  const { firstSeen, cases } = tally.sum;
  if (hasEnoughFindings(request, tally)) return { kind: 'findings' };
  if (plateauCases !== null && findPlateauEnd(firstSeen, plateauCases, cases) !== null) {
    return { kind: 'plateau', lastNews: lastNewCoverageCase(firstSeen) };
  }
  if (plateauChance !== null && hasPlateaued(tally.sum, plateauChance)) {
    const chance = newCoverageProbability(tally.sum) ?? 0;
    return { kind: 'plateau', lastNews: lastNewCoverageCase(firstSeen, tally.sum.states), chance };
  }
  if (cases >= (casesMax ?? Infinity)) return { kind: 'cases' };
  if (request.untilPlan && tally.planner?.isFinished && !shouldStopCampaign(request, tally))
    return { kind: 'cases' };
  return { kind: signal.aborted ? 'interrupt' : 'time' };
}

/** Handlers for the cases that need examination in addition to being counted. */
interface CaseHandlers {
  /** Handles a failing case, which may become a finding. */
  readonly failing: (failing: FailingCase, generatedCase: GeneratedCase) => Promise<void>;
  readonly undecided: (undecided: UndecidedCase, generatedCase: GeneratedCase) => Promise<void>;
}

/** Passes a batch's new failures and undecided cases to the handlers. */
async function handleCases(
  request: CampaignRequest,
  generator: Generator,
  tally: Tally,
  { cases, plans: requested }: PendingBatch,
  { failing, undecided, plans: used }: BatchResult,
  handlers: CaseHandlers,
): Promise<void> {
  const regenerate = (index: number): GeneratedCase =>
    generateCase(generator, request.seed, index, (used ?? requested)?.[cases.indexOf(index)]);
  // Examining one failure can take minutes, so the others do not wait for it.
  for (const failingCase of failing) {
    if (!isReported(tally.findings.values(), failingCase.signature))
      announceFailure(request, failingCase, regenerate(failingCase.case));
  }
  for (const failingCase of failing) {
    if (!isReported(tally.findings.values(), failingCase.signature))
      await handlers.failing(failingCase, regenerate(failingCase.case));
  }
  for (const undecidedCase of undecided) {
    if (tally.unknowns.size < UNKNOWNS_MAX)
      await handlers.undecided(undecidedCase, regenerate(undecidedCase.case));
  }
}

/** Adds a batch to the tally and records which of its cases reached new coverage. */
function recordBatch(
  tally: Tally,
  generator: Generator,
  { seed }: CampaignRequest,
  { cases, plans }: PendingBatch,
  { sum }: BatchResult,
): void {
  const newCoverage = findNewCoverage(tally.sum, sum);
  const plansByCase = new Map(cases.map((index, position) => [index, plans?.[position]]));
  for (const index of newCoverage.keys()) {
    const { arm } = plansByCase.get(index) ?? defaultPlan(generator, seed, index);
    tally.sum.tellers[index] = arm;
  }
  // The last batch may have stopped early.
  tally.explorer?.recordBatch(cases.slice(0, sum.cases), plans ?? [], newCoverage);
  tally.sum = mergeSum(tally.sum, sum);
  tally.explorer?.advanceEpoch(tally.sum);
}

function reserveTime(
  { system, host, secondsMax }: CampaignRequest,
  tally: Tally,
  { cases }: PendingBatch,
): void {
  const { openingCases = 0 } = capabilitiesOf(system, host);
  if (secondsMax === null || cases.every((index) => index >= openingCases)) return;
  tally.extraSeconds = Math.max(0, (tally.lastCaseAt - tally.startedAt) / 1000 - secondsMax / 2);
}

interface CampaignContext {
  readonly backend: Backend;
  readonly queue: BatchQueue;
  readonly generator: Generator;
}

async function runCases(
  request: CampaignRequest,
  { backend, queue, generator }: CampaignContext,
  tally: Tally,
  handlers: CaseHandlers,
): Promise<void> {
  let lastYieldAt = performance.now();
  const takeHint = newHintFilter(request.system, request.guarantees);
  while (!['findings', 'plateau'].includes(endReasonOf(request, tally).kind)) {
    const next = queue.first();
    const result = next && (await truncateAtPlateau(request, backend, tally.sum, next));
    // The totals must cover consecutive cases without gaps, so ignore all batches after a canceled
    // one.
    if (next === null || result === null) return;
    recordBatch(tally, generator, request, next, result);
    tally.lastCaseAt = performance.now();
    reserveTime(request, tally, next);
    const hint = takeHint(result.waitHint);
    if (hint !== undefined) request.onProgress({ ...progressOf(request, tally, 'running'), hint });
    if (result.artifacts !== undefined) request.onArtifacts?.(result.artifacts);
    if (result.example !== undefined) request.onExample?.(result.example);
    await handleCases(request, generator, tally, next, result, handlers);
    queue.dequeue();
    tally.examiningMs += performance.now() - tally.lastCaseAt;
    tally.lastCaseAt = performance.now();
    if (performance.now() - lastYieldAt > YIELD_INTERVAL_MS) {
      request.onProgress(progressOf(request, tally, 'running'));
      request.onState(checkpointOf(tally));
      await yieldToEventLoop();
      lastYieldAt = performance.now();
    }
  }
}

/** The batch size in the simulator. This many simulated cases take about one yield interval. */
const SIMULATED_BATCH_SIZE = 8;

/** Turns a failing case into findings, unless the campaign has reached `findingsMax`. */
async function examineFailingCase(
  request: CampaignRequest & StageOptions,
  hosts: StartedHosts,
  generator: Generator,
  tally: Tally,
  failing: FailingCase,
  generatedCase: GeneratedCase,
): Promise<ExaminationResult> {
  const { system, host, seed, guarantees, findingsMax, signal, shrink = true } = request;
  const { case: index, signature, judged } = failing;
  const scenario = scenarioFrom(generatedCase, { seed, case: index });
  if (hasEnoughFindings(request, tally)) {
    return { findings: [], others: [{ signature, case: index, scenario }] };
  }
  return examineFailure({
    ...hosts,
    system,
    host,
    signature,
    guarantees,
    statesMax: request.statesMax,
    judged,
    signal,
    shrink,
    secondsMax: request.examineSeconds ?? request.secondsMax,
    firstCase: index,
    scenario,
    drawn: generatedCase,
    otherCase(nth) {
      const { interpret, draft } = generateCase(generator, seed, index + 1 + nth);
      return interpret(draft);
    },
    findingsMax: (findingsMax ?? Infinity) - tally.findings.size,
    known: tally.findings,
    hostErrors: tally.sum.broken,
    onPhase: (phase) => request.onProgress(progressOf(request, tally, phase)),
  });
}

function explorerFor({ seed, before }: CampaignRequest, generator: Generator): Explorer | null {
  if (!isCoverageGuided(generator)) return null;
  return newExplorer(generator, seed, before?.knowledge ?? INITIAL_EXPLORER_STATE);
}

async function tallyFor(
  request: CampaignRequest,
  generator: Generator,
  hosts: StartedHosts,
): Promise<Tally> {
  const before = withCurrentPlan(request.before, request.shard.of);
  try {
    const planner = await plannerFor(request, generator, hosts.running, before?.planStart ?? 0);
    return newTally(before, explorerFor(request, generator), planner);
  } catch (error) {
    await hosts.stop();
    throw error;
  }
}

function backendFor(
  request: CampaignRequest,
  { running }: StartedHosts,
  generator: Generator,
  tally: Tally,
): Backend {
  const { system, host, seed, guarantees, statesMax, untilPlan: endsWithPlan = false } = request;
  const { planner, observations } = tally;
  const shouldStop = (): boolean => shouldStopCampaign(request, tally);
  const size =
    host === 'sim' && !capabilitiesOf(system, host).isExpensive ? SIMULATED_BATCH_SIZE : 1;
  const backend =
    request.backend ??
    localBackend(running, generator, seed, size, guarantees, statesMax, shouldStop);
  if (planner === null) return backend;
  return new PlannedBackend({
    backend,
    planner,
    generator,
    seed,
    observations,
    endsWithPlan,
    shouldStop,
  });
}

/** Runs a campaign to completion. Rejects only if the system cannot be started. */
export async function runCampaign(
  request: CampaignRequest & StageOptions,
): Promise<CampaignResult> {
  const { system, host, replicas, seed, limits } = request;
  const generator = newGenerator({
    ...limits,
    ...(await generatorSettingsFor(system, host, replicas, limits.faults)),
    ...guaranteesField(system, request.guarantees),
  });
  request.onProgress(progressOf(request, newTally(request.before, null), 'starting'));
  const hosts = await startHosts(system, host);
  const tally = await tallyFor(request, generator, hosts);
  const backend = backendFor(request, hosts, generator, tally);
  const queue = newBatchQueue(request, backend, tally);
  const cleanup = withdrawAtEnd(request, backend, tally);
  try {
    const context = { backend, queue, generator };
    await runCases(request, context, tally, {
      failing: async (failing, generatedCase) => {
        const { findings, others } = await examineFailingCase(
          request,
          hosts,
          generator,
          tally,
          failing,
          generatedCase,
        );
        for (const finding of findings) {
          tally.findings.set(finding.signature, finding);
          request.onFinding(finding);
        }
        for (const other of others) tally.others.set(other.signature, other);
      },
      undecided: async (undecided, generatedCase) => {
        const scenario = scenarioFrom(generatedCase, { seed, case: undecided.case });
        const unknown = await recordUnknownCase({
          ...request,
          ...undecided,
          scenario,
          sim: hosts.sim,
        });
        tally.unknowns.set(unknown.case, unknown);
        request.onUnknown(unknown);
      },
    });
  } finally {
    queue.end();
    cleanup();
    request.onState(checkpointOf(tally));
    request.onProgress(progressOf(request, tally, 'stopping'));
    await backend.stop();
    await hosts.stop();
  }
  return resultOf(request, tally);
}

function resultOf(request: CampaignRequest, tally: Tally): CampaignResult {
  const { system, host, seed, shard } = request;
  // A campaign that reached `findingsMax` is complete, even if it was aborted afterward.
  const interrupted = request.signal.aborted && !hasEnoughFindings(request, tally);
  const declared = { ...emptyEvidence(system), ...(tally.planner && planEvidence(tally.planner)) };
  const sum = { ...tally.sum, evidence: addEvidence(declared, tally.sum.evidence) };
  return {
    ...sum,
    ...assessEvidence(sum, system.marks ?? [], shard.of > 1),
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
    interrupted,
    ended: interrupted ? { kind: 'interrupt' } : endReasonOf(request, tally),
  };
}
