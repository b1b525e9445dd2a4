// Executes one scenario on a running cluster, and then checks that the cluster has recovered.

import { CRASH_KINDS, turnOf } from '../../lab/faults/fault.ts';
import { DAMAGE_ADVICE } from '../../lab/run/outcome.ts';
import type { RunFailure, RunOptions, RunOutcome } from '../../lab/run/outcome.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { HostError } from '../../lab/run/system.ts';
import { checkSpans } from '../../lab/scenario/span.ts';
import { processStride } from '../../lab/scenario/size.ts';
import { formatOperationCall } from '../definition.ts';
import { ClientDriver, RunClock } from '../shared/clients.ts';
import type { Probe, ProbeFailure } from '../shared/probes.ts';
import {
  finalReadsFor,
  operationsIn,
  progressWritesFor,
  runProbes,
  operationsToCheck,
} from '../shared/probes.ts';
import { Triggers } from '../shared/triggers.ts';
import { ProcessClients } from './clients.ts';
import type { Cluster } from './cluster.ts';
import { Connections } from './connections.ts';
import type { ServerOutcome } from './dead-nodes.ts';
import type { ProcessDefinition } from './definition.ts';
import { describeNodes, describeRun } from './describe-run.ts';
import { FaultInjector, requireSupportedFaults } from './faults.ts';
import { ClusterObserver } from './observer.ts';
import type { Supervisor } from './supervisor.ts';
import { Sequencer } from './sequencer.ts';
import { OPERATION_TIMEOUT_MS, sleep } from './timeouts.ts';
import { isEventual, LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import { SettlingPhase } from '../eventual/settle.ts';
import type { SettlingHost } from '../eventual/final-wait.ts';
import { hasRules, propertyField } from './options.ts';
import type { FollowUp } from './rules/follow-up.ts';
import type { RuleTarget } from './rules/evaluate.ts';
import { RulePhase } from './rules/phase.ts';
import { mergeDoubts } from '../../lab/run/doubts.ts';
import { AnswerWait } from './unanswered.ts';
import { hasTurns, turnDeadlineMs, Turns } from './turns.ts';
import { FailoverWatch } from './failover-watch.ts';

/** Failed final reads are retried, because some systems briefly return errors after a leader change. */
const FINAL_READ_RETRY_MS = 3000;

/** Throws a HostError if a scenario uses a feature that process systems do not support. */
export function assertSupported({ clients, overrides }: Scenario): void {
  if (clients.some(({ operations }) => operations.some(({ after }) => after !== undefined))) {
    throw new HostError(
      'unsupported',
      'process systems do not support event-triggered operations. Remove `after` from the operation',
    );
  }
  checkSpans({ clients }, (path, expected) => {
    throw new HostError('unsupported', `${path.map(String).join('.')}: expected ${expected}`);
  });
  if (overrides.length > 0) {
    throw new HostError(
      'unsupported',
      'process systems cannot control individual messages. Remove `overrides` from the scenario',
    );
  }
}

/** Opens each client's first connection before the run starts, so that no fault can prevent it. */
async function connectClients(
  { clients }: Scenario,
  cluster: Cluster,
  connections: Connections,
): Promise<void> {
  const opened = clients.map(({ firstReplica, operations }, client) => {
    const node = cluster.nodeAt(
      (firstReplica ?? client % cluster.nodes.length) % cluster.mainCount,
    );
    return operations.length === 0
      ? undefined
      : connections.prepare(processStride(clients.slice(0, client)), node);
  });
  await Promise.all(opened.filter((promise) => promise !== undefined));
}

/** A program that backs off exponentially may retry this long after an outage has ended. */
const backoffMsOf = ({ faults, backgroundMs }: Scenario): number =>
  backgroundMs === undefined
    ? 0
    : 2 * Math.max(0, ...faults.map(({ kind, forMs }) => (kind === 'idle' ? 0 : forMs)));

/** The checks that wait for the system to settle. Each is null if the run does not need it. */
interface FinalPhases {
  readonly settling: SettlingPhase | null;
  readonly rules: RulePhase | null;
  readonly answers: AnswerWait | null;
  /** The writes of the liveness check, whose values stay unique if the checks are repeated. */
  readonly writes: readonly Probe[];
}

function finalPhasesFor(
  target: RuleTarget,
  scenario: FollowUp,
  clients: Pick<SettlingHost, 'driver' | 'nowMs' | 'leftMs' | 'isImpatient'>,
  { effects }: FaultInjector,
): FinalPhases {
  const { definition, cluster } = target;
  const { guarantees = definition.guarantees ?? LINEARIZABLE } = scenario;
  const host: SettlingHost = {
    ...clients,
    kind: cluster.isSimulated ? 'sim' : 'live',
    nodeNames: Array.from({ length: cluster.mainCount }, (_, index) => cluster.nodeAt(index).name),
    timersMs: () => describeNodes(cluster).activity?.timers.map(({ ms }) => ms) ?? [],
    pendingTimers: () => cluster.nodes.flatMap(({ calls }) => calls.pendingTimers?.() ?? []),
    isPatient: !cluster.isSimulated || scenario.isPatient === true,
    isImpatient: cluster.isSimulated && clients.isImpatient === true,
    backoffMs: backoffMsOf(scenario),
    sleepUntilStill: scenario.ignoresStillness ? undefined : cluster.sleepUntilStill,
    findObstacle: () =>
      cluster.describeUnexpectedExit() ??
      (effects.isRecovering ? 'a node has exited' : null) ??
      (clients.leftMs() > 0 ? null : 'the final wait reached `waitMsMax`'),
  };
  return {
    settling: guarantees.some(isEventual) ? new SettlingPhase(definition, guarantees, host) : null,
    // A trial start has no guarantees, and checks nothing.
    rules:
      hasRules(definition) && guarantees.length > 0
        ? new RulePhase(target, host, scenario.control)
        : null,
    answers:
      definition.strict && scenario.progressWithinMs === null
        ? new AnswerWait(definition, host)
        : null,
    writes: progressWritesFor(
      definition.operations,
      hasTurns(scenario) ? operationsIn(scenario) : undefined,
    ),
  };
}

/** Reads every key from every node. With a liveness deadline, also writes to every node. */
async function checkRecovery(
  { operations, timeoutMs = OPERATION_TIMEOUT_MS, failoverMs = 0, settleMs }: ProcessDefinition,
  scenario: Scenario,
  cluster: Cluster,
  [clients, driver]: readonly [ProcessClients, ClientDriver],
  { settling, rules, writes }: FinalPhases,
): Promise<ProbeFailure | null> {
  const { progressWithinMs } = scenario;
  // A timer that is longer than `settleMs` can prolong the wait, so each of those is recorded.
  for (const { calls } of cluster.nodes) calls.sampleTimers?.(settleMs ?? Infinity);
  if (settling !== null && progressWithinMs === null) {
    await settling.run(operationsIn(scenario));
    if (rules !== null) await rules.run();
    return null;
  }
  const withinMs =
    progressWithinMs ?? Math.max(FINAL_READ_RETRY_MS, 3 * failoverMs, backoffMsOf(scenario));
  let untilMs = clients.nowMs() + withinMs;
  const onBatch = cluster.isSimulated
    ? undefined
    : () => void (untilMs = clients.nowMs() + withinMs);
  // A deposed leader may never answer. Unless the deadline is the user's, it must not use up the retries.
  const shouldRetry = (sentMs: number): boolean =>
    (progressWithinMs === null ? sentMs : clients.nowMs()) < untilMs &&
    cluster.describeUnexpectedExit() === null;
  const mayFail = (node: number): boolean => cluster.nodeAt(node).isDamaged;
  const options = { nodes: cluster.mainCount, shouldRetry, mayFail, onBatch };
  if (progressWithinMs !== null) clients.probeTimeoutMs = timeoutMs;
  const failure = await runProbes(
    driver,
    finalReadsFor(operationsToCheck(scenario, driver), operations),
    options,
  );
  if (failure !== null) return failure;
  const leftMs = untilMs - clients.nowMs();
  if (settling !== null) await settling.run(operationsIn(scenario));
  if (rules !== null) await rules.run();
  if (progressWithinMs === null) return null;
  untilMs = clients.nowMs() + leftMs;
  // The writes come last, because they would hide a lost write from the reads.
  return runProbes(driver, writes, options);
}

/** The checks start again if a node exits during them, or if a strict test gets a late answer. */
async function checkUntilStable(
  cluster: Cluster,
  faults: FaultInjector,
  { settling, rules, answers }: FinalPhases,
  isImpatient: boolean,
  check: () => Promise<ProbeFailure | null>,
): Promise<ProbeFailure | null> {
  for (;;) {
    if (answers) answers.outcome = {};
    if (faults.effects.isRecovering) await faults.effects.untilRecovered();
    const failed = faults.firstError === null ? await check() : null;
    const unread =
      faults.firstError === null &&
      (failed ??
        settling?.failedRead ??
        rules?.failedWrite ??
        (answers && (await answers.findHungWrite())));
    const mustAnswer = unread && answers && !cluster.nodeAt(unread.node).isDamaged;
    if (mustAnswer && (await answers.recovers(unread, isImpatient))) continue;
    if (!faults.effects.isRecovering) return failed;
  }
}

const withPhases = (
  run: ServerOutcome,
  { settling, rules, answers }: FinalPhases,
  turns: Turns['outcome'],
): ServerOutcome => ({
  ...run,
  ...turns,
  ...settling?.outcome,
  ...rules?.outcome,
  ...answers?.outcome,
  ...mergeDoubts(run, rules?.outcome, turns),
});

type Problem = Pick<RunOutcome, 'undecided' | 'mayBeDamaged'>;

function explainRead(
  { node, note }: ProbeFailure,
  cluster: Cluster,
  { faults, progressWithinMs }: Scenario,
  { history }: ClientDriver,
): Problem {
  const mayBeDamaged =
    progressWithinMs === null &&
    history.some(({ type }) => type === 'ok') &&
    faults.some(({ kind }) => CRASH_KINDS.includes(kind));
  const undecided = `the final read on node ${String(cluster.nodeAt(node).address.id)} failed: ${note}`;
  return mayBeDamaged ? { undecided: undecided + DAMAGE_ADVICE, mayBeDamaged } : { undecided };
}

function livenessFailure(
  { node, operation, note }: ProbeFailure,
  { progressWithinMs }: Scenario,
  cluster: Cluster,
  atMs: number,
): RunFailure {
  const call = `${formatOperationCall(operation)} at ${cluster.nodeAt(node).name}`;
  const detail = `the system had not recovered ${String(progressWithinMs)} ms after all faults had ended: ${call} failed: ${note}`;
  return { kind: 'liveness', atMs, detail };
}

/** A run in progress, for a host that may end it early. */
export interface StartedRun {
  readonly driver: ClientDriver;
  readonly outcomeSoFar: () => RunOutcome;
  readonly supervisors: readonly Supervisor[];
  readonly faults: FaultInjector;
  readonly connections: Connections;
  readonly observer: ClusterObserver;
}

/** Decides whether a failed probe is a liveness failure, or leaves the run without a verdict. */
async function judgeRecovery(
  failed: ProbeFailure | null,
  {
    scenario,
    cluster,
    faults,
    driver,
  }: { scenario: Scenario; cluster: Cluster; faults: FaultInjector; driver: ClientDriver },
  failedAtMs: number,
): Promise<Problem & { stall: RunFailure[] }> {
  // A process's exit is reported slightly after its connections close, so wait before checking for exits.
  if (failed !== null)
    await Promise.allSettled(cluster.nodes.map((node) => cluster.untilReady(node)));
  for (const { program } of cluster.nodes) if (program.untilDrained) await program.untilDrained();
  const hostProblem = cluster.describeUnexpectedExit() ?? faults.firstError;
  if (hostProblem !== null) return { stall: [], undecided: hostProblem };
  if (failed === null) return { stall: [] };
  const stall =
    scenario.progressWithinMs === null
      ? []
      : [livenessFailure(failed, scenario, cluster, failedAtMs)];
  return { stall, ...explainRead(failed, cluster, scenario, driver) };
}

interface ScenarioOptions extends Pick<RunOptions, 'waitMsMax' | 'isImpatient'> {
  /** Called at the run's time 0. */
  readonly onStart?: (run: StartedRun) => void;
  /** Whether a program that exits by itself is restarted. Default: `true`. */
  readonly isSupervised?: boolean;
  /** See `ClusterObserver.start`. Default: `false`. */
  readonly awaitsSlowNodes?: boolean;
}

interface RunParts {
  readonly clock: RunClock;
  readonly faults: FaultInjector;
  readonly clients: ProcessClients;
  readonly driver: ClientDriver;
  readonly observer: ClusterObserver;
}

/** Connects the parts of a run, and starts its clock. */
function assemble(
  target: RuleTarget,
  scenario: Scenario,
  prefix: string,
  { isSupervised, isImpatient }: Record<'isSupervised' | 'isImpatient', boolean>,
): RunParts {
  const clock = new RunClock();
  const [sequencer, triggers] = [new Sequencer(scenario, clock.nowMs), new Triggers()];
  const { definition, cluster, connections } = target;
  const faults = new FaultInjector(
    { ...target, isSupervised, isImpatient: isImpatient && !cluster.isSimulated },
    scenario,
    clock.nowMs,
    sequencer,
    triggers,
  );
  const failovers = new FailoverWatch(scenario.faults, faults.periods, sequencer);
  const clients = new ProcessClients({
    ...target,
    sequencer,
    clock,
    prefix,
    pollMs: scenario.pollMs,
    onResponse({ type, node = 0 }) {
      triggers.record({ event: 'answers' }, clock.nowMs());
      if (type === 'ok') failovers.onSuccess(node);
    },
    isUnderFault: () => faults.periods.some(({ toMs }) => toMs === null),
    idlePeriods: faults.effects.idlePeriods,
  });
  const driver = new ClientDriver(clients);
  const observer = new ClusterObserver(definition, cluster, connections, triggers, clock);
  observer.onLeader = failovers.onLeader;
  faults.effects.onWipe = (index) => observer.forget(index);
  faults.effects.history = driver.history;
  return { clock, faults, clients, driver, observer };
}

/** `prefix` is prepended to every key. */
export async function runScenario(
  definition: ProcessDefinition,
  cluster: Cluster,
  scenario: FollowUp,
  prefix: string,
  {
    onStart,
    waitMsMax = Infinity,
    isSupervised = true,
    isImpatient = false,
    awaitsSlowNodes = false,
  }: ScenarioOptions = {},
): Promise<ServerOutcome> {
  const plannedFaults = requireSupportedFaults(scenario.faults, definition);
  if (plannedFaults.length > 0) await cluster.network.prepareForFaults?.();
  if (scenario.isRested && plannedFaults.some((fault) => turnOf(fault) === 0))
    await sleep(turnDeadlineMs(definition, scenario));
  const connections = new Connections(definition, cluster.context);
  await connectClients(scenario, cluster, connections);
  const target = { definition, cluster, connections };
  const { clock, faults, clients, driver, observer } = assemble(target, scenario, prefix, {
    isSupervised,
    isImpatient,
  });
  let healedMs = 0;
  const leftMs = (): number => healedMs + waitMsMax - clock.nowMs();
  const waiting = { driver, nowMs: clock.nowMs, leftMs, isImpatient };
  const phases = finalPhasesFor(target, scenario, waiting, faults);
  const turns =
    hasTurns(scenario) && new Turns({ ...target, ...phases, faults, clients, driver }, scenario);
  const outcomeSoFar = (): ServerOutcome => ({
    ...withPhases(
      describeRun(cluster, driver, observer, faults, clock),
      phases,
      turns ? turns.outcome : {},
    ),
    ...propertyField(definition),
  });
  const { supervisors } = faults.effects;
  onStart?.({ driver, outcomeSoFar, observer, supervisors, faults, connections });
  observer.start(awaitsSlowNodes, scenario.pollMs);
  const injection = faults.injectAll(plannedFaults);
  await driver.run({ ...scenario, replicas: cluster.nodes.length });
  await faults.idleEnded;
  const virtualMs = clock.nowMs();
  faults.windDown();
  await injection;
  if (turns) await turns.finishTurn();
  healedMs = clock.nowMs();
  const failed = await checkUntilStable(cluster, faults, phases, isImpatient, () =>
    checkRecovery(definition, scenario, cluster, [clients, driver], phases),
  );
  const failedAtMs = clock.nowMs();
  if (turns && failed === null) await turns.runLateTurns(plannedFaults);
  cluster.onExit = null;
  await observer.stop();
  await connections.closeAll();
  const parts = { scenario, cluster, faults, driver };
  const { stall, ...problem } = await judgeRecovery(failed, parts, failedAtMs);
  const outcome = outcomeSoFar();
  cluster.exits.clear();
  const wait = (phases.settling ?? phases.rules) && { waitedMs: Math.round(failedAtMs - healedMs) };
  return { ...outcome, failures: [...outcome.failures, ...stall], virtualMs, ...wait, ...problem };
}
