// A follower has one session with its leader. If a message of the session is lost, the follower
// ends the session and synchronizes again.

import { randomUUID } from 'node:crypto';
import { Machine } from './machine.mjs';
import { TIMEOUT_MS } from './protocol.mjs';

export class Follower {
  #replica;
  #storage;
  #epoch;
  #leader;
  #session = randomUUID();
  #isSynchronized = false;
  #heardAt;
  /** The leader's clock in its latest message. The leader measures its lease from this time. */
  #sentAt;

  constructor(replica, epoch, leader) {
    this.#replica = replica;
    this.#storage = replica.storage;
    this.#epoch = epoch;
    this.#leader = leader;
    this.#heardAt = replica.now();
    this.#send({ type: 'ackEpoch', history: replica.history });
  }

  receive(message) {
    if (message.session !== this.#session) return;
    this.#heardAt = this.#replica.now();
    this.#sentAt = message.sentAt;
    this.#replica.promisedUntil = this.#heardAt + TIMEOUT_MS;
    if (message.type === 'newLeader') this.#onNewLeader(message);
    else if (message.type === 'propose') this.#onPropose(message);
  }

  tick() {
    if (this.#replica.now() - this.#heardAt >= TIMEOUT_MS)
      this.#replica.look('the leader is silent');
  }

  onDurable() {
    if (this.#isSynchronized) this.#acknowledge(this.#storage.durableIndex);
  }

  stop() {}

  #onNewLeader(message) {
    this.#storeHistory(message);
    this.#storage.saveEpochs({ currentEpoch: this.#epoch });
    this.#isSynchronized = true;
    console.log(`following node ${this.#leader} in epoch ${this.#epoch}`);
    this.#acknowledge(this.#storage.last.index);
  }

  #storeHistory({ snapshot, after, entries }) {
    if (snapshot) {
      this.#storage.rewrite(snapshot, entries);
      this.#replica.machine = new Machine(snapshot);
      console.log(`installed a snapshot at index ${snapshot.index}`);
    } else {
      this.#storage.truncate(after);
      this.#storage.append(entries);
      this.#storage.flush();
    }
  }

  #onPropose({ after, entries, commit }) {
    if (!this.#isSynchronized || after !== this.#storage.last.index)
      return this.#replica.look('a message was lost');
    this.#storage.append(entries);
    this.#replica.commit(commit);
    if (entries.length === 0) this.#acknowledge(this.#storage.durableIndex);
  }

  #acknowledge(index) {
    this.#send({ type: 'ack', index, sentAt: this.#sentAt });
  }

  #send(message) {
    this.#replica.send(this.#leader, { ...message, epoch: this.#epoch, session: this.#session });
  }
}
