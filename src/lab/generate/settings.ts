// Derives the settings of a case generator from a system.

import type { FaultKind } from '../faults/fault.ts';
import type { SystemUnderTest, HostName } from '../run/system.ts';
import { faultsOn, capabilitiesOf } from '../run/system.ts';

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
  const { triggers, progressWithinMs, roleNodes, spares, nodeFaults, nodesDownMax } = system;
  const {
    followsOrder,
    runsServers = false,
    hasServerFaults = false,
    prefixesKeys,
    callsFailover,
  } = capabilitiesOf(system, host);
  const workloadOptions = {
    noise: followsOrder ? [] : noise,
    failoverMs,
    triggers,
    progressWithinMs,
    roleNodes,
    spares,
    nodeFaults,
    runsServers,
    hasServerFaults,
    nodesDownMax,
    isLive: host === 'live',
    prefixesKeys,
    callsFailover,
  };
  return {
    replicas: nodes,
    faults,
    hasSockets: host === 'live',
    ...(operations && { workload: { operations, ...workloadOptions } }),
    ...(await system.cases?.()),
  };
}
