// Computes every time limit of a case from the definition. The table of waits in the manual is generated
// from this file. The intervals between polls and retries are not limits, and stay with their loops.

import { SETTLE_MS } from '../../lab/scenario/guarantee.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { ProcessDefinition } from './definition.ts';

export type ServerHost = 'sim' | 'live';

export type TimingOptions = Pick<
  ProcessDefinition,
  | 'timeoutMs'
  | 'readyWithinMs'
  | 'failoverMs'
  | 'settleMs'
  | 'progressWithinMs'
  | 'toleratedFailures'
  | 'roles'
>;

/** The parts of a scenario that its waits depend on. */
type Schedule = Pick<Scenario, 'faults' | 'progressWithinMs' | 'backgroundMs'>;

const NO_SCHEDULE: Schedule = { faults: [], progressWithinMs: null };

/** The options of a definition, with their defaults. */
interface Settings {
  readonly host: ServerHost;
  readonly timeoutMs: number;
  readonly readyWithinMs: number;
  readonly failoverMs: number;
  readonly settleMs: number | undefined;
  readonly progressWithinMs: number | undefined;
  readonly statesTolerance: boolean;
}

export interface Wait {
  readonly phase: 'start' | 'load' | 'heal' | 'recover' | 'check' | 'turns' | 'stop' | 'any';
  /** Completes the phrase "linlab waits for". */
  readonly subject: string;
  /** States `ms` for the manual. */
  readonly formula: string;
  /** The consequence of reaching the limit. */
  readonly atLimit: string;
  readonly ms: (settings: Settings, schedule: Schedule) => number;
}

const SECOND = 1000;
const MINUTE = 60 * SECOND;

const answerMs = ({ readyWithinMs, failoverMs, settleMs = 0 }: Settings): number =>
  Math.max(MINUTE, 2 * readyWithinMs, 10 * failoverMs, settleMs);

const recoveryMs = ({ failoverMs }: Settings): number => Math.max(5 * SECOND, 5 * failoverMs);

/** Without `toleratedFailures`, a stall is no finding, so its wait is shorter. A shrunk scenario may have lost its own deadline. */
const turnMs = (settings: Settings, { progressWithinMs }: Schedule): number =>
  progressWithinMs ??
  settings.progressWithinMs ??
  (settings.statesTolerance ? answerMs(settings) : recoveryMs(settings));

/** A program that backs off exponentially may retry this long after an outage has ended. */
export const backoffMsOf = ({ faults, backgroundMs }: Schedule): number =>
  backgroundMs === undefined
    ? 0
    : 2 * Math.max(0, ...faults.map(({ kind, forMs }) => (kind === 'idle' ? 0 : forMs)));

export const WAITS = {
  ready: {
    phase: 'start',
    subject: 'a node to be ready',
    formula: '`readyWithinMs`',
    atLimit: 'The start fails.',
    ms: ({ readyWithinMs }) => readyWithinMs,
  },
  poll: {
    phase: 'start',
    subject: 'one call of `ready` or `leader`',
    formula: 'Fixed',
    atLimit: 'Its `signal` aborts, and linlab calls it again.',
    ms: () => SECOND,
  },
  firstStart: {
    phase: 'start',
    subject: 'a node that crashed in its first start',
    formula: '2 × `readyWithinMs`, at least 1 min',
    atLimit: '`liveness`',
    ms: ({ readyWithinMs }) => Math.max(MINUTE, 2 * readyWithinMs),
  },
  database: {
    phase: 'start',
    subject: 'a private database to start, stop or finish a step',
    formula: 'Fixed, in real time',
    atLimit: 'The case has no verdict.',
    ms: () => MINUTE,
  },
  migration: {
    phase: 'start',
    subject: 'the `setup` of a private database',
    formula: 'Fixed, in real time',
    atLimit: 'The start fails.',
    ms: () => 5 * MINUTE,
  },
  setup: {
    phase: 'start',
    subject: '`setup`',
    formula: '`readyWithinMs`',
    atLimit: 'The start fails.',
    ms: ({ readyWithinMs }) => readyWithinMs,
  },
  clockRead: {
    phase: 'start',
    subject: 'a real node to read its faked clock',
    formula: 'Fixed',
    atLimit: 'The `clock` fault is unavailable.',
    ms: () => 2 * SECOND,
  },
  leader: {
    phase: 'start',
    subject: 'a leader',
    formula: '2 × `failoverMs`, at least 5 s',
    atLimit: 'The case has no verdict.',
    ms: ({ failoverMs }) => Math.max(5 * SECOND, 2 * failoverMs),
  },
  reuse: {
    phase: 'start',
    subject: 'a used real cluster to be ready again',
    formula: 'The duration of its start, at least 1 s',
    atLimit: 'linlab starts a new cluster.',
    ms: () => SECOND,
  },
  reset: {
    phase: 'start',
    subject: '`reset`',
    formula: 'Fixed',
    atLimit: 'Its `signal` aborts.',
    ms: () => 10 * SECOND,
  },
  connect: {
    phase: 'load',
    subject: '`connect`',
    formula: 'Fixed',
    atLimit: 'The operation is refused.',
    ms: () => 10 * SECOND,
  },
  operation: {
    phase: 'load',
    subject: 'the result of an operation',
    formula: '`timeoutMs`',
    atLimit: 'A read fails, and the outcome of a write is unknown.',
    ms: ({ timeoutMs }) => timeoutMs,
  },
  failingClient: {
    phase: 'load',
    subject: "a client's operations that fail without a fault",
    formula: '3 × `failoverMs`, at least 30 s',
    atLimit: 'The client skips its other operations.',
    ms: ({ host, failoverMs }) =>
      host === 'sim' ? Infinity : Math.max(30 * SECOND, 3 * failoverMs),
  },
  election: {
    phase: 'load',
    subject: 'a lost leader to return',
    formula: '`failoverMs`, or 1 s',
    atLimit: 'linlab calls `failover`.',
    ms: ({ failoverMs }) => failoverMs,
  },
  promotion: {
    phase: 'load',
    subject: '`failover`',
    formula: 'Fixed',
    atLimit: 'Its `signal` aborts.',
    ms: () => 5 * SECOND,
  },
  customFault: {
    phase: 'load',
    subject: '`apply` or `undo` of a custom fault',
    formula: '2 × `readyWithinMs` + 1 s',
    atLimit: 'The case has no verdict.',
    // The callback may also wait for a start.
    ms: ({ readyWithinMs }) => 2 * readyWithinMs + SECOND,
  },
  terminate: {
    phase: 'load',
    subject: 'a node to exit after SIGTERM',
    formula: 'Fixed, as in Kubernetes',
    atLimit: 'linlab kills it.',
    ms: () => 30 * SECOND,
  },
  faultEnd: {
    phase: 'heal',
    subject: 'the faults that outlast the clients',
    formula: 'Fixed, unless the scenario has `backgroundMs`',
    atLimit: 'The faults end. A replay that passes runs again with their full length.',
    ms: () => 3 * SECOND,
  },
  statement: {
    phase: 'heal',
    subject: 'a worker to reach the statement of a crash point',
    formula: 'Fixed, unless the scenario has `backgroundMs`',
    atLimit: 'The fault is not applied.',
    ms: () => 5 * SECOND,
  },
  restart: {
    phase: 'recover',
    subject: 'a restarted node to be ready',
    formula: '2 × `readyWithinMs`',
    atLimit: '`liveness`',
    // A recovery may take longer than a first start.
    ms: ({ readyWithinMs }) => 2 * readyWithinMs,
  },
  damagedRestart: {
    phase: 'recover',
    subject: 'a damaged node to be ready',
    formula: '`readyWithinMs`, and a quarter of it on real processes',
    atLimit: 'The case continues without the node.',
    ms: ({ host, readyWithinMs }) => (host === 'sim' ? readyWithinMs : readyWithinMs / 4),
  },
  exitLoop: {
    phase: 'recover',
    subject: 'a node to stop exiting',
    formula: '`readyWithinMs`, and at least 10 min in the simulator',
    atLimit: '`liveness` or `crash`, after five exits',
    // A program may exit until the lock or the lease of its previous process has expired.
    ms: ({ host, readyWithinMs }) => Math.max(readyWithinMs, host === 'sim' ? 10 * MINUTE : 0),
  },
  stableProcess: {
    phase: 'recover',
    subject: 'a node that had exited to keep running',
    formula: 'Fixed',
    atLimit: 'The checks start again.',
    ms: () => SECOND,
  },
  quiet: {
    phase: 'recover',
    subject: 'the cluster to finish its recovery',
    formula:
      "The scenario's `quietMs`. [Some cases](../guides/plan.md#quiet-endings) set it to `settleMs`, or else to 5 × `failoverMs` and at least 5 s",
    atLimit: 'The final checks start.',
    ms: (settings) => settings.settleMs ?? recoveryMs(settings),
  },
  finalRead: {
    phase: 'check',
    subject: 'the result of one final read',
    formula: '`timeoutMs`, and at least 10 s without `progressWithinMs`',
    atLimit: 'The attempt fails.',
    // The cluster may have to elect a leader first.
    ms: ({ timeoutMs }) => Math.max(10 * SECOND, timeoutMs),
  },
  finalReads: {
    phase: 'check',
    subject: 'the final reads to succeed',
    formula:
      '`progressWithinMs`. Otherwise 3 × `failoverMs`, at least 3 s, and twice the longest fault with `backgroundMs`',
    atLimit:
      '`liveness` with `progressWithinMs`, and otherwise the wait for the system to answer again',
    ms: ({ failoverMs }, schedule) =>
      schedule.progressWithinMs ?? Math.max(3 * SECOND, 3 * failoverMs, backoffMsOf(schedule)),
  },
  lateWrite: {
    phase: 'check',
    subject: 'a missing write to appear',
    formula: '3 × `failoverMs`, at least 3 s',
    atLimit: 'The stale read is called `lost-write`.',
    ms: ({ failoverMs }) => Math.max(3 * SECOND, 3 * failoverMs),
  },
  finalWrites: {
    phase: 'check',
    subject: 'the final writes to succeed',
    formula: 'The part of `progressWithinMs` that the reads have left',
    atLimit: '`liveness`',
    ms: (_, { progressWithinMs }) => progressWithinMs ?? 0,
  },
  answer: {
    phase: 'check',
    subject: 'the system to answer again',
    formula:
      'The longest of 1 min, 2 × `readyWithinMs`, 10 × `failoverMs` and `settleMs`. The simulator extends it to the default for settling, within its step limit.',
    atLimit: '`liveness`',
    ms: answerMs,
  },
  settle: {
    phase: 'check',
    subject: 'the system to settle',
    formula:
      '`settleMs`. Backlogs and long timers [extend it](../guides/eventual.md#how-long-linlab-waits).',
    atLimit: 'Rules, convergence and delivery get their verdict.',
    ms: ({ host, settleMs }) => settleMs ?? SETTLE_MS[host],
  },
  stableResults: {
    phase: 'check',
    subject: 'correct results to stay correct',
    formula: 'Fixed, and at most `settleMs`',
    atLimit: 'Convergence and `at-least-once` hold.',
    ms: ({ host }) => (host === 'sim' ? 5 * SECOND : 300),
  },
  rule: {
    phase: 'check',
    subject: 'one call of a rule',
    formula: 'Fixed, plus 1 s for each operation',
    atLimit: 'The call counts as an error.',
    ms: () => 10 * SECOND,
  },
  turn: {
    phase: 'turns',
    subject: 'the remaining nodes to serve',
    formula:
      '`progressWithinMs`. Otherwise the minimum for an answer with `toleratedFailures`, or 5 × `failoverMs` and at least 5 s without',
    atLimit:
      '`liveness` with `toleratedFailures` if it recurs after a rest, and otherwise `unknown`',
    ms: turnMs,
  },
  rest: {
    phase: 'turns',
    subject: 'the cluster to rest before a turn that has stalled',
    formula: 'As for the turn',
    atLimit: 'The turn starts.',
    ms: turnMs,
  },
  damagedTurn: {
    phase: 'turns',
    subject: 'a cluster with a damaged node to serve',
    formula: '`timeoutMs` + 2 × `failoverMs`',
    atLimit: 'The turns end.',
    ms: ({ timeoutMs, failoverMs }) => timeoutMs + 2 * failoverMs,
  },
  close: {
    phase: 'stop',
    subject: '`close`',
    formula: 'Fixed',
    atLimit: 'linlab continues.',
    ms: () => SECOND,
  },
  threadDump: {
    phase: 'stop',
    subject: 'a real process to dump its threads after a stall',
    formula: 'Fixed',
    atLimit: 'The finding lacks that dump.',
    ms: () => 5 * SECOND,
  },
  teardown: {
    phase: 'stop',
    subject: '`teardown`',
    formula: 'Fixed',
    atLimit: 'linlab warns, and stops the servers.',
    ms: () => 10 * SECOND,
  },
  stall: {
    phase: 'any',
    subject: 'a system that does not answer, before it suspects a stall',
    formula: 'The longest of 3 s, 5 × `failoverMs` and 2 × `timeoutMs`',
    atLimit:
      'linlab announces the [suspicion](../guides/liveness.md#suspected-stalls), which decides no verdict.',
    ms: ({ failoverMs, timeoutMs }) => Math.max(3 * SECOND, 5 * failoverMs, 2 * timeoutMs),
  },
  afterViolation: {
    phase: 'any',
    subject: 'the final checks of a generated case that has already failed',
    formula: 'Fixed',
    atLimit: 'The case ends.',
    ms: () => 5 * SECOND,
  },
} as const satisfies Record<string, Wait>;

export type WaitName = keyof typeof WAITS;

/** The limit of each wait in milliseconds. */
export type Waits = Readonly<Record<WaitName, number>>;

export const statesTolerance = ({ toleratedFailures, roles = {} }: TimingOptions): boolean =>
  [{ toleratedFailures }, ...Object.values(roles)].some(
    (role) => role.toleratedFailures !== undefined,
  );

export function waitsOf(
  definition: TimingOptions,
  host: ServerHost,
  schedule: Schedule = NO_SCHEDULE,
): Waits {
  const settings: Settings = {
    host,
    timeoutMs: definition.timeoutMs ?? SECOND,
    readyWithinMs: definition.readyWithinMs ?? 20 * SECOND,
    failoverMs: definition.failoverMs ?? SECOND,
    settleMs: definition.settleMs,
    progressWithinMs: definition.progressWithinMs,
    statesTolerance: statesTolerance(definition),
  };
  const entries = Object.entries<Wait>(WAITS).map(([name, { ms }]) => [
    name,
    ms(settings, schedule),
  ]);
  return Object.fromEntries(entries) as Waits;
}

/** Supplies the fixed waits to code that has no cluster. */
export const DEFAULT_WAITS = waitsOf({}, 'live');

/** Returns the failover time that generated faults must outlast. A system without a leader has none. */
export function plannedFailoverMs(definition: ProcessDefinition): number {
  const { failoverMs, leader, failover } = definition;
  return (failoverMs ?? leader ?? failover) === undefined
    ? 0
    : waitsOf(definition, 'live').election;
}
