// Logs the leader and membership changes that a replica observes.

import { formatBallot } from '../protocol/ballot.ts';
import type { Configuration } from '../protocol/configuration.ts';
import type { Replica } from '../replica/replica.ts';
import type { Logger } from './logger.ts';

export class ClusterLogger {
  readonly #log: Logger;
  #leader: number | null = null;

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Logs the current leader if it has changed since the last call. */
  logLeader({ role, id, leader, acceptor }: Replica): void {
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
