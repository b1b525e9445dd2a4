# Textbook mistakes in the `raft` template. Each change replaces the only occurrence of `find` in
# `file`, which is relative to examples/. These bugs are not blind: they were known during the
# development of linlab, and to the author of the template's invariants.

- name: raft-local-read
  bug: The leader answers reads without a majority
  file: raft-node.mjs
  find: this.requests.add(
  replace: |-
    if (command.kind === 'get' && this.storage.termAt(this.commitIndex) === this.storage.term)
          return respond('applied', this.store.apply(command));
        this.requests.add(
- name: raft-no-dedupe
  bug: A retried write is applied again
  file: raft-store.mjs
  find: 'if (this.#requestIds.has(requestId)) return null;'
  replace: ''
- name: raft-no-log-check
  bug: A voter ignores the candidate's log
  file: raft-node.mjs
  find: if (!isUpToDate) return;
  replace: ''
- name: raft-reply-by-index
  bug: A client gets the result of another leader's entry
  file: raft-node.mjs
  find: request.term === entry.term
  replace: request.index === this.commitIndex
- name: raft-log-not-saved
  bug: A follower acknowledges entries without saving them
  file: raft-node.mjs
  find: if (hasChanged) this.storage.save();
  replace: ''
- name: raft-no-prev-term
  bug: A follower ignores the term of the preceding entry
  file: raft-node.mjs
  find: this.storage.termAt(prevIndex) !== prevTerm
  replace: this.storage.termAt(prevIndex) === undefined
- name: raft-snapshot-without-ids
  bug: Snapshots omit the IDs of applied writes
  file: raft-store.mjs
  find: ', requestIds: [...this.#requestIds]'
  replace: ''
- name: raft-vote-by-length
  bug: A voter compares logs only by their length
  file: raft-node.mjs
  find: 'lastTerm === storage.lastTerm ? lastIndex >= storage.lastIndex : lastTerm > storage.lastTerm'
  replace: lastIndex >= storage.lastIndex
- name: raft-vote-not-saved
  bug: A node forgets its vote when it restarts
  file: raft-storage.mjs
  find: JSON.stringify({ term, votedFor, snapshot, entries })
  replace: JSON.stringify({ term, snapshot, entries })
- name: raft-old-votes
  bug: A candidate counts votes from earlier terms
  file: raft-node.mjs
  find: if (message.term < this.storage.term)
  replace: if (message.term < this.storage.term && message.type !== 'vote')

# The files of these changes are relative to blind/.
- name: miniraft-figure-8
  bug: A leader commits an entry of an earlier term by counting replicas
  file: miniraft/raft.mjs
  find: ' && at(index).term === s.term'
  replace: ''
- name: miniraft-vote-not-saved
  bug: A node forgets its vote when it restarts
  file: miniraft/raft.mjs
  find: 'saved ?? {'
  replace: '(saved && { ...saved, vote: null }) ?? {'
- name: miniraft-commit-past-match
  bug: A follower commits entries that the leader has not confirmed
  file: miniraft/raft.mjs
  find: 'Math.min(m.commit, index)'
  replace: 'Math.min(m.commit, last())'
- name: miniraft-old-votes
  bug: A candidate counts votes from earlier terms
  file: miniraft/raft.mjs
  find: '!m.ok || m.term !== s.term'
  replace: '!m.ok'
- name: miniraft-old-acks
  bug: A leader counts acknowledgments from earlier terms
  file: miniraft/raft.mjs
  find: "role !== 'leader' || m.term !== s.term"
  replace: "role !== 'leader'"
- name: miniraft-match-not-reset
  bug: A leader keeps the match indexes of its earlier term
  file: miniraft/raft.mjs
  find: 'match.fill(0);'
  replace: ''
- name: miniraft-local-read
  bug: The leader answers reads without a majority
  file: miniraft/raft.mjs
  find: 's.log.push('
  replace: "if (op.kind === 'get' && at(commit).term === s.term) return reply({ value: data[op.key] ?? null }); s.log.push("
- name: miniraft-no-dedupe
  bug: A retried write is applied again
  file: miniraft/raft.mjs
  find: ' && !done[op.value]'
  replace: ''
- name: miniraft-reply-by-index
  bug: A client gets the result of another leader's entry
  file: miniraft/raft.mjs
  find: ' && client.term === term'
  replace: ''
- name: miniraft-log-not-saved
  bug: A follower acknowledges entries without saving them
  file: miniraft/raft.mjs
  find: "slice(first));\n        save(s);"
  replace: 'slice(first));'
- name: miniraft-no-log-check
  bug: A voter ignores the candidate's log
  file: miniraft/raft.mjs
  find: ' && current;'
  replace: ';'
- name: miniraft-vote-by-length
  bug: A voter compares logs only by their length
  file: miniraft/raft.mjs
  find: 'm.lastTerm - at(last()).term || '
  replace: ''
- name: miniraft-no-prev-term
  bug: A follower ignores the term of the preceding entry
  file: miniraft/raft.mjs
  find: ' || at(m.prev).term !== m.prevTerm'
  replace: ''
- name: miniraft-snapshot-without-ids
  bug: Snapshots omit the IDs of applied writes
  file: miniraft/raft.mjs
  find: '.term, data, done }'
  replace: '.term, data, done: {} }'

# Each of these changes is modelled on a published bug, whose report is named above it.
# https://github.com/RedisLabs/redisraft/issues/17
- name: members-removals-overlap
  bug: A leader accepts a removal while another change is uncommitted
  file: members/leader.ts
  find: 'isChanging = !this.#log.isConfigCommitted'
  replace: "isChanging = !this.#log.isConfigCommitted && (kind === 'add' || !this.#node.isSettled)"
# https://github.com/tikv/raft-rs/issues/57
- name: members-learner-never-votes
  bug: A node that has not heard of its promotion refuses to vote
  file: members/raft.ts
  find: const own = this.log;
  replace: |-
    const own = this.log;
        if (own.config.learners.includes(this.id)) return false;
# https://github.com/etcd-io/etcd/issues/8243
- name: members-prevote-ignores-old-terms
  bug: A node drops pre-vote requests and grants from a lower term
  file: members/raft.ts
  find: 'receive(message: Message): void {'
  replace: |-
    receive(message: Message): void {
        if (message.type === 'prevote' && message.round < this.term) return;
        if (message.type === 'prevoted' && message.term < this.term) return;
# https://github.com/tikv/tikv/issues/1593
- name: members-transfer-keeps-lease
  bug: A leader serves lease reads after it has handed over
  file: members/leader.ts
  find: 'hasLease && this.#mayLease'
  replace: hasLease
# https://github.com/yugabyte/yugabyte-db/issues/32875
- name: members-heartbeat-acks-unsynced
  bug: The reply to a heartbeat covers entries that are not yet synced
  file: members/raft.ts
  find: 'const match = this.#durableMatch;'
  replace: 'const match = firstNew ? this.#durableMatch : this.#verified;'
# https://github.com/camunda/camunda/issues/57393
- name: members-truncation-keeps-config
  bug: A truncated configuration stays in effect
  file: members/log.ts
  find: this.config = latest;
  replace: if (latest.index >= this.config.index) this.config = latest;
# https://github.com/databendlabs/openraft/issues/1113
- name: members-chunk-offset-never-resets
  bug: A snapshot upload does not start again when the receiver has lost its chunks
  file: members/leader.ts
  find: upload.offset = have;
  replace: |-
    if (have < offset) return;
        upload.offset = have;
