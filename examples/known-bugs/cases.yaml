# The cases of docs/known-bugs.md.
#
# packages  The first package has the bug.
# fix       A later version of it, `caller` if FIXED=1 changes the test's own code, or `none`.
# kind      The service whose URL or path the test gets in SERVICE, `memory` for none, `cluster` for
#           a simulated cluster, or `store` for a server that durability.mjs tests.
# symptom   A failure counts as the reported bug only if its message matches this pattern.
# file      Default: NAME.mjs.
# partial   The fix leaves a real bug, so a failure of the fixed code is no false alarm.

- name: async-lock-57
  bug: A timeout blocks the queue
  report: https://github.com/rogierschouten/async-lock/issues/57
  packages: async-lock@1.4.0
  fix: none
  kind: memory
  symptom: 'never|deadlock'

- name: async-mutex-27
  bug: '`release` strands waiters'
  report: https://github.com/DirtyHairy/async-mutex/issues/27
  packages: async-mutex@0.2.4
  fix: 0.2.6
  kind: memory
  symptom: 'never|deadlock'

- name: async-mutex-52
  bug: '`waitForUnlock` ends early'
  report: https://github.com/DirtyHairy/async-mutex/issues/52
  packages: async-mutex@0.3.2
  fix: 0.4.0
  kind: memory
  symptom: 'isFreeAfterWait.*false'

- name: cache-manager-417
  bug: Cache stampede
  report: https://github.com/jaredwray/cacheable/issues/417
  packages: cache-manager@5.2.3
  fix: 5.7.6
  kind: memory
  symptom: '(returns|got) \d'

- name: cache-manager-742
  bug: Two caches share results
  report: https://github.com/jaredwray/cacheable/issues/742
  packages: cache-manager@5.7.4
  fix: 5.7.6
  kind: memory
  symptom: '(returns|got) "(users|posts)/'

- name: cacheable-888
  bug: Cache stampede
  report: https://github.com/jaredwray/cacheable/issues/888
  packages: cacheable@1.8.3
  fix: 1.8.5
  kind: memory
  symptom: '(returns|got) \d'

- name: p-memoize-43
  bug: Cache stampede
  report: https://github.com/sindresorhus/p-memoize/issues/43
  packages: p-memoize@6.0.1
  fix: 7.1.1
  kind: memory
  symptom: '(returns|got) \d'

- name: p-memoize-55
  bug: Clearing loses a result
  report: https://github.com/sindresorhus/p-memoize/issues/55
  packages: p-memoize@7.1.1
  fix: none
  kind: memory
  symptom: 'get\(...\).*(returns|got) undefined'

- name: pg-pool-85
  bug: A timeout corrupts the queue
  report: https://github.com/brianc/node-pg-pool/issues/85
  packages: pg-pool@2.0.3
  fix: 2.0.10
  kind: memory
  symptom: 'invariant'

- name: pg-pool-109
  bug: An error strands waiters
  report: https://github.com/brianc/node-pg-pool/pull/109
  packages: pg-pool@2.0.4
  fix: 2.0.10
  kind: memory
  symptom: 'never|deadlock'

- name: tanstack-query-8060
  bug: Invalidation cancels a fetch
  report: https://github.com/TanStack/query/issues/8060
  packages: '@tanstack/query-core@5.56.2'
  fix: caller
  kind: memory
  symptom: 'CancelledError'

- name: tanstack-query-8530
  bug: Invalidation is lost
  report: https://github.com/TanStack/query/issues/8530
  packages: '@tanstack/query-core@5.56.2'
  fix: caller
  kind: memory
  symptom: 'shown\(\).*(returns|got) \d'

- name: typeorm-1884
  bug: SQLite transactions mix
  report: https://github.com/typeorm/typeorm/issues/1884
  packages: typeorm@0.3.20 sql.js@1.13.0
  fix: caller
  kind: memory
  symptom: 'transaction|(returns|got) \d'

- name: better-auth-9154
  bug: Duplicate members
  report: https://github.com/better-auth/better-auth/issues/9154
  packages: better-auth@1.6.2 @opentelemetry/api@1.9.1 pg@8.23.1
  fix: 1.7.30
  kind: postgres
  symptom: 'invariant'

- name: drizzle-orm-874
  bug: Migrations collide
  report: https://github.com/drizzle-team/drizzle-orm/issues/874
  packages: drizzle-orm@0.45.2 pg@8.23.1
  fix: caller
  kind: postgres
  symptom: 'Failed query'

- name: graphile-worker-496
  bug: Migrations collide
  report: https://github.com/graphile/worker/issues/496
  packages: graphile-worker@0.16.6 pg@8.23.1
  fix: 0.17.3
  kind: postgres
  symptom: 'duplicate key|already exists'

- name: passport-306
  bug: A redirect overtakes the login
  report: https://github.com/jaredhanson/passport/issues/306
  packages: passport@0.3.2 connect-pg-simple@9.0.1 express@4.22.3 express-session@1.19.0 pg@8.23.1
  fix: 0.7.0
  kind: postgres
  symptom: 'invariant'

- name: postgres-migrations-23
  bug: Migrations collide
  report: https://github.com/ThomWright/postgres-migrations/issues/23
  packages: postgres-migrations@3.0.2 pg@8.23.1
  fix: 5.3.0
  kind: postgres
  symptom: 'Migration failed'

- name: sequelize-7941
  bug: '`findOrCreate` fails on a comma'
  report: https://github.com/sequelize/sequelize/issues/7941
  packages: sequelize@6.37.8 pg@8.23.1
  fix: caller
  kind: postgres
  symptom: 'was not equal'

- name: sequelize-9245
  bug: Duplicate rows
  report: https://github.com/sequelize/sequelize/issues/9245
  packages: sequelize@6.37.8 pg@8.23.1
  fix: caller
  kind: postgres
  symptom: '(returns|got) true'

- name: typeorm-3608
  bug: Lost update
  report: https://github.com/typeorm/typeorm/issues/3608
  packages: typeorm@0.3.20 pg@8.23.1
  fix: caller
  kind: postgres
  symptom: '(returns|got) true'

- name: bullmq-2988
  bug: Duplicate scheduled jobs
  report: https://github.com/taskforcesh/bullmq/issues/2988
  packages: bullmq@5.34.5 ioredis@5.11.1
  fix: 5.81.6
  kind: redis
  symptom: 'invariant'

- name: connect-redis-75
  bug: Lost session update
  report: https://github.com/tj/connect-redis/issues/75
  packages: connect-redis@6.1.3 express@4.22.3 express-session@1.19.0 ioredis@5.11.1
  fix: caller
  kind: redis
  symptom: 'settings\(\)|sess:'

- name: connect-redis-328
  bug: A logout is undone
  report: https://github.com/tj/connect-redis/issues/328
  packages: connect-redis@6.1.3 express@4.22.3 express-session@1.19.0 ioredis@5.11.1
  fix: caller
  kind: redis
  symptom: '(returns|got) "ann"|sess:'

- name: express-brute-46
  bug: Attempts are not counted
  report: https://github.com/AdamPflug/express-brute/issues/46
  packages: express-brute@1.0.1 express-brute-redis@0.0.1 express@4.22.3 ioredis@5.11.1
  fix: none
  kind: redis
  symptom: '(returns|got) 200'

- name: redis-semaphore-206
  bug: A refresh throws after release
  report: https://github.com/swarthy/redis-semaphore/pull/206
  packages: redis-semaphore@5.5.0 ioredis@5.11.1
  fix: 5.5.1
  kind: redis
  symptom: 'Lost semaphore'

- name: redlock-299
  bug: A new lock has expired
  report: https://github.com/mike-marcacci/node-redlock/issues/299
  packages: redlock@5.0.0-beta.2 ioredis@5.11.1
  fix: caller
  kind: redis
  symptom: 'invariant'

- name: mongoose-4004
  bug: Lost update
  report: https://github.com/Automattic/mongoose/issues/4004
  packages: mongoose@9.13.7
  fix: caller
  kind: mongodb
  symptom: '(returns|got) \d'

- name: mongoose-10128
  bug: A stale save succeeds
  report: https://github.com/Automattic/mongoose/issues/10128
  packages: mongoose@5.11.17
  fix: 5.13.22
  kind: mongodb
  symptom: 'invariant'

- name: node-json-db-484
  bug: Lost write
  report: https://github.com/Belphemur/node-json-db/issues/484
  packages: node-json-db@2.1.0
  fix: 2.3.0
  kind: directory
  symptom: '(returns|got) false|db.json'

- name: node-persist-108
  bug: A read sees a partial file
  report: https://github.com/simonlast/node-persist/issues/108
  packages: node-persist@3.1.0
  fix: caller
  kind: directory
  symptom: 'valid storage file'

- name: hocuspocus-344
  bug: A reload duplicates content
  report: https://github.com/ueberdosis/hocuspocus/issues/344
  packages: '@hocuspocus/server@2.15.3 @hocuspocus/provider@2.15.3 ws@8.23.4 y-protocols@1.0.7 yjs@13.6.33'
  fix: caller
  kind: cluster
  symptom: 'duplicated'

- name: sharedb-327
  bug: A reconnect loses an edit
  report: https://github.com/share/sharedb/pull/327
  packages: sharedb@1.0.0-beta.23 @teamwork/websocket-json-stream@2.0.0 ws@8.23.4
  fix: 1.0.0
  kind: cluster
  symptom: 'diverged|lost'

- name: lokijs-509
  bug: A crash empties the file
  report: https://github.com/techfort/LokiJS/pull/509
  packages: lokijs@1.4.1
  fix: 1.4.2
  kind: store
  symptom: 'lost|stale'
  partial: true

- name: lowdb-549
  bug: Power loss corrupts the file
  report: https://github.com/typicode/lowdb/issues/549
  packages: lowdb@1.0.0
  fix: none
  kind: store
  symptom: 'Malformed JSON'

- name: nedb-92
  bug: A crash in startup loses data
  report: https://github.com/louischatriot/nedb/issues/92
  packages: nedb@0.8.9
  fix: 1.8.0
  kind: store
  symptom: 'lost|stale'
  file: nedb.mjs

- name: nedb-265
  bug: Compaction lacks `fsync`
  report: https://github.com/louischatriot/nedb/issues/265
  packages: nedb@1.1.2
  fix: 1.8.0
  kind: store
  symptom: 'lost|stale'
  file: nedb.mjs

- name: node-json-db-24
  bug: A crash empties the file
  report: https://github.com/Belphemur/node-json-db/issues/24
  packages: node-json-db@1.6.0
  fix: 3.0.0
  kind: store
  symptom: 'Load Database'
  partial: true

- name: node-persist-94
  bug: A crash corrupts a file
  report: https://github.com/simonlast/node-persist/issues/94
  packages: node-persist@4.0.4
  fix: none
  kind: store
  symptom: 'valid storage file'

- name: write-file-atomic-64
  bug: Power loss undoes a rename
  report: https://github.com/npm/write-file-atomic/issues/64
  packages: write-file-atomic@6.0.0
  fix: caller
  kind: store
  symptom: 'lost|stale'
