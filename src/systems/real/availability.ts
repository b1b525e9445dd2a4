// Finds out which faults can be injected into a system's real processes on this machine.

import type { FaultKind } from '../../lab/faults/fault.ts';
import type { UnavailableFault } from '../../lab/run/system.ts';
import { HostError } from '../../lab/run/system.ts';
import { unavailableAmong } from '../../platform/host.ts';
import type { Cluster } from '../server/cluster.ts';
import type { PreparedFault, ProcessDefinition, ProcessFault } from '../server/definition.ts';
import { PREPARED_FAULTS, PROCESS_FAULTS } from '../server/definition.ts';
import { findHostLimit } from './host-limits.ts';
import { unsupportedFaultError } from './preparation.ts';
import { nodeRolesOf } from '../server/roles.ts';
import type { ClusterStarter } from './starter.ts';

export const faultsNeedingPreparation = (kinds: readonly FaultKind[]): readonly PreparedFault[] =>
  PREPARED_FAULTS.filter((kind) => kinds.includes(kind));

/** Returns the faults that apply to a system on any machine. Network faults need several nodes. */
export function supportedFaultsOf(definition: ProcessDefinition): readonly ProcessFault[] {
  if (nodeRolesOf(definition).length <= 1)
    return [
      'crash',
      'wipe',
      'pause',
      'client-link',
      'slow-reader',
      'idle',
      'restart',
      ...PREPARED_FAULTS,
    ];
  // Delaying packets between namespaces would require netem, which many kernels lack.
  return PROCESS_FAULTS.filter((kind) => kind !== 'delay' || definition.network !== 'namespaces');
}

export function isPreparedFor(cluster: Cluster | null, fault: PreparedFault): boolean {
  if (cluster === null) return false;
  if (fault === 'clock') return cluster.nodes.some(({ clock }) => clock !== null);
  return fault === 'disk-full' ? cluster.disks !== null : cluster.disks?.cutPower !== undefined;
}

interface Availability {
  readonly impossible: readonly UnavailableFault[];
  /** The available faults that need preparation. */
  readonly prepared: ReadonlySet<PreparedFault>;
  /** An unused cluster that supports those faults, if one is still running. The caller must stop it. */
  readonly cluster: Cluster | null;
}

/** Faults that need preparation are tested by starting the system. */
export async function probeFaults(
  starter: ClusterStarter,
  requested: readonly FaultKind[],
): Promise<Availability> {
  const { definition } = starter;
  const impossible: UnavailableFault[] = unavailableAmong(requested, (kind) =>
    findHostLimit(definition, kind),
  );
  const kinds = requested.filter((kind) => !impossible.some(({ fault }) => fault === kind));
  const possible = supportedFaultsOf(definition);
  for (const fault of PROCESS_FAULTS.filter(
    (kind) => kinds.includes(kind) && !possible.includes(kind),
  )) {
    const requirement = possible.includes('partition')
      ? "network: 'proxies'"
      : '`nodes` of 2 or more';
    impossible.push({
      fault,
      why: `the fault ${fault} needs ${requirement}`,
    });
  }
  const prepared = new Set<PreparedFault>();
  let cluster: Cluster | null = null;
  for (const fault of faultsNeedingPreparation(kinds)) {
    try {
      if (!isPreparedFor(cluster, fault)) {
        await cluster?.stop();
        cluster = await starter.start(new Set([...prepared, fault]));
      }
      prepared.add(fault);
    } catch (error) {
      cluster = null;
      if (!(error instanceof HostError)) throw error;
      if (error.code === 'unsupported') {
        impossible.push({ fault, why: error.message });
        continue;
      }
      // If the system also fails to start without this fault, throw that error instead.
      cluster = await starter.start(prepared);
      const cause = `startup failed with this fault enabled: ${error.message.split('\n')[0] ?? ''}`;
      impossible.push({
        fault,
        why: unsupportedFaultError(fault, cause, 'leave this fault out').message,
      });
    }
  }
  if (kinds.includes('delay') && starter.needsNamespaces === null)
    cluster ??= await starter.start(prepared);
  if (kinds.includes('delay') && starter.needsNamespaces === true)
    impossible.push({
      fault: 'delay',
      why: 'the nodes bypass the proxies or need their ports, so they run in network namespaces, which cannot delay packets',
    });
  const listed: readonly FaultKind[] = definition.faults ?? [];
  const markListed = (each: UnavailableFault): UnavailableFault =>
    listed.includes(each.fault) ? { ...each, isListed: true } : each;
  return { impossible: impossible.map(markListed), prepared, cluster };
}
