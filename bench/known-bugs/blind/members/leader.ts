// The work of a leader: pipelined replication, snapshot uploads, read indexes, changes of one member at a
// time, and the transfer of leadership.

import type { Log } from './log.ts';
import type { Result } from './machine.ts';
import type { Body, Command, Entry, Reply, Respond, Stored } from './messages.ts';
import { STATUS } from './messages.ts';
import { ELECTION_MS, LEASE_MS, now } from './timing.ts';

const CHUNK_BYTES = 64;
const ENTRIES_PER_APPEND = 8;

interface LocalNode {
  readonly id: number;
  readonly term: number;
  readonly log: Log;
  /** Whether the node has committed an entry of the current term. */
  readonly isSettled: boolean;
  send(to: number, body: Body): void;
  commitTo(index: number): void;
  stepDown(): void;
}

interface Peer {
  readonly id: number;
  next: number;
  match: number;
  /** The latest round of reads that the peer has confirmed. */
  round: number;
  /** When the leader sent the latest message that the peer has answered. */
  leaseAt: number;
  activeAt: number;
  upload: { readonly index: number; readonly text: string; offset: number } | null;
}

/** Receives the index that a read must wait for, or null if the node no longer leads. */
type OnIndex = (index: number | null) => void;

const without = (ids: readonly number[], id: number): number[] =>
  ids.filter((other) => other !== id);

export class Leader {
  readonly #node: LocalNode;
  readonly #log: Log;
  readonly #peers = new Map<number, Peer>();
  /** The clients that wait for an entry, by its index. */
  readonly #writes = new Map<number, Respond>();
  /** The reads that wait for a majority to confirm their round. */
  readonly #confirming: { round: number; index: number; onIndex: OnIndex }[] = [];
  #round = 0;
  #mayLease = true;
  #transfer: { readonly to: number; readonly until: number; isSent: boolean } | null = null;

  constructor(node: LocalNode) {
    this.#node = node;
    this.#log = node.log;
  }

  beginTerm(): void {
    this.#peers.clear();
    this.#round = 0;
    this.#mayLease = true;
    this.#propose({});
    this.#broadcast();
  }

  endTerm(): void {
    for (const respond of this.#writes.values()) respond(STATUS.unknownOutcome);
    this.#writes.clear();
    for (const { onIndex } of this.#confirming.splice(0)) onIndex(null);
    this.#transfer = null;
  }

  hasPeer(id: number): boolean {
    return this.#peers.has(id);
  }

  /** Returns the highest value that a majority of the voters has reached. */
  #quorum(own: number, field: 'match' | 'round' | 'leaseAt' | 'activeAt'): number {
    const values = this.#log.config.voters.map((id) =>
      id === this.#node.id ? own : this.#peerOf(id)[field],
    );
    values.sort((left, right) => right - left);
    return values[values.length >> 1] as number;
  }

  #peerOf(member: number): Peer {
    return this.#peers.get(member) as Peer;
  }

  // Replication

  write(command: Command, respond: Respond): void {
    if (this.#transfer) return respond(STATUS.notLeader);
    this.#writes.set(this.#log.last + 1, respond);
    this.#propose({ command });
  }

  onApplied(index: number, result: Result): void {
    this.#writes.get(index)?.(STATUS.ok, result);
    this.#writes.delete(index);
  }

  #propose(content: Pick<Entry, 'command' | 'config'>): void {
    const index = this.#log.last + 1;
    this.#log.appendOwn({ index, term: this.#node.term, at: Date.now(), ...content });
    this.#trackMembers(index);
    for (const peer of this.#peers.values()) this.#replicate(peer);
  }

  #trackMembers(next: number): void {
    const { voters, learners } = this.#log.config;
    const members = without([...voters, ...learners], this.#node.id);
    for (const id of this.#peers.keys()) if (!members.includes(id)) this.#peers.delete(id);
    for (const id of members) {
      if (this.#peers.has(id)) continue;
      const unheard = { match: 0, round: 0, leaseAt: -Infinity, upload: null };
      this.#peers.set(id, { id, next, activeAt: now(), ...unheard });
    }
  }

  /** Sends the missing entries. A heartbeat sends at least one message, and repeats the current chunk. */
  #replicate(peer: Peer, isHeartbeat = false): void {
    const log = this.#log;
    const stamp = { round: this.#round, sentAt: now() };
    if (peer.next <= log.snapshot.index || peer.upload) {
      if (peer.upload && !isHeartbeat) return;
      peer.upload ??= { index: log.snapshot.index, text: JSON.stringify(log.snapshot), offset: 0 };
      const { index, text, offset } = peer.upload;
      const data = text.slice(offset, offset + CHUNK_BYTES);
      const chunk = { index, offset, size: text.length, data, ...stamp };
      return this.#node.send(peer.id, { type: 'chunk', ...chunk });
    }
    for (let isDue = isHeartbeat; isDue || peer.next <= log.last; isDue = false) {
      const prev = peer.next - 1;
      const entries = log.entriesAfter(prev, ENTRIES_PER_APPEND);
      peer.next += entries.length;
      const append = { prev, prevTerm: log.termAt(prev), entries, commit: log.commit, ...stamp };
      this.#node.send(peer.id, { type: 'append', ...append });
    }
  }

  #broadcast(): void {
    for (const peer of this.#peers.values()) this.#replicate(peer, true);
  }

  onHeartbeat(): void {
    const silenceMs = now() - this.#quorum(now(), 'activeAt');
    if (silenceMs > ELECTION_MS * 1.5) return this.#node.stepDown();
    if (this.#transfer && now() > this.#transfer.until) this.#transfer = null;
    this.#broadcast();
  }

  onReply(from: number, reply: Reply): void {
    const peer = this.#peers.get(from);
    if (!peer) return;
    peer.activeAt = now();
    peer.round = Math.max(peer.round, reply.round ?? 0);
    peer.leaseAt = Math.max(peer.leaseAt, reply.sentAt ?? -Infinity);
    if (reply.type === 'appended') peer.match = Math.max(peer.match, reply.match);
    else if (reply.type === 'stored') this.#onStored(peer, reply);
    else if (reply.prev > peer.match && reply.prev < peer.next)
      peer.next = Math.max(peer.match, reply.hint) + 1;
    peer.next = Math.max(peer.next, peer.match + 1);
    this.#replicate(peer);
    this.advance();
  }

  #onStored(peer: Peer, { index, offset, have }: Stored): void {
    const { upload } = peer;
    if (upload?.index !== index || upload.offset !== offset) return;
    upload.offset = have;
    if (have === upload.text.length) {
      peer.upload = null;
      peer.next = index + 1;
    }
    this.#replicate(peer, true);
  }

  /** Commits the entries that a majority has stored, and continues reads, changes and transfers. */
  advance(): void {
    const node = this.#node;
    const log = this.#log;
    const index = this.#quorum(log.durable, 'match');
    if (index > log.commit && log.termAt(index) === node.term) {
      node.commitTo(index);
      this.#broadcast();
    }
    this.#confirmReads();
    if (!log.isConfigCommitted || !node.isSettled) return;
    if (!log.config.voters.includes(node.id)) node.stepDown();
    else if (this.#transfer) this.#handOver();
    else this.#promoteLearner();
  }

  // Reads

  readIndex(onIndex: OnIndex): void {
    const { isSettled } = this.#node;
    const hasLease = isSettled && now() < this.#quorum(now(), 'leaseAt') + LEASE_MS;
    if (hasLease && this.#mayLease) return onIndex(this.#log.commit);
    // Until a new leader has committed an entry, any entry in its log may be committed.
    const index = isSettled ? this.#log.commit : this.#log.last;
    this.#round++;
    this.#confirming.push({ round: this.#round, index, onIndex });
    this.#broadcast();
    this.#confirmReads();
  }

  #confirmReads(): void {
    const confirmed = this.#quorum(this.#round, 'round');
    const count = this.#confirming.filter(({ round }) => round <= confirmed).length;
    for (const { index, onIndex } of this.#confirming.splice(0, count)) onIndex(index);
  }

  // The requests of operators return an HTTP status, and do not wait for a commit.

  /** A new member starts as a learner, and becomes a voter when it has caught up. */
  change(kind: 'add' | 'remove', id: number): number {
    const isChanging = !this.#log.isConfigCommitted;
    if (isChanging || this.#transfer) return STATUS.busy;
    const { config } = this.#log;
    const voters = without(config.voters, id);
    const learners = without(config.learners, id);
    const isMember = config.voters.includes(id) || config.learners.includes(id);
    if (isMember !== (kind === 'remove') || voters.length === 0) return STATUS.needless;
    if (!this.#node.isSettled) return STATUS.busy;
    this.#reconfigure(voters, kind === 'add' ? [...learners, id] : learners);
    return STATUS.accepted;
  }

  #promoteLearner(): void {
    const { voters, learners } = this.#log.config;
    const ready = learners.find((id) => this.#peerOf(id).match >= this.#log.commit);
    if (ready !== undefined) this.#reconfigure([...voters, ready], without(learners, ready));
  }

  #reconfigure(voters: readonly number[], learners: readonly number[]): void {
    const index = this.#log.last + 1;
    console.log(`proposes voters [${voters.join()}] and learners [${learners.join()}] at ${index}`);
    this.#propose({ config: { index, voters, learners } });
  }

  /** Another voter takes over if `id` is the leader itself or has no vote. */
  transferTo(id: number): number {
    const others = without(this.#log.config.voters, this.#node.id);
    const to = others.includes(id) ? id : others[0];
    if (this.#transfer || to === undefined) return STATUS.busy;
    this.#transfer = { to, until: now() + ELECTION_MS, isSent: false };
    this.advance();
    return STATUS.accepted;
  }

  #handOver(): void {
    const transfer = this.#transfer;
    if (!transfer || transfer.isSent || this.#peerOf(transfer.to).match < this.#log.last) return;
    transfer.isSent = true;
    // The message may arrive at any later time in this term.
    this.#mayLease = false;
    this.#node.send(transfer.to, { type: 'timeout-now' });
    console.log(`hands over to ${transfer.to}`);
  }
}
