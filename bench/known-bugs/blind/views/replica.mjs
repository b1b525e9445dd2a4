// Implements Viewstamped Replication (Liskov and Cowling, 2012) without I/O. A durable journal
// replaces the paper's diskless recovery, in which a replica can forget that it has left a view.

const TIMEOUT_TICKS = 6;

export class Replica {
  view = 0;
  /** The log is a prefix of the primary's log in this view, the last with normal status. */
  normalView = 0;
  log = [];
  /** Counts the executed entries. A restarted replica learns it again from its peers. */
  commit = 0;
  data = new Map();
  idleTicks = 0;
  supporters = new Set();
  votes = new Map();
  acknowledged = new Map();
  positions = new Map();
  waiters = [];

  /**
   * `persist` must store a record atomically and durably before it returns. `records` lists the
   * records stored so far. `transmit` may lose, delay, repeat or reorder messages.
   */
  constructor({ id, size = 3, records, persist, transmit }) {
    Object.assign(this, { id, size, persist, transmit });
    this.quorum = Math.floor(size / 2) + 1;
    for (const { view, normalView, start, entries } of records) {
      this.view = view;
      this.normalView = normalView;
      this.replaceSuffix(start, entries);
    }
    this.status = this.view === this.normalView ? 'normal' : 'view-change';
    if (this.isLeading) this.lead();
  }

  get primary() {
    return this.view % this.size;
  }

  get isLeading() {
    return this.status === 'normal' && this.primary === this.id;
  }

  /** Responds with `{ value }` or `{ error }`. Only 'not-primary' implies that nothing happened. */
  request({ kind, key, value, requestId }, respond) {
    if (!this.isLeading) return respond({ error: 'not-primary' });
    const entry = kind === 'get' ? { kind, key } : { kind, key, value, requestId };
    const position = this.positions.get(entry.requestId) ?? this.log.length;
    if (position < this.commit) return respond({ value: null });
    this.waiters.push({ position, respond });
    if (position < this.log.length) return;
    this.remember(entry, position);
    this.save(position, [entry]);
    this.broadcast('prepare', this.suffix(position));
    this.commitAcknowledged();
  }

  /** Sends heartbeats and detects failures. The host must call it at a regular interval. */
  tick() {
    if (this.isLeading) return this.broadcast('prepare', this.suffix(this.log.length));
    if (++this.idleTicks >= TIMEOUT_TICKS) this.enterView(this.view + 1);
    if (this.status === 'view-change') this.broadcast('startViewChange');
  }

  receive(message) {
    if (message.view < this.view) return;
    if (message.view > this.view) this.enterView(message.view);
    switch (message.type) {
      case 'prepare':
        return this.onPrepare(message);
      case 'prepareOk':
        return this.onPrepareOk(message);
      case 'startViewChange':
        return this.onStartViewChange(message);
      case 'doViewChange':
        return this.onDoViewChange(message);
      case 'getState':
        return this.onGetState(message);
      case 'startView':
      case 'newState':
        return this.onNewState(message);
    }
  }

  onPrepare({ start, entries, commit }) {
    this.idleTicks = 0;
    if (this.status !== 'normal' || start > this.log.length) return this.requestState();
    const missing = entries.slice(this.log.length - start);
    if (missing.length > 0) this.save(this.log.length, missing);
    this.send(this.primary, 'prepareOk', { length: this.log.length });
    this.executeUpTo(commit);
  }

  onPrepareOk({ from, length }) {
    if (!this.isLeading) return;
    this.acknowledged.set(from, Math.max(length, this.acknowledged.get(from) ?? 0));
    this.commitAcknowledged();
  }

  commitAcknowledged() {
    const lengths = [this.log.length, ...this.acknowledged.values()].sort((a, b) => b - a);
    this.executeUpTo(lengths[this.quorum - 1] ?? 0);
  }

  executeUpTo(commit) {
    while (this.commit < Math.min(commit, this.log.length)) {
      const position = this.commit++;
      const value = this.execute(this.log[position]);
      const ready = this.waiters.filter((waiter) => waiter.position === position);
      this.waiters = this.waiters.filter((waiter) => waiter.position !== position);
      for (const { respond } of ready) respond({ value });
    }
  }

  execute({ kind, key, value }) {
    if (kind === 'get') return this.data.get(key) ?? null;
    this.data.set(key, kind === 'put' ? value : (this.data.get(key) ?? '') + value);
    return null;
  }

  /** Promises to take no further part in earlier views. */
  enterView(view) {
    this.view = view;
    this.status = 'view-change';
    this.idleTicks = 0;
    this.supporters.clear();
    this.votes.clear();
    this.save(this.log.length, []);
    for (const { respond } of this.waiters.splice(0)) respond({ error: 'view-changed' });
  }

  onStartViewChange({ from }) {
    if (this.status === 'normal') return;
    if (!this.supporters.has(from)) this.send(from, 'startViewChange');
    this.supporters.add(this.id).add(from);
    if (this.supporters.size < this.quorum) return;
    const vote = { normalView: this.normalView, log: [...this.log], commit: this.commit };
    if (this.primary === this.id) this.onDoViewChange({ from: this.id, ...vote });
    else this.send(this.primary, 'doViewChange', vote);
  }

  onDoViewChange(vote) {
    if (this.status === 'normal') return;
    this.votes.set(vote.from, vote);
    if (this.votes.size < this.quorum) return;
    const votes = [...this.votes.values()];
    votes.sort((a, b) => b.normalView - a.normalView || b.log.length - a.log.length);
    this.install(this.commit, votes[0].log.slice(this.commit));
    this.executeUpTo(Math.max(...votes.map(({ commit }) => commit)));
    this.lead();
    this.broadcast('startView', this.suffix(0));
  }

  lead() {
    this.acknowledged.clear();
    this.positions.clear();
    this.log.forEach((entry, position) => this.remember(entry, position));
  }

  remember({ requestId }, position) {
    if (requestId !== undefined) this.positions.set(requestId, position);
  }

  /** Counts the entries that are known to match the log of the current primary. */
  get matchLength() {
    return this.status === 'normal' ? this.log.length : this.commit;
  }

  /** The paper truncates the log at this point, which can lose committed entries. */
  requestState() {
    this.send(this.primary, 'getState', { start: this.matchLength });
  }

  onGetState({ from, start }) {
    if (this.isLeading) this.send(from, 'newState', this.suffix(start));
  }

  onNewState(message) {
    const { start, entries } = message;
    const keep = this.matchLength;
    if (this.status !== 'normal' && start <= keep) this.install(keep, entries.slice(keep - start));
    this.onPrepare(message);
  }

  /** Adopts the log of the current view. One record changes both the log and `normalView`. */
  install(start, entries) {
    this.status = 'normal';
    this.normalView = this.view;
    this.save(start, entries);
  }

  save(start, entries) {
    this.persist({ view: this.view, normalView: this.normalView, start, entries });
    this.replaceSuffix(start, entries);
  }

  replaceSuffix(start, entries) {
    this.log.splice(start);
    for (const entry of entries) this.log.push(entry);
  }

  suffix(start) {
    return { start, entries: this.log.slice(start), commit: this.commit };
  }

  send(to, type, fields) {
    this.transmit(to, { type, from: this.id, view: this.view, ...fields });
  }

  broadcast(type, fields) {
    for (let to = 0; to < this.size; to++) if (to !== this.id) this.send(to, type, fields);
  }
}
