// The simulated environment of a deterministic run: virtual time, network, disks, clients and
// faults. It performs no I/O and does not execute replicas. `nextAction` picks the next action, the
// host performs it, and `applyResult` applies the result. The simulator and the ZeroMQ lockstep
// host share this code, so they produce identical runs.

import { assert, AssertionError } from '../../../base/assert.ts';
import type { HistoryEvent } from 'linlab/porcupine';
import type { Trigger } from '../../../lab/faults/fault.ts';
import type { Override, Scenario } from '../../../lab/scenario/scenario.ts';
import type { Format } from '../../protocol/configuration.ts';
import type { DirectoryRules } from '../../protocol/directory-rules.ts';
import { resolveDirectoryRules } from '../../protocol/directory-rules.ts';
import type { Message } from '../../protocol/message.ts';
import { withFixedShape } from '../../protocol/settings.ts';
import type { Settings } from '../../protocol/settings.ts';
import type { Invariants } from '../../replica/invariants.ts';
import { isEarlyWarning, newInvariants } from '../../replica/invariants.ts';
import type { CoveragePoint } from '../../replica/coverage-points.ts';
import type { FaultPeriod, RunFailure, RunOptions, TraceEntry } from '../../../lab/run/outcome.ts';
import { clusterAllowance, StormDetector } from '../../../lab/run/storm.ts';
import type { SentFrame } from '../type-extensions.ts';
import { isFullStack } from '../full-stack.ts';
import { WireCopier } from './wire-copier.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { StepBudget } from './budget.ts';
import { newBudget } from './budget.ts';
import type { Client } from './client.ts';
import { newClient, nextOperation } from './client.ts';
import type { Delivery, HeldMessage, WorldEvent } from './event.ts';
import type { HeapEntry } from '../../../base/heap.ts';
import { push } from '../../../base/heap.ts';
import { limitsOf } from './limits.ts';
import type { Endpoint, Network } from './network.ts';
import { planDelivery, newNetwork } from './network.ts';
import type { Node } from './node.ts';
import type { Memberships } from './data-loss.ts';
import { initialConfiguration, isDown, newNode } from './node.ts';
import { recoveryMs } from './recovery.ts';
import { expandRounds } from './rounds.ts';
import type { LivenessCheck, OperatorCheck } from './liveness-state.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';
import type { TraceHash } from './trace-hash.ts';
import { foldFrame, newTraceHash } from './trace-hash.ts';
import type { TriggerTarget, PendingTrigger } from './trigger.ts';
import { takeDueTargets, collectTriggers } from './trigger.ts';
import { OPERATOR_FAULTS } from '../faults.ts';
import type { StoreOperation, StoreResult } from '../../kv/stream-operations.ts';
import type { StoreScenario } from '../store-scenario.ts';
import { assertStoreScenario } from '../store-scenario.ts';

/** An active partition. Each blocked link is encoded as `from * replicas + to`. */
export interface ActivePartition {
  readonly fault: number;
  readonly blocked: ReadonlySet<number>;
}

export interface World {
  readonly scenario: StoreScenario;
  /**
   * The data directory rules. The simulator owns the disks, so it evaluates these rules on behalf
   * of the replicas.
   */
  readonly rules: DirectoryRules;
  nowMs: number;
  /**
   * Number of events scheduled so far. Events with the same time run in the order in which they
   * were scheduled.
   */
  scheduledCount: number;
  readonly heap: HeapEntry<WorldEvent>[];
  readonly nodes: readonly Node[];
  readonly clients: Client[];
  readonly network: Network;
  partitions: ActivePartition[];
  readonly heldMessages: Set<HeldMessage>;
  /** Indexes of the faults that wait until every replica's status shows the newest format. */
  readonly faultsAfterUpgrade: number[];
  readonly memberships: Memberships;
  /**
   * Indexes of the `reconfigure` and `transfer` faults whose request the cluster has confirmed or
   * rejected.
   */
  readonly finishedOperatorFaults: Set<number>;
  /** Replicas that halted in the last step and still have to be killed. */
  readonly halting: Node[];
  /**
   * The only replicas that can reach each other during the final liveness check, or null if there
   * is no such restriction.
   */
  healedQuorum: ReadonlySet<number> | null;
  /** The time at which all faults were healed. */
  faultsEndedMs: number;
  /** Encodes and decodes every message. Null unless the scenario runs the full stack. */
  readonly wire: WireCopier | null;
  /** Whether replicas describe the cluster to clients. See `LinkEvent.hello`. */
  readonly hasHellos: boolean;
  readonly invariants: Invariants;
  /** Null if trace hashing is disabled. */
  readonly trace: TraceHash | null;
  readonly history: HistoryEvent<StoreOperation, StoreResult>[];
  readonly failures: RunFailure[];
  readonly marks: Map<CoveragePoint, number>;
  /** The replica that each fault's target resolved to, keyed by fault index. */
  readonly faultTargets: Map<number, number>;
  readonly timingOverrides: ReadonlyMap<string, Override>;
  frames: number;
  steps: number;
  readonly budget: StepBudget;
  readonly storm: StormDetector;
  /** Whether the run was truncated because it exhausted its step budget. */
  isTruncated: boolean;
  /** Number of times a replica became leader. */
  terms: number;
  /** The time at which a replica last became leader. */
  lastTermMs: number;
  faultsBegun: number;
  /** Indexes of the active faults. */
  readonly activeFaults: Set<number>;
  readonly faultPeriods: FaultPeriod[];
  /**
   * The distinct cluster summaries (see `abstractState`) seen in this run, used to measure
   * coverage.
   */
  readonly states: Set<string>;
  shouldSampleState: boolean;
  /** The triggers of faults and operations that have not fired yet. */
  readonly pendingTriggers: PendingTrigger[];
  /** The subjects of all triggers, so that most events need no search. */
  readonly triggerSubjects: ReadonlySet<string | null>;
  readonly hasSyncTriggers: boolean;
  lastResponseMs: number;
  /**
   * The end time of the latest fault, delay or overload. The cluster then has `recoveryMs` to
   * recover.
   */
  disruptedUntilMs: number;
  readonly recoveryMs: number;
  /** The cluster's configured load limits. */
  readonly limits: Settings;
  operationsInFlight: number;
  operationsInvoked: number;
  /** The state of the final liveness check, or null before the cluster has healed. */
  liveness: LivenessCheck | null;
  /** Set while the operator finishes its actions, between the healing and the check of the clients. */
  operatorCheck: OperatorCheck | null;
  /** Number of workload operations that have not completed. */
  remainingOperations: number;
  /**
   * `running` executes the workload, `serving` runs the final liveness check, and `closing`
   * collects the final digests.
   */
  phase: 'running' | 'serving' | 'closing' | 'over';
  /** Index of the next replica whose final digest is to be collected. */
  nextDigestReplica: number;
  /** The trace entries. Null if no trace was requested or the run became too long to trace. */
  entries: TraceEntry[] | null;
}

function indexTimingOverrides(scenario: StoreScenario): Map<string, Override> {
  const overrides = new Map<string, Override>();
  for (const override of scenario.overrides) {
    if (override.kind === 'election-jitter') {
      overrides.set(`e${String(override.replica)}.${String(override.timeout)}`, override);
    } else if (override.kind === 'slow-sync') {
      overrides.set(`s${String(override.replica)}.${String(override.sync)}`, override);
    }
  }
  return overrides;
}

/** Returns the override for a replica's n-th sync (`s`) or election timeout (`e`), if any. */
export function timingOverride(
  world: World,
  kind: 's' | 'e',
  replica: number,
  nth: number,
): Override | undefined {
  if (world.timingOverrides.size === 0) return undefined;
  return world.timingOverrides.get(`${kind}${String(replica)}.${String(nth)}`);
}

/**
 * Records one random event, such as a dropped message, as an explicit scenario override that
 * reproduces it. Does nothing unless the run collects these events.
 */
export function recordDeviation(world: World, override: Override): void {
  world.network.deviations?.push(override);
}

/** One boxed time would make V8 box the time of every event. */
const asSmallInteger = (ms: number): number => ((ms | 0) === ms ? ms | 0 : ms);

/** Adds an event to the queue at virtual time `atMs`. */
export function schedule(world: World, atMs: number, event: WorldEvent): void {
  push(world.heap, { atMs: asSmallInteger(atMs), order: world.scheduledCount++, event });
}

/** Schedules a fault's start and end, treating its `atMs` as relative to the current time. */
export function scheduleFault(world: World, index: number): void {
  const fault = world.scenario.faults[index];
  assert(fault !== undefined, `fault ${String(index)} does not exist`);
  const beginMs = world.nowMs + fault.atMs;
  schedule(world, beginMs, { kind: 'fault-begin', fault: index });
  schedule(world, beginMs + fault.forMs, { kind: 'fault-end', fault: index });
}

function scheduleFaultWhenAllowed(world: World, index: number): void {
  if ('afterUpgrade' in (world.scenario.faults[index] ?? {})) world.faultsAfterUpgrade.push(index);
  else scheduleFault(world, index);
}

/** Schedules the immediate release of the messages that a fault holds. */
export function scheduleRelease(world: World, fault: number): void {
  for (const held of world.heldMessages)
    if (held.fault === fault) schedule(world, world.nowMs, { kind: 'release', held });
}

/** Schedules a fault or operation whose trigger has fired. */
function scheduleTriggered(world: World, target: TriggerTarget): void {
  if (target.kind === 'fault') return scheduleFaultWhenAllowed(world, target.fault);
  if (target.kind === 'release') return scheduleRelease(world, target.fault);
  const client = world.clients[target.client];
  const planned = client?.plan.operations[target.operationIndex];
  if (client === undefined || planned === undefined) return;
  if (client.isScheduled && client.next === target.operationIndex)
    scheduleInvocation(world, client, planned.afterMs);
}

/**
 * Fires the triggers that become due with this event, and returns whether any fired. Returns
 * immediately if no triggers are pending.
 */
export function fireTriggers(
  world: World,
  event: Trigger['event'],
  replica: number | null,
  subject: string | null = null,
): boolean {
  if (world.pendingTriggers.length === 0 || world.phase !== 'running') return false;
  if (!world.triggerSubjects.has(subject)) return false;
  const due = takeDueTargets(world.pendingTriggers, { event, replica, subject, atMs: world.nowMs });
  for (const target of due) scheduleTriggered(world, target);
  return due.length > 0;
}

/** Creates the simulated environment for a scenario and schedules its initial events. */
export function newWorld(
  original: Scenario,
  options: RunOptions = {},
  { rules, checksEarlyWarnings = false }: Partial<ProtocolRules> = {},
): World {
  assertStoreScenario(original);
  const scenario = expandRounds(original);
  const pendingTriggers = collectTriggers(scenario);
  const configuration = initialConfiguration(scenario);
  const world: World = {
    scenario,
    rules: resolveDirectoryRules(rules),
    nowMs: 0,
    scheduledCount: 0,
    heap: [],
    nodes: Array.from({ length: clusterSize(scenario) }, (_, id) =>
      newNode(id, scenario, configuration),
    ),
    clients: scenario.clients.map((plan, index) => newClient(plan, index, scenario)),
    network: newNetwork(scenario, options.deviations === true),
    partitions: [],
    heldMessages: new Set(),
    faultsAfterUpgrade: [],
    memberships: [configuration],
    finishedOperatorFaults: new Set(),
    halting: [],
    healedQuorum: null,
    faultsEndedMs: Infinity,
    wire: isFullStack(scenario) ? new WireCopier() : null,
    hasHellos: scenario.faults.some(({ kind }) => OPERATOR_FAULTS.some((each) => each === kind)),
    invariants: newInvariants(clusterSize(scenario), checksEarlyWarnings),
    trace: options.hash === false ? null : newTraceHash(),
    history: [],
    failures: [],
    marks: new Map(),
    faultTargets: new Map(),
    timingOverrides: indexTimingOverrides(scenario),
    frames: 0,
    steps: 0,
    budget: newBudget(scenario, options.stepsMax ?? null),
    storm: new StormDetector(clusterAllowance(clusterSize(scenario))),
    isTruncated: false,
    terms: 0,
    lastTermMs: 0,
    faultsBegun: 0,
    activeFaults: new Set(),
    faultPeriods: [],
    states: new Set(),
    shouldSampleState: false,
    pendingTriggers,
    triggerSubjects: new Set(pendingTriggers.map(({ subject }) => subject)),
    hasSyncTriggers: pendingTriggers.some(({ event }) => event === 'syncs'),
    lastResponseMs: 0,
    disruptedUntilMs: 0,
    recoveryMs: recoveryMs(scenario),
    limits: withFixedShape(limitsOf(scenario)),
    operationsInFlight: 0,
    operationsInvoked: 0,
    liveness: null,
    operatorCheck: null,
    remainingOperations: scenario.clients.flatMap((client) => client.operations).length,
    phase: 'running',
    nextDigestReplica: 0,
    entries: options.trace === true ? [] : null,
  };
  scheduleInitialEvents(world);
  return world;
}

function scheduleInitialEvents(world: World): void {
  const { scenario } = world;
  for (const node of world.nodes) {
    schedule(world, 0, { kind: 'start', replica: node.id, incarnation: 0 });
  }
  scenario.faults.forEach(({ after }, index) => {
    if (after === undefined) scheduleFaultWhenAllowed(world, index);
  });
  for (const client of world.clients) {
    client.usesLibrary = world.wire !== null;
    scheduleNextOperation(world, client);
  }
}

/**
 * The maximum time that an operation waits for its trigger. It is long enough for an election and a
 * lease expiry. A longer wait would not help, because little happens while a client is blocked.
 */
const TRIGGER_WAIT_MS_MAX = 600;

/** Schedules the client's next operation, if it has one. */
export function scheduleNextOperation(world: World, client: Client): void {
  const next = nextOperation(client);
  if (next === undefined || client.isScheduled) return;
  client.isScheduled = true;
  const awaited = world.pendingTriggers.find(({ target }) => {
    if (target.kind !== 'operation' || world.phase !== 'running') return false;
    return target.client === client.index && target.operationIndex === client.next;
  });
  if (awaited === undefined) return scheduleInvocation(world, client, next.afterMs);
  const untilCountedMs = Math.max(0, (awaited.trigger.fromMs ?? 0) - world.nowMs);
  scheduleInvocation(world, client, untilCountedMs + TRIGGER_WAIT_MS_MAX);
  client.triggerWaitMs = untilCountedMs + TRIGGER_WAIT_MS_MAX;
}

/** Schedules the client's next invocation, superseding any invocation that is already scheduled. */
function scheduleInvocation(world: World, client: Client, afterMs: number): void {
  const setting = ++client.invocations;
  client.triggerWaitMs = 0;
  schedule(world, world.nowMs + afterMs, { kind: 'invoke', client: client.index, setting });
}

export function nodeAt(world: World, replica: number): Node {
  const node = world.nodes[replica];
  if (node === undefined) throw new AssertionError(`replica ${String(replica)} does not exist`);
  return node;
}

/**
 * Returns whether a failure is only an early warning: a state that can lead to a safety violation
 * but has not caused one yet.
 */
const isEarlyWarningFailure = (failure: RunFailure): boolean =>
  failure.kind === 'invariant' && isEarlyWarning(failure.id);

/**
 * Records a failure. Only the first failure of each kind is kept, except that a safety violation
 * replaces an early warning.
 */
export function recordFailure(world: World, failure: RunFailure): void {
  const { failures } = world;
  const index = failures.findIndex((existing) => existing.kind === failure.kind);
  const existing = failures[index];
  if (existing === undefined) failures.push(failure);
  else if (isEarlyWarningFailure(existing) && !isEarlyWarningFailure(failure))
    failures[index] = failure;
}

/** Marks the cluster as disrupted until `untilMs`, which postpones the responsiveness checks. */
export function markDisrupted(world: World, untilMs: number): void {
  if (untilMs > world.disruptedUntilMs) world.disruptedUntilMs = untilMs;
}

/** A replica or client, with the number of messages that it has sent to each endpoint. */
interface Sender {
  readonly endpoint: Endpoint;
  readonly sent: Map<number, number>;
}

function nextLinkSeq(from: Sender, to: Endpoint): number {
  const seq = from.sent.get(to.number) ?? 0;
  from.sent.set(to.number, seq + 1);
  return seq;
}

function holdMessage(world: World, held: HeldMessage): void {
  world.heldMessages.add(held);
  held.arrivals.forEach((atMs, index, { length }) =>
    schedule(world, atMs, index < length - 1 ? held.delivery : { kind: 'release', held }),
  );
}

/** Puts a message on the network. `toNode` is the receiving replica, null for a client. */
export function sendFrame(
  world: World,
  sender: Sender,
  fromIncarnation: number,
  to: Endpoint,
  toNode: Node | null,
  message: Message,
  format: Format,
): SentFrame {
  const frame = world.frames++;
  const from = sender.endpoint;
  // Only the report of a divergence shows this number, and it comes from a hashed run.
  const linkSeq = world.trace === null ? 0 : nextLinkSeq(sender, to);
  world.storm.record(world.nowMs, world.operationsInvoked, message.kind, from.name, to.name);
  const deliveryPlan = planDelivery(world.network, world.nowMs, from, to, message);
  if (deliveryPlan.because !== 'sent')
    markDisrupted(world, deliveryPlan.arrivals.at(-1) ?? world.nowMs);
  const payload = foldFrame(world.trace, message, format);
  if (toNode !== null && isDown(toNode)) {
    return { frame, to: to.name, arrivals: [], because: 'down' };
  }
  const delivery: Delivery = {
    kind: 'deliver',
    id: { frame, from: from.name, fromIncarnation, to: to.name, linkSeq },
    message: world.wire?.copy(message, format) ?? message,
    payloadHash: payload,
    format,
    from: from.number,
    to: to.number,
    toIncarnation: toNode?.incarnation ?? 0,
    wasHeld: false,
  };
  const { arrivals, heldBy } = deliveryPlan;
  if (heldBy !== null) {
    const held = { fault: heldBy, delivery, sentAtMs: world.nowMs, arrivals: [...arrivals] };
    holdMessage(world, held);
    return {
      frame,
      to: to.name,
      arrivals: held.arrivals,
      because: deliveryPlan.because,
      isHeld: true,
    };
  }
  for (let at = 0; at < arrivals.length; at++) schedule(world, arrivals[at] as number, delivery);
  return { frame, to: to.name, arrivals: deliveryPlan.arrivals, because: deliveryPlan.because };
}
