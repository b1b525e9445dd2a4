// Logs what a replica observes about its cluster: the leader, the voters, the settings and divergence.

import { formatBallot } from '../protocol/ballot.ts';
import type { Configuration } from '../protocol/configuration.ts';
import type { Replica } from '../replica/replica.ts';
import type { Logger } from './logger.ts';
import type { ClusterSettings } from '../protocol/cluster-settings.ts';
import { differingSettings } from '../protocol/cluster-settings.ts';
import type { ReplayGuard } from '../replica/replay-guard.ts';
import { isContested, isUnused } from '../replica/replica.ts';

export class ClusterLogger {
  readonly #log: Logger;
  readonly #suspects: ReplayGuard['suspects'];
  readonly #loggedSuspects = new Set<string>();
  #leader: number | null = null;
  #settings: ClusterSettings | null = null;
  #hasDiverged = false;
  #isOutOfService = false;
  #isDisputed = false;
  #repairedSlot: number | null = null;

  constructor(log: Logger, { replayGuard }: Replica) {
    this.#suspects = replayGuard?.suspects ?? new Set();
    this.#log = log;
  }

  /** Logs what has changed since the last call. */
  logChanges(replica: Replica): void {
    this.#logLeader(replica);
    this.#logSettings(replica);
    this.#logComparison(replica);
    this.#logDispute(replica);
    if (this.#suspects.size > this.#loggedSuspects.size) this.#logSuspects(replica);
  }

  #logSettings(replica: Replica): void {
    const { clusterSettings: current, requestedSettings: requested, configuration } = replica;
    if (current === this.#settings || configuration === null || isUnused(replica)) return;
    for (const name of differingSettings(this.#settings ?? current, current))
      this.#log(`settings.${name} is now ${String(current[name])}`, 'info');
    this.#settings = current;
    for (const name of differingSettings(current, requested)) {
      this.#log(
        `settings.${name} is ${String(requested[name])} in this replica's configuration, but ${String(current[name])} is in effect; it changes when every voter runs with the same value`,
        'warn',
      );
    }
  }

  #logComparison({ comparison, isDiverged, recomputation }: Replica): void {
    const { repairedSlot } = recomputation;
    if (repairedSlot !== this.#repairedSlot)
      this.#log(
        `this replica's data was wrong at log position ${String(repairedSlot)}, and it has recomputed the data from its log; check the machine's memory`,
        'error',
      );
    this.#repairedSlot = repairedSlot;
    if (isDiverged && !this.#isOutOfService)
      this.#log(
        'a majority contradicts this replica\'s data, so it is out of service; see "Repair a diverged replica" in the runbook',
        'error',
      );
    this.#isOutOfService = isDiverged;
    if (comparison === null || comparison.matches !== this.#hasDiverged) return;
    this.#hasDiverged = !comparison.matches;
    const other = `that of the leader, replica ${String(comparison.leader)}, at log position ${String(comparison.slot)}`;
    if (comparison.matches) this.#log(`this replica's state matches ${other}`, 'info');
    else
      this.#log(
        `this replica's state differs from ${other}; see "Repair a diverged replica" in the runbook`,
        'error',
      );
  }

  #logDispute(replica: Replica): void {
    if (this.#isDisputed === isContested(replica)) return;
    this.#isDisputed = isContested(replica);
    if (!this.#isDisputed)
      this.#log("a majority of the voters has confirmed this replica's state", 'info');
    else
      this.#log(
        'this replica\'s state is disputed, so it serves no client until a majority of the voters confirms it; start any stopped voters, or see "Repair a diverged replica" in the runbook',
        'warn',
      );
  }

  #logSuspects({ requestedSettings }: Replica): void {
    for (const name of this.#suspects) {
      if (this.#loggedSuspects.has(name)) continue;
      this.#loggedSuspects.add(name);
      this.#log(
        `skipped a write because settings.${name} is ${String(requestedSettings[name])}; if the log was written with a higher value, that write is lost, so restore the backup from before the upgrade`,
        'warn',
      );
    }
  }

  #logLeader({ role, id, leader, acceptor }: Replica): void {
    const currentLeader = role.kind === 'leader' ? id : leader;
    if (currentLeader === this.#leader) return;
    this.#leader = currentLeader;
    if (currentLeader === null) this.#log('no leader is known', 'info');
    else {
      const ballot = formatBallot(acceptor.promised);
      this.#log(`replica ${String(currentLeader)} is the leader (ballot ${ballot})`, 'info');
    }
  }

  /** Warns if a new leader does not trust its clock. */
  logClockCorrection({ clockCorrectionMs }: Replica): void {
    if (clockCorrectionMs === 0) return;
    const seconds = String(Math.round(Math.abs(clockCorrectionMs) / 1000));
    const [relation, cause] =
      clockCorrectionMs < 0
        ? ['ahead of', 'the cluster was down or a clock']
        : ['behind', 'a clock'];
    this.#log(
      `this replica's clock is ${seconds} s ${relation} the time in the log, because ${cause} is or was wrong; keys expire by the time in the log`,
      'warn',
    );
  }

  logVoters({ number, voters }: Configuration): void {
    const names = voters.map(({ replica }) => String(replica)).join(', ');
    this.#log(`voters: ${names} (configuration ${String(number)})`, 'info');
  }
}
