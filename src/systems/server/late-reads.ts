// Tells a lost write from a late one. The final reads follow the faults at once, so a write that every node
// misses may still be on its way. Only reads after a wait justify the name `lost-write`.

import { checkVerdict } from '../../lab/run/check-run.ts';
import type { CheckableOutcome } from '../../lab/run/check-run.ts';
import { attentionOf } from '../../lab/run/watch.ts';
import { isLinearizabilityOnly, LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import type { Probe } from '../shared/probes.ts';
import { runProbes } from '../shared/probes.ts';
import type { RunningServers, ServerOptions } from './purpose.ts';
import { behaviorOf, isGuess, purposeOf } from './purpose.ts';
import type { Run } from './run-state.ts';

/** The name of an anomaly is not worth a long search. */
const STATES_MAX = 100_000;

/** Returns whether the final reads of a run show a lost write, provided that they were late enough. */
function missesWrite({ history, model }: Pick<CheckableOutcome, 'history' | 'model'>): boolean {
  const outcome = { history, ...(model && { model }), failures: [], traceHash: null };
  try {
    const { anomaly } = checkVerdict(
      { ...outcome, hasLateReads: true },
      LINEARIZABLE,
      undefined,
      STATES_MAX,
    );
    return anomaly === 'lost-write';
  } catch {
    // The verdict of the run reports the model's error.
    return false;
  }
}

export const hasReadLate = ({ scenario, waits, lateReads }: Run): boolean =>
  lateReads === 'done' || (scenario.quietMs ?? 0) >= waits.lateWrite;

export function needsLateReads(run: Run): boolean {
  const { behavior, cluster, driver, definition } = run;
  if (!behavior.confirmsLoss || hasReadLate(run)) return false;
  const history = driver.history as unknown as CheckableOutcome['history'];
  return cluster.isSimulated || missesWrite({ history, model: definition.model });
}

export async function readLate(run: Run, reads: readonly Probe[]): Promise<void> {
  const { cluster, driver, waits } = run;
  run.lateReads = 'pending';
  const reading = runProbes(driver, reads, {
    nodes: cluster.mainCount,
    afterMs: waits.lateWrite,
    shouldRetry: () => false,
  });
  await cluster.waiter.during('lateWrite', waits.lateWrite, reading);
  run.lateReads = 'done';
}

/** A search, a shrinker or a guess needs only the signature, which is that of a stale read. */
function isShown(options: ServerOptions): boolean {
  if (isGuess(options) || options.hash === false) return false;
  return options.trace === true || behaviorOf(options).endsAtViolationOf === null;
}

/** Real processes wait within the run. That would change a simulated trace, so it takes a second run there. */
export function withLateReads(running: RunningServers, isSimulated: boolean): RunningServers {
  /** The result of the latest second run. The repetitions of a finding need no other. */
  let known: { readonly traceHash: string | null; readonly isLost: boolean } | undefined;
  return {
    stop: () => running.stop(),
    async execute(scenario, options = {}) {
      if (!isShown(options) || !isLinearizabilityOnly(scenario.guarantees ?? LINEARIZABLE))
        return running.execute(scenario, options);
      if (!isSimulated)
        return running.execute(scenario, {
          ...options,
          purpose: { kind: 'loss-check', of: purposeOf(options) },
        });
      const outcome = await running.execute(scenario, options);
      const { traceHash } = outcome;
      if (known?.traceHash !== traceHash) {
        const isOpen = traceHash !== null && !outcome.hasLateReads && !outcome.eventual;
        if (!isOpen || !missesWrite(outcome)) return outcome;
        const { expected: _, ...rest } = scenario;
        const second: ServerOptions = {
          ...attentionOf(options),
          purpose: { kind: 'loss-check', of: { kind: 'guess' } },
          callSites: false,
        };
        const later = await running.execute(rest, second);
        known = { traceHash, isLost: later.hasLateReads === true && missesWrite(later) };
      }
      return known.isLost ? { ...outcome, hasLateReads: true } : outcome;
    },
  };
}
