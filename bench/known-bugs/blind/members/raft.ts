// A Raft node with pre-vote and check-quorum. This file has the elections and the work of a follower.

import { Leader } from './leader.ts';
import { Log } from './log.ts';
import type { Append, Body, Candidacy, Chunk, Message, Respond, Snapshot } from './messages.ts';
import { STATUS } from './messages.ts';
import { Reads } from './reads.ts';
import { ELECTION_MS, HEARTBEAT_MS, now } from './timing.ts';
import type { Wal } from './wal.ts';

export type Role = 'follower' | 'precandidate' | 'candidate' | 'leader';

type Transport = (to: number, message: object) => void;

export class Raft {
  readonly id: number;
  readonly log: Log;
  role: Role = 'follower';
  term: number;
  votedFor: number | null;
  readonly #wal: Wal;
  readonly #transport: Transport;
  readonly #reads: Reads;
  readonly #leader: Leader;
  #leaderId: number | null = null;
  /** A node may have granted a lease just before its restart, so the start counts as a heartbeat. */
  #heardAt = now();
  /** The log matches that of the current leader up to this index. */
  #verified = 0;
  #votes = new Set<number>();
  /** The heartbeat of a leader, or the election timeout of any other node. */
  #timer: NodeJS.Timeout | undefined;
  #download: { readonly name: string; text: string } | null = null;

  constructor(id: number, firstVoters: readonly number[], wal: Wal, transport: Transport) {
    this.id = id;
    this.term = wal.vote.term;
    this.votedFor = wal.vote.votedFor;
    this.#wal = wal;
    this.#transport = transport;
    this.log = new Log(wal, firstVoters, () => this.#onDurable());
    this.#reads = new Reads(this.log);
    this.#leader = new Leader(this);
    this.#resetTimer();
  }

  get isSettled(): boolean {
    return this.log.termAt(this.log.commit) === this.term;
  }

  /** Null unless this node leads. */
  get asLeader(): Leader | null {
    return this.role === 'leader' ? this.#leader : null;
  }

  send(to: number, { type, ...fields }: Body): void {
    this.#transport(to, { type, from: this.id, term: this.term, ...fields });
  }

  receive(message: Message): void {
    if (message.type === 'prevote') return this.#onPrevote(message.from, message);
    if (message.type === 'vote' && !message.isForced && this.#hasLeader) return;
    if (message.term > this.term) {
      this.stepDown();
      this.#setTerm(message.term, null);
    }
    const isFromLeader = message.type === 'append' || message.type === 'chunk';
    // A pre-vote is about the next term, so the voter's own term may be lower.
    if (message.term < this.term && message.type !== 'prevoted') {
      if (isFromLeader) this.send(message.from, { type: 'outdated' });
      return;
    }
    if (isFromLeader) this.#follow(message.from);
    this.#dispatch(message);
  }

  #dispatch(message: Exclude<Message, { type: 'prevote' }>): void {
    const { from } = message;
    switch (message.type) {
      case 'prevoted':
        if (message.isGranted && this.role === 'precandidate' && message.round === this.term + 1)
          this.#countVote(from);
        return;
      case 'vote':
        return this.#onVote(from, message);
      case 'voted':
        if (this.role === 'candidate') this.#countVote(from);
        return;
      case 'timeout-now':
        return this.#takeOver();
      case 'append':
        return this.#onAppend(from, message);
      case 'chunk':
        return this.#onChunk(from, message);
      case 'appended':
      case 'rejected':
      case 'stored':
        return this.asLeader?.onReply(from, message);
      case 'read-index':
        return this.#onReadIndex(from, message.read);
      case 'read-at':
        return this.#reads.setIndex(message.read, message.index);
      case 'outdated':
        return;
    }
  }

  // Elections

  get #hasLeader(): boolean {
    return this.role === 'leader' || now() - this.#heardAt < ELECTION_MS;
  }

  #resetTimer(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#onTimeout(), ELECTION_MS * (1 + Math.random() / 2));
  }

  #onTimeout(): void {
    const { log, id } = this;
    this.#resetTimer();
    this.#leaderId = null;
    // A removed node may still be needed until its removal has been committed.
    const isNeeded =
      !log.isConfigCommitted && log.configAt(log.config.index - 1).voters.includes(id);
    if (log.config.voters.includes(id) || isNeeded) this.#campaign('prevote');
    else this.role = 'follower';
  }

  #takeOver(): void {
    if (!this.log.config.voters.includes(this.id)) return;
    this.#resetTimer();
    this.#campaign('vote', true);
  }

  #campaign(type: 'prevote' | 'vote', isForced = false): void {
    const { last, lastTerm, config } = this.log;
    const round = this.term + 1;
    this.role = type === 'prevote' ? 'precandidate' : 'candidate';
    if (type === 'vote') this.#setTerm(round, this.id);
    this.#votes = new Set();
    for (const id of config.voters)
      if (id !== this.id) this.send(id, { type, round, last, lastTerm, isForced });
    this.#countVote(this.id);
  }

  #countVote(from: number): void {
    const { voters } = this.log.config;
    this.#votes.add(from);
    if (voters.filter((id) => this.#votes.has(id)).length <= voters.length / 2) return;
    if (this.role === 'precandidate') this.#campaign('vote');
    else this.#lead();
  }

  /** A learner votes too, because it may not have heard of its promotion. */
  #mayElect({ last, lastTerm }: Candidacy): boolean {
    const own = this.log;
    return lastTerm > own.lastTerm || (lastTerm === own.lastTerm && last >= own.last);
  }

  #onPrevote(from: number, candidacy: Candidacy): void {
    const { round } = candidacy;
    const isGranted = round > this.term && this.#mayElect(candidacy) && !this.#hasLeader;
    this.send(from, { type: 'prevoted', round, isGranted });
  }

  #onVote(from: number, candidacy: Candidacy): void {
    if ((this.votedFor ?? from) !== from || !this.#mayElect(candidacy)) return;
    this.#setTerm(this.term, from);
    this.stepDown();
    this.#resetTimer();
    this.send(from, { type: 'voted' });
  }

  #setTerm(term: number, votedFor: number | null): void {
    this.term = term;
    this.votedFor = votedFor;
    this.#leaderId = null;
    this.#verified = 0;
    this.#wal.saveVote({ term, votedFor });
  }

  #lead(): void {
    console.log(`leads term ${this.term}`);
    this.role = 'leader';
    this.#leaderId = this.id;
    clearTimeout(this.#timer);
    this.#timer = setInterval(() => this.#leader.onHeartbeat(), HEARTBEAT_MS);
    this.#leader.beginTerm();
  }

  #follow(leaderId: number): void {
    this.role = 'follower';
    this.#leaderId = leaderId;
    this.#heardAt = now();
    this.#resetTimer();
  }

  stepDown(): void {
    if (this.role === 'leader') {
      console.log(`stops leading term ${this.term}`);
      this.#resetTimer();
      this.#leader.endTerm();
      this.#leaderId = null;
    }
    this.role = 'follower';
  }

  // Replication

  commitTo(index: number): void {
    while (this.log.commit < index) {
      const result = this.log.applyNext();
      this.#leader.onApplied(this.log.commit, result);
    }
    this.#reads.answer();
    this.log.compactIfDue();
  }

  #onAppend(from: number, { prev, prevTerm, entries, commit, round, sentAt }: Append): void {
    const { log } = this;
    if (prev >= log.snapshot.index && log.termAt(prev) !== prevTerm) {
      const hint = prev > log.last ? log.last : log.commit;
      return this.send(from, { type: 'rejected', prev, hint, round, sentAt });
    }
    const firstNew = entries.find(
      ({ index, term }) => index > log.snapshot.index && log.termAt(index) !== term,
    );
    if (firstNew) log.replaceFrom(firstNew.index, entries.slice(entries.indexOf(firstNew)));
    this.#verified = Math.max(this.#verified, prev + entries.length);
    this.commitTo(Math.min(commit, this.#verified));
    const match = this.#durableMatch;
    // New entries are acknowledged after their sync.
    if (firstNew && match < this.#verified) return;
    this.send(from, { type: 'appended', match, round, sentAt });
  }

  get #durableMatch(): number {
    return Math.min(this.#verified, this.log.durable);
  }

  #onDurable(): void {
    if (this.role === 'leader') this.#leader.advance();
    else if (this.#leaderId !== null)
      this.send(this.#leaderId, { type: 'appended', match: this.#durableMatch });
  }

  /** The chunks stay in memory until the snapshot is complete, so a restart loses them. */
  #onChunk(from: number, { index, offset, size, data, round, sentAt }: Chunk): void {
    const name = `${this.term}/${index}`;
    const isNeeded = index > this.log.commit;
    if (isNeeded && offset === 0 && this.#download?.name !== name) {
      console.log(`receives snapshot ${index}`);
      this.#download = { name, text: '' };
    }
    const download = this.#download?.name === name ? this.#download : null;
    if (download?.text.length === offset) download.text += data;
    if (isNeeded && download?.text.length === size)
      this.#install(JSON.parse(download.text) as Snapshot);
    const have = isNeeded ? (download?.text.length ?? 0) : size;
    this.send(from, { type: 'stored', index, offset, have, round, sentAt });
  }

  #install(snapshot: Snapshot): void {
    this.#download = null;
    this.#verified = Math.max(this.#verified, snapshot.index);
    this.log.install(snapshot);
    this.#reads.answer();
    console.log(`installed snapshot ${snapshot.index}`);
  }

  // Reads

  /** Any node that knows the leader serves reads. */
  read(key: string, respond: Respond): void {
    if (this.#leaderId === null) return respond(STATUS.notLeader);
    const read = this.#reads.add(key, respond);
    if (this.asLeader) this.asLeader.readIndex((index) => this.#reads.setIndex(read, index));
    else this.send(this.#leaderId, { type: 'read-index', read });
  }

  #onReadIndex(from: number, read: number): void {
    const onIndex = (index: number | null): void =>
      this.send(from, { type: 'read-at', read, index });
    if (this.asLeader?.hasPeer(from)) this.asLeader.readIndex(onIndex);
    else onIndex(null);
  }
}
