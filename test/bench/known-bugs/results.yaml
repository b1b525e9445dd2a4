async-lock-57:
  budget: 10
  linlab:
    seconds: 1.18
    verdict: found
  loop:
    seconds: 1.07
    verdict: found
async-mutex-27:
  budget: 10
  fixed:
    seconds: 1.01
    verdict: passes
  linlab:
    seconds: 1.18
    verdict: found
  loop:
    seconds: 1.29
    verdict: found
async-mutex-52:
  budget: 10
  fixed:
    seconds: 1.1
    verdict: passes
  linlab:
    seconds: 1.41
    verdict: found
  loop:
    seconds: 1.17
    verdict: found
auctions-first-deposit:
  budget: 60
  linlab:
    seconds: 3.83
    shrinkSeconds: 0.55
    verdict: found
  loop:
    seconds: 3.54
    verdict: found
auctions-history:
  budget: 60
  linlab:
    seconds: 5.7
    shrinkSeconds: 2.57
    verdict: found
  loop:
    seconds: 60.12
    verdict: missed
auctions-leader-lock:
  budget: 60
  linlab:
    seconds: 12.82
    shrinkSeconds: 6.16
    verdict: found
  loop:
    seconds: 60.32
    verdict: missed
auctions-shared-lock:
  budget: 60
  linlab:
    seconds: 6.27
    shrinkSeconds: 2.28
    verdict: found
  loop:
    seconds: 21.8
    verdict: found
auctions-shared-read:
  budget: 60
  linlab:
    seconds: 3.57
    shrinkSeconds: 2.02
    verdict: found
  loop:
    seconds: 60.08
    verdict: missed
auctions-skip-locked:
  budget: 60
  linlab:
    seconds: 8.89
    shrinkSeconds: 1.89
    verdict: found
  loop:
    seconds: 32.81
    verdict: found
auctions-subquery:
  budget: 60
  linlab:
    seconds: 4.88
    shrinkSeconds: 2.92
    verdict: found
  loop:
    seconds: 60.46
    verdict: missed
auctions-unchanged:
  budget: 60
  linlab:
    seconds: 28.09
    verdict: passes
  loop:
    seconds: 60.26
    verdict: passes
auctions-withdrawal:
  budget: 60
  linlab:
    seconds: 2.39
    verdict: found
  loop:
    seconds: 11.5
    verdict: found
better-auth-9154:
  budget: 10
  fixed:
    seconds: 10.3
    verdict: passes
  linlab:
    seconds: 2.87
    verdict: found
  loop:
    seconds: 2.69
    verdict: found
bullmq-2988:
  budget: 10
  fixed:
    seconds: 10.39
    verdict: passes
  fixed-loop:
    seconds: 10.04
    verdict: passes
  linlab:
    seconds: 7.34
    shrinkSeconds: 3.23
    verdict: found
  loop:
    seconds: 1.97
    verdict: found
cache-manager-417:
  budget: 10
  fixed:
    seconds: 1.16
    verdict: passes
  linlab:
    seconds: 0.8
    verdict: found
  loop:
    seconds: 1.11
    verdict: found
cache-manager-742:
  budget: 10
  fixed:
    seconds: 1.38
    verdict: passes
  linlab:
    seconds: 0.83
    verdict: found
  loop:
    seconds: 1.34
    verdict: found
cacheable-888:
  budget: 10
  fixed:
    seconds: 1.18
    verdict: passes
  linlab:
    seconds: 0.79
    verdict: found
  loop:
    seconds: 0.77
    verdict: found
connect-redis-328:
  budget: 10
  fixed:
    seconds: 10.23
    verdict: passes
  fixed-loop:
    seconds: 10.15
    verdict: passes
  linlab:
    seconds: 4.07
    verdict: found
  loop:
    seconds: 5.48
    verdict: found
connect-redis-75:
  budget: 10
  fixed:
    seconds: 10.03
    verdict: passes
  fixed-loop:
    seconds: 10.3
    verdict: passes
  linlab:
    seconds: 3.7
    shrinkSeconds: 2.22
    verdict: found
  loop:
    seconds: 6.77
    verdict: found
courses-course-lock:
  budget: 30
  linlab:
    seconds: 5.61
    shrinkSeconds: 3.79
    verdict: found
  loop:
    seconds: 30.18
    verdict: missed
courses-lock-order:
  budget: 30
  linlab:
    seconds: 14.87
    shrinkSeconds: 2.8
    verdict: found
  loop:
    seconds: 30.08
    verdict: missed
courses-seats:
  budget: 30
  linlab:
    seconds: 3.6
    shrinkSeconds: 1.01
    verdict: found
  loop:
    seconds: 14.35
    verdict: found
courses-snapshot:
  budget: 30
  linlab:
    seconds: 10.17
    shrinkSeconds: 3.11
    verdict: found
  loop:
    seconds: 30.14
    verdict: missed
courses-student-lock:
  budget: 30
  linlab:
    seconds: 4.22
    shrinkSeconds: 3.95
    verdict: found
  loop:
    seconds: 30.24
    verdict: missed
courses-transaction:
  budget: 30
  linlab:
    seconds: 3.36
    verdict: found
  loop:
    seconds: 16.94
    verdict: found
courses-unchanged:
  budget: 30
  linlab:
    seconds: 30.54
    verdict: passes
  loop:
    seconds: 30.25
    verdict: passes
drizzle-orm-874:
  budget: 10
  fixed:
    seconds: 10.1
    verdict: passes
  linlab:
    seconds: 2.78
    verdict: found
  loop:
    seconds: 1.06
    verdict: found
etcd-no-fsync:
  budget: 45
  linlab:
    seconds: 12.89
    verdict: found
  loop:
    seconds: 45.93
    verdict: missed
etcd-single-14370:
  budget: 45
  linlab:
    seconds: 5.94
    verdict: found
  loop:
    seconds: 45.14
    verdict: missed
etcd-single-unchanged:
  budget: 45
  linlab:
    seconds: 45.25
    verdict: passes
  loop:
    seconds: 45.13
    verdict: passes
etcd-unchanged:
  budget: 45
  linlab:
    seconds: 45.45
    verdict: passes
  loop:
    seconds: 45.79
    verdict: passes
express-brute-46:
  budget: 10
  linlab:
    seconds: 2.04
    verdict: found
  loop:
    seconds: 1.4
    verdict: found
graphile-worker-496:
  budget: 10
  fixed:
    seconds: 10.21
    verdict: passes
  linlab:
    seconds: 4.62
    shrinkSeconds: 9.34
    verdict: found
  loop:
    seconds: 1.75
    verdict: found
hocuspocus-344:
  budget: null
  fixed:
    seconds: 41.16
    verdict: passes
  linlab:
    seconds: 8.71
    verdict: found
lobby-inbox:
  budget: 30
  linlab:
    seconds: 2.1
    verdict: found
  loop:
    seconds: 3.27
    verdict: found
lobby-player-watch:
  budget: 30
  linlab:
    seconds: 2.33
    verdict: found
  loop:
    seconds: 10.88
    verdict: found
lobby-retry:
  budget: 30
  linlab:
    seconds: 2.2
    verdict: found
  loop:
    seconds: 2.48
    verdict: found
lobby-room-watch:
  budget: 30
  linlab:
    seconds: 3.72
    shrinkSeconds: 1.59
    verdict: found
  loop:
    seconds: 2.12
    verdict: found
lobby-score:
  budget: 30
  linlab:
    seconds: 1.64
    verdict: found
  loop:
    seconds: 6.23
    verdict: found
lobby-unchanged:
  budget: 30
  linlab:
    seconds: 13.71
    verdict: passes
  loop:
    seconds: 30.12
    verdict: passes
lokijs-509:
  budget: null
  fixed:
    seconds: 6.09
    verdict: fails
  linlab:
    seconds: 2.48
    verdict: found
lowdb-549:
  budget: null
  linlab:
    seconds: 2.88
    verdict: other failure
mongodb-unchanged:
  budget: 45
  linlab:
    seconds: 46.24
    verdict: passes
  loop:
    seconds: 45.99
    verdict: passes
mongodb-w1:
  budget: 45
  linlab:
    seconds: 10.6
    verdict: found
  loop:
    seconds: 45.84
    verdict: missed
mongoose-10128:
  budget: 10
  fixed:
    seconds: 10.15
    verdict: passes
  linlab:
    seconds: 2.14
    verdict: found
  loop:
    seconds: 6.97
    verdict: found
mongoose-4004:
  budget: 10
  fixed:
    seconds: 10.51
    verdict: passes
  linlab:
    seconds: 2.39
    verdict: found
  loop:
    seconds: 1.95
    verdict: found
nedb-265:
  budget: null
  fixed:
    seconds: 15.97
    verdict: passes
  linlab:
    seconds: 8.58
    verdict: found
nedb-92:
  budget: null
  fixed:
    seconds: 16.26
    verdict: passes
  linlab:
    seconds: 4.71
    verdict: other failure
node-json-db-24:
  budget: null
  fixed:
    seconds: 3.11
    verdict: fails
  linlab:
    seconds: 4.38
    verdict: found
node-json-db-484:
  budget: 10
  fixed:
    seconds: 4.79
    verdict: passes
  linlab:
    seconds: 3.22
    shrinkSeconds: 1.43
    verdict: found
  loop:
    seconds: 1.1
    verdict: found
node-persist-108:
  budget: 10
  fixed:
    seconds: 4.18
    verdict: passes
  linlab:
    seconds: 1.17
    verdict: found
  loop:
    seconds: 1.44
    verdict: found
node-persist-94:
  budget: null
  linlab:
    seconds: 8.37
    verdict: found
p-memoize-43:
  budget: 10
  fixed:
    seconds: 1.09
    verdict: passes
  linlab:
    seconds: 0.76
    verdict: found
  loop:
    seconds: 0.76
    verdict: found
p-memoize-55:
  budget: 10
  linlab:
    seconds: 1.48
    verdict: found
  loop:
    seconds: 0.73
    verdict: found
passport-306:
  budget: 10
  fixed:
    seconds: 10.4
    verdict: passes
  linlab:
    seconds: 1.3
    verdict: found
  loop:
    seconds: 2.19
    verdict: found
payouts-cursor:
  budget: 60
  linlab:
    seconds: 58.46
    verdict: found
  loop:
    seconds: 60.73
    verdict: missed
payouts-early-event:
  budget: 60
  linlab:
    seconds: 36.48
    verdict: found
  loop:
    seconds: 64.01
    verdict: missed
payouts-fencing:
  budget: 60
  linlab:
    seconds: 36.66
    verdict: found
  loop:
    seconds: 63.44
    verdict: missed
payouts-late-write:
  budget: 60
  linlab:
    seconds: 52
    verdict: found
  loop:
    seconds: 60.42
    verdict: missed
payouts-reclaim:
  budget: 60
  linlab:
    seconds: 45.06
    verdict: found
  loop:
    seconds: 60.88
    verdict: missed
payouts-release:
  budget: 60
  linlab:
    seconds: 61.22
    verdict: missed
  loop:
    seconds: 60.87
    verdict: missed
payouts-requeue:
  budget: 60
  linlab:
    seconds: 36.4
    verdict: found
  loop:
    seconds: 62.92
    verdict: missed
payouts-unchanged:
  budget: 60
  linlab:
    seconds: 61.04
    verdict: passes
  loop:
    seconds: 61.05
    verdict: passes
payouts-void-await:
  budget: 60
  linlab:
    seconds: 43.78
    verdict: found
  loop:
    seconds: 63.04
    verdict: missed
pg-pool-109:
  budget: 10
  fixed:
    seconds: 1.16
    verdict: passes
  linlab:
    seconds: 1.22
    verdict: found
  loop:
    seconds: 1.2
    verdict: found
pg-pool-85:
  budget: 10
  fixed:
    seconds: 1.07
    verdict: passes
  linlab:
    seconds: 1.49
    verdict: found
  loop:
    seconds: 10
    verdict: missed
postgres-migrations-23:
  budget: 10
  fixed:
    seconds: 10.07
    verdict: passes
  linlab:
    seconds: 5.14
    verdict: found
  loop:
    seconds: 5.5
    verdict: found
raft-local-read:
  budget: 45
  linlab:
    seconds: 4.46
    verdict: found
  loop:
    seconds: 45.51
    verdict: missed
raft-log-not-saved:
  budget: 45
  linlab:
    seconds: 5.57
    verdict: found
  loop:
    seconds: 3.65
    verdict: found
raft-no-dedupe:
  budget: 45
  linlab:
    seconds: 8.79
    verdict: found
  loop:
    seconds: 6.21
    verdict: found
raft-no-log-check:
  budget: 45
  linlab:
    seconds: 8.39
    verdict: found
  loop:
    seconds: 12.73
    verdict: found
raft-no-prev-term:
  budget: 45
  linlab:
    seconds: 6.47
    verdict: found
  loop:
    seconds: 45.34
    verdict: missed
raft-old-votes:
  budget: 45
  linlab:
    seconds: 8.56
    verdict: found
  loop:
    seconds: 45.87
    verdict: missed
raft-reply-by-index:
  budget: 45
  linlab:
    seconds: 8.37
    verdict: found
  loop:
    seconds: 10.94
    verdict: found
raft-snapshot-without-ids:
  budget: 45
  linlab:
    seconds: 7.22
    verdict: found
  loop:
    seconds: 45.34
    verdict: missed
raft-unchanged:
  budget: 45
  linlab:
    seconds: 45.09
    verdict: passes
  loop:
    seconds: 45.73
    verdict: passes
raft-vote-by-length:
  budget: 45
  linlab:
    seconds: 21.65
    verdict: found
  loop:
    seconds: 46.08
    verdict: missed
raft-vote-not-saved:
  budget: 45
  linlab:
    seconds: 5
    verdict: found
  loop:
    seconds: 7.79
    verdict: found
redis-cluster:
  budget: 45
  linlab:
    seconds: 3.82
    verdict: found
  loop:
    seconds: 5.58
    verdict: found
redis-semaphore-206:
  budget: 10
  fixed:
    seconds: 10.34
    verdict: passes
  fixed-loop:
    seconds: 10
    verdict: passes
  linlab:
    seconds: 1.75
    verdict: found
  loop:
    seconds: 0.93
    verdict: found
redlock-299:
  budget: 10
  fixed:
    seconds: 10.46
    verdict: passes
  linlab:
    seconds: 2.12
    verdict: found
  loop:
    seconds: 1.62
    verdict: found
registry-commit:
  budget: 60
  linlab:
    seconds: 7.4
    verdict: found
  loop:
    seconds: 60.63
    verdict: missed
registry-compaction:
  budget: 60
  linlab:
    seconds: 6.51
    verdict: found
  loop:
    seconds: 60.45
    verdict: missed
registry-log-sync:
  budget: 60
  linlab:
    seconds: 4.85
    verdict: found
  loop:
    seconds: 61.11
    verdict: missed
registry-promise-snapshot:
  budget: 60
  linlab:
    seconds: 6.63
    verdict: found
  loop:
    seconds: 18.09
    verdict: found
registry-read-round:
  budget: 60
  linlab:
    seconds: 15.29
    verdict: found
  loop:
    seconds: 60.6
    verdict: missed
registry-recovery:
  budget: 60
  linlab:
    seconds: 7.85
    verdict: found
  loop:
    seconds: 60.74
    verdict: missed
registry-snapshot-ids:
  budget: 60
  linlab:
    seconds: 7.06
    verdict: found
  loop:
    seconds: 12.54
    verdict: found
registry-step-down:
  budget: 60
  linlab:
    seconds: 6.58
    verdict: found
  loop:
    seconds: 60.34
    verdict: missed
registry-unchanged:
  budget: 60
  linlab:
    seconds: 60.72
    verdict: passes
  loop:
    seconds: 60.89
    verdict: passes
sandboxes-early-ack:
  budget: 45
  linlab:
    seconds: 8.15
    verdict: found
  loop:
    seconds: 9.85
    verdict: found
sandboxes-early-reply:
  budget: 45
  linlab:
    seconds: 12.33
    verdict: found
  loop:
    seconds: 12.17
    verdict: found
sandboxes-job-order:
  budget: 45
  linlab:
    seconds: 13.1
    verdict: found
  loop:
    seconds: 8.13
    verdict: found
sandboxes-key:
  budget: 45
  linlab:
    seconds: 12.23
    verdict: found
  loop:
    seconds: 8.73
    verdict: found
sandboxes-pool-error:
  budget: 45
  linlab:
    seconds: 10.85
    verdict: found
  loop:
    seconds: 6.99
    verdict: found
sandboxes-transaction:
  budget: 45
  linlab:
    seconds: 8.06
    verdict: found
  loop:
    seconds: 33.12
    verdict: found
sandboxes-unchanged:
  budget: 45
  linlab:
    seconds: 45.58
    verdict: passes
  loop:
    seconds: 46.96
    verdict: passes
sequelize-7941:
  budget: 10
  fixed:
    seconds: 8.53
    verdict: passes
  linlab:
    seconds: 2.9
    verdict: found
  loop:
    seconds: 1.67
    verdict: found
sequelize-9245:
  budget: 10
  fixed:
    seconds: 10.12
    verdict: passes
  linlab:
    seconds: 2.64
    verdict: found
  loop:
    seconds: 1.96
    verdict: found
sharedb-327:
  budget: null
  fixed:
    seconds: 21.37
    verdict: passes
  linlab:
    seconds: 7.27
    verdict: found
tanstack-query-8060:
  budget: 10
  fixed:
    seconds: 1.53
    verdict: passes
  linlab:
    seconds: 2.36
    verdict: found
  loop:
    seconds: 1.03
    verdict: found
tanstack-query-8530:
  budget: 10
  fixed:
    seconds: 1.71
    verdict: passes
  linlab:
    seconds: 2.16
    verdict: found
  loop:
    seconds: 1.58
    verdict: found
typeorm-1884:
  budget: 10
  fixed:
    seconds: 2.85
    verdict: passes
  linlab:
    seconds: 2.3
    verdict: found
  loop:
    seconds: 2.69
    verdict: found
typeorm-3608:
  budget: 10
  fixed:
    seconds: 6.83
    verdict: passes
  linlab:
    seconds: 2.44
    verdict: found
  loop:
    seconds: 1.97
    verdict: found
wiki-edit-ids:
  budget: 45
  linlab:
    seconds: 14.39
    verdict: found
  loop:
    seconds: 11.24
    verdict: found
wiki-journal-sync:
  budget: 45
  linlab:
    seconds: 7.33
    verdict: found
  loop:
    seconds: 45.35
    verdict: missed
wiki-replay:
  budget: 45
  linlab:
    seconds: 14.52
    verdict: found
  loop:
    seconds: 42.19
    verdict: found
wiki-snapshot-sync:
  budget: 45
  linlab:
    seconds: 4.03
    verdict: found
  loop:
    seconds: 45.54
    verdict: missed
wiki-torn-record:
  budget: 45
  linlab:
    seconds: 8.96
    verdict: found
  loop:
    seconds: 45.45
    verdict: missed
wiki-unchanged:
  budget: 45
  linlab:
    seconds: 45.21
    verdict: passes
  loop:
    seconds: 45.67
    verdict: passes
write-file-atomic-64:
  budget: null
  fixed:
    seconds: 14.6
    verdict: passes
  linlab:
    seconds: 2.97
    verdict: found
