// Derives the time that a cluster is allowed for recovery from its scenario's settings.

import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import { strictestSettings } from './strictest-settings.ts';
import { BASE_DELAY_MS } from './network.ts';

/** Number of consecutive elections, including failed elections, that recovery may take. */
const ELECTIONS = 10;

/**
 * Number of lease periods that may have to expire first: the old leader's lease and the grace
 * period of restarted replicas.
 */
const LEASES = 2;

/** Time allowed per scenario operation for an empty replica to catch up: four message delays. */
const CATCH_UP_MS = 4 * BASE_DELAY_MS;

/** About eleven days, which is longer than any run. */
const RECOVERY_MS_MAX = 1_000_000_000;

/** Returns the time allowed for recovery, which covers elections, lease expiry and catch-up. */
export function recoveryMs(
  scenario: Scenario,
  leaseMs = strictestSettings(scenario).leaseMs,
): number {
  const { cluster, clients } = scenario;
  const { electionMs, electionJitterMs } = strictestSettings(scenario);
  const slowestPerMille = Math.min(0, ...(cluster?.clocksPerMille ?? []));
  const localClockMs = ELECTIONS * (electionMs + electionJitterMs) + LEASES * leaseMs;
  const operations = clients.reduce((sum, client) => sum + client.operations.length, 0);
  const virtualMs = Math.ceil((localClockMs * 1000) / (1000 + slowestPerMille));
  // `| 0` makes V8 store the result as an integer. A floating-point value would slow down all time
  // arithmetic.
  return Math.min(virtualMs + operations * CATCH_UP_MS, RECOVERY_MS_MAX) | 0;
}

export const initialLeaseMs = ({ cluster }: Scenario): number =>
  cluster?.settings?.leaseMs ?? DEFAULT_SETTINGS.leaseMs;

/** Returns how much longer recovery may take because an operator has raised the lease to `leaseMs`. */
export const raisedLeaseMs = (scenario: Scenario, leaseMs: number): number =>
  LEASES * Math.max(0, leaseMs - initialLeaseMs(scenario));
