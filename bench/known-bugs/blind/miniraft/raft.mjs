// A small Raft with snapshots and a table of executed writes. A new leader adds no entry of its own.

export function createNode({ id, n, saved, save, send, after, random }) {
  const s = saved ?? {
    term: 0,
    vote: null,
    log: [],
    snap: { index: 0, term: 0, data: {}, done: {} },
  };
  let { data, done } = structuredClone(s.snap),
    commit = s.snap.index,
    role = 'follower',
    votes,
    next = [],
    match = Array(n).fill(0),
    timer = 0;
  const peers = [...Array(n).keys()].filter((p) => p !== id),
    waiting = new Map();
  const last = () => s.snap.index + s.log.length,
    at = (i) => (i === s.snap.index ? s.snap : s.log[i - s.snap.index - 1]);
  const tell = (to, m) => send(to, { ...m, term: s.term, from: id });
  function resetTimer() {
    const mine = ++timer;
    after(150 + random() * 150, () => mine === timer && campaign());
  }
  function campaign() {
    resetTimer();
    if (role === 'leader') return;
    role = 'candidate';
    s.term++;
    s.vote = id;
    votes = new Set([id]);
    save(s);
    for (const p of peers) tell(p, { type: 'vote', lastIndex: last(), lastTerm: at(last()).term });
  }
  function replicate(p) {
    const prev = next[p] - 1,
      from = prev - s.snap.index;
    if (from < 0) tell(p, { type: 'snapshot', snap: s.snap });
    else
      tell(p, {
        type: 'append',
        prev,
        prevTerm: at(prev).term,
        entries: s.log.slice(from, from + 2),
        commit,
      });
  }
  function heartbeat(term) {
    if (role === 'leader' && s.term === term) {
      peers.forEach(replicate);
      after(50, () => heartbeat(term));
    }
  }
  function commitTo(index) {
    while (commit < index) {
      const { op, term } = at(++commit);
      if (op.kind !== 'get' && !done[op.value]) {
        data[op.key] = (op.kind === 'append' ? (data[op.key] ?? '') : '') + op.value;
        done[op.value] = true;
      }
      const client = waiting.get(commit);
      waiting.delete(commit);
      if (client && client.term === term)
        client.reply({ value: client.op.kind === 'get' ? (data[client.op.key] ?? null) : null });
    }
    if (commit - s.snap.index < 12) return;
    const snap = structuredClone({ index: commit, term: at(commit).term, data, done });
    s.log = s.log.slice(commit - s.snap.index);
    s.snap = snap;
    save(s);
  }
  const handlers = {
    vote(m) {
      const current = (m.lastTerm - at(last()).term || m.lastIndex - last()) >= 0;
      const ok = m.term === s.term && (s.vote ?? m.from) === m.from && current;
      if (ok) {
        s.vote = m.from;
        save(s);
        resetTimer();
      }
      tell(m.from, { type: 'voted', ok });
    },
    voted(m) {
      if (role !== 'candidate' || !m.ok || m.term !== s.term || votes.add(m.from).size <= n / 2)
        return;
      role = 'leader';
      next = Array(n).fill(last() + 1);
      match.fill(0);
      heartbeat(s.term);
    },
    append(m) {
      if (m.term < s.term) return tell(m.from, { type: 'newer-term' });
      role = 'follower';
      resetTimer();
      if (m.prev < s.snap.index)
        return tell(m.from, { type: 'appended', ok: true, index: s.snap.index });
      if (m.prev > last() || at(m.prev).term !== m.prevTerm)
        return tell(m.from, { type: 'appended', ok: false, index: commit });
      const first = m.entries.findIndex((entry, i) => at(m.prev + 1 + i)?.term !== entry.term),
        index = m.prev + m.entries.length;
      if (first >= 0) {
        s.log.splice(m.prev + first - s.snap.index, Infinity, ...m.entries.slice(first));
        save(s);
      }
      commitTo(Math.min(m.commit, index));
      tell(m.from, { type: 'appended', ok: true, index });
    },
    snapshot(m) {
      if (m.term < s.term) return tell(m.from, { type: 'newer-term' });
      role = 'follower';
      resetTimer();
      if (m.snap.index > commit) {
        s.log =
          at(m.snap.index)?.term === m.snap.term ? s.log.slice(m.snap.index - s.snap.index) : [];
        s.snap = m.snap;
        save(s);
        ({ data, done, index: commit } = structuredClone(m.snap));
      }
      tell(m.from, { type: 'appended', ok: true, index: m.snap.index });
    },
    appended(m) {
      if (role !== 'leader' || m.term !== s.term) return;
      const before = next[m.from];
      if (m.ok) match[m.from] = Math.max(match[m.from], m.index);
      next[m.from] = Math.min(last(), m.ok ? match[m.from] : m.index) + 1;
      match[id] = last();
      const index = Math.min(last(), [...match].sort((a, b) => b - a)[n >> 1]);
      if (index > commit && at(index).term === s.term) commitTo(index);
      if (next[m.from] !== before && next[m.from] <= last()) replicate(m.from);
    },
  };
  resetTimer();
  return {
    status: () => ({ leads: role === 'leader', term: s.term }),
    receive(m) {
      if (m.term > s.term) {
        s.term = m.term;
        s.vote = null;
        role = 'follower';
        save(s);
      }
      handlers[m.type]?.(m);
    },
    request(op, reply) {
      if (role !== 'leader') return reply({ refused: true });
      s.log.push({ term: s.term, op });
      save(s);
      waiting.set(last(), { term: s.term, op, reply });
      peers.forEach(replicate);
    },
  };
}
