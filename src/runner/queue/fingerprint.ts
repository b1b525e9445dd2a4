// Fingerprints a system's behavior by hashing the runs of a campaign's first cases. Equal
// fingerprints on two machines mean that linlab and the user's module behave identically for those
// cases.

import { createHash } from 'node:crypto';
import { newGenerator, generateScenario } from '../../lab/generate/generate.ts';
import { generatorSettingsFor } from '../../lab/generate/settings.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { RunningSystem, SystemUnderTest } from '../../lab/run/system.ts';
import { HostError } from '../../lab/run/system.ts';
import { withEventLoopYields } from '../event-loop-yield.ts';
import type { CaseTask } from '../workers/case-worker.ts';

const CASES = 8;

async function traceOf(running: RunningSystem, scenario: Scenario): Promise<string> {
  try {
    const { traceHash, history } = await running.execute(scenario);
    return traceHash ?? JSON.stringify(history);
  } catch (error) {
    if (error instanceof HostError) return error.code;
    throw error;
  }
}

/**
 * Returns the fingerprint as 16 hexadecimal digits. Rejects if the system cannot start or a run
 * throws anything other than a HostError.
 */
export async function fingerprintOf(
  system: SystemUnderTest,
  { seed, replicas, limits }: Pick<CaseTask, 'seed' | 'replicas' | 'limits'>,
): Promise<string> {
  const generator = newGenerator({
    ...limits,
    ...(await generatorSettingsFor(system, 'sim', replicas, limits.faults)),
  });
  const hash = createHash('sha256');
  // A worker holds job locks meanwhile, and loses them if its timers cannot run.
  const running = withEventLoopYields(await system.start('sim'));
  try {
    for (let index = 0; index < CASES; index++) {
      const scenario = generateScenario(generator, seed, index);
      hash.update(JSON.stringify(scenario)).update(await traceOf(running, scenario));
    }
  } finally {
    await running.stop();
  }
  return hash.digest('hex').slice(0, 16);
}
