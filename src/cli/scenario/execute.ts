// Runs one scenario on one host, checks the outcome, and compares it with the scenario's expected
// result.

import type { RunOptions, RunOutcome } from '../../lab/run/outcome.ts';
import { sessionMapping } from '../../lab/run/guarantees.ts';
import { checkRun } from '../../lab/run/check-run.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { runRecord } from '../../lab/run/record.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../../lab/run/system.ts';
import { versionOf } from '../../lab/run/system.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import type { Expectation, Scenario } from '../../lab/scenario/scenario.ts';
import { CliError } from '../io/errors.ts';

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
 * Returns the guarantees to check by default: those in the scenario's `expected` block, or else
 * linearizability.
 */
export function guaranteesFor({ expected }: Scenario): readonly Guarantee[] {
  return expected?.guarantees ?? LINEARIZABLE;
}

export function buildCheckedRecord(
  system: SystemUnderTest,
  host: HostName,
  scenario: Scenario,
  outcome: RunOutcome,
  guarantees: readonly Guarantee[] = guaranteesFor(scenario),
  statesMax: number | null = null,
): RunRecord {
  const target = { system: system.name, host, protocolVersion: versionOf(system) };
  const judgement = checkRun(outcome, guarantees, sessionMapping(scenario), statesMax);
  return runRecord(target, scenario, outcome, judgement);
}

/** Runs a scenario once and returns the run record, including the trace. */
export async function executeOnce(
  system: SystemUnderTest,
  host: HostName,
  scenario: Scenario,
  guarantees?: readonly Guarantee[],
  statesMax: number | null = null,
  options: RunOptions = {},
): Promise<RunRecord> {
  const outcome = await withSystem(system, host, (running) =>
    running.execute(scenario, { trace: true, ...options }),
  );
  return buildCheckedRecord(system, host, scenario, outcome, guarantees, statesMax);
}

/**
 * Builds the `expected` block that matches this run. Throws CliError for a nondeterministic run,
 * which has no trace hash.
 */
export function expectationOf(record: RunRecord): Expectation {
  const { system, host, judgement, traceHash, protocolVersion } = record;
  const { verdict, signature } = judgement;
  if (traceHash === null) {
    const text = `cannot record an expected result, because runs on host ${host} are not deterministic. Use a deterministic --host such as sim.`;
    throw new CliError('arguments', text, '--host');
  }
  const guarantees = judgement.guarantees?.map(({ guarantee }) => guarantee);
  return {
    system,
    verdict,
    signature,
    traceHash,
    protocolVersion,
    ...(guarantees === undefined ? {} : { guarantees }),
  };
}

/**
 * Explains why the run's trace hash cannot be compared with the expected hash. Returns null if the
 * hashes are comparable.
 */
export function whyHashNotCompared(
  { protocolVersion }: Expectation,
  { traceHash, host, protocolVersion: currentVersion }: RunRecord,
): string | null {
  if (traceHash === null) {
    return `trace hash not compared: runs on host ${host} are not deterministic`;
  }
  if (protocolVersion === currentVersion) return null;
  const versions = `the file was recorded with protocol version ${String(protocolVersion)}, but the current version is ${String(currentVersion)}`;
  return `trace hash not compared: ${versions}`;
}

/** Returns one line for each difference between a run and its expected result. */
export function describeMismatches(expected: Expectation, record: RunRecord): string[] {
  const { verdict, signature } = record.judgement;
  const pairs = [
    ['verdict', expected.verdict, verdict],
    ['signature', expected.signature ?? 'none', signature ?? 'none'],
    ...(whyHashNotCompared(expected, record) === null
      ? [['trace hash', expected.traceHash, record.traceHash] as const]
      : []),
  ] as const;
  return pairs
    .filter(([, want, got]) => want !== got)
    .map(([field, want, got]) => `recorded ${field}: ${want}; this run: ${String(got)}`);
}
