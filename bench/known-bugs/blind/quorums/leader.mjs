// A leader passes through three phases. In `discovery`, a majority accepts its epoch. In
// `synchronization`, a majority stores its history. In `broadcast`, it serves clients.

import { compareHistories, LEASE_MS, mayAccept, TIMEOUT_MS } from './protocol.mjs';

export class Leader {
  phase = 'discovery';
  #replica;
  #storage;
  #epoch;
  #startedAt;
  #followers = new Map();
  /** The callbacks of uncommitted writes, by index. */
  #waiters = new Map();

  constructor(replica, epoch) {
    this.#replica = replica;
    this.#storage = replica.storage;
    this.#epoch = epoch;
    this.#startedAt = replica.now();
  }

  read(key, respond) {
    const now = this.#replica.now();
    const leaseStart = this.#quorumValue(now, ({ confirmedAt }) => confirmedAt);
    if (now >= leaseStart + LEASE_MS) return respond({ error: 'not-leader' });
    respond({ value: this.#replica.machine.read(key) });
  }

  write(command, respond) {
    const entry = { epoch: this.#epoch, index: this.#storage.last.index + 1, command };
    this.#waiters.set(entry.index, respond);
    this.#storage.append([entry]);
    this.#propose([entry]);
  }

  receive(message) {
    if (message.type === 'notice') this.#onNotice(message);
    else if (message.epoch !== this.#epoch) return;
    else if (message.type === 'ackEpoch') this.#onAckEpoch(message);
    else if (message.type === 'ack') this.#onAck(message);
  }

  tick() {
    const now = this.#replica.now();
    const contactAt = this.#quorumValue(now, ({ heardAt }) => heardAt);
    if (now - Math.max(contactAt, this.#startedAt) >= TIMEOUT_MS)
      this.#replica.look('no contact with a majority');
    else if (this.phase !== 'discovery') this.#propose([]);
  }

  onDurable() {
    this.#advanceCommit();
  }

  stop() {
    for (const respond of this.#waiters.values()) respond({ error: 'leadership-lost' });
  }

  #onNotice(notice) {
    // Only a later epoch can include a node that has accepted a rival.
    if (!mayAccept(notice, this.#epoch, this.#replica.id))
      return this.#replica.look(`node ${notice.from} has accepted another leader`);
    this.#replica.send(notice.from, { type: 'newEpoch', epoch: this.#epoch });
  }

  #onAckEpoch({ from, session, history }) {
    const follower = {
      id: from,
      session,
      last: history.last,
      heardAt: this.#replica.now(),
      confirmedAt: -Infinity,
      durableIndex: -Infinity,
    };
    this.#followers.set(from, follower);
    if (this.phase !== 'discovery') return this.#synchronize(follower);
    if (compareHistories(history, this.#replica.history) > 0)
      return this.#replica.look(`node ${from} has a more recent history`);
    if (this.#followers.size + 1 < this.#replica.quorum) return;
    this.#storage.saveEpochs({ currentEpoch: this.#epoch });
    this.phase = 'synchronization';
    for (const member of this.#followers.values()) this.#synchronize(member);
  }

  /** Sends the entries after the common prefix, or everything if that prefix is not known. */
  #synchronize(follower) {
    const { snapshot, entries } = this.#storage;
    const { last } = follower;
    const common = [snapshot, ...entries].findLast(
      ({ epoch, index }) => epoch === last.epoch && index <= last.index,
    );
    const difference = common
      ? { after: common.index, entries: entries.slice(common.index - snapshot.index) }
      : { snapshot, entries };
    this.#send(follower, { type: 'newLeader', ...difference });
  }

  /** A proposal without entries is a heartbeat. */
  #propose(entries) {
    const after = this.#storage.last.index - entries.length;
    const commit = this.#replica.machine.applied;
    for (const follower of this.#followers.values())
      this.#send(follower, { type: 'propose', after, entries, commit });
  }

  #send({ id, session }, message) {
    this.#replica.send(id, { ...message, session, sentAt: this.#replica.now() });
  }

  #onAck({ from, session, index, sentAt }) {
    const follower = this.#followers.get(from);
    if (follower?.session !== session) return;
    follower.heardAt = this.#replica.now();
    follower.confirmedAt = Math.max(follower.confirmedAt, sentAt);
    follower.durableIndex = Math.max(follower.durableIndex, index);
    this.#advanceCommit();
  }

  #advanceCommit() {
    const index = this.#quorumValue(this.#storage.durableIndex, (member) => member.durableIndex);
    if (index < 0) return;
    this.#replica.commit(index);
    if (this.phase !== 'broadcast') console.log(`leading epoch ${this.#epoch}`);
    this.phase = 'broadcast';
    for (const [position, respond] of this.#waiters) {
      if (position > index) break;
      this.#waiters.delete(position);
      respond({ value: null });
    }
  }

  /** Returns the highest value that a majority has reached. */
  #quorumValue(own, valueOf) {
    const values = [own, ...[...this.#followers.values()].map(valueOf)];
    return (
      values.filter(Number.isFinite).sort((a, b) => b - a)[this.#replica.quorum - 1] ?? -Infinity
    );
  }
}
