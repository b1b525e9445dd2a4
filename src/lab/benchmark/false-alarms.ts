// Measures linlab's false-alarm rate by running generated cases on modified but correct versions of
// kvpaxos. Any failure is either a false alarm or a bug in the supposedly correct version.

import { searchCases } from '../campaign/search.ts';
import type { SearchLimits } from '../generate/generate.ts';
import { newGenerator } from '../generate/generate.ts';
import { generatorSettingsFor } from '../generate/settings.ts';
import type { SystemUnderTest } from '../run/system.ts';

export interface AlarmSettings {
  readonly seed: number;
  readonly replicas: number;
  readonly limits: SearchLimits;
  readonly cases: number;
  /** Stops the measurement early. The counts so far are still returned. */
  readonly signal: AbortSignal;
}

/** A case that failed on a correct system. The seed, case index and replica count reproduce it. */
export interface Alarm {
  readonly case: number;
  readonly signature: string;
}

export interface AlarmCount {
  /** The number of cases executed. */
  readonly cases: number;
  readonly alarms: readonly Alarm[];
  /** The number of cases for which the checker reached no verdict. */
  readonly unknown: number;
}

/** Executes generated cases on a correct system and counts the failures. */
export async function countAlarms(
  system: SystemUnderTest,
  { seed, replicas, limits, cases, signal }: AlarmSettings,
): Promise<AlarmCount> {
  const generator = newGenerator({
    ...limits,
    ...(await generatorSettingsFor(system, 'sim', replicas)),
  });
  const running = await system.start('sim');
  const alarms: Alarm[] = [];
  let unknown = 0;
  let executed = 0;
  try {
    if (cases === 0 || signal.aborted) return { cases: 0, alarms, unknown };
    for await (const { index, judgement } of searchCases(running, generator, seed)) {
      const { verdict, signature } = judgement;
      executed++;
      if (signature !== null) alarms.push({ case: index, signature });
      else if (verdict === 'unknown') unknown++;
      if (executed >= cases || signal.aborted) break;
    }
  } finally {
    await running.stop();
  }
  return { cases: executed, alarms, unknown };
}
