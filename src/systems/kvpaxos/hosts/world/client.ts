// One client of the scenario as the world sees it: its plan, the session that it has now, and the
// processes that it is in the history. Each operation under way is a process of its own; after one
// of unknown outcome it goes on as a new process (Jepsen's rule).

import type { SessionTimer } from '../../client/session.ts';
import { DEFAULT_SESSION_TIMING } from '../../client/timing.ts';
import type { KvOperation } from '../../kv/operation.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../../../../lab/scenario/scenario.ts';
import { FIRST_VISITOR } from '../../../../lab/scenario/size.ts';
import type { Endpoint } from './network.ts';

/** The operator, who asks for changes of the cluster and hears what came of it. */
export const OPERATOR = 99_998;

/** Client sessions are numbered from here among the endpoints. */
export const CLIENT_ENDPOINT_BASE = 1000;

/** A client session as an endpoint. */
export function sessionEndpoint(session: number): Endpoint {
  return { number: CLIENT_ENDPOINT_BASE + session, name: `c${String(session)}` };
}

/** A place for one operation at a time. */
export interface Lane {
  process: number;
  /** The request under way, or null. */
  request: number | null;
  /** The process has done something. */
  isUsed: boolean;
  /** Of the request under way, or else the last: what was asked, its place in the plan, and when. */
  asks: KvOperation['kind'];
  place: number;
  sinceMs: number;
  /** How often it was sent, and how many answers of any kind have come. */
  sends: number;
  answers: number;
}

export interface Client {
  readonly index: number;
  /** The first process that it was: people know it by that. */
  readonly name: number;
  /** Its processes are numbered in these steps. */
  readonly stride: number;
  plan: ClientPlan;
  /** Place of the next operation in the plan. */
  next: number;
  /** The next operation has its time already. */
  isPlanned: boolean;
  /** How often a time was planned for an operation; an earlier one is void. */
  invocations: number;
  readonly lanes: readonly Lane[];
  /** As many of its lanes are used. */
  lanesUsed: number;
  /** Names the session: the process of its first lane when it began. */
  session: number;
  endpoint: Endpoint;
  lastRequest: number;
  /** Frames that the session has sent, by the receiving endpoint's number. */
  readonly sent: Map<number, number>;
  /** Whom its session asks first. */
  firstTarget: number;
  readonly deadlineMs: number;
  /** The latest setting of each timer; an older one that fires is void. */
  readonly timers: Map<number, number>;
}

function lanesOf(plans: readonly ClientPlan[]): number {
  return plans.reduce((sum, { pipeline }) => sum + (pipeline ?? 1), 0);
}

function clientWith(
  plan: ClientPlan,
  index: number,
  processes: readonly number[],
  stride: number,
  firstTarget: number,
): Client {
  const session = processes[0] ?? 0;
  return {
    index,
    name: session,
    stride,
    plan,
    next: 0,
    isPlanned: false,
    invocations: 0,
    lanes: processes.map((process) => {
      return {
        process,
        request: null,
        isUsed: false,
        asks: 'get',
        place: 0,
        sinceMs: 0,
        sends: 0,
        answers: 0,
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

export function newClient(plan: ClientPlan, index: number, scenario: Scenario): Client {
  const first = lanesOf(scenario.clients.slice(0, index));
  const processes = Array.from({ length: plan.pipeline ?? 1 }, (_, lane) => first + lane);
  const firstTarget = (plan.firstReplica ?? index) % scenario.replicas;
  return clientWith(plan, index, processes, lanesOf(scenario.clients), firstTarget);
}

/** A client that comes when everything has healed, and asks this one of so many replicas first. */
export function newVisitor(
  plan: ClientPlan,
  index: number,
  replica: number,
  replicas: number,
): Client {
  return clientWith(plan, index, [FIRST_VISITOR + replica], replicas, replica);
}

/** What it asks next; in a healed cluster the same again and again. */
export function nextPlanned({ plan, next }: Client): PlannedOperation | undefined {
  return plan.operations[next];
}

/** Where a request is under way. */
export function laneOf({ lanes }: Client, request: number): Lane | undefined {
  return lanes.find((lane) => lane.request === request);
}

/** A place for one more operation, if there is one. */
export function freeLane({ lanes, lanesUsed }: Client): Lane | undefined {
  return lanes.find(({ request }, place) => request === null && place < lanesUsed);
}

/** Names a timer of a session. */
export function timerName(timer: SessionTimer, request: number): number {
  return 2 * request + (timer === 'retry' ? 0 : 1);
}

/** Retires the process of a lane: it goes on as the next one of its own sequence. */
export function retire({ stride }: Client, lane: Lane): void {
  lane.process += stride;
  lane.isUsed = false;
}

/** The session is over: the client goes on with new processes in a new one, which asks `target` first. */
export function renew(client: Client, target: number): void {
  client.firstTarget = target;
  for (const lane of client.lanes) {
    if (lane.isUsed || lane.process === client.session) retire(client, lane);
  }
  client.session = client.lanes[0]?.process ?? client.session;
  client.endpoint = sessionEndpoint(client.session);
  client.lastRequest = 0;
  client.sent.clear();
  client.timers.clear();
}
