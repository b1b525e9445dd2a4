// Defines which code each built-in form of kvpaxos runs, and how the default campaign covers all of it.

import type { HostName } from '../lab/run/system.ts';
import { DEPLOYED } from './deployed/summary.ts';
import { DEFAULT_SYSTEM } from './systems.ts';

/** A campaign that the default campaign runs after its cases on `DEFAULT_SYSTEM`. */
export interface Stage {
  readonly system: string;
  readonly host: HostName;
  /** The stage's share of the time limit. */
  readonly share: number;
  /** Without a time limit, the stage runs one case for this many cases of `DEFAULT_SYSTEM`. */
  readonly oneCasePer: number;
}

/** The simulator comes first, because its findings shrink faster and replay exactly. */
export const DEFAULT_STAGES: readonly Stage[] = [
  { system: DEPLOYED.name, host: 'sim', share: 1 / 3, oneCasePer: 20 },
  { system: DEPLOYED.name, host: 'live', share: 1 / 6, oneCasePer: 200 },
];

interface Tested {
  readonly system: string;
  readonly host: string;
  readonly cases: number;
  readonly verdicts: { readonly unknown: number };
}

/**
 * Names the code of the store that none of these campaigns ran, each with the flags that run it.
 * Returns nothing for other systems.
 */
export function listUntested(campaigns: readonly Tested[]): string[] {
  const ran = (name: string, ...hosts: HostName[]): boolean =>
    campaigns.some(
      ({ system, host, cases, verdicts }) =>
        system === name &&
        cases > verdicts.unknown &&
        (hosts.length === 0 || hosts.some((each) => each === host)),
    );
  if (!ran(DEFAULT_SYSTEM) && !ran(DEPLOYED.name)) return [];
  const deployed = `--system ${DEPLOYED.name}`;
  if (ran(DEPLOYED.name)) {
    return [
      ...(ran(DEFAULT_SYSTEM)
        ? []
        : [`commits, listings, watches and quorum changes (--system ${DEFAULT_SYSTEM})`]),
      ...(ran(DEPLOYED.name, 'live')
        ? []
        : [`the real zeromq addon and file system (${deployed} --host live)`]),
    ];
  }
  return ran(DEFAULT_SYSTEM, 'live')
    ? [`the recovery of the store's files after a power loss (${deployed})`]
    : [`the socket, timer and file code of the deployed store (${deployed})`];
}
