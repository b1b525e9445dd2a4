async-lock-57:
  budget: 10
  linlab:
    seconds: 2.05
    verdict: found
  loop:
    seconds: 0.9
    verdict: found
async-mutex-27:
  budget: 10
  fixed:
    seconds: 1.44
    verdict: passes
  linlab:
    seconds: 1.57
    verdict: found
  loop:
    seconds: 0.72
    verdict: found
async-mutex-52:
  budget: 10
  fixed:
    seconds: 1.71
    verdict: passes
  linlab:
    seconds: 1.93
    verdict: found
  loop:
    seconds: 0.79
    verdict: found
auctions-first-deposit:
  budget: 60
  linlab:
    seconds: 5.9
    shrinkSeconds: 0.58
    verdict: found
  loop:
    seconds: 3.25
    verdict: found
auctions-history:
  budget: 60
  linlab:
    seconds: 8.78
    shrinkSeconds: 3.94
    verdict: found
  loop:
    seconds: 60.08
    verdict: missed
auctions-leader-lock:
  budget: 60
  linlab:
    seconds: 18.29
    shrinkSeconds: 9.37
    verdict: found
  loop:
    seconds: 60.27
    verdict: missed
auctions-shared-lock:
  budget: 60
  linlab:
    seconds: 10.51
    shrinkSeconds: 2.55
    verdict: found
  loop:
    seconds: 18.61
    verdict: found
auctions-shared-read:
  budget: 60
  linlab:
    seconds: 4.58
    shrinkSeconds: 8.12
    verdict: found
  loop:
    seconds: 60.11
    verdict: missed
auctions-skip-locked:
  budget: 60
  linlab:
    seconds: 16.2
    shrinkSeconds: 3.72
    verdict: found
  loop:
    seconds: 19.72
    verdict: found
auctions-subquery:
  budget: 60
  linlab:
    seconds: 11.6
    shrinkSeconds: 5.3
    verdict: found
  loop:
    seconds: 60.08
    verdict: missed
auctions-unchanged:
  budget: 60
  linlab:
    seconds: 57.9
    verdict: passes
  loop:
    seconds: 60.18
    verdict: passes
auctions-withdrawal:
  budget: 60
  linlab:
    seconds: 1.48
    shrinkSeconds: 1.17
    verdict: found
  loop:
    seconds: 11.01
    verdict: found
better-auth-9154:
  budget: 10
  fixed:
    seconds: 10.21
    verdict: passes
  linlab:
    seconds: 4.03
    shrinkSeconds: 0.89
    verdict: found
  loop:
    seconds: 2.91
    verdict: found
bullmq-2988:
  budget: 10
  fixed:
    seconds: 10.02
    verdict: passes
  fixed-loop:
    seconds: 10.08
    verdict: passes
  linlab:
    seconds: 3.91
    shrinkSeconds: 7.46
    verdict: found
  loop:
    seconds: 1.21
    verdict: found
cache-manager-417:
  budget: 10
  fixed:
    seconds: 1.68
    verdict: passes
  linlab:
    seconds: 1.1
    verdict: found
  loop:
    seconds: 0.72
    verdict: found
cache-manager-742:
  budget: 10
  fixed:
    seconds: 2.19
    verdict: passes
  linlab:
    seconds: 1.21
    verdict: found
  loop:
    seconds: 0.82
    verdict: found
cacheable-888:
  budget: 10
  fixed:
    seconds: 1.6
    verdict: passes
  linlab:
    seconds: 1.14
    verdict: found
  loop:
    seconds: 0.77
    verdict: found
connect-redis-328:
  budget: 10
  fixed:
    seconds: 10.14
    verdict: passes
  fixed-loop:
    seconds: 10.6
    verdict: passes
  linlab:
    seconds: 3.74
    shrinkSeconds: 3.03
    verdict: found
  loop:
    seconds: 5.16
    verdict: found
connect-redis-75:
  budget: 10
  fixed:
    seconds: 10.25
    verdict: passes
  fixed-loop:
    seconds: 10.56
    verdict: passes
  linlab:
    seconds: 6.75
    shrinkSeconds: 4.75
    verdict: found
  loop:
    seconds: 4.81
    verdict: found
courses-course-lock:
  budget: 30
  linlab:
    seconds: 11.93
    shrinkSeconds: 3.77
    verdict: found
  loop:
    seconds: 30.05
    verdict: missed
courses-lock-order:
  budget: 30
  linlab:
    seconds: 30.15
    verdict: missed
  loop:
    seconds: 30.17
    verdict: missed
courses-seats:
  budget: 30
  linlab:
    seconds: 4.51
    shrinkSeconds: 2.69
    verdict: found
  loop:
    seconds: 16.88
    verdict: found
courses-snapshot:
  budget: 30
  linlab:
    seconds: 17.84
    shrinkSeconds: 5.72
    verdict: found
  loop:
    seconds: 30.19
    verdict: missed
courses-student-lock:
  budget: 30
  linlab:
    seconds: 9.96
    shrinkSeconds: 7.33
    verdict: found
  loop:
    seconds: 30.34
    verdict: missed
courses-transaction:
  budget: 30
  linlab:
    seconds: 3.13
    shrinkSeconds: 2.94
    verdict: found
  loop:
    seconds: 19.04
    verdict: found
courses-unchanged:
  budget: 30
  linlab:
    seconds: 30.08
    verdict: passes
  loop:
    seconds: 30.07
    verdict: passes
drizzle-orm-874:
  budget: 10
  fixed:
    seconds: 10.53
    verdict: passes
  linlab:
    seconds: 2.48
    shrinkSeconds: 3
    verdict: found
  loop:
    seconds: 1.34
    verdict: found
etcd-no-fsync:
  budget: 45
  linlab:
    seconds: 29.8
    verdict: found
  loop:
    seconds: 45.33
    verdict: missed
etcd-single-14370:
  budget: 45
  linlab:
    seconds: 17.1
    verdict: found
  loop:
    seconds: 45.09
    verdict: missed
etcd-single-unchanged:
  budget: 45
  linlab:
    seconds: 47.53
    verdict: passes
  loop:
    seconds: 45.14
    verdict: passes
etcd-unchanged:
  budget: 45
  linlab:
    seconds: 53.54
    verdict: passes
  loop:
    seconds: 45.78
    verdict: passes
express-brute-46:
  budget: 10
  linlab:
    seconds: 3.57
    verdict: found
  loop:
    seconds: 1.77
    verdict: found
graphile-worker-496:
  budget: 10
  fixed:
    seconds: 10.06
    verdict: passes
  linlab:
    seconds: 7.97
    shrinkSeconds: 19.62
    verdict: found
  loop:
    seconds: 1.65
    verdict: found
hocuspocus-344:
  budget: null
  fixed:
    seconds: 104.3
    verdict: passes
  linlab:
    seconds: 19.29
    verdict: found
lobby-inbox:
  budget: 30
  linlab:
    seconds: 3.33
    verdict: found
  loop:
    seconds: 2.56
    verdict: found
lobby-player-watch:
  budget: 30
  linlab:
    seconds: 1.81
    shrinkSeconds: 1.57
    verdict: found
  loop:
    seconds: 11
    verdict: found
lobby-retry:
  budget: 30
  linlab:
    seconds: 3.16
    verdict: found
  loop:
    seconds: 1.82
    verdict: found
lobby-room-watch:
  budget: 30
  linlab:
    seconds: 5.02
    shrinkSeconds: 2.51
    verdict: found
  loop:
    seconds: 2.07
    verdict: found
lobby-score:
  budget: 30
  linlab:
    seconds: 2.49
    verdict: found
  loop:
    seconds: 6
    verdict: found
lobby-unchanged:
  budget: 30
  linlab:
    seconds: 24.96
    verdict: passes
  loop:
    seconds: 30.09
    verdict: passes
lokijs-509:
  budget: null
  fixed:
    seconds: 11.29
    verdict: fails
  linlab:
    seconds: 3.72
    verdict: found
lowdb-549:
  budget: null
  linlab:
    seconds: 4.25
    verdict: other failure
mongodb-unchanged:
  budget: 45
  linlab:
    seconds: 53.34
    verdict: passes
  loop:
    seconds: 47.01
    verdict: passes
mongodb-w1:
  budget: 45
  linlab:
    seconds: 3.83
    verdict: found
  loop:
    seconds: 10.45
    verdict: found
mongoose-10128:
  budget: 10
  fixed:
    seconds: 10.36
    verdict: passes
  linlab:
    seconds: 3.5
    shrinkSeconds: 0.65
    verdict: found
  loop:
    seconds: 2.95
    verdict: found
mongoose-4004:
  budget: 10
  fixed:
    seconds: 10.4
    verdict: passes
  linlab:
    seconds: 4.9
    verdict: found
  loop:
    seconds: 1.38
    verdict: found
nedb-265:
  budget: null
  fixed:
    seconds: 35.24
    verdict: passes
  linlab:
    seconds: 16.64
    verdict: found
nedb-92:
  budget: null
  fixed:
    seconds: 37.4
    verdict: passes
  linlab:
    seconds: 9.24
    verdict: other failure
node-json-db-24:
  budget: null
  fixed:
    seconds: 6.03
    verdict: fails
  linlab:
    seconds: 7.91
    verdict: found
node-json-db-484:
  budget: 10
  fixed:
    seconds: 8.19
    verdict: passes
  linlab:
    seconds: 5.35
    shrinkSeconds: 2.67
    verdict: found
  loop:
    seconds: 1.35
    verdict: found
node-persist-108:
  budget: 10
  fixed:
    seconds: 7.86
    verdict: passes
  linlab:
    seconds: 2.09
    verdict: found
  loop:
    seconds: 0.92
    verdict: found
node-persist-94:
  budget: null
  linlab:
    seconds: 16.71
    verdict: found
p-memoize-43:
  budget: 10
  fixed:
    seconds: 2.16
    verdict: passes
  linlab:
    seconds: 1.38
    verdict: found
  loop:
    seconds: 1
    verdict: found
p-memoize-55:
  budget: 10
  linlab:
    seconds: 3.2
    verdict: found
  loop:
    seconds: 1.06
    verdict: found
passport-306:
  budget: 10
  fixed:
    seconds: 10.4
    verdict: passes
  linlab:
    seconds: 2.09
    verdict: found
  loop:
    seconds: 1.66
    verdict: found
payouts-cursor:
  budget: 60
  linlab:
    seconds: 27.86
    verdict: found
  loop:
    seconds: 60.65
    verdict: missed
payouts-early-event:
  budget: 60
  linlab:
    seconds: 48.14
    verdict: found
  loop:
    seconds: 60.32
    verdict: missed
payouts-fencing:
  budget: 60
  linlab:
    seconds: 41.37
    verdict: found
  loop:
    seconds: 62.81
    verdict: missed
payouts-late-write:
  budget: 60
  linlab:
    seconds: 47.24
    verdict: found
  loop:
    seconds: 61.75
    verdict: missed
payouts-reclaim:
  budget: 60
  linlab:
    seconds: 45.64
    verdict: found
  loop:
    seconds: 48.29
    verdict: found
payouts-release:
  budget: 60
  linlab:
    seconds: 62.07
    verdict: missed
  loop:
    seconds: 62.06
    verdict: missed
payouts-requeue:
  budget: 60
  linlab:
    seconds: 60.75
    verdict: missed
  loop:
    seconds: 61.73
    verdict: missed
payouts-unchanged:
  budget: 60
  linlab:
    seconds: 60.96
    verdict: passes
  loop:
    seconds: 62.52
    verdict: passes
payouts-void-await:
  budget: 60
  linlab:
    seconds: 33.79
    verdict: found
  loop:
    seconds: 63.29
    verdict: missed
pg-pool-109:
  budget: 10
  fixed:
    seconds: 2.22
    verdict: passes
  linlab:
    seconds: 2.49
    verdict: found
  loop:
    seconds: 0.87
    verdict: found
pg-pool-85:
  budget: 10
  fixed:
    seconds: 2.46
    verdict: passes
  linlab:
    seconds: 3.53
    verdict: found
  loop:
    seconds: 10.01
    verdict: missed
postgres-migrations-23:
  budget: 10
  fixed:
    seconds: 10.47
    verdict: passes
  linlab:
    seconds: 2.97
    shrinkSeconds: 7.02
    verdict: found
  loop:
    seconds: 1.35
    verdict: found
raft-local-read:
  budget: 45
  linlab:
    seconds: 6.31
    verdict: found
  loop:
    seconds: 45.35
    verdict: missed
raft-log-not-saved:
  budget: 45
  linlab:
    seconds: 8.58
    verdict: found
  loop:
    seconds: 37.06
    verdict: found
raft-no-dedupe:
  budget: 45
  linlab:
    seconds: 7.8
    verdict: found
  loop:
    seconds: 2.28
    verdict: found
raft-no-log-check:
  budget: 45
  linlab:
    seconds: 8.76
    verdict: found
  loop:
    seconds: 23.67
    verdict: found
raft-no-prev-term:
  budget: 45
  linlab:
    seconds: 11.95
    verdict: found
  loop:
    seconds: 45.63
    verdict: missed
raft-old-votes:
  budget: 45
  linlab:
    seconds: 40.37
    verdict: found
  loop:
    seconds: 45.48
    verdict: missed
raft-reply-by-index:
  budget: 45
  linlab:
    seconds: 8.01
    verdict: found
  loop:
    seconds: 4.25
    verdict: found
raft-snapshot-without-ids:
  budget: 45
  linlab:
    seconds: 12.62
    verdict: found
  loop:
    seconds: 45.86
    verdict: missed
raft-unchanged:
  budget: 45
  linlab:
    seconds: 45.51
    verdict: passes
  loop:
    seconds: 45.69
    verdict: passes
raft-vote-by-length:
  budget: 45
  linlab:
    seconds: 32.62
    verdict: found
  loop:
    seconds: 45.58
    verdict: missed
raft-vote-not-saved:
  budget: 45
  linlab:
    seconds: 6.2
    verdict: found
  loop:
    seconds: 3.83
    verdict: found
redis-cluster:
  budget: 45
  linlab:
    seconds: 24.38
    verdict: found
  loop:
    seconds: 45.32
    verdict: missed
redis-semaphore-206:
  budget: 10
  fixed:
    seconds: 10.29
    verdict: passes
  fixed-loop:
    seconds: 10
    verdict: passes
  linlab:
    seconds: 3.15
    verdict: found
  loop:
    seconds: 1.18
    verdict: found
redlock-299:
  budget: 10
  fixed:
    seconds: 10.02
    verdict: passes
  linlab:
    seconds: 3.26
    verdict: found
  loop:
    seconds: 1.03
    verdict: found
registry-commit:
  budget: 60
  linlab:
    seconds: 16.09
    verdict: found
  loop:
    seconds: 60.61
    verdict: missed
registry-compaction:
  budget: 60
  linlab:
    seconds: 7.12
    verdict: found
  loop:
    seconds: 60.79
    verdict: missed
registry-log-sync:
  budget: 60
  linlab:
    seconds: 6.99
    verdict: found
  loop:
    seconds: 60.89
    verdict: missed
registry-promise-snapshot:
  budget: 60
  linlab:
    seconds: 7.32
    verdict: found
  loop:
    seconds: 1.7
    verdict: found
registry-read-round:
  budget: 60
  linlab:
    seconds: 60.55
    verdict: missed
  loop:
    seconds: 60.3
    verdict: missed
registry-recovery:
  budget: 60
  linlab:
    seconds: 26.09
    verdict: found
  loop:
    seconds: 60.69
    verdict: missed
registry-snapshot-ids:
  budget: 60
  linlab:
    seconds: 6.69
    verdict: found
  loop:
    seconds: 6.59
    verdict: found
registry-step-down:
  budget: 60
  linlab:
    seconds: 9.01
    verdict: found
  loop:
    seconds: 60.32
    verdict: missed
registry-unchanged:
  budget: 60
  linlab:
    seconds: 61.12
    verdict: passes
  loop:
    seconds: 60.49
    verdict: passes
sandboxes-early-ack:
  budget: 45
  linlab:
    seconds: 9.6
    verdict: found
  loop:
    seconds: 10.61
    verdict: found
sandboxes-early-reply:
  budget: 45
  linlab:
    seconds: 21.06
    verdict: found
  loop:
    seconds: 45.82
    verdict: missed
sandboxes-job-order:
  budget: 45
  linlab:
    seconds: 9.29
    verdict: found
  loop:
    seconds: 8.36
    verdict: found
sandboxes-key:
  budget: 45
  linlab:
    seconds: 19.27
    verdict: found
  loop:
    seconds: 10.08
    verdict: found
sandboxes-pool-error:
  budget: 45
  linlab:
    seconds: 20.37
    verdict: found
  loop:
    seconds: 4.66
    verdict: found
sandboxes-transaction:
  budget: 45
  linlab:
    seconds: 21.21
    verdict: found
  loop:
    seconds: 9.59
    verdict: found
sandboxes-unchanged:
  budget: 45
  linlab:
    seconds: 46.27
    verdict: passes
  loop:
    seconds: 46.27
    verdict: passes
sequelize-7941:
  budget: 10
  fixed:
    seconds: 10.24
    verdict: passes
  linlab:
    seconds: 4.79
    verdict: found
  loop:
    seconds: 1.45
    verdict: found
sequelize-9245:
  budget: 10
  fixed:
    seconds: 10.53
    verdict: passes
  linlab:
    seconds: 2.69
    shrinkSeconds: 1.51
    verdict: found
  loop:
    seconds: 1.59
    verdict: found
sharedb-327:
  budget: null
  fixed:
    seconds: 55.13
    verdict: passes
  linlab:
    seconds: 13.1
    verdict: found
tanstack-query-8060:
  budget: 10
  fixed:
    seconds: 2.56
    verdict: passes
  linlab:
    seconds: 3.63
    verdict: found
  loop:
    seconds: 0.72
    verdict: found
tanstack-query-8530:
  budget: 10
  fixed:
    seconds: 2.39
    verdict: passes
  linlab:
    seconds: 3.62
    verdict: found
  loop:
    seconds: 0.89
    verdict: found
typeorm-1884:
  budget: 10
  fixed:
    seconds: 5.66
    verdict: passes
  linlab:
    seconds: 3.95
    verdict: found
  loop:
    seconds: 2.4
    verdict: found
typeorm-3608:
  budget: 10
  fixed:
    seconds: 10.33
    verdict: passes
  linlab:
    seconds: 4.57
    verdict: found
  loop:
    seconds: 2.73
    verdict: found
wiki-edit-ids:
  budget: 45
  linlab:
    seconds: 7.7
    verdict: found
  loop:
    seconds: 14.5
    verdict: found
wiki-journal-sync:
  budget: 45
  linlab:
    seconds: 7.69
    verdict: found
  loop:
    seconds: 45.19
    verdict: missed
wiki-replay:
  budget: 45
  linlab:
    seconds: 19.86
    verdict: found
  loop:
    seconds: 15.12
    verdict: found
wiki-snapshot-sync:
  budget: 45
  linlab:
    seconds: 3.5
    verdict: found
  loop:
    seconds: 45.39
    verdict: missed
wiki-torn-record:
  budget: 45
  linlab:
    seconds: 8.86
    verdict: found
  loop:
    seconds: 45.69
    verdict: missed
wiki-unchanged:
  budget: 45
  linlab:
    seconds: 45.28
    verdict: passes
  loop:
    seconds: 45.42
    verdict: passes
write-file-atomic-64:
  budget: null
  fixed:
    seconds: 37.46
    verdict: passes
  linlab:
    seconds: 6
    verdict: found
