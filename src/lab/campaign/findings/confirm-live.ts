// Repeats a failure from the simulator on real processes.

import { checkVerdict, mayBeSameFailure } from '../../run/check-run.ts';
import { OUTSIDE_FILES } from '../../run/confinement.ts';
import { sessionMapping } from '../../run/guarantees.ts';
import type { RunningSystem } from '../../run/system.ts';
import { HostError } from '../../run/system.ts';
import { withRecordedOrder } from '../../shrink/order.ts';
import type { WatchOptions } from '../../run/watch.ts';
import { AT_DEADLINE, isUnfinished } from '../../run/watch.ts';
import type { Examination, Finding } from './finding-types.ts';
import { SETTLE_MS } from '../../scenario/guarantee.ts';
import { formatDuration } from '../../../base/numbers.ts';
import type { Fault } from '../../faults/fault.ts';
import type { FaultPeriod } from '../../run/outcome.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { withoutOrigin } from '../../run/signature.ts';

/** The runs alternate between the scenario's delays, longer outages and the simulator's order of events. */
const LIVE_RUNS = 4;

/** The limit on the planned duration of all runs together. */
const LIVE_MS_MAX = 60_000;

/** Real processes get this much more time than the simulated ones needed. */
const WAIT_MARGIN_MS = 2000;

/** Real processes may reach a step only after a short network fault has ended. Returns null without one. */
function withLongerOutages(scenario: Scenario, periods: readonly FaultPeriod[]): Scenario | null {
  const isOutage = ({ kind }: Fault): boolean => kind === 'partition' || kind === 'client-link';
  const faults = scenario.faults.map((fault, index) => {
    const { fromMs = 0 } = periods.find((period) => period.fault === index) ?? {};
    const delayMs = Math.max(0, Math.ceil(fromMs) - fault.atMs);
    return isOutage(fault) ? { ...fault, forMs: delayMs + fault.forMs + WAIT_MARGIN_MS } : fault;
  });
  return faults.some(isOutage) ? { ...scenario, faults } : null;
}

/** Returns whether only the duration kept a finding from being tried on real processes. */
export const isTooSlowToConfirm = ({ confirmed }: Pick<Finding, 'confirmed'>): boolean =>
  confirmed.liveSkipped === 'too-slow' || confirmed.liveSkipped === 'no-settle-time';

const stopped = ({ reason }: AbortSignal): Omit<Finding['confirmed'], 'zeromq'> => ({
  live: null,
  liveError: `the campaign ${reason === AT_DEADLINE ? 'reached its deadline' : 'was interrupted'}`,
});

function failedWith(error: HostError, signal: AbortSignal): Omit<Finding['confirmed'], 'zeromq'> {
  const untried = { live: null, liveError: error.message };
  if (error.code === OUTSIDE_FILES) return { ...untried, liveSkipped: 'outside-files' };
  return signal.aborted ? stopped(signal) : untried;
}

/** Finds out whether a run on the `live` host fails in the same way. */
export async function confirmLive(
  { scenario, record, signature }: Finding,
  {
    system,
    start,
    guarantees,
    statesMax,
    signal,
  }: Pick<Examination, 'system' | 'start' | 'guarantees' | 'statesMax' | 'signal'>,
): Promise<Omit<Finding['confirmed'], 'zeromq'>> {
  const { waitedMs = 0, faultPeriods = [] } = record;
  const settleMs = system.eventual?.settleMs;
  if (settleMs === undefined && waitedMs > SETTLE_MS.live)
    return {
      live: null,
      liveError: 'a run takes as long as `settleMs`, which is not set',
      liveSkipped: 'no-settle-time',
    };
  // Only an irreversible failure ends the wait early. Anything else must outlast the whole wait again.
  const options: WatchOptions = {
    purpose: { kind: 'search', guarantees },
    ...(waitedMs < (settleMs ?? Infinity) && { waitMsMax: waitedMs + WAIT_MARGIN_MS }),
  };
  const liveMs = Math.ceil(
    Math.max(record.virtualMs, ...faultPeriods.map(({ toMs }) => toMs ?? 0)) +
      (scenario.quietMs ?? 0) +
      waitedMs,
  );
  const ordered = withRecordedOrder(scenario, { ...record, faultPeriods });
  const variants = [scenario, withLongerOutages(scenario, faultPeriods), ordered].filter(
    (variant) => variant !== null,
  );
  const runs = Math.min(LIVE_RUNS, Math.floor(LIVE_MS_MAX / liveMs));
  if (runs === 0)
    return {
      live: null,
      liveError: `a run takes ${formatDuration(liveMs)}`,
      liveSkipped: 'too-slow',
    };
  const wanted = withoutOrigin(signature);
  let running: RunningSystem | null = null;
  try {
    for (let nth = 0; nth < runs; nth++) {
      if (signal.aborted) return stopped(signal);
      // As in the simulator, each run starts with empty disks.
      await running?.stop();
      running = await start('live');
      const outcome = await running.execute(variants[nth % variants.length] ?? scenario, options);
      const judgement = checkVerdict(outcome, guarantees, sessionMapping(scenario), statesMax);
      // Real processes may word an error differently.
      if (mayBeSameFailure(judgement.signature && withoutOrigin(judgement.signature), wanted))
        return { live: true };
      if (isUnfinished(outcome)) return stopped(signal);
      if (
        wanted === 'liveness' &&
        (outcome.mayBeDamaged || (outcome.hasExited && judgement.anomaly === 'crash'))
      )
        return { live: true };
      // A real process that throws in its first start may get no verdict.
      if (wanted === 'crash' && outcome.undecided !== undefined && outcome.hasExited)
        return { live: true };
    }
    return { live: false };
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    return failedWith(error, signal);
  } finally {
    await running?.stop();
  }
}
