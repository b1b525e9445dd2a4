// Keeps an automatic confirmation from running a program that contacts a server outside its cluster.

import type { RunningSystem } from '../../run/system.ts';
import { HostError } from '../../run/system.ts';
import type { Finding } from './finding-types.ts';

/** Real processes live longer than simulated ones, because they take time to start and stop. */
const EXTRA_MS = 10_000;

/**
 * Returns the error that names such a server, if there is one. `earlier` has the errors of the
 * campaign's cases. One longer run also gives the program's background work time to connect.
 */
export async function findOutsideServer(
  sim: RunningSystem,
  { scenario: { expected: _, ...scenario }, record }: Finding,
  earlier: readonly { readonly message: string; readonly isOutside?: boolean }[] = [],
): Promise<string | undefined> {
  const idle = { kind: 'idle', atMs: Math.ceil(record.virtualMs), forMs: EXTRA_MS } as const;
  const errors = [...earlier];
  try {
    await sim.execute(
      { ...scenario, faults: [...scenario.faults, idle] },
      {
        callSites: false,
        ...(record.judgement.anomaly === 'liveness' && { purpose: { kind: 'guess' } }),
      },
    );
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    errors.push(error);
  }
  return errors.find(({ isOutside }) => isOutside)?.message;
}
