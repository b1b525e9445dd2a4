// Examines the failure of a saved scenario in the same way as a campaign examines a new one.

import type { CheckedRun } from '../campaign/execution/batch.ts';
import { ErrorLog } from '../campaign/findings/error-log.ts';
import type { OtherFailure } from '../campaign/findings/finding-types.ts';
import type { Examination, ExaminationResult } from '../campaign/findings/finding.ts';
import { examineFailure } from '../campaign/findings/finding.ts';
import { startHosts } from '../campaign/execution/hosts.ts';
import { sessionMapping } from '../run/guarantees.ts';
import { failureRate } from '../run/rate.ts';
import { withExpectation } from '../run/record.ts';
import type { RunningSystem } from '../run/system.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { withFullFaults } from './full-faults.ts';
import { buildCheckedRecord } from './execute.ts';
import { checkInterruptibly } from '../run/interruptible-check.ts';

interface SavedFailure extends Pick<
  Examination,
  'system' | 'host' | 'scenario' | 'guarantees' | 'signal' | 'budget'
> {
  readonly repeats: NonNullable<Examination['repeats']>;
}

interface FailingRun {
  readonly scenario: Scenario;
  readonly judged: CheckedRun;
  readonly signature: string;
  /** The number of runs so far. */
  readonly runs: number;
}

/** Returns the first failing run, or null if the budget runs out. */
async function findFailingRun(
  running: RunningSystem,
  saved: SavedFailure,
): Promise<FailingRun | null> {
  const { scenario, guarantees, signal, repeats } = saved;
  const deadlineMs = performance.now() + repeats.msMax;
  for (let runs = 1; runs <= Math.min(repeats.times, repeats.runsMax); runs++) {
    if (signal.aborted || performance.now() > deadlineMs) break;
    const outcome = await running.execute(scenario, { purpose: { kind: 'search', guarantees } });
    const judgement = checkInterruptibly(outcome, guarantees, sessionMapping(scenario));
    const { signature } = judgement;
    if (signature !== null) return { scenario, judged: { outcome, judgement }, signature, runs };
    const full = withFullFaults(scenario, outcome);
    const failed =
      full && runs === 1 && (await findFailingRun(running, { ...saved, scenario: full }));
    if (failed) return failed;
  }
  return null;
}

/** Adds the expected result to the scenario of another failure, if it recurs. */
async function repeatOther(
  sim: RunningSystem,
  { system, host, guarantees }: SavedFailure,
  other: OtherFailure,
): Promise<OtherFailure> {
  const outcome = await sim.execute(other.scenario, { purpose: { kind: 'search', guarantees } });
  const record = buildCheckedRecord(system, host, other.scenario, outcome, guarantees);
  const hasRecurred = record.judgement.signature === other.signature;
  return hasRecurred ? { ...other, scenario: withExpectation(record).scenario } : other;
}

/** Returns at most one finding, and none if the scenario does not fail. */
export async function examineSavedFailure(saved: SavedFailure): Promise<ExaminationResult> {
  const { system, host, repeats } = saved;
  const hosts = await startHosts(system, host);
  try {
    const failed = await findFailingRun(hosts.running, saved);
    if (failed === null) return { findings: [], others: [] };
    const { judged, signature, runs } = failed;
    const { expected: _, ...scenario } = failed.scenario;
    const result = await examineFailure({
      ...saved,
      ...hosts,
      scenario,
      signature,
      judged,
      repeats: { ...repeats, runsMax: repeats.runsMax - runs },
      firstCase: scenario.provenance?.case ?? 0,
      generatedCase: null,
      statesMax: null,
      secondsMax: Infinity,
      findingsMax: 1,
      known: new Map(),
      shrink: true,
      isInterruptible: true,
      onPhase: () => undefined,
    });
    const others: OtherFailure[] = [];
    const errors = new ErrorLog();
    for (const other of result.others) {
      const repeated = await errors.attempt('repetition', () =>
        repeatOther(hosts.sim, saved, other),
      );
      others.push(repeated ?? other);
    }
    // In real time, the shrinker starts from the failing run instead of measuring a rate.
    const findings = result.findings.map((finding) =>
      finding.rateBefore?.runs === 1 ? { ...finding, rateBefore: failureRate(1, runs) } : finding,
    );
    return { findings: findings.map((finding) => errors.attachTo(finding)), others };
  } finally {
    await hosts.stop();
  }
}
