// Runs a scenario repeatedly on a nondeterministic system or host, to measure the failure rate and
// pick a representative run.

import type { RunRecord } from '../../lab/run/record.ts';
import type { Rate } from '../../lab/run/rate.ts';
import { isReproduced, measureRate } from '../../lab/run/rate.ts';
import type { HostName, SystemUnderTest } from '../../lab/run/system.ts';
import { HostError } from '../../lab/run/system.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { buildCheckedRecord, withSystem } from './execute.ts';

export interface RepeatResult {
  readonly rate: Rate;
  /**
   * The first run that reproduced the failure, or else the first run with any failure, or else the
   * last run.
   */
  readonly record: RunRecord;
  /** Number of failing runs per failure signature. */
  readonly signatures: ReadonlyMap<string, number>;
  readonly unknowns: number;
  /** Number of runs that ended in a host error. */
  readonly broken: number;
}

/** Runs a scenario `times` times. Rejects with the last HostError if no run completes. */
export async function repeatScenario(
  system: SystemUnderTest,
  host: HostName,
  scenario: Scenario,
  guarantees: readonly Guarantee[],
  times: number,
  signal: AbortSignal,
): Promise<RepeatResult> {
  const expectedSignature = scenario.expected?.signature ?? null;
  const signatures = new Map<string, number>();
  let best: { readonly record: RunRecord; readonly weight: number } | null = null;
  let lastError: HostError | null = null;
  let [unknowns, broken] = [0, 0];
  const tallyRun = (record: RunRecord): boolean => {
    const { signature, verdict } = record.judgement;
    const reproduced = isReproduced(record.judgement, expectedSignature);
    const weight = reproduced ? 2 : signature === null ? 0 : 1;
    const replacesPassingRun = weight === 0 && best?.weight === 0;
    if (best === null || weight > best.weight || replacesPassingRun) best = { record, weight };
    if (signature !== null) signatures.set(signature, (signatures.get(signature) ?? 0) + 1);
    if (verdict === 'unknown') unknowns++;
    return reproduced;
  };
  const rate = await withSystem(system, host, (running) => {
    const runOnce = async (): Promise<boolean | null> => {
      try {
        return tallyRun(
          buildCheckedRecord(system, host, scenario, await running.execute(scenario), guarantees),
        );
      } catch (error) {
        if (!(error instanceof HostError) || error.code === 'unsupported') throw error;
        lastError = error;
        broken++;
        return null;
      }
    };
    return measureRate(runOnce, times, () => signal.aborted);
  });
  const representative = best as { readonly record: RunRecord } | null;
  if (representative !== null)
    return { rate, record: representative.record, signatures, unknowns, broken };
  throw (
    (lastError as HostError | null) ??
    new HostError('interrupted', 'interrupted before any run completed')
  );
}
