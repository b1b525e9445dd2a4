// Types for the outcome of executing a scenario, shared by all hosts.

import type { History, Operation as HistoryOperation } from 'linlab/porcupine';
import type { CrashPoint } from '../faults/fault.ts';
import type { Ending, Operation, Override } from '../scenario/scenario.ts';
import type { Activity } from './activity.ts';
import type { RecordedMessage } from './recorded-message.ts';
import type { CustomViolation } from './custom-violation.ts';
import type { RunLog } from './log.ts';
import type { AnyModel } from './operations.ts';
import type { LeaderChange, Observations, StateTable } from './observations.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { RunPurpose } from './purpose.ts';
import type { Recording } from './recording.ts';
import type { CrashOrigin } from './signature.ts';
import type { ThreadDump } from './thread-dump.ts';

/**
 * The names of the coverage points that runs report. A system declares its own names here and in
 * `Invariants` through module augmentation, so importing the system also imports its names.
 */
export interface Marks {}
export interface Invariants {}

/** The parts of a run that a failure concerns. A report uses them to select the messages of its diagram. */
export interface FailureSubject {
  readonly slot?: number;
  readonly ballots?: readonly string[];
  /** The time at which a slow operation was invoked. */
  readonly invokedMs?: number;
}

/**
 * A violation detected outside the history: a violated invariant, an exception in a replica, or a
 * liveness failure.
 */
export type RunFailure =
  | {
      readonly kind: 'invariant';
      readonly id: keyof Invariants;
      readonly replica: number;
      readonly atMs: number;
      readonly step: number;
      readonly detail: string;
      readonly subject?: FailureSubject;
      readonly states?: StateTable;
    }
  /** A replica threw an exception, or a server ended by itself. */
  | {
      readonly kind: 'crash';
      readonly replica: number;
      readonly atMs: number;
      readonly step: number;
      readonly detail: string;
      /** Present if the server was restarted, so that the rest of the run still counts. */
      readonly isRestarted?: true;
      /** Present if linlab stopped the server in an endless loop. */
      readonly isEndless?: true;
      /** Present if the failure is the exit of a server. Any other violation of the run comes first. */
      readonly isExit?: true;
      readonly origin?: CrashOrigin;
    }
  /** The system made no progress after the faults had healed. */
  | {
      readonly kind: 'liveness';
      readonly atMs: number;
      readonly detail: string;
      readonly origin?: CrashOrigin;
      readonly subject?: FailureSubject;
    };

/** The trace entry types, by kind. A system adds its own kinds through module augmentation. */
export interface TraceEntries {
  /**
   * A fault starts or ends. `replica` is the affected replica, or null if the fault has no single
   * target.
   */
  readonly fault: {
    readonly atMs: number;
    readonly fault: number;
    readonly phase: 'begin' | 'end';
    readonly replica: number | null;
  };
  /** A message was due for delivery but was lost. */
  readonly lost: {
    readonly atMs: number;
    readonly frame: number;
    /**
     * The cause of the loss. `unreadable` means that the receiver does not support the message's
     * wire format.
     */
    readonly because: 'partition' | 'crash' | 'unreadable';
  };
}

/**
 * One event in a trace: a step of a replica or client, or an action of the simulated environment.
 */
export type TraceEntry = {
  [Kind in keyof TraceEntries]: { readonly kind: Kind } & TraceEntries[Kind];
}[keyof TraceEntries];

/** The period in which a fault was active, in milliseconds since the start of the run. */
export interface FaultPeriod {
  /** The index of the fault in the scenario. */
  readonly fault: number;
  readonly fromMs: number;
  /** Null if the fault lasted until the end of the run. */
  readonly toMs: number | null;
  /**
   * The affected replica. Null if the fault has no single target, and absent if the host does not
   * report targets.
   */
  readonly replica?: number | null;
  /** The system call after which the fault started, if it waited for one. */
  readonly point?: Omit<CrashPoint, 'node'>;
  /** What the fault did to a server's files, as clauses such as `it undoes the rename of …`. */
  readonly losses?: readonly string[];
  /** The paths that a node's last power loss has affected. Those that it has since looked up come first. */
  readonly lostFiles?: readonly string[];
}

/** A log or a data file of a server. Its contents are in Base64, without their trailing zeros. */
export interface NodeFile {
  /** A relative path, such as `n0.log` or `n0/data/wal`. A directory's path ends with a slash. */
  readonly path: string;
  readonly size: number;
  readonly base64: string;
}

/** A fault that the host injected and then found to have had no effect. */
export interface IneffectiveFault {
  /** Index of the fault in the scenario. */
  readonly fault: number;
  /** The observation and the remedy, on one line without a final period. */
  readonly reason: string;
}

/** A host's verdict on a convergence or delivery guarantee. */
export interface EventualOutcome {
  readonly guarantee: Guarantee;
  readonly verdict: 'holds' | 'violation' | 'unknown';
  /** The kind of violation, such as `lost`. */
  readonly anomaly?: string;
  readonly explanation: string;
  /** The indices in `operationsOf(history)` of the operations that show the violation. */
  readonly core: readonly number[];
}

/** The use of real processes and sockets on the `zeromq` host. */
export interface ZeromqUse {
  /** The most processes that ran at once. */
  readonly processes: number;
  /** The protocol messages that the processes sent over ZeroMQ sockets. */
  readonly messages: number;
}

/** The paths of artifacts within a campaign's directory. A log is named `NODE.log`. */
export const HISTORY_FILE = 'history.edn';
export const LOGS_FOLDER = 'node-logs';

/** Results of a run that a campaign keeps even if the run passes. */
export interface RunArtifacts {
  /** Named figures, such as `messagesPerOperation.servers`. */
  readonly measurements: Readonly<Record<string, number>>;
  /** The text of each file, by its path within the campaign's directory. */
  readonly files: Readonly<Record<string, string>>;
}

/**
 * The history and other observations from one execution of a scenario. Pass it to `checkRun` to get
 * a verdict.
 */
export interface RunOutcome<Op extends Operation = Operation, Output = unknown>
  extends RunLog, Observations {
  /** The clients' calls and responses. */
  readonly history: History<Op, Output>;
  /** The sequential model to check the history against. Default: the key-value model. */
  readonly model?: AnyModel;
  /**
   * An order of the operations that may be a valid linearization, as indices in
   * `operationsOf(history)`. If it is valid, the checker does not need to search.
   */
  readonly witness?: readonly number[];
  /** A violation found by a system-specific check. */
  readonly complaint?: CustomViolation;
  /** The rules that kept throwing. Each becomes a `complaint` if it holds in a control run. */
  readonly suspicions?: readonly CustomViolation[];
  /**
   * Present if wrong results outlasted the usual wait while a timer or a backlog could still repair them,
   * or if a guess shortened that wait.
   */
  readonly mayCatchUp?: true;
  /** How a run of servers has ended, if a replay must know that to repeat its trace. */
  readonly ending?: Ending;
  /** The verdicts on convergence and delivery, if the run had such guarantees. */
  readonly eventual?: readonly EventualOutcome[];
  /**
   * All network messages, for a system whose protocol is opaque to linlab. Present if a trace was
   * requested.
   */
  readonly messages?: readonly RecordedMessage[];
  /** The steps of the programs, if they were requested and the host can record them. */
  readonly recording?: Recording | undefined;
  /** The leader at each time in `RunOptions.leaderAtMs` at which `leader` returned promptly. */
  readonly leaderSamples?: readonly LeaderChange[];
  /** The failures in order of detection, at most one of each kind. */
  readonly failures: readonly RunFailure[];
  /**
   * A hash of all events and payloads in order and of the replicas' states, as 16 hexadecimal
   * digits. Null if hashing was disabled or the host runs in real time.
   */
  readonly traceHash: string | null;
  /** The version of the host that simulated servers, an object or Maelstrom nodes. Absent for other runs. */
  readonly simulatorVersion?: number;
  readonly steps: number;
  /** Present if the run reached its step limit before it finished. */
  readonly isCutShort?: true;
  /**
   * If present, the reason why the run cannot count as a pass although no violation was observed.
   */
  readonly undecided?: string;
  /** Present if the run is undecided because a server failed its final read after a crash. */
  readonly mayBeDamaged?: true;
  /** Present if a server had exited by itself and was still down at the end of the run. */
  readonly hasExited?: true;
  /** The virtual time of the last response to a client, in milliseconds. */
  readonly virtualMs: number;
  /** The number of times each coverage point was reached. */
  readonly marks: ReadonlyMap<keyof Marks, number>;
  /** The number of leader terms, or null if the host cannot observe them. */
  readonly reigns: number | null;
  /** The number of faults that started. */
  readonly faultsBegun: number;
  /** The active period of every fault that started, in order. */
  readonly faultPeriods: readonly FaultPeriod[];
  /**
   * Faults that were injected but had no effect. A campaign ignores them when it decides whether
   * the system was exercised enough to pass.
   */
  readonly ineffectiveFaults?: readonly IneffectiveFault[];
  /** For servers with `state`: the number of changes that linlab has seen in each top-level field. */
  readonly stateFields?: Readonly<Record<string, number>>;
  /** The system calls and timers of servers. Default: none. */
  readonly activity?: Activity;
  /** Present on the `zeromq` host if `RunOptions.hash` is false, as it is in the cases of a campaign. */
  readonly zeromq?: ZeromqUse;
  /** An error that the adapter threw outside any operation. It makes a campaign inconclusive. */
  readonly uncaughtError?: string;
  /**
   * The abstract cluster states (summaries of replica roles, lag and active faults) that the run
   * reached, or null if the host cannot observe them.
   */
  readonly states: ReadonlySet<string> | null;
  /** The trace. Null if it was not requested or the run took more than 500,000 steps. */
  readonly trace: readonly TraceEntry[] | null;
  /**
   * The random disturbances that occurred, such as dropped or delayed messages, each as a scenario
   * override that reproduces it. Null unless `RunOptions.deviations` is set.
   */
  readonly deviations: readonly Override[] | null;
  /** The threads of real servers, if the run has stalled. */
  readonly threadDumps?: readonly ThreadDump[];
  /** The logs and data directories of servers, if the run has failed and `keepsFiles` was set. */
  readonly nodeFiles?: readonly NodeFile[];
  /** Measurements and files to save with the campaign. Default: none. */
  readonly artifacts?: RunArtifacts;
}

export const isRunOfServers = ({ activity }: RunOutcome): boolean => activity !== undefined;

/** A call in the history of any system, with its result if it has one. */
export type RecordedOperation = HistoryOperation<Operation, unknown>;

/** Options for executing one scenario. */
export interface RunOptions {
  /** Records a trace of every step. Default: `false`. */
  readonly trace?: boolean;
  /** Records the steps and source lines of simulated servers, which is slow. Default: `false`. */
  readonly recording?: boolean;
  /** The times at which the simulator also calls `leader`, for `RunOutcome.leaderSamples`. Default: none. */
  readonly leaderAtMs?: readonly number[];
  /** Copies the logs and data of servers to `nodeFiles` if the run fails. Default: the value of `trace`. */
  readonly keepsFiles?: boolean;
  /** The reason for the run, which decides how long it waits for servers. Default: `verdict`. */
  readonly purpose?: RunPurpose;
  /** Ends the wait for real servers to settle after this long, without a verdict. Default: no limit. */
  readonly waitMsMax?: number;
  /**
   * Computes the trace hash, which takes about a fifth of the run time and is needed only to verify
   * exact replays. Default: `true`.
   */
  readonly hash?: boolean;
  /**
   * Lists every call site in `RunOutcome.activity`, which costs the simulator a stack trace for each
   * system call. The run itself is the same without it. Default: `true`.
   */
  readonly callSites?: boolean;
  /**
   * Records each random disturbance, such as a dropped or delayed message, in
   * `RunOutcome.deviations`. Default: `false`.
   */
  readonly deviations?: boolean;
  /**
   * The maximum number of steps. Default: a limit that the host derives from the scenario, high
   * enough that a correct system does not reach it.
   */
  readonly stepsMax?: number;
}

/** Starts an `undecided` that explains why a run was cut short. */
export const AT_STEP_LIMIT = 'the run reached its step limit';

/** Ends `undecided` if `mayBeDamaged` is set. */
export const DAMAGE_ADVICE =
  ' (a crash may have damaged its data; set `progressWithinMs` to get a shrunk finding)';

export const EMPTY_OUTCOME: RunOutcome<never, never> = {
  history: [],
  failures: [],
  traceHash: null,
  steps: 0,
  virtualMs: 0,
  marks: new Map(),
  reigns: null,
  faultsBegun: 0,
  faultPeriods: [],
  states: null,
  trace: null,
  deviations: null,
};
