// Runs one scenario against real processes in real time. It starts a new cluster, runs the clients
// and faults, heals all faults, and verifies that every client is served again. The history is
// checked as on any other host, but the run has no trace and is not deterministic.

import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { HostError } from '../../../lab/run/system.ts';
import { clientChecksFor } from '../model-override.ts';
import { replicaId } from '../../protocol/ids.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { RunFailure, RunOutcome } from '../../../lab/run/outcome.ts';
import { expandRounds } from '../world/rounds.ts';
import { clusterSize, processStride } from '../../../lab/scenario/size.ts';
import { watchProbe, writeOrderOf } from '../full-stack.ts';
import { LIVE_SETTINGS } from '../../runtime/config.ts';
import { LabClient, pause } from './lab-client.ts';
import type { ReplicaIncident } from './lab-cluster.ts';
import { LabCluster } from './lab-cluster.ts';
import type { ProbeClient, ProgressFailure } from './liveness.ts';
import { checkClientProgress, checkProgress } from './liveness.ts';
import { requestUnderLoad } from './operator.ts';
import { sustainableWriters } from '../operator-load.ts';
import type { OperatorFault } from '../operator-requests.ts';
import { describeRequest } from '../operator-requests.ts';
import { limitsOf } from '../world/limits.ts';
import { raisedLeaseMs } from '../world/recovery.ts';
import type { ReplicaProcessPool } from './process-pool.ts';
import { unsupportedLiveFaults, LiveFaultInjector } from './lab-faults.ts';
import { ClientDriver, RunClock } from '../../../systems/shared/clients.ts';
import { rejectSlowDisks } from '../../../lab/run/slow-disks.ts';
import type { StoreScenario } from '../store-scenario.ts';
import { assertStoreScenario } from '../store-scenario.ts';
import type { StoreStep } from '../store-scenario.ts';

/** Time allowed for a fault-free cluster to elect its first leader. */
const LEADER_TIMEOUT_MS = 30_000;

const POLL_MS = 5;

async function waitForLeader(cluster: LabCluster): Promise<void> {
  const deadline = performance.now() + LEADER_TIMEOUT_MS;
  while (cluster.leader() === null && cluster.unexpectedExits.length === 0) {
    if (performance.now() > deadline) {
      throw new HostError(
        'timeout',
        `no leader was elected within ${String(LEADER_TIMEOUT_MS)} ms of starting the cluster`,
      );
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** The time for which the liveness check watches before it resumes the watch. */
const WATCH_PROBE_MS = 500;

/** Each process reads the system clock once, and then adds its own monotonic time. */
const CLOCK_TOLERANCE_MS = 50;

/** Names the clients for the liveness check. The last client has no plan. */
function probeClients(
  { clients: plans }: StoreScenario,
  clients: readonly LabClient[],
): Map<string, ProbeClient> {
  return new Map(
    clients.map((client, index): [string, ProbeClient] => {
      const plan = plans[index];
      if (plan === undefined) return ['a new client', { client }];
      const probes = watchProbe(plan.operations, WATCH_PROBE_MS).map(({ operation }) => operation);
      return [`c${String(processStride(plans.slice(0, index)))}`, { client, probes }];
    }),
  );
}

function failuresOf(cluster: LabCluster, startedMs: number): RunFailure[] {
  const toFailureFields = ({ replica, atMs, detail }: ReplicaIncident) => {
    return { replica: replicaId(replica), atMs: Math.max(0, atMs - startedMs), step: 0, detail };
  };
  return [
    ...cluster.ownershipViolations.map(
      (incident) =>
        ({ kind: 'invariant', id: 'own-folder', ...toFailureFields(incident) }) as const,
    ),
    ...cluster.unexpectedExits.map(
      (incident) => ({ kind: 'crash', ...toFailureFields(incident) }) as const,
    ),
  ];
}

/** Runs the scenario's operations and returns the history. Rejects if a client fails unexpectedly. */
function runClients(
  scenario: StoreScenario,
  clients: readonly LabClient[],
  { nowMs }: RunClock,
): Promise<RunOutcome['history']> {
  return new Promise((resolve, reject) => {
    const driver = new ClientDriver({
      nowMs,
      schedule: ({ planned: { afterMs } }, start) =>
        afterMs > 0 ? void pause(afterMs).then(() => start()) : start(),
      perform: ({ lane, planned }, complete) =>
        void clients[lane.client]
          ?.invoke((planned as StoreStep).operation, planned)
          .then((outcome) => {
            complete(
              outcome.kind === 'ok'
                ? { type: 'ok', output: outcome.output }
                : { type: outcome.kind, note: outcome.reason },
            );
          }, reject),
    });
    void driver.run(scenario).then(() => resolve(driver.history));
  });
}

const isAlwaysVoter = ({ replicas, faults }: StoreScenario, id: number): boolean =>
  id < replicas && faults.every(({ kind }) => kind !== 'reconfigure');

async function checkLiveness(
  cluster: LabCluster,
  scenario: StoreScenario,
  clients: readonly LabClient[],
  requests: readonly OperatorFault[],
): Promise<ProgressFailure | null> {
  const { progressWithinMs, operatorProgress } = scenario;
  if (progressWithinMs === null) return null;
  const limits = limitsOf(scenario);
  // This host does not track whether the operator has taken a long lease back.
  const withinMs = progressWithinMs + raisedLeaseMs(scenario, limits.leaseMs);
  const failure = await checkClientProgress(withinMs, probeClients(scenario, clients));
  if (failure !== null || operatorProgress === undefined) return failure;
  const load = {
    client: clients.at(-1) as LabClient,
    writers: sustainableWriters(operatorProgress.writers, limits),
  };
  for (const fault of requests) {
    // A transfer need not complete if its target does not vote, which only the simulator tracks.
    if (fault.kind === 'transfer' && !isAlwaysVoter(scenario, fault.to)) continue;
    const stall = await checkProgress(withinMs, [
      [describeRequest(fault), (isFinished) => requestUnderLoad(cluster, fault, load, isFinished)],
    ]);
    if (stall !== null) return stall;
  }
  return null;
}

async function run(
  cluster: LabCluster,
  scenario: StoreScenario,
  clients: readonly LabClient[],
): Promise<RunOutcome> {
  await waitForLeader(cluster);
  await Promise.allSettled(clients.map(({ connected }) => connected));
  const startedMs = performance.now();
  const clock = new RunClock();
  const faults = new LiveFaultInjector(cluster, scenario.faults);
  faults.start();
  const history = await runClients(scenario, clients, clock);
  const lastResponseMs = clock.nowMs();
  await faults.healAll();
  const progressFailure = await checkLiveness(
    cluster,
    scenario,
    clients,
    faults.unfinishedRequests,
  );
  const clocks = {
    cluster: {},
    settings: { ...LIVE_SETTINGS, ...scenario.cluster?.settings },
    // A replica that is killed may not report that it has become leader.
    terms: cluster.terms + faults.startedCount,
    lastTermMs: cluster.terms + faults.startedCount > 1 ? lastResponseMs : 0,
    toleranceMs: CLOCK_TOLERANCE_MS,
  };
  const failures = failuresOf(cluster, startedMs);
  if (progressFailure?.kind === 'never') {
    failures.push({ kind: 'liveness', atMs: clock.nowMs(), detail: progressFailure.detail });
  }
  return {
    history,
    ...clientChecksFor(history, { clocks, ...writeOrderOf(scenario) }),
    failures,
    ...(progressFailure?.kind === 'late' ? { undecided: progressFailure.detail } : {}),
    traceHash: null,
    reigns: null,
    steps: 0,
    virtualMs: lastResponseMs,
    marks: new Map(),
    faultsBegun: faults.startedCount,
    faultPeriods: faults.periods(startedMs),
    states: null,
    trace: null,
    deviations: null,
  };
}

/** Throws `HostError` if the scenario uses features that the live host does not support. */
function rejectUnsupported({ clients, faults, overrides }: StoreScenario): void {
  rejectSlowDisks(faults, "kvpaxos's live host");
  const kinds = unsupportedLiveFaults(faults);
  if (kinds.length > 0) {
    throw new HostError(
      'unsupported',
      `the live host does not support these faults: ${kinds.join(', ')}; use --host sim`,
    );
  }
  if (clients.some(({ operations }) => operations.some(({ after }) => after !== undefined))) {
    throw new HostError(
      'unsupported',
      'the live host does not support operations that wait for an event; use --host sim',
    );
  }
  if (overrides.length > 0) {
    throw new HostError(
      'unsupported',
      'the live host does not support overrides of individual messages; use --host sim',
    );
  }
}

/**
 * Executes a scenario on a new cluster. Rejects with `HostError` if the scenario cannot be
 * executed.
 */
export async function executeLive(
  pool: ReplicaProcessPool,
  code: ProtocolRules,
  scenario: Scenario,
): Promise<RunOutcome> {
  assertStoreScenario(scenario);
  rejectUnsupported(scenario);
  const cluster = await LabCluster.start(scenario, clusterSize(scenario), pool);
  pool.fill(cluster.size);
  const firstReplicas = scenario.clients.map(({ firstReplica }, index) => firstReplica ?? index);
  const clients = [...firstReplicas, 0].map(
    (firstReplica) => new LabClient({ cluster, firstReplica, rules: code.sessionRules }),
  );
  try {
    return await run(cluster, expandRounds(scenario), clients);
  } finally {
    for (const client of clients) client.close();
    await cluster.stop();
  }
}
