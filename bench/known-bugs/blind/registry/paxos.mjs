import { Store } from './store.mjs';

const NODES = [0, 1, 2];
const MAJORITY = 2;
const LOG = 'acceptor.jsonl';
const SNAPSHOT = 'snapshot.json';
const NOT_LEADER = { error: 'not-leader' };
export const UNKNOWN = { error: 'unknown' };

/** A proposer, acceptor and learner. Node `b % 3` owns ballot `b`. A null command is a no-op. */
export class Replica {
  role = 'follower';
  promised = 0;
  accepted = new Map();
  proposals = new Map();
  reads = [];
  round = 0;

  constructor({ id, storage, transmit, resetElectionTimer, snapshotInterval = 8 }) {
    Object.assign(this, { id, storage, transmit, resetElectionTimer, snapshotInterval });
    for (const record of storage.read(LOG)) {
      if (record.slot) this.accepted.set(record.slot, record);
      this.promised = Math.max(this.promised, record.ballot);
    }
    this.restore(storage.read(SNAPSHOT)[0] ?? { slot: 0, state: {} });
  }

  send(to, type, fields) {
    const message = { type, from: this.id, ballot: this.promised, ...fields };
    if (to === this.id) this.receive(message);
    else this.transmit(to, message);
  }

  broadcast(type, fields) {
    for (const node of NODES) this.send(node, type, fields);
  }

  /** Calls the handler of a message. Handlers only see messages of the promised ballot. */
  receive(message) {
    if (message.ballot < this.promised) return this.send(message.from, 'Reject');
    if (message.ballot > this.promised) this.adopt(message.ballot);
    this[`on${message.type}`]?.(message);
  }

  adopt(ballot) {
    this.storage.append(LOG, { ballot });
    this.promised = ballot;
    this.role = 'follower';
    for (const { reply } of this.proposals.values()) reply?.(UNKNOWN);
    for (const { reply } of this.reads.splice(0)) reply(NOT_LEADER);
    this.proposals.clear();
    this.resetElectionTimer();
  }

  // Phase 1: election

  campaign() {
    this.adopt((Math.floor(this.promised / NODES.length) + 1) * NODES.length + this.id);
    this.role = 'candidate';
    this.promises = new Map();
    this.broadcast('Prepare', { applied: this.applied });
  }

  onPrepare({ from, applied }) {
    const entries = this.acceptedAfter(applied);
    this.send(from, 'Promise', { entries, snapshot: this.snapshotAfter(applied) });
  }

  onPromise({ from, entries, snapshot }) {
    if (this.role !== 'candidate') return;
    this.install(snapshot);
    this.promises.set(from, entries);
    if (this.promises.size >= MAJORITY) this.lead();
  }

  lead() {
    const recovered = new Map();
    for (const entry of [...this.promises.values()].flat()) {
      const other = recovered.get(entry.slot);
      if (!other || entry.ballot > other.ballot) recovered.set(entry.slot, entry);
    }
    this.role = 'leader';
    this.lastSlot = this.applied;
    const end = Math.max(...recovered.keys());
    while (this.lastSlot < end) this.propose(recovered.get(this.lastSlot + 1)?.command ?? null);
    this.heartbeat();
  }

  // Phase 2: replication

  propose(command, reply) {
    const slot = ++this.lastSlot;
    this.proposals.set(slot, { command, reply, votes: new Set() });
    this.broadcast('Accept', { slot, command });
  }

  onAccept({ from, ballot, slot, command }) {
    if (slot > this.snapshot.slot && this.accepted.get(slot)?.ballot !== ballot) {
      this.storage.append(LOG, { slot, ballot, command });
      this.accepted.set(slot, { slot, ballot, command });
    }
    this.send(from, 'Accepted', { slot });
  }

  onAccepted({ from, slot }) {
    this.proposals.get(slot)?.votes.add(from);
    while (this.proposals.get(this.applied + 1)?.votes.size >= MAJORITY) {
      const { command, reply } = this.proposals.get(this.applied + 1);
      const result = this.applyNext(command);
      this.proposals.delete(this.applied);
      reply?.(result);
    }
    this.answerReads();
  }

  tick() {
    if (this.role !== 'leader') return;
    for (const [slot, { command }] of this.proposals) this.broadcast('Accept', { slot, command });
    this.heartbeat();
  }

  // Heartbeats and catch-up

  heartbeat() {
    this.broadcast('Heartbeat', { round: ++this.round, committed: this.applied });
  }

  onHeartbeat({ from, ballot, round, committed }) {
    this.resetElectionTimer();
    while (this.applied < committed) {
      const entry = this.accepted.get(this.applied + 1);
      if (!entry || entry.ballot !== ballot) break;
      this.applyNext(entry.command);
    }
    this.send(from, 'Confirm', { round });
    if (this.applied < committed) this.send(from, 'Fetch', { applied: this.applied });
  }

  onFetch({ from, applied }) {
    if (this.role !== 'leader') return;
    const entries = this.chosen.filter(({ slot }) => slot > applied);
    this.send(from, 'Learn', { entries, snapshot: this.snapshotAfter(applied) });
  }

  onLearn({ entries, snapshot }) {
    this.install(snapshot);
    for (const { slot, command } of entries) if (slot === this.applied + 1) this.applyNext(command);
  }

  // Client requests

  request(command, reply) {
    if (this.role !== 'leader') return reply(NOT_LEADER);
    if (command.op !== 'get') return this.propose(command, reply);
    const { lastSlot: slot, round } = this;
    this.reads.push({ key: command.key, reply, slot, round, votes: new Set() });
    this.heartbeat();
  }

  onConfirm({ from, round }) {
    for (const read of this.reads) if (round > read.round) read.votes.add(from);
    this.answerReads();
  }

  answerReads() {
    while (this.reads[0]?.votes.size >= MAJORITY && this.reads[0].slot <= this.applied) {
      const { key, reply } = this.reads.shift();
      reply({ value: this.store.get(key) });
    }
  }

  // State and snapshots

  applyNext(command) {
    const result = command && this.store.apply(command);
    this.chosen.push({ slot: ++this.applied, command });
    if (this.chosen.length >= this.snapshotInterval)
      this.compact({ slot: this.applied, state: this.store.save() });
    return result;
  }

  acceptedAfter(slot) {
    return [...this.accepted.values()].filter((entry) => entry.slot > slot);
  }

  snapshotAfter(slot) {
    return this.snapshot.slot > slot ? this.snapshot : null;
  }

  install(snapshot) {
    if (snapshot && snapshot.slot > this.applied) this.restore(snapshot);
  }

  restore(snapshot) {
    this.store = new Store(snapshot.state);
    this.applied = snapshot.slot;
    this.compact(snapshot);
  }

  compact(snapshot) {
    const entries = this.acceptedAfter(snapshot.slot);
    this.storage.replace(SNAPSHOT, [snapshot]);
    this.storage.replace(LOG, [{ ballot: this.promised }, ...entries]);
    this.accepted = new Map(entries.map((entry) => [entry.slot, entry]));
    this.snapshot = snapshot;
    this.chosen = [];
  }
}
