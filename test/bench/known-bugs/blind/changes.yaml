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
