// Derives the settings of a case generator from a system.

import type { FaultKind } from '../faults/fault.ts';
import type { SystemUnderTest, HostName } from '../run/system.ts';
import { HostError, faultsOn, capabilitiesOf } from '../run/system.ts';
import { partsOfScript, stageOf } from './directed.ts';
import type { WorkloadSettings } from './interpret.ts';
import { completeScenario } from './interpret.ts';
import type { Stage } from './scripts.ts';
import { crashKindsOf } from './scripts.ts';
import type { Survey } from './survey.ts';
import { surveyCluster } from './survey.ts';

/** Returns undefined unless the faults need a survey. */
async function surveyOf(
  system: SystemUnderTest,
  workload: WorkloadSettings,
  stage: Stage,
): Promise<Survey | undefined> {
  if (crashKindsOf(stage).length === 0 && !stage.faults.includes('idle')) return undefined;
  const running = await system.start('sim');
  try {
    return await surveyCluster(stage, (script) =>
      running
        .execute(completeScenario(workload, partsOfScript(workload, stage, script)))
        .catch((error: unknown) => {
          if (error instanceof HostError) return null;
          throw error;
        }),
    );
  } finally {
    await running.stop();
  }
}

/**
 * Returns the generator settings for a system on a host. `replicas` applies unless the system has a
 * fixed number of nodes. `faults` overrides the default fault kinds.
 */
export async function generatorSettingsFor(
  system: SystemUnderTest,
  host: HostName,
  replicas: number,
  faults: readonly FaultKind[] = faultsOn(system, host),
) {
  const { operations, noise = [], nodes = replicas, failoverMs = 0 } = system;
  const { triggers, progressWithinMs, roleNodes } = system;
  const {
    followsOrder,
    runsServers = false,
    hasServerFaults = false,
  } = capabilitiesOf(system, host);
  const workloadOptions = {
    noise: followsOrder ? [] : noise,
    failoverMs,
    triggers,
    progressWithinMs,
    roleNodes,
    isRealTime: runsServers,
    hasServerFaults,
  };
  const workload = operations && { operations, ...workloadOptions };
  const survey =
    workload && hasServerFaults && host === 'sim'
      ? await surveyOf(system, workload, stageOf(workload, nodes, faults))
      : undefined;
  return {
    replicas: nodes,
    faults,
    hasSockets: host === 'live',
    ...(workload && { asked: { ...workload, survey } }),
    ...(await system.cases?.()),
  };
}
