# The first results of blind subjects. They are never measured again, because a later search would no
# longer be blind. The format is that of results.yaml.
parcels-attempts:
  budget: 60
  linlab: { verdict: found, seconds: 53.33, shrinkSeconds: 58.86 }
  loop: { verdict: missed, seconds: 61.58 }
parcels-completion:
  budget: 60
  linlab: { verdict: missed, seconds: 61.63 }
  loop: { verdict: missed, seconds: 60.74 }
parcels-cursor:
  budget: 60
  linlab: { verdict: missed, seconds: 61.3 }
  loop: { verdict: found, seconds: 7.7 }
parcels-funds:
  budget: 60
  linlab: { verdict: missed, seconds: 60.78 }
  loop: { verdict: missed, seconds: 61.37 }
parcels-requeue:
  budget: 60
  linlab: { verdict: missed, seconds: 60.59 }
  loop: { verdict: missed, seconds: 60.45 }
parcels-reread:
  budget: 60
  linlab: { verdict: found, seconds: 31.41, shrinkSeconds: 64.41 }
  loop: { verdict: found, seconds: 7.23 }
parcels-revision:
  budget: 60
  linlab: { verdict: found, seconds: 30.6, shrinkSeconds: 54.79 }
  loop: { verdict: found, seconds: 20.21 }
parcels-transit:
  budget: 60
  linlab: { verdict: found, seconds: 32.9, shrinkSeconds: 59.82 }
  loop: { verdict: missed, seconds: 61.17 }
parcels-unchanged:
  budget: 60
  linlab: { verdict: passes, seconds: 61.55 }
  loop: { verdict: passes, seconds: 60.77 }
rota-capacity:
  budget: 60
  linlab: { verdict: found, seconds: 4.96, shrinkSeconds: 2.23 }
  loop: { verdict: found, seconds: 2.45 }
rota-cover:
  budget: 60
  linlab: { verdict: missed, seconds: 60.49 }
  loop: { verdict: missed, seconds: 60.47 }
rota-crew:
  budget: 60
  linlab: { verdict: missed, seconds: 60.23 }
  loop: { verdict: missed, seconds: 60.42 }
rota-leave:
  budget: 60
  linlab: { verdict: found, seconds: 8.2, shrinkSeconds: 2.84 }
  loop: { verdict: found, seconds: 39.59 }
rota-move:
  budget: 60
  linlab: { verdict: found, seconds: 5.97, shrinkSeconds: 5.61 }
  loop: { verdict: missed, seconds: 60.11 }
rota-order:
  budget: 60
  linlab: { verdict: found, seconds: 5.72, shrinkSeconds: 4.25 }
  loop: { verdict: found, seconds: 2.31 }
rota-refund:
  budget: 60
  linlab: { verdict: found, seconds: 6.86, shrinkSeconds: 5.03 }
  loop: { verdict: missed, seconds: 60.39 }
rota-snapshot:
  budget: 60
  linlab: { verdict: found, seconds: 9.4, shrinkSeconds: 3.72 }
  loop: { verdict: missed, seconds: 60.54 }
rota-unchanged:
  budget: 60
  linlab: { verdict: passes, seconds: 60.05 }
  loop: { verdict: passes, seconds: 60.03 }
trips-create:
  budget: 60
  linlab: { verdict: missed, seconds: 63.25 }
  loop: { verdict: found, seconds: 58.49 }
trips-expired:
  budget: 60
  linlab: { verdict: missed, seconds: 60.01 }
  loop: { verdict: missed, seconds: 60.73 }
trips-idle:
  budget: 60
  linlab: { verdict: missed, seconds: 61.17 }
  loop: { verdict: missed, seconds: 61.73 }
trips-lease:
  budget: 60
  linlab: { verdict: found, seconds: 20.86 }
  loop: { verdict: found, seconds: 10.61 }
trips-lock:
  budget: 60
  linlab: { verdict: missed, seconds: 60.87 }
  loop: { verdict: missed, seconds: 60.24 }
trips-name:
  budget: 60
  linlab: { verdict: found, seconds: 15.1 }
  loop: { verdict: found, seconds: 11.04 }
trips-release:
  budget: 60
  linlab: { verdict: found, seconds: 27.69 }
  loop: { verdict: found, seconds: 22.75 }
trips-retry:
  budget: 60
  linlab: { verdict: missed, seconds: 61.86 }
  loop: { verdict: missed, seconds: 62.18 }
trips-unchanged:
  budget: 60
  linlab: { verdict: passes, seconds: 60.48 }
  loop: { verdict: passes, seconds: 60.88 }
views-longest-log: { budget: null, cases: 150, linlab: { verdict: found } }
views-tie-break: { budget: null, cases: 150, linlab: { verdict: found } }
views-unsaved-view: { budget: null, cases: 150, linlab: { verdict: found } }
views-early-truncation: { budget: null, cases: 150, linlab: { verdict: missed } }
views-restart-status: { budget: null, cases: 150, linlab: { verdict: found } }
views-stale-votes: { budget: null, cases: 150, linlab: { verdict: found } }
views-stale-waiters: { budget: null, cases: 150, linlab: { verdict: found } }
views-kept-suffix: { budget: null, cases: 150, linlab: { verdict: found } }
views-journal-replay: { budget: null, cases: 150, linlab: { verdict: found } }
views-request-table: { budget: null, cases: 150, linlab: { verdict: found } }
quorums-1:
  budget: 45
  linlab: { verdict: found, seconds: 37.48 }
  loop: { verdict: missed, seconds: 60.38 }
quorums-2:
  budget: 45
  linlab: { verdict: missed, seconds: 46.02 }
  loop: { verdict: missed, seconds: 60.12 }
quorums-3:
  budget: 45
  linlab: { verdict: found, seconds: 10.68 }
  loop: { verdict: found, seconds: 9.51 }
quorums-4:
  budget: 45
  linlab: { verdict: missed, seconds: 45.16 }
  loop: { verdict: found, seconds: 20 }
quorums-5:
  budget: 45
  linlab: { verdict: found, seconds: 10.18 }
  loop: { verdict: found, seconds: 2.74 }
quorums-6:
  budget: 45
  linlab: { verdict: missed, seconds: 45.46 }
  loop: { verdict: missed, seconds: 60.17 }
quorums-7:
  budget: 45
  linlab: { verdict: found, seconds: 7.83 }
  loop: { verdict: missed, seconds: 60.46 }
quorums-8:
  budget: 45
  linlab: { verdict: missed, seconds: 45.97 }
  loop: { verdict: missed, seconds: 60.4 }
quorums-unchanged:
  budget: 45
  linlab: { verdict: passes, seconds: 45.49 }
  loop: { verdict: passes, seconds: 60.5 }
rentals-1:
  budget: 60
  linlab: { verdict: found, seconds: 39.06 }
  loop: { verdict: missed, seconds: 60.63 }
rentals-2:
  budget: 60
  linlab: { verdict: missed, seconds: 61.36 }
  loop: { verdict: found, seconds: 26.93 }
rentals-3:
  budget: 60
  linlab: { verdict: missed, seconds: 61.01 }
  loop: { verdict: found, seconds: 23.02 }
rentals-4:
  budget: 60
  linlab: { verdict: found, seconds: 22.62 }
  loop: { verdict: found, seconds: 14.72 }
rentals-5:
  budget: 60
  linlab: { verdict: missed, seconds: 61.01 }
  loop: { verdict: missed, seconds: 60.89 }
rentals-6:
  budget: 60
  linlab: { verdict: found, seconds: 20.48 }
  loop: { verdict: found, seconds: 8.48 }
rentals-7:
  budget: 60
  linlab: { verdict: missed, seconds: 60.62 }
  loop: { verdict: missed, seconds: 60.77 }
rentals-8:
  budget: 60
  linlab: { verdict: found, seconds: 24.38 }
  loop: { verdict: found, seconds: 6.4 }
rentals-unchanged:
  budget: 60
  linlab: { verdict: passes, seconds: 61.17 }
  loop: { verdict: passes, seconds: 60.41 }
