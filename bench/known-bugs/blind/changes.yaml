# Each change replaces the only occurrence of `find` in `file`. The script of its application in
# proofs/ shows that it is a bug. Do not adjust a change or a test to alter a result.

- name: courses-transaction
  bug: Writes run without a transaction
  file: courses/courses.mjs
  find: knex.transaction(work);
  replace: work(knex);
- name: courses-student-lock
  bug: Enrollment does not lock the student
  file: courses/courses.mjs
  find: "await lockStudent(db, student);\n        if"
  replace: if
- name: courses-course-lock
  bug: Withdrawal does not lock the course
  file: courses/courses.mjs
  find: await lockCourse(db, course);
  replace: ''
- name: courses-lock-order
  bug: Transfers lock courses in any order
  file: courses/courses.mjs
  find: '[from, to].toSorted()'
  replace: '[from, to]'
- name: courses-seats
  bug: Seats are read without a lock
  file: courses/courses.mjs
  find: const course = await lockCourse(db, id);
  replace: const course = await db('courses').where({ id }).first();
- name: courses-snapshot
  bug: The roster is read without a snapshot
  file: courses/courses.mjs
  find: ", { isolationLevel: 'repeatable read' }"
  replace: ''

- name: lobby-room-watch
  bug: Joining does not watch the room
  file: lobby/lobby.mjs
  find: watch(playerKey(player), roomKey(room))
  replace: watch(playerKey(player))
- name: lobby-player-watch
  bug: Leaving does not watch the player
  file: lobby/lobby.mjs
  find: await db.watch(playerKey(player));
  replace: ''
- name: lobby-retry
  bug: An aborted transaction is not retried
  file: lobby/lobby.mjs
  find: if ((await writes.exec()) !== null) return result;
  replace: await writes.exec(); return result;
- name: lobby-inbox
  bug: The inbox is emptied without MULTI
  file: lobby/lobby.mjs
  find: const [[, messages]] = await redis.multi().lrange(key, 0, -1).del(key).exec();
  replace: const messages = await redis.lrange(key, 0, -1); await redis.del(key);
- name: lobby-score
  bug: A read and a write replace a script
  file: lobby/lobby.mjs
  find: return (await redis.eval(RECORD_SCORE, 1, 'scores', player, score)) === 1;
  replace: |
    if (score <= Number(await redis.hget('scores', player))) return false;
    await redis.hset('scores', player, score);
    return true;

- name: wiki-journal-sync
  bug: The journal is not synced
  file: wiki/server.mjs
  find: await journal.datasync();
  replace: ''
- name: wiki-snapshot-sync
  bug: The snapshot is not synced
  file: wiki/server.mjs
  find: await file.sync();
  replace: ''
- name: wiki-edit-ids
  bug: The snapshot omits the edit IDs
  file: wiki/server.mjs
  find: ', edits: [...edits]'
  replace: ''
- name: wiki-replay
  bug: Recovery replays records twice
  file: wiki/server.mjs
  find: record?.sequence === sequence + 1
  replace: record
- name: wiki-torn-record
  bug: Recovery throws on a torn record
  file: wiki/server.mjs
  find: const record = parseRecord(text);
  replace: 'const record = text ? JSON.parse(text) : null;'

- name: sandboxes-transaction
  bug: The row and its job commit separately
  file: sandboxes/api.mjs
  find: transaction((db) => create(db, request.params.name))
  replace: create(pool, request.params.name)
- name: sandboxes-early-reply
  bug: The API replies before the commit
  file: sandboxes/database.mjs
  find: "await client.query('commit');\n    client.release();"
  replace: client.query('commit').then(() => client.release(), () => client.release(true));
- name: sandboxes-key
  bug: The idempotency key is missing
  file: sandboxes/worker.mjs
  find: ", { 'idempotency-key': `job-${job.id}` }"
  replace: ''
- name: sandboxes-early-ack
  bug: A job is deleted before it runs
  file: sandboxes/worker.mjs
  find: |-
    await actions[job.action](job);
      await pool.query('delete from jobs where id = $1', [job.id]);
  replace: |-
    await pool.query('delete from jobs where id = $1', [job.id]);
      await actions[job.action](job);
- name: sandboxes-job-order
  bug: A job can overtake a retried one
  file: sandboxes/worker.mjs
  find: and not exists (select from jobs where sandbox = job.sandbox and id < job.id)
  replace: ''
- name: sandboxes-pool-error
  bug: The pool has no error listener
  file: sandboxes/database.mjs
  find: pool.on('error', (error) => console.error(error.message));
  replace: ''

- name: registry-recovery
  bug: A new leader keeps the first reported value
  file: registry/paxos.mjs
  find: '!other || entry.ballot > other.ballot'
  replace: '!other'
- name: registry-commit
  bug: Followers commit entries of older ballots
  file: registry/paxos.mjs
  find: '!entry || entry.ballot !== ballot'
  replace: '!entry'
- name: registry-read-round
  bug: An earlier heartbeat confirms a read
  file: registry/paxos.mjs
  find: if (round > read.round) read.votes
  replace: read.votes
- name: registry-step-down
  bug: A replaced leader rejects pending writes
  file: registry/paxos.mjs
  find: reply?.(UNKNOWN)
  replace: reply?.(NOT_LEADER)
- name: registry-log-sync
  bug: The acceptor log is not synced
  file: registry/storage.mjs
  find: fs.fdatasyncSync(file);
  replace: ''
- name: registry-snapshot-ids
  bug: Snapshots omit request IDs
  file: registry/store.mjs
  find: ', results: [...this.results]'
  replace: ''
- name: registry-promise-snapshot
  bug: Promises omit compacted slots
  file: registry/paxos.mjs
  find: "'Promise', { entries, snapshot: this.snapshotAfter(applied) }"
  replace: "'Promise', { entries }"
- name: registry-compaction
  bug: Compaction drops the promised ballot
  file: registry/paxos.mjs
  find: '[{ ballot: this.promised }, ...entries]'
  replace: entries

- name: payouts-reclaim
  bug: An expired lease is never reclaimed
  file: payouts/sender.mjs
  find: state in ('queued', 'sending')
  replace: state = 'queued'
- name: payouts-requeue
  bug: A failed send becomes cancelable again
  file: payouts/sender.mjs
  find: '{ amount, account });'
  replace: |-
    { amount, account }).catch(async (error) => {
      await pool.query("update payouts set state = 'queued' where id = $1 and state = 'sending'", [id]);
      throw error;
    });
- name: payouts-void-await
  bug: The void request is not awaited
  file: payouts/sender.mjs
  find: await bank('POST'
  replace: bank('POST'
- name: payouts-late-write
  bug: A late sender overwrites a final state
  file: payouts/sender.mjs
  find: " and state = 'sending'"
  replace: ''
- name: payouts-fencing
  bug: A reconciler trusts an expired lease
  file: payouts/reconciler.mjs
  find: ' and sequence = $1 - 1'
  replace: ''
- name: payouts-cursor
  bug: The cursor commits before its event
  file: payouts/reconciler.mjs
  find: db.query(ADVANCE
  replace: pool.query(ADVANCE
- name: payouts-early-event
  bug: An event for an unconfirmed send is dropped
  file: payouts/reconciler.mjs
  find: "const payout = await setState(db, id, status === 'settled' ? 'paid' : 'refunded');"
  replace: |-
    const text = "update payouts set state = $2 where id = $1 and state = 'sent' returning *";
    const payout = await first(db, text, [id, status === 'settled' ? 'paid' : 'refunded']);
- name: payouts-release
  bug: An open transaction returns to the pool
  file: payouts/common.mjs
  find: client.release(error);
  replace: client.release();

- name: auctions-first-deposit
  bug: A new account has no row to lock
  file: auctions/auctions.mjs
  find: 'deposit: async (name, amount) => (await first(pool, DEPOSIT, [name, amount])).balance,'
  replace: |-
    deposit: (name, amount) =>
      transaction(pool, async (db) => {
        const [account] = await lockAccounts(db, [name]);
        const text = `insert into accounts (name, balance) values ($1, $2)
          on conflict (name) do update set balance = $2 returning balance`;
        return (await first(db, text, [name, (account?.balance ?? 0) + amount])).balance;
      }),
- name: auctions-withdrawal
  bug: Funds are checked without a lock
  file: auctions/auctions.mjs
  find: const [account] = await lockAccounts(db, [name]);
  replace: const account = await first(db, ACCOUNT, [name]);
- name: auctions-shared-lock
  bug: A shared lock guards the listing limit
  file: auctions/auctions.mjs
  find: const [account] = await lockAccounts(db, [seller]);
  replace: const account = await first(db, 'select * from accounts where name = $1 for share', [seller]);
- name: auctions-leader-lock
  bug: The previous leader is locked too late
  file: auctions/auctions.mjs
  find: '[bidder, lot.leader]'
  replace: '[bidder]'
- name: auctions-history
  bug: A bid is logged outside its transaction
  file: auctions/auctions.mjs
  find: db.query('insert into bids
  replace: pool.query('insert into bids
- name: auctions-skip-locked
  bug: A locked lot is treated as missing
  file: auctions/auctions.mjs
  find: where id = $1 for update
  replace: where id = $1 for update skip locked
- name: auctions-subquery
  bug: Cancellation checks a stale subquery
  file: auctions/auctions.mjs
  find: and leader is null
  replace: and not exists (select from bids where lot = $1)
- name: auctions-shared-read
  bug: A read reuses an older pending query
  file: auctions/auctions.mjs
  find: 'lot: (id) => first(pool, LOT, [id]),'
  replace: |-
    lot: (() => {
      const reads = new Map();
      return (id) => {
        if (!reads.has(id)) reads.set(id, first(pool, LOT, [id]).finally(() => reads.delete(id)));
        return reads.get(id);
      };
    })(),

- name: views-longest-log
  bug: The new primary picks the longest log before it compares the last normal views
  file: views/replica.mjs
  find: 'b.normalView - a.normalView || b.log.length - a.log.length'
  replace: 'b.log.length - a.log.length || b.normalView - a.normalView'

- name: views-tie-break
  bug: The new primary ranks logs of the same view by commit number instead of length
  file: views/replica.mjs
  find: '|| b.log.length - a.log.length'
  replace: '|| b.commit - a.commit'

- name: views-unsaved-view
  bug: A replica votes in a view change without persisting the new view number
  file: views/replica.mjs
  find: "this.votes.clear();\n    this.save(this.log.length, []);"
  replace: 'this.votes.clear();'

- name: views-early-truncation
  bug: A replica truncates its log and adopts the new view before the state transfer arrives
  file: views/replica.mjs
  find: 'requestState() {'
  replace: "requestState() {\n    if (this.status !== 'normal') this.install(this.commit, []);"

- name: views-restart-status
  bug: A replica that restarts during a view change resumes with normal status
  file: views/replica.mjs
  find: "this.view === this.normalView ? 'normal' : 'view-change'"
  replace: "'normal'"

- name: views-stale-votes
  bug: Votes from an earlier view change count toward a later one
  file: views/replica.mjs
  find: "this.supporters.clear();\n    this.votes.clear();"
  replace: 'this.supporters.clear();'

- name: views-stale-waiters
  bug: A deposed primary answers its waiting clients with the results of other entries
  file: views/replica.mjs
  find: "\n    for (const { respond } of this.waiters.splice(0)) respond({ error: 'view-changed' });\n  }"
  replace: "\n  }"

- name: views-kept-suffix
  bug: A backup keeps its uncommitted entries when it joins a new view
  file: views/replica.mjs
  find: 'const keep = this.matchLength;'
  replace: 'const keep = this.log.length;'

- name: views-journal-replay
  bug: Recovery restores entries that a view change had discarded
  file: views/replica.mjs
  find: "this.normalView = normalView;\n      this.replaceSuffix(start, entries);"
  replace: "this.normalView = normalView;\n      this.log.push(...entries);"

- name: views-request-table
  bug: The new primary rebuilds its request table from committed entries only
  file: views/replica.mjs
  find: 'this.log.forEach('
  replace: 'this.log.slice(0, this.commit).forEach('

- name: trips-release
  bug: A worker releases only tickets, and lets holds expire
  file: trips/worker.mjs
  find: "['new', 'held', 'ticketed'].includes(status)"
  replace: status === 'ticketed'

- name: trips-expired
  bug: An expired hold does not fail the booking
  file: trips/worker.mjs
  find: status === 'sold-out' || status === 'expired'
  replace: status === 'sold-out'

- name: trips-idle
  bug: A worker marks a changed trip as idle
  file: trips/worker.mjs
  find: |-
    where id = $1 and revision = $2', [
        id,
        revision,
      ]);
  replace: where id = $1', [id]);

- name: trips-retry
  bug: A retry starts before the last attempt is released
  file: trips/api.mjs
  find: trip.state !== 'failed'
  replace: "!['unwinding', 'failed'].includes(trip.state)"

- name: trips-create
  bug: A trip is inserted outside the transaction of its legs
  file: trips/api.mjs
  find: const inserted = await client.query(
  replace: const inserted = await pool.query(

- name: trips-lease
  bug: A claim never expires
  file: trips/worker.mjs
  find: due_at = now() + interval '3 seconds'
  replace: due_at = null

- name: trips-name
  bug: A worker records the trip's name version instead of the airline's
  file: trips/worker.mjs
  find: reservation.nameVersion,
  replace: trip.name_version,

- name: trips-lock
  bug: A request changes a trip without locking it
  file: trips/api.mjs
  find: await lockTrip(client, id);
  replace: await readTrip(client, id);

- name: rota-capacity
  bug: Joining does not lock the shift
  file: rota/rota.mjs
  find: |-
    async join(db, person, name) {
        const [shift] = await lockShifts(db, name);
  replace: |-
    async join(db, person, name) {
        const shift = await readShift(db, name);

- name: rota-leave
  bug: Booking leave reads the shifts before it locks the person
  file: rota/rota.mjs
  find: |-
    const [{ leave_days }] = await lockPeople(db, person);
        const shifts = await shiftsOf(db, person);
  replace: |-
    const shifts = await shiftsOf(db, person);
        const [{ leave_days }] = await lockPeople(db, person);

- name: rota-order
  bug: Rows are locked in the order of the arguments
  file: rota/rota.mjs
  find: names.toSorted()
  replace: names

- name: rota-snapshot
  bug: Reads do not use a snapshot
  file: rota/rota.mjs
  find: begin isolation level repeatable read read only
  replace: begin read only

- name: rota-refund
  bug: Canceling leave does not lock the person
  file: rota/rota.mjs
  find: |-
    async cancelLeave(db, person, day) {
        await lockPeople(db, person);
  replace: async cancelLeave(db, person, day) {

- name: rota-cover
  bug: Covering a shift locks only the person who offered it
  file: rota/rota.mjs
  find: lockPeople(db, offer.person, person)
  replace: lockPeople(db, offer.person)

- name: rota-move
  bug: Moving locks only the target shift
  file: rota/rota.mjs
  find: const [source, target] = await lockShifts(db, from, to);
  replace: |-
    const source = await readShift(db, from);
        const [target] = await lockShifts(db, to);

- name: rota-crew
  bug: Canceling a shift reads its crew before it locks the shift
  file: rota/rota.mjs
  find: |-
    const [shift] = await lockShifts(db, name);
        const crew = (await crewOf(db, name)).map(({ person }) => person);
  replace: |-
    const crew = (await crewOf(db, name)).map(({ person }) => person);
        const [shift] = await lockShifts(db, name);

- name: parcels-requeue
  bug: A failed message moves to the end of the outbox
  file: parcels/relay.mjs
  find: update outbox set available_at = now() + $3
  replace: update outbox set id = default, available_at = now() + $3
- name: parcels-cursor
  bug: The feed position is saved outside the event's transaction
  file: parcels/tracker.mjs
  find: await advance(db, number)
  replace: await advance(pool, number)
- name: parcels-transit
  bug: A late pickup confirmation overwrites a delivery
  file: parcels/relay.mjs
  find: " and state = 'manifested'"
  replace: ''
- name: parcels-revision
  bug: The result for a replaced label is applied to the parcel
  file: parcels/relay.mjs
  find: ' || parcel.revision !== revision'
  replace: ''
- name: parcels-funds
  bug: The balance is checked before the idempotency key
  file: parcels/api.mjs
  find: const price = PRICES[service];
  replace: |-
    const price = PRICES[service];
    const account = await one(pool, 'select balance from accounts where id = $1', id);
    if (account?.balance < price) return DECLINED;
- name: parcels-reread
  bug: A parcel is not read again under the account's lock
  file: parcels/api.mjs
  find: const parcel = await findParcel(db, id);
  replace: const parcel = found;
- name: parcels-completion
  bug: A relay completes a message that another relay has completed
  file: parcels/relay.mjs
  find: if (rowCount === 1) await
  replace: await
- name: parcels-attempts
  bug: A message is discarded after five attempts
  file: parcels/relay.mjs
  find: await postpone(message);
  replace: |-
    if (message.attempts < 5) await postpone(message);
    else await pool.query('delete from outbox where id = $1', [message.id]);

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

# Each change replaces the only occurrence of `find` in `file`. proofs/rentals.mjs shows that it is
# a bug. The comment above a change links to the public report that it is modelled on.

# https://github.com/medusajs/medusa/issues/16681
- name: rentals-1
  bug: Each attempt at a refund has a new idempotency key
  file: rentals/worker.mjs
  find: 'key: `refund-${refund.id}`'
  replace: 'key: `refund-${refund.id}-${Date.now()}`'
# https://github.com/Eventuous/eventuous/issues/222
- name: rentals-2
  bug: Ledger entries commit out of order, so the report's cursor skips one
  file: rentals/api.mjs
  find: await client.query('select pg_advisory_xact_lock($1)', [LEDGER_LOCK]);
  replace: ''
# https://github.com/calcom/cal.diy/issues/13397
- name: rentals-3
  bug: A reservation checks availability without locking the item
  file: rentals/api.mjs
  find: from items where id = $1 for no key update
  replace: from items where id = $1
# https://github.com/omniaura/omniclaw/pull/391
- name: rentals-4
  bug: A webhook is marked as processed outside the transaction that processes it
  file: rentals/api.mjs
  find: isNewEvent(client, event)
  replace: isNewEvent(pool, event)
# https://github.com/drizzle-team/drizzle-orm/issues/6114
- name: rentals-5
  bug: A connection whose rollback timed out returns to the pool with its transaction open
  file: rentals/common.mjs
  find: "// Closing the connection rolls the transaction back.\n    client.release(true);"
  replace: "await client.query('rollback').catch(() => {});\n    client.release();"
# https://github.com/schmittjoh/JMSJobQueueBundle/issues/258
- name: rentals-6
  bug: The lock of a dead worker's job never expires
  file: rentals/worker.mjs
  find: (locked_at is null or locked_at < now() - interval '4 seconds')
  replace: locked_at is null
# https://github.com/mollie/WooCommerce/pull/1182
- name: rentals-7
  bug: Expiry acts on a state that it read before the payment committed
  file: rentals/worker.mjs
  find: "(rental) => rental.state === 'pending' && { state: 'expired' }"
  replace: "() => ({ state: 'expired' })"
# https://github.com/paypal/mirakl-hyperwallet-connector/issues/35
- name: rentals-8
  bug: A late webhook overwrites a newer status of the deposit
  file: rentals/api.mjs
  find: if (deposit.version <= rental.deposit_version) return null;
  replace: ''
