// A replay passes only if every saved fault has occurred. A generated case often plans more faults than its
// run starts, so its finding must leave those out.

import { isLateTurn } from '../../faults/fault.ts';
import { withFaults } from '../../run/recorded-events.ts';
import { capabilitiesOf } from '../../run/system.ts';
import type { Failure } from './repetition.ts';
import { runAgain } from './repetition.ts';

/** Returns the failure without the faults that its run has not started, or unchanged if it needs them. */
export async function withoutUnstartedFaults(failure: Failure): Promise<Failure> {
  const { system, host, judged, shrink, sim, signal } = failure;
  // Only on real processes does shrinking often end with the original scenario.
  if (judged === null || signal.aborted || (shrink && host !== 'live')) return failure;
  const { outcome } = judged;
  const started = new Set(outcome.faultPeriods.map(({ fault }) => fault));
  // A late turn starts once the failure is fixed. Other parts of the scenario wait for a fault with an ID.
  const kept = failure.scenario.faults.flatMap((fault, index) =>
    started.has(index) || isLateTurn(fault) || fault.id !== undefined ? index : [],
  );
  if (kept.length === failure.scenario.faults.length) return failure;
  const faults = failure.scenario.faults.filter((_, index) => kept.includes(index));
  const scenario = withFaults(failure.scenario, faults, outcome);
  if (host !== 'live') {
    const run = await runAgain({ ...failure, running: sim }, scenario);
    return run?.judgement.signature === failure.signature
      ? { ...failure, scenario, judged: run }
      : failure;
  }
  // The run may not recur, so it stands for the smaller scenario, as after `cutAtViolation`.
  if (!capabilitiesOf(system, host).followsOrder || outcome.trace !== null) return failure;
  const renumber = <T extends { readonly fault: number }>(list: readonly T[] = []): T[] =>
    list.flatMap((each) =>
      kept.includes(each.fault) ? { ...each, fault: kept.indexOf(each.fault) } : [],
    );
  const renumbered = {
    ...outcome,
    faultPeriods: renumber(outcome.faultPeriods),
    ineffectiveFaults: renumber(outcome.ineffectiveFaults),
  };
  return { ...failure, scenario, judged: { ...judged, outcome: renumbered } };
}
