// Runs one kvpaxos scenario on a new cluster of the host that also runs `kvpaxos:deployed`, and adds the
// store's own checks. The run has no trace and is not deterministic.

import type { Fault } from '../../../lab/faults/fault.ts';
import { targetOf } from '../../../lab/faults/fault.ts';
import type { Operation } from '../../../lab/run/operations.ts';
import type { RunFailure, RunOutcome } from '../../../lab/run/outcome.ts';
import { EMPTY_OUTCOME } from '../../../lab/run/outcome.ts';
import { rejectSlowDisks } from '../../../lab/run/slow-disks.ts';
import { HostError } from '../../../lab/run/system.ts';
import type { Attention } from '../../../lab/run/watch.ts';
import { describeStop } from '../../../lab/run/watch.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { locateProcess } from '../../../lab/scenario/size.ts';
import { Aborted } from '../../../systems/definition.ts';
import type { Cluster } from '../../../systems/server/cluster.ts';
import type { ServerOutcome } from '../../../systems/server/dead-nodes.ts';
import type { ProcessDefinition } from '../../../systems/server/definition.ts';
import { runScenario } from '../../../systems/server/run.ts';
import { LIVE_SETTINGS } from '../../runtime/config.ts';
import { writeOrderOf } from '../full-stack.ts';
import { clientChecksFor } from '../model-override.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { StoreScenario, StoreStep } from '../store-scenario.ts';
import { assertStoreScenario } from '../store-scenario.ts';
import { expandRounds } from '../world/rounds.ts';
import { LabClient } from './lab-client.ts';
import { checkLiveness } from './liveness.ts';
import type { ReplicaProgram } from './store-cluster.ts';
import { StoreCluster } from './store-cluster.ts';
import { StoreFaults, unsupportedLiveFaults } from './store-faults.ts';

/** Each process reads the system clock once, and then adds its own monotonic time. */
const CLOCK_TOLERANCE_MS = 50;

const LEADER_POLL_MS = 20;

/** The host passes only an operation to `perform`, so that carries its whole step, with `read` and `abortBy`. */
const toRequest = (step: StoreStep): Operation => ({ kind: step.operation.kind, step });
const stepOf = (request: Operation): StoreStep => request['step'] as StoreStep;

interface LiveRun {
  readonly scenario: StoreScenario;
  readonly store: StoreCluster;
  readonly cluster: Cluster;
  readonly faults: StoreFaults;
  /** The scenario's clients, and one more for the liveness check. */
  readonly clients: readonly LabClient[];
  readonly attention: Attention;
}

/**
 * Runs the clients and the faults. Resolves when all faults have ended, and every replica runs again.
 * Rejects if the client library has thrown anything but a `KvError`.
 */
async function runWorkload(live: LiveRun): Promise<ServerOutcome> {
  const { scenario, store, cluster, faults, clients, attention } = live;
  // The host takes any error of `perform` for an unknown outcome.
  const clientBugs: unknown[] = [];
  const definition: ProcessDefinition = {
    ...store.definition,
    customFaults: faults.customFaults,
    async perform({ clientId = 0 }, request) {
      const client = clients[locateProcess(scenario.clients, clientId)?.client ?? 0] as LabClient;
      const step = stepOf(request);
      const outcome = await client.invoke(step.operation, step).catch((error: unknown) => {
        clientBugs.push(error);
        throw error;
      });
      if (outcome.kind === 'ok') return outcome.output;
      throw outcome.kind === 'fail' ? new Aborted(outcome.reason) : new Error(outcome.reason);
    },
  };
  const plans = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.map((step) => ({ ...step, operation: toRequest(step) })),
  }));
  // With `pollMs`, a fault that targets the leader starts on time, even during an election.
  const timing = { pollMs: LEADER_POLL_MS, progressWithinMs: null };
  const hosted = { ...scenario, ...timing, clients: plans, faults: faults.planned };
  const outcome = await runScenario(definition, cluster, hosted, {
    ...attention,
    prepare: async () => void (await Promise.allSettled(clients.map(({ connected }) => connected))),
    onStart(run) {
      faults.run = run;
      store.messages.noise = scenario.noise;
    },
  });
  store.messages.noise = null;
  if (clientBugs.length > 0) throw clientBugs[0];
  return outcome;
}

type Ending = Pick<RunOutcome, 'failures' | 'undecided'>;

/** Checks that the clients and the operator are served again, unless the run has already ended. */
async function checkRecovery(live: LiveRun, outcome: ServerOutcome): Promise<Ending> {
  const { scenario, store, cluster, faults, clients, attention } = live;
  const { deadNode, undecided, ineffectiveFaults = [] } = outcome;
  const failures = [
    ...faults.violations,
    ...outcome.failures,
    ...(deadNode ? [deadNode.failure] : []),
  ];
  if (failures.length > 0 || faults.run === null || undecided !== undefined)
    return { failures, ...(undecided !== undefined && { undecided }) };
  const failedAction = ineffectiveFaults.find(
    ({ fault }) => faults.planned[fault]?.kind === 'custom',
  );
  if (failedAction !== undefined) return { failures, undecided: failedAction.reason };
  const { clock } = faults.run;
  const { signal } = attention;
  const problem = await checkLiveness(store, scenario, clients, faults.unfinishedRequests, signal);
  const exits: RunFailure[] = cluster.exits.judge((ms) => clock.msAt(ms));
  if (problem === null) return { failures: exits };
  if (signal?.aborted === true) return { failures: exits, undecided: describeStop(signal) };
  if (problem.kind === 'late') return { failures: exits, undecided: problem.detail };
  const { detail } = problem;
  return { failures: [...exits, { kind: 'liveness', atMs: clock.nowMs(), detail }] };
}

async function run(live: LiveRun): Promise<RunOutcome> {
  const { scenario, store } = live;
  const outcome = await runWorkload(live);
  const ending = await checkRecovery(live, outcome);
  const { virtualMs, faultsBegun, log, isLogCut } = outcome;
  const history = outcome.history.map((event) =>
    event.input === undefined ? event : { ...event, input: stepOf(event.input).operation },
  );
  // A replica that is killed may not report that it has become leader.
  const terms = store.leaders.terms + faultsBegun;
  const clocks = {
    cluster: {},
    settings: { ...LIVE_SETTINGS, ...scenario.cluster?.settings },
    terms,
    lastTermMs: terms > 1 ? virtualMs : 0,
    toleranceMs: CLOCK_TOLERANCE_MS,
  };
  return {
    ...EMPTY_OUTCOME,
    history,
    ...clientChecksFor(history, { clocks, ...writeOrderOf(scenario) }),
    ...ending,
    virtualMs,
    faultsBegun,
    faultPeriods: outcome.faultPeriods.map((period) =>
      targetOf(scenario.faults[period.fault] as Fault) === null
        ? { ...period, replica: null }
        : period,
    ),
    ...(log && { log }),
    ...(isLogCut && { isLogCut }),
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

/** Rejects with `HostError` if the scenario cannot be executed. */
export async function executeLive(
  program: ReplicaProgram,
  code: ProtocolRules,
  given: Scenario,
  attention: Attention,
): Promise<RunOutcome> {
  assertStoreScenario(given);
  rejectUnsupported(given);
  const scenario = expandRounds(given);
  const store = new StoreCluster(program, scenario);
  const cluster = await store.start(attention);
  const firstReplicas = scenario.clients.map(({ firstReplica }, index) => firstReplica ?? index);
  const clients = [...firstReplicas, 0].map(
    (firstReplica) => new LabClient({ store, firstReplica, rules: code.sessionRules }),
  );
  try {
    const faults = new StoreFaults(store, scenario.faults);
    return await run({ scenario, store, cluster, faults, clients, attention });
  } finally {
    for (const client of clients) client.close();
    await cluster.stop();
  }
}
