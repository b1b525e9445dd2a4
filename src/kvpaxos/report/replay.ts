// Replays a kvpaxos run for its report: to observe the replica states, to find the broken rule, and
// to compare it with unmodified kvpaxos.

import { isDeepStrictEqual } from 'node:util';
import { checkRun } from '../../lab/run/check-run.ts';
import { sessionMapping } from '../../lab/run/guarantees.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { MESSAGE_STORM } from '../../lab/run/storm.ts';
import { runRecord } from '../../lab/run/record.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { linearizabilityStatesMax, weakGuaranteeStatesMax } from '../../report/analysis-limits.ts';
import type { RunReportOptions } from '../../report/sections/run.ts';
import type { ReplicaStateSource } from '../../report/run-views.ts';
import { REPLAY_MISMATCH_NOTE } from '../../report/run-views.ts';
import { PROTOCOL_VERSION } from '../protocol/version.ts';
import type { ProtocolRules } from '../testing/protocol-rules.ts';
import { CORRECT_STORE, findSystem } from '../testing/registry.ts';
import { observeRun } from '../testing/sim/observe.ts';
import { simulate } from '../testing/sim/simulate.ts';
import type { KvpaxosSystem } from '../testing/system.ts';
import { explainBrokenRule, WATCHED_STEPS_MAX } from './explanation/broken-rule.ts';
import { RULE_QUESTIONS } from './explanation/rule-questions.ts';

const LIVE_HOST_NOTICE =
  'This run used processes running in real time and cannot be replayed exactly, so you cannot step through its states. The timeline and tables show its messages and client operations.';

/**
 * Returns the protocol rules of the kvpaxos variant that produced a run. Returns null if the system
 * is neither a built-in nor a loaded kvpaxos variant.
 */
export function codeOf({ system }: RunRecord, loaded?: SystemUnderTest): ProtocolRules | null {
  if (loaded !== undefined && 'code' in loaded) return (loaded as KvpaxosSystem).code;
  return findSystem(system)?.code ?? null;
}

/** Whether the current protocol version produces the same history as the recorded run. */
function replaysIdentically(
  { protocolVersion, scenario, history }: RunRecord,
  code: ProtocolRules,
): boolean {
  if (protocolVersion === PROTOCOL_VERSION) return true;
  return isDeepStrictEqual(simulate(scenario, code, { hash: false }).history, history);
}

/**
 * Returns functions that replay the run to obtain replica states, or the reason why states are
 * unavailable. `code` is null if the system is not loaded.
 */
function statesOf(record: RunRecord, code: ProtocolRules | null): ReplicaStateSource {
  const { host, steps, scenario } = record;
  if (host === 'live') return { kind: 'none', why: LIVE_HOST_NOTICE };
  if (code === null) {
    const why =
      'Stepping through states requires the system to be loaded. Generate the report from the scenario file with --system.';
    return { kind: 'none', why };
  }
  if (record.judgement.anomaly === MESSAGE_STORM)
    return { kind: 'none', why: 'A message storm has too many pending events to show its states.' };
  if (steps > WATCHED_STEPS_MAX) {
    const [limit, total] = [WATCHED_STEPS_MAX, steps].map((count) => count.toLocaleString('en'));
    const why = `This run has ${String(total)} steps, but states are shown only for runs of up to ${String(limit)} steps. Shrink the scenario first.`;
    return { kind: 'none', why };
  }
  if (!replaysIdentically(record, code)) return { kind: 'none', why: REPLAY_MISMATCH_NOTE };
  const correctCode = CORRECT_STORE.code;
  return {
    kind: 'again',
    watch: () => observeRun(scenario, code, correctCode),
    watchSound: code === correctCode ? null : () => observeRun(scenario, correctCode, correctCode),
    questions: RULE_QUESTIONS,
  };
}

/**
 * Runs the scenario on unmodified kvpaxos for comparison. Applies only to runs of a kvpaxos
 * variant.
 */
function runOnUnmodifiedStore({ system, scenario }: RunRecord): { sound?: RunRecord } {
  if (system === CORRECT_STORE.name) return {};
  const outcome = simulate(scenario, CORRECT_STORE.code, { trace: true });
  const guarantees = scenario.expected?.guarantees;
  const statesMax = (
    guarantees?.some((name) => name !== 'linearizable')
      ? weakGuaranteeStatesMax
      : linearizabilityStatesMax
  )(outcome.history.length);
  const target = {
    system: CORRECT_STORE.name,
    host: 'sim',
    protocolVersion: PROTOCOL_VERSION,
  } as const;
  return {
    sound: runRecord(
      target,
      scenario,
      outcome,
      checkRun(outcome, guarantees, sessionMapping(scenario), statesMax),
    ),
  };
}

/** Adds the trace to a run of a deterministic host, if the simulator repeats its history. */
export function withReplayedTrace(record: RunRecord, loaded: SystemUnderTest): RunRecord {
  const code = codeOf(record, loaded);
  if (code === null || record.host === 'live' || record.trace !== null) return record;
  const { history, trace } = simulate(record.scenario, code, { trace: true, hash: false });
  const { faultPeriods: _faultPeriods, ...rest } = record;
  return trace !== null && isDeepStrictEqual(history, record.history) ? { ...rest, trace } : record;
}

export function replayForReport(
  record: RunRecord,
  loaded: SystemUnderTest | undefined = findSystem(record.system),
): Pick<RunReportOptions, 'broken' | 'sound' | 'states'> {
  return {
    broken: loaded === undefined ? null : explainBrokenRule(loaded, record),
    ...runOnUnmodifiedStore(record),
    states: statesOf(record, codeOf(record, loaded)),
  };
}
