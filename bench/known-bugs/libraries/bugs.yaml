# The first package is the library, and examples/found-bugs/stores/NAME.mjs defines its system. A
# failure counts as a find if its message matches `symptom`. The fixes only have to hide a bug from
# the other searches.

- name: gaggle
  packages: [gaggle@2.1.4]
  bugs:
    # Commits and elections need all three nodes.
    - name: gaggle-majority
      symptom: '`toleratedFailures`'
      fix:
        - file: lib/gaggle.js
          find: Math.ceil(self._clusterSize/2)
          replace: self._clusterSize / 2
        - file: lib/gaggle.js
          find: Math.ceil(this._clusterSize/2)
          replace: this._clusterSize / 2
    # A follower keeps a conflicting first entry.
    - name: gaggle-log
      symptom: get [xy] ->
      fix:
        - file: lib/gaggle.js
          find: conflictedAt > 0
          replace: conflictedAt >= 0
    # A follower truncates its log at the last conflict instead of the first.
    - name: gaggle-truncation
      symptom: get [xy] ->
      fix:
        - file: lib/gaggle.js
          find: conflictedAt = idx
          replace: if (conflictedAt < 0) conflictedAt = idx
    # A follower acknowledges and commits its whole log, beyond the part that matches the leader's.
    - name: gaggle-past-match
      symptom: get [xy] ->
      fix:
        - file: lib/gaggle.js
          find: Math.min(data.leaderCommit, self._log.length - 1)
          replace: Math.max(self._commitIndex, Math.min(data.leaderCommit, data.prevLogIndex + data.entries.length))
        - file: lib/gaggle.js
          find: 'lastLogIndex: self._log.length - 1'
          replace: 'lastLogIndex: data.prevLogIndex + data.entries.length'
        # Heartbeats must check the match too.
        - file: lib/gaggle.js
          find: entriesToSend.length > 0
          replace: 'true'
        - file: lib/gaggle.js
          find: entriesToSend[0].index - 1
          replace: self._nextIndex[nodeId] - 1
    # With all fixes above, a node can stop answering after a storm of partitions. The cause is unknown.
    - name: gaggle-stall
      symptom: had not recovered
      fix: []

- name: antietcd
  packages: [antietcd@1.3.1, tinyraft@1.0.1]
  bugs:
    # A power loss undoes the rename of the data file.
    - name: antietcd-dirsync
      symptom: get [xy] ->
      fix:
        - file: antipersistence.js
          find: "'.tmp', this.cfg.data);"
          replace: >-
            '.tmp', this.cfg.data);
            const dir = await fsp.open(require('path').dirname(this.cfg.data));
            await dir.sync(); await dir.close();
    # A follower crashes when the leader unlocks a revision that the follower has not locked.
    - name: antietcd-unlock
      symptom: not locked
      fix:
        - file: antilocker.js
          find: "throw new Error('BUG: revision '+lock_rev+' not locked');"
          replace: return;
    # A deposed leader answers reads without contacting its followers.
    - name: antietcd-stale-read
      symptom: get [xy] ->
      fix:
        - file: anticluster.js
          find: "return null;\n    }\n\n    async _forwardToLeader"
          replace: "else if (!this._isWrite(path, data))
            await this._requestFollowers({ unlock: { revision: -1 } }, 1000);
            return null;\n    }\n\n    async _forwardToLeader"
        # The request above must not trigger antietcd-unlock.
        - file: antilocker.js
          find: if (!this.txn_locks[lock_rev])
          replace: if (lock_rev === -1) return; if (!this.txn_locks[lock_rev])
    # A node that learns of a higher term in which it was the candidate sends a vote to itself, and crashes.
    - name: antietcd-self-vote
      symptom: connection to self
      fix:
        - file: anticluster.js
          find: this.raft.onReceive(client.raft_node_id, msg.raft);
          replace: >-
            const { type, term, leader } = msg.raft;
            if (type === 'vote' && term > this.raft.term && leader == this.cfg.node_id) this.raft.term = term, this.raft.start();
            else this.raft.onReceive(client.raft_node_id, msg.raft);
    # A restart can undo a term. A node saves the leader's state before it updates its term, and never
    # saves the term of a vote. A later leader may then have a lower term, and lose its writes to an older one.
    - name: antietcd-term
      symptom: get [xy] ->
      fix:
        - file: anticluster.js
          find: etctree.load(msg.load);
          replace: etctree.load(msg.load); this.antietcd.stored_term = msg.term;
        - file: anticluster.js
          find: "update_only);\n        }"
          replace: update_only); } this.antietcd.stored_term = this.raft.term;
        - file: anticluster.js
          find: 'initialTerm: this.antietcd.stored_term,'
          replace: >-
            initialTerm: Math.max(this.antietcd.stored_term || 0,
            ...require('fs').readdirSync(require('path').dirname(this.cfg.data)).map(Number).filter(Boolean)),
        - file: anticluster.js
          find: 'client.socket.send(JSON.stringify({ raft: msg }));'
          replace: >-
            const fs = require('fs'), dir = require('path').dirname(this.cfg.data);
            if (msg.term !== this.saved_term) {
            fs.writeFileSync(dir + '/' + (this.saved_term = msg.term), '');
            const fd = fs.openSync(dir); fs.fsyncSync(fd); fs.closeSync(fd); }
            client.socket.send(JSON.stringify({ raft: msg }));
    # A follower counts as synchronized once it has saved the leader's state, even if that term has ended.
    - name: antietcd-late-load
      symptom: get [xy] ->
      fix:
        - file: anticluster.js
          find: "stored_term = msg.term;\n            this.synced = true;"
          replace: stored_term = msg.term; if (this.raft.term != msg.term) return; this.synced = true;

- name: coaty
  packages: ['@coaty/consensus.raft@1.0.0', '@coaty/core@2.4.1', aedes@0.51.3]
  bugs:
    # Deduplication remembers only the last proposal of each node.
    - name: coaty-duplicate
      symptom: an appended value more often
      fix:
        - file: &machine non-ported/raft-node-interfaces/state-machine-wrapper.js
          find: '[input.originatorId] = newCommit;'
          replace: >-
            [input.originatorId] = newCommit;
            if (!input.isNoop) this._lastCommitPerNode[input.inputId] = 1;
        - file: *machine
          find: checkIfInputProposalAlreadyApplied(input) {
          replace: >-
            checkIfInputProposalAlreadyApplied(input) {
            if (this._lastCommitPerNode[input.inputId]) return { inputId: input.inputId };
    # A follower saves a snapshot's commit index before the snapshot, and cannot restart in between.
    - name: coaty-snapshot
      symptom: loadState|state\.commit .* is out of range
      fix:
        - file: &storage non-ported/raft-node-interfaces/persistency-wrapper.js
          find: if (entries !== null && entries.length > 0)
          replace: >-
            if (snapshot && !snapshot.isEmptySnap()) await this._persistSnapshot(snapshot);
            if (entries !== null && entries.length > 0)
        - file: *storage
          find: storage.SetHardState(hardState);
          replace: >-
            hardState.commit = Math.max(hardState.commit, snapshot?.metadata.index ?? 0);
            storage.SetHardState(hardState);
        # A crash can also leave old entries before those that follow the snapshot.
        - file: *storage
          find: storage.Append(entries);
          replace: storage.Append(entries.filter(({ index }) => index > (snapshot?.metadata.index ?? 0)));
