// The simulator's state for one client: its planned operations, current session and process IDs in
// the history. Each concurrent operation uses a separate process ID. As in Jepsen, a process ID is
// retired after an indeterminate operation.

import type { SessionTimer } from '../../client/session.ts';
import { DEFAULT_SESSION_TIMING } from '../../client/timing.ts';
import { FIRST_PROBE_PROCESS } from '../../../lab/scenario/size.ts';
import type { Endpoint } from './network.ts';
import type { ExpiredWait } from '../../../lab/run/observations.ts';
import type { StoreOperation } from '../../kv/stream-operations.ts';
import type { StorePlan, StoreScenario, StoreStep } from '../store-scenario.ts';

/**
 * The client ID of the simulated operator, which requests membership changes and leadership
 * transfers.
 */
export const OPERATOR = 99_998;

/** Endpoint numbers from this value up belong to client sessions. */
export const CLIENT_ENDPOINT_BASE = 1000;

export function sessionEndpoint(session: number): Endpoint {
  return { number: CLIENT_ENDPOINT_BASE + session, name: `c${String(session)}` };
}

/**
 * The state of one sequential stream of operations. A client has one lane for each operation that
 * it can run concurrently.
 */
export interface Lane {
  process: number;
  /** The ID of the request in flight, or null. */
  request: number | null;
  /** Whether the lane's current process has invoked an operation. */
  isUsed: boolean;
  /**
   * This field and those below describe the request in flight or, if the lane is idle, its last
   * request.
   */
  operation: StoreOperation;
  operationIndex: number;
  invokedAtMs: number;
  /**
   * Number of times the request was sent. `responses` counts replies of any kind, including
   * redirects.
   */
  sends: number;
  responses: number;
}

export interface Client {
  readonly index: number;
  /** Whether the client runs the library, which manages its sessions itself. */
  usesLibrary: boolean;
  /** The client's first process ID, which is used as its display name. */
  readonly name: number;
  /**
   * The amount added to a process ID when the ID is replaced, for example after an indeterminate
   * operation.
   */
  readonly stride: number;
  plan: StorePlan;
  /** Index of the next operation in the plan. */
  next: number;
  /** Whether the next operation is already scheduled. */
  isScheduled: boolean;
  /** The length of the wait for a trigger that the scheduled invocation ends. Otherwise 0. */
  triggerWaitMs: number;
  readonly expiredWaits: ExpiredWait[];
  /** Counts the scheduled invocations. An `invoke` event with an older count is ignored. */
  invocations: number;
  readonly lanes: readonly Lane[];
  /** Number of operations that the client may currently run concurrently. */
  lanesUsed: number;
  /** The session ID, which is the process ID that `lanes[0]` had when the session began. */
  session: number;
  endpoint: Endpoint;
  lastRequest: number;
  /** Number of messages that the session has sent to each endpoint. */
  readonly sent: Map<number, number>;
  /** The replica that the session contacts first. */
  firstTarget: number;
  readonly deadlineMs: number;
  /** The current version of each timer. A timer event with an older version is ignored. */
  readonly timers: Map<number, number>;
}

function countLanes(plans: readonly StorePlan[]): number {
  return plans.reduce((sum, { pipeline }) => sum + (pipeline ?? 1), 0);
}

function createClient(
  plan: StorePlan,
  index: number,
  processes: readonly number[],
  stride: number,
  firstTarget: number,
): Client {
  const session = processes[0] ?? 0;
  return {
    index,
    usesLibrary: false,
    name: session,
    stride,
    plan,
    next: 0,
    isScheduled: false,
    triggerWaitMs: 0,
    expiredWaits: [],
    invocations: 0,
    lanes: processes.map((process) => {
      return {
        process,
        request: null,
        isUsed: false,
        operation: { kind: 'get', key: '' },
        operationIndex: 0,
        invokedAtMs: 0,
        sends: 0,
        responses: 0,
      };
    }),
    lanesUsed: processes.length,
    session,
    endpoint: sessionEndpoint(session),
    lastRequest: 0,
    sent: new Map(),
    firstTarget,
    deadlineMs: DEFAULT_SESSION_TIMING.deadlineMs,
    timers: new Map(),
  };
}

export function newClient(plan: StorePlan, index: number, scenario: StoreScenario): Client {
  const first = countLanes(scenario.clients.slice(0, index));
  const processes = Array.from({ length: plan.pipeline ?? 1 }, (_, lane) => first + lane);
  const firstTarget = (plan.firstReplica ?? index) % scenario.replicas;
  return createClient(plan, index, processes, countLanes(scenario.clients), firstTarget);
}

/** Creates a client that probes `replica` during the final liveness check. */
export function newProbeClient(
  plan: StorePlan,
  index: number,
  replica: number,
  replicas: number,
): Client {
  return createClient(plan, index, [FIRST_PROBE_PROCESS + replica], replicas, replica);
}

/** Process IDs from this value up belong to the client that writes while the operator acts. */
export const FIRST_WRITER_PROCESS = 5_000_000;

export function newWriterClient(plan: StorePlan, index: number, lanes: number): Client {
  const processes = Array.from(
    { length: Math.max(1, lanes) },
    (_, lane) => FIRST_WRITER_PROCESS + lane,
  );
  const client = createClient(plan, index, processes, processes.length, 0);
  client.lanesUsed = lanes;
  return client;
}

/** Returns the client's next operation, or `undefined` at the end of its plan. */
export function nextOperation({ plan, next }: Client): StoreStep | undefined {
  return plan.operations[next];
}

/** Returns the lane in which the request is in flight. */
export function laneOf({ lanes }: Client, request: number): Lane | undefined {
  for (let at = 0; at < lanes.length; at++) if (lanes[at]?.request === request) return lanes[at];
  return undefined;
}

export function clientWithSession(clients: readonly Client[], session: number): Client | undefined {
  for (let at = 0; at < clients.length; at++)
    if (clients[at]?.session === session) return clients[at];
  return undefined;
}

/** Returns an idle lane that the client may use, if there is one. */
export function findFreeLane({ lanes, lanesUsed }: Client): Lane | undefined {
  return lanes.find(({ request }, index) => request === null && index < lanesUsed);
}

/** Returns the key of a request's timer in `Client.timers`. */
export function timerKey(timer: SessionTimer, request: number): number {
  return 2 * request + (timer === 'retry' ? 0 : 1);
}

/** Retires a lane's process ID and assigns the lane its next ID. */
export function retireProcess({ stride }: Client, lane: Lane): void {
  lane.process += stride;
  lane.isUsed = false;
}

/** Starts a new session with fresh process IDs. The new session contacts `target` first. */
export function renewSession(client: Client, target: number): void {
  client.firstTarget = target;
  for (const lane of client.lanes) {
    if (lane.isUsed || lane.process === client.session) retireProcess(client, lane);
  }
  client.session = client.lanes[0]?.process ?? client.session;
  client.endpoint = sessionEndpoint(client.session);
  client.lastRequest = 0;
  client.sent.clear();
  client.timers.clear();
}

/** Call this before the client's next operation is invoked. */
export function recordExpiredWait(
  { index, next, triggerWaitMs, expiredWaits }: Client,
  atMs: number,
): void {
  if (triggerWaitMs > 0)
    expiredWaits.push({ client: index, operation: next, atMs, waitedMs: triggerWaitMs });
}
