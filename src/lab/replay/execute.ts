// Runs one scenario on one host, checks the outcome, and compares it with the scenario's expected
// result.

import type { RunOptions, RunOutcome } from '../run/outcome.ts';
import { sessionMapping } from '../run/guarantees.ts';
import type { RunRecord } from '../run/record.ts';
import { recordOf } from '../run/record.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import { LINEARIZABLE } from '../scenario/guarantee.ts';
import type { Expectation, Scenario } from '../scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
import { guaranteesField } from '../run/system.ts';
import { isSameSignature } from '../run/signature.ts';
import { checkInterruptibly } from '../run/interruptible-check.ts';

/** Starts the system, calls `work`, and stops the system even if `work` throws. */
export async function withSystem<T>(
  system: SystemUnderTest,
  host: HostName,
  work: (running: RunningSystem) => Promise<T>,
): Promise<T> {
  const running = await system.start(host);
  try {
    return await work(running);
  } finally {
    await running.stop();
  }
}

/**
 * Returns the guarantees to check by default: those of the scenario or its `expected` block, those
 * of the system, or else linearizability.
 */
export function guaranteesFor(
  { guarantees, expected }: Scenario,
  system?: SystemUnderTest,
): readonly Guarantee[] {
  return guarantees ?? expected?.guarantees ?? system?.guarantees ?? LINEARIZABLE;
}

/** The definition owns the liveness deadline. Only a hand-written scenario can add one of its own. */
function deadlineFor(system: SystemUnderTest, scenario: Scenario): number | null {
  const { format, faults, provenance, progressWithinMs: saved } = scenario;
  if (format !== SYSTEM_SCENARIO_FORMAT) return saved;
  // The writes of the liveness check could replace a damaged value before it is read.
  if (saved === null && faults.some(({ kind }) => kind === 'damage')) return null;
  return system.progressWithinMs ?? (provenance === undefined ? saved : null);
}

/** Adapts a saved scenario to the current definition, so that its run can be checked for `guarantees`. */
export function scenarioToRun(
  system: SystemUnderTest,
  scenario: Scenario,
  guarantees: readonly Guarantee[] = guaranteesFor(scenario, system),
): Scenario {
  return {
    ...scenario,
    progressWithinMs: deadlineFor(system, scenario),
    ...(scenario.guarantees ? { guarantees } : guaranteesField(system, guarantees)),
  };
}

export function buildCheckedRecord(
  system: SystemUnderTest,
  host: HostName,
  scenario: Scenario,
  outcome: RunOutcome,
  guarantees: readonly Guarantee[] = guaranteesFor(scenario, system),
  statesMax: number | null = null,
): RunRecord {
  const judgement = checkInterruptibly(outcome, guarantees, sessionMapping(scenario), statesMax);
  return recordOf(system, host, scenario, { outcome, judgement });
}

/** Runs a scenario once and returns the run record, including the trace. */
export async function executeOnce(
  system: SystemUnderTest,
  host: HostName,
  saved: Scenario,
  guarantees?: readonly Guarantee[],
  statesMax: number | null = null,
  options: RunOptions = {},
): Promise<RunRecord> {
  const scenario = scenarioToRun(system, saved, guarantees);
  const outcome = await withSystem(system, host, (running) =>
    running.execute(scenario, { trace: true, ...options }),
  );
  return buildCheckedRecord(system, host, scenario, outcome, guarantees, statesMax);
}

/**
 * Explains why the run's trace hash cannot be compared with the expected hash. Returns null if the
 * hashes are comparable.
 */
export function whyHashNotCompared(
  { protocolVersion, simulatorVersion }: Expectation,
  record: RunRecord,
): string | null {
  const { traceHash, host, protocolVersion: currentVersion } = record;
  if (traceHash === null) {
    return `trace hash not compared: runs on host ${host} are not deterministic`;
  }
  if (simulatorVersion !== record.simulatorVersion)
    return "trace hash not compared: the file was recorded with another version of linlab's simulator. Refresh it with --update";
  if (protocolVersion === currentVersion) return null;
  const versions = `the file was recorded with protocol version ${String(protocolVersion)}, but the current version is ${String(currentVersion)}`;
  return `trace hash not compared: ${versions}`;
}

/** Returns one line for each difference between a run and its expected result. */
export function describeMismatches(expected: Expectation, record: RunRecord): string[] {
  const { verdict, signature } = record.judgement;
  const pairs = [
    ['verdict', expected.verdict, verdict],
    ...(isSameSignature(expected.signature, signature)
      ? []
      : [['signature', expected.signature ?? 'none', signature ?? 'none'] as const]),
    ...(whyHashNotCompared(expected, record) === null
      ? [['trace hash', expected.traceHash, record.traceHash] as const]
      : []),
  ] as const;
  return pairs
    .filter(([, want, got]) => want !== got)
    .map(([field, want, got]) => `recorded ${field}: ${want}; this run: ${String(got)}`);
}
