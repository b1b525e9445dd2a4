// Lists the cases of a plan on simulated servers. Only its probes run.

import type { Scenario, SystemUnderTest } from '../../../src/index.ts';
import { libraryFrontEnd } from '../../../src/lab/campaign/library.ts';
import { resolveOptions } from '../../../src/lab/campaign/options.ts';
import { newGenerator } from '../../../src/lab/generate/generate.ts';
import { generatorSettingsFor } from '../../../src/lab/generate/settings.ts';
import { NO_OBSERVATION, observe } from '../../../src/lab/plan/observation.ts';
import type { PlannedCase, Planner } from '../../../src/lab/plan/planner.ts';
import { plannerFor } from '../../../src/lab/plan/prepare.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { guaranteesField } from '../../../src/lab/run/system.ts';

/** Omits the swarm and the random cases, so the result has what a campaign tries with any seed. */
export async function plannedCases(
  system: SystemUnderTest,
  isEnough = (_: readonly Scenario[]): boolean => false,
): Promise<Scenario[]> {
  const request = await resolveOptions({ system, host: 'sim' }, libraryFrontEnd('plan', []));
  const { limits, replicas, guarantees } = request;
  const generator = newGenerator({
    ...limits,
    ...(await generatorSettingsFor(system, 'sim', replicas, limits.faults)),
    ...guaranteesField(system, guarantees),
  });
  const planner = plannerFor(request, generator, 0) as Planner;
  return withSystem(system, 'sim', async (running) => {
    async function observationOf({ entry }: PlannedCase) {
      if (entry?.expand === undefined) return NO_OBSERVATION;
      const probe = entry.scenario(null);
      return observe(probe, await running.execute(probe, { callSites: true }));
    }
    const cases: Scenario[] = [];
    while (!planner.isFinished && !isEnough(cases)) {
      const { due } = planner;
      if (due) {
        planner.learn(due[0], await observationOf(due[1]));
        continue;
      }
      const { family, scenario } = planner.next();
      if (scenario && family !== 'swarm') cases.push(scenario());
    }
    return cases;
  });
}
