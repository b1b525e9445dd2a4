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
