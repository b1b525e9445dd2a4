// Selects the command that a new leader must propose for a slot, given the reports of a phase 1
// quorum. Follows Lamport, Paxos Made Simple (2001), 2.2 (P2c). Reports whose command was lost to
// disk corruption are handled as in Alagappan et al., Protocol-Aware Recovery (FAST 2018).

import { compareBallots } from '../protocol/ballot.ts';
import type { Command } from '../protocol/command.ts';
import type { Configuration } from '../protocol/configuration.ts';
import type { Accepted, AcceptanceReport } from '../protocol/message.ts';
import type { Rules } from './rules.ts';

export type Choice =
  /** A null `command` means that the proposer may propose any command. */
  | { readonly kind: 'command'; readonly command: Command | null; readonly overruled: boolean }
  | { readonly kind: 'undetermined' };

function isIntact(report: AcceptanceReport): report is Accepted {
  return report.command !== null;
}

/**
 * Returns whether an acceptance whose command was lost to disk corruption has a higher ballot than
 * every intact acceptance.
 */
function outranks(lost: AcceptanceReport, intact: readonly Accepted[]): boolean {
  return intact.every(({ ballot }) => compareBallots(lost.ballot, ballot) > 0);
}

/**
 * Selects the command for a slot, or returns `undetermined` if a lost command may have been chosen.
 *
 * A corrupted report matters only if its ballot is above all intact reports: an intact report of
 * the same ballot has the same command, and a higher ballot takes precedence. The lost command can
 * then have been chosen only by voters that have a corrupted report or have not responded, because
 * any other voter would have reported it.
 */
export function selectCommand(
  rules: Rules,
  configuration: Configuration,
  reports: readonly AcceptanceReport[],
  missingVoters: number,
): Choice {
  const intact = reports.filter(isIntact);
  const lost = reports.filter((report) => !isIntact(report));
  const isHighestLost = lost.some((report) => outranks(report, intact));
  if (isHighestLost && rules.mayHaveChosen(lost.length + missingVoters, configuration)) {
    return { kind: 'undetermined' };
  }
  return { kind: 'command', command: rules.chooseCommand(intact), overruled: isHighestLost };
}
