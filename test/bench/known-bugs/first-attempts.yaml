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
