# Each change replaces the only occurrence of `find` in `file`. proofs/quorums.mjs shows that it is
# a bug. The URL above a change is the public report on which it is modelled.

# https://github.com/etcd-io/etcd/issues/22442
- name: quorums-1
  bug: Recovery brings back entries that were truncated
  file: quorums/storage.mjs
  find: else this.entries.length = truncate - this.snapshot.index;
  replace: ''
# https://github.com/apache/zookeeper/pull/2028
- name: quorums-2
  bug: A follower saves the current epoch before the history of that epoch
  file: quorums/follower.mjs
  find: "this.#storeHistory(message);\n    this.#storage.saveEpochs({ currentEpoch: this.#epoch });"
  replace: "this.#storage.saveEpochs({ currentEpoch: this.#epoch });\n    this.#storeHistory(message);"
# https://github.com/redpanda-data/redpanda/pull/29623
- name: quorums-3
  bug: Snapshots omit the request IDs
  file: quorums/machine.mjs
  find: ', requestIds: [...this.requestIds]'
  replace: ''
# https://github.com/sofastack/sofa-jraft/pull/34
- name: quorums-4
  bug: Reads rely on the step-down timer and do not check the lease
  file: quorums/leader.mjs
  find: "if (now >= leaseStart + LEASE_MS) return respond({ error: 'not-leader' });"
  replace: ''
# https://github.com/goraft/raft/issues/235
- name: quorums-5
  bug: Log files are sorted as strings
  file: quorums/storage.mjs
  find: .sort((a, b) => a - b)
  replace: .sort()
# https://github.com/yugabyte/yugabyte-db/issues/32875
- name: quorums-6
  bug: The answer to a heartbeat acknowledges entries that are not durable
  file: quorums/follower.mjs
  find: 'if (entries.length === 0) this.#acknowledge(this.#storage.durableIndex);'
  replace: 'if (entries.length === 0) this.#acknowledge(this.#storage.last.index);'
# https://github.com/etcd-io/etcd/issues/8243
- name: quorums-7
  bug: An election ignores notices from nodes with an older epoch
  file: quorums/replica.mjs
  find: else if (message.type === 'notice')
  replace: else if (message.type === 'notice' && message.acceptedEpoch >= this.storage.epochs.acceptedEpoch)
# https://github.com/pmcfadin/cqlite/issues/1390
- name: quorums-8
  bug: Recovery leaves a torn record in the log and appends after it
  file: quorums/storage.mjs
  find: fs.ftruncateSync(this.#file, validBytes);
  replace: ''
