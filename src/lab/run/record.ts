// Builds the serializable record of a run.

import { keyOrderOf } from '../scenario/key-order.ts';
import type { Fault } from '../faults/fault.ts';
import type { FaultPeriod, NodeFile, RunFailure, RunOutcome, TraceEntry } from './outcome.ts';
import type { Ending, Scenario } from '../scenario/scenario.ts';
import type { RecordedMessage } from './recorded-message.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
import type { RunCheckResult } from './check-run.ts';
import type { RunLog } from './log.ts';
import { truncateRunLog } from './log.ts';
import type { LoggedError } from './logged-errors.ts';
import { selectLoggedErrors } from './logged-errors.ts';
import { reportedFailureOf, violatedMsOf } from './violation-time.ts';
import type { HostName, SystemUnderTest } from './system.ts';
import type { LeaderChange, Observations } from './observations.ts';
import { observationsOf } from './observations.ts';
import { versionOf } from './system.ts';
import { periodsWithEffect, unusedOverrides } from './unapplied.ts';
import type { Cause } from './cause.ts';
import { maskNodeFile } from './secrets.ts';
import type { ThreadDump } from './thread-dump.ts';

/** The file format tag for runs of systems other than kvpaxos. See `SYSTEM_SCENARIO_FORMAT`. */
export const SYSTEM_RUN_FORMAT = 'linlab/system-run@1';

/** The serializable record of a run: its scenario, outcome and check result. */
export interface RunRecord extends RunLog, Observations {
  readonly format: 'linlab/run@1' | typeof SYSTEM_RUN_FORMAT;
  readonly system: string;
  readonly host: HostName;
  readonly protocolVersion: number;
  /**
   * The git commit of the working directory, with the suffix `-dirty` if files were modified.
   * Absent outside a repository.
   */
  readonly commit?: string;
  readonly scenario: Scenario;
  readonly judgement: RunCheckResult;
  readonly history: RunOutcome['history'];
  readonly failures: readonly RunFailure[];
  /** The hash of the trace. Null for a run on a real-time host. */
  readonly traceHash: string | null;
  /** The version of the host that simulated servers, an object or Maelstrom nodes. Absent for other runs. */
  readonly simulatorVersion?: number;
  /** How a simulated run of servers has ended, if a replay must know that to repeat its trace. */
  readonly ending?: Ending;
  readonly steps: number;
  /** Present if the run reached its step limit before it finished. */
  readonly isCutShort?: true;
  /**
   * If present, the reason why the run cannot count as a pass although no violation was observed.
   */
  readonly undecided?: string;
  readonly virtualMs: number;
  /** Every step of the run. Null if tracing was off or the run was too long. */
  readonly trace: readonly TraceEntry[] | null;
  /** All network messages as they were sent, for a system whose protocol is opaque to linlab. */
  readonly messages?: readonly RecordedMessage[];
  /**
   * The active periods and targets of the faults. Present if there is no trace, unless the host
   * reports no targets and every fault started at a planned time.
   */
  readonly faultPeriods?: readonly FaultPeriod[];
  /** The indices of the overrides that affected no message, in a replay without a trace. */
  readonly unusedOverrides?: readonly number[];
  /** The evidence for the cause of a shrunk failure of simulated servers. It contains source code. */
  readonly cause?: Cause;
  /** The errors that the nodes logged before a stall or an exit. They come from the whole log. */
  readonly loggedErrors?: readonly LoggedError[];
  /** The threads of real servers, if the run's result is a stall or is unknown. */
  readonly threadDumps?: readonly ThreadDump[];
  /** The logs and data of servers. A campaign saves them as files, apart from the record. */
  readonly nodeFiles?: readonly NodeFile[];
}

/** Identifies the system, host and protocol version that produced a run. */
export interface RunEnvironment {
  readonly system: string;
  readonly host: HostName;
  readonly protocolVersion: number;
}

const formatFor = ({ format }: Scenario): RunRecord['format'] =>
  format === SYSTEM_SCENARIO_FORMAT ? SYSTEM_RUN_FORMAT : 'linlab/run@1';

/** Only a violation ends a run early, so any other run is `full` without saying so. */
function traceFieldsOf(
  {
    traceHash,
    simulatorVersion,
    ending,
  }: Pick<RunOutcome, 'traceHash' | 'simulatorVersion' | 'ending'>,
  { verdict }: RunCheckResult,
): Pick<RunRecord, 'simulatorVersion' | 'ending'> {
  if (traceHash === null || simulatorVersion === undefined) return {};
  const isImplied = ending === undefined || (ending === 'full' && verdict !== 'violation');
  return isImplied ? { simulatorVersion } : { simulatorVersion, ending };
}

/**
 * Combines a scenario, its outcome and its check result into a run record. Long node logs are
 * truncated.
 */
export function runRecord(
  environment: RunEnvironment,
  scenario: Scenario,
  outcome: RunOutcome,
  judgement: RunCheckResult,
): RunRecord {
  const { history, failures, traceHash, steps, virtualMs, trace, messages, nodeFiles } = outcome;
  const faultPeriods =
    judgement.verdict === 'violation' ? periodsWithEffect(scenario, outcome) : outcome.faultPeriods;
  const isAsPlanned = ({ after }: Fault, index: number): boolean =>
    after === undefined &&
    faultPeriods.some(({ fault, replica }) => fault === index && replica === undefined);
  const includesFaultPeriods = trace === null && !scenario.faults.every(isAsPlanned);
  const unused = trace === null ? unusedOverrides(scenario, outcome) : [];
  const judged = { history, failures, judgement };
  const violatedMs = violatedMsOf(judged);
  const loggedErrors = selectLoggedErrors(outcome, reportedFailureOf(judged));
  const { threadDumps } = outcome;
  const mayBeStall = judgement.anomaly === 'liveness' || judgement.verdict === 'unknown';
  return {
    format: formatFor(scenario),
    ...environment,
    scenario,
    judgement,
    history,
    failures,
    traceHash,
    ...traceFieldsOf(outcome, judgement),
    steps,
    ...(outcome.isCutShort === true ? { isCutShort: true as const } : {}),
    ...(outcome.undecided === undefined ? {} : { undecided: outcome.undecided }),
    virtualMs,
    trace,
    ...(messages === undefined ? {} : { messages }),
    ...(includesFaultPeriods ? { faultPeriods } : outcome.nodeNames && { faultPeriods: [] }),
    ...(unused.length > 0 ? { unusedOverrides: unused } : {}),
    ...(nodeFiles &&
      ['violation', 'unknown'].includes(judgement.verdict) && {
        nodeFiles: nodeFiles.map(maskNodeFile),
      }),
    ...observationsOf(outcome),
    ...truncateRunLog(outcome, violatedMs),
    ...(loggedErrors.length > 0 && { loggedErrors }),
    ...(threadDumps && mayBeStall && { threadDumps }),
  };
}

/** Returns the time of a run's last event. `virtualMs` ends earlier, with the clients' last response. */
export const endMsOf = ({ history, virtualMs, trace, failures }: RunRecord): number =>
  Math.max(
    1,
    history.at(-1)?.time ?? 0,
    virtualMs,
    trace?.at(-1)?.atMs ?? 0,
    ...failures.map(({ atMs }) => atMs),
  );

/** The evidence for a failure has the changes of leader with more precise times. */
export const leadersOf = ({ cause, leaders = [] }: RunRecord): readonly LeaderChange[] =>
  cause?.leaders ?? leaders;

export function recordOf(
  system: SystemUnderTest,
  host: HostName,
  scenario: Scenario,
  { outcome, judgement }: { readonly outcome: RunOutcome; readonly judgement: RunCheckResult },
): RunRecord {
  return runRecord(
    { system: system.name, host, protocolVersion: versionOf(system) },
    scenario,
    outcome,
    judgement,
  );
}

/** Makes the run's scenario expect this result, unless the run has no trace hash. */
export function withExpectation(record: RunRecord): RunRecord {
  const { system, judgement, traceHash, protocolVersion } = record;
  if (traceHash === null) return record;
  const { verdict, signature } = judgement;
  const guarantees = judgement.guarantees?.map(({ guarantee }) => guarantee);
  const keyOrder = keyOrderOf(record.scenario);
  const expected = {
    system,
    verdict,
    signature,
    traceHash,
    protocolVersion,
    ...traceFieldsOf(record, judgement),
    ...(guarantees && { guarantees }),
    ...(keyOrder.length > 0 && { keyOrder }),
  };
  return { ...record, scenario: { ...record.scenario, expected } };
}
