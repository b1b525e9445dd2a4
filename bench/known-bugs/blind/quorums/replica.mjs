// A replica leads, follows, or looks for a leader. While it looks, it broadcasts notices. An
// existing leader answers them. Otherwise, the most recent node of a majority starts an epoch.

import { Follower } from './follower.mjs';
import { Leader } from './leader.mjs';
import { Machine } from './machine.mjs';
import {
  compareHistories,
  ELECTION_MS,
  mayAccept,
  NOTICE_LIFETIME_MS,
  TIMEOUT_MS,
} from './protocol.mjs';

export class Replica {
  /** A `Leader`, a `Follower`, or null while the replica looks for a leader. */
  role = null;
  #notices = new Map();
  #lookingSince;

  /** `now` must be a monotonic clock. `transmit` may lose and reorder messages. */
  constructor({ id, size, storage, transmit, now, snapshotEvery }) {
    Object.assign(this, { id, size, storage, transmit, now, snapshotEvery });
    this.quorum = Math.floor(size / 2) + 1;
    this.machine = new Machine(storage.snapshot);
    this.#lookingSince = now();
    // The replica joins no new epoch before this time. It may have made a promise before a crash.
    this.promisedUntil = storage.epochs.acceptedEpoch === 0 ? 0 : now() + TIMEOUT_MS;
    storage.onDurable = () => this.role?.onDurable();
  }

  get history() {
    return { currentEpoch: this.storage.epochs.currentEpoch, last: this.storage.last };
  }

  get isLeading() {
    return this.role instanceof Leader && this.role.phase === 'broadcast';
  }

  send(to, message) {
    this.transmit(to, { ...message, from: this.id });
  }

  broadcast(message) {
    for (let to = 0; to < this.size; to++) if (to !== this.id) this.send(to, message);
  }

  request(command, respond) {
    if (!this.isLeading) respond({ error: 'not-leader' });
    else if (command.kind === 'get') this.role.read(command.key, respond);
    else this.role.write(command, respond);
  }

  receive(message) {
    if (this.role) this.role.receive(message);
    else if (message.type === 'newEpoch') this.#follow(message);
    else if (message.type === 'notice')
      this.#notices.set(message.from, { ...message, receivedAt: this.now() });
  }

  tick() {
    if (this.role) return this.role.tick();
    this.#announce();
    this.#tryToLead();
  }

  /** Gives up the current role. */
  look(reason) {
    console.log(`looking for a leader: ${reason}`);
    this.role.stop();
    this.role = null;
    this.storage.flush();
    this.#notices.clear();
    this.#lookingSince = this.now();
    this.#announce();
  }

  /** Applies the entries up to `index`, and compacts the log if it has grown enough. */
  commit(index) {
    const { storage, machine } = this;
    while (machine.applied < index) machine.apply(storage.entryAt(machine.applied + 1));
    const count = machine.applied - storage.snapshot.index;
    if (count < this.snapshotEvery) return;
    const { epoch } = storage.entryAt(machine.applied);
    const snapshot = { epoch, index: machine.applied, data: machine.serialize() };
    storage.rewrite(snapshot, storage.entries.slice(count));
  }

  #announce() {
    this.broadcast({ type: 'notice', ...this.storage.epochs, ...this.history });
  }

  #tryToLead() {
    const now = this.now();
    if (now < this.promisedUntil || now < this.#lookingSince + ELECTION_MS) return;
    const notices = [...this.#notices.values()].filter(
      ({ receivedAt }) => now - receivedAt < NOTICE_LIFETIME_MS,
    );
    if (notices.length + 1 < this.quorum) return;
    const isBetter = (other) => (compareHistories(other, this.history) || this.id - other.from) > 0;
    if (notices.some(isBetter)) return;
    const epochs = [this.storage.epochs, ...notices].map(({ acceptedEpoch }) => acceptedEpoch);
    const epoch = Math.max(...epochs) + 1;
    this.storage.saveEpochs({ acceptedEpoch: epoch, acceptedLeader: this.id });
    this.role = new Leader(this, epoch);
    this.broadcast({ type: 'newEpoch', epoch });
  }

  #follow({ from, epoch }) {
    if (!mayAccept(this.storage.epochs, epoch, from)) return;
    if (epoch > this.storage.epochs.acceptedEpoch) {
      if (this.now() < this.promisedUntil) return;
      this.storage.saveEpochs({ acceptedEpoch: epoch, acceptedLeader: from });
    }
    this.role = new Follower(this, epoch, from);
  }
}
