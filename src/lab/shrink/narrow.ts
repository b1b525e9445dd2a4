// Narrows the network faults of servers to one link or to one message.

import type { Fault } from '../faults/fault.ts';
import { turnOf } from '../faults/fault.ts';
import { isRunOfServers } from '../run/outcome.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
import type { ShrinkState } from './state.ts';
import { currentRun, tryCandidates } from './state.ts';

/** `node` is the node that the fault has struck, if that is known. */
function narrowerFaults(fault: Fault, nodes: number, node?: number | null): Fault[] {
  // A turn must keep its node out.
  if (turnOf(fault) !== undefined) return [];
  if (fault.kind === 'drop')
    return fault.most === 1 && fault.perMille === 1000
      ? []
      : [{ ...fault, most: 1, perMille: 1000 }];
  if (fault.kind === 'client-link')
    return fault.most === 1 || fault.connections === 'hold' ? [] : [{ ...fault, most: 1 }];
  if (fault.kind !== 'partition' || fault.shape.kind !== 'isolate' || nodes < 3) return [];
  const { target } = fault.shape;
  return [...Array(nodes).keys()]
    .filter((peer) => peer !== node)
    .map((peer) => ({ ...fault, shape: { kind: 'link', target, peer } }));
}

export async function narrowNetworkFaults(state: ShrinkState): Promise<void> {
  const { format, faults, replicas } = state.current;
  const isWide = (fault: Fault): boolean => narrowerFaults(fault, replicas).length > 0;
  if (format !== SYSTEM_SCENARIO_FORMAT || !faults.some(isWide)) return;
  const { outcome } = (await currentRun(state)) ?? {};
  if (outcome === undefined || !isRunOfServers(outcome)) return;
  for (const index of faults.keys()) {
    const { current } = state;
    const { replica } = outcome.faultPeriods.find(({ fault }) => fault === index) ?? {};
    await tryCandidates(
      state,
      narrowerFaults(current.faults[index] as Fault, replicas, replica).map((fault) => ({
        ...current,
        faults: current.faults.with(index, fault),
      })),
    );
  }
}
