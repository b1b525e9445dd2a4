# The first results of blind subjects. They are never measured again, because a later search would no
# longer be blind. The format is that of results.yaml.
trips-create: { budget: 60, linlab: { verdict: missed, seconds: 63.25 } }
trips-expired: { budget: 60, linlab: { verdict: missed, seconds: 60.01 } }
trips-idle: { budget: 60, linlab: { verdict: missed, seconds: 61.17 } }
trips-lease: { budget: 60, linlab: { verdict: found, seconds: 20.86 } }
trips-lock: { budget: 60, linlab: { verdict: missed, seconds: 60.87 } }
trips-name: { budget: 60, linlab: { verdict: found, seconds: 15.1 } }
trips-release: { budget: 60, linlab: { verdict: found, seconds: 27.69 } }
trips-retry: { budget: 60, linlab: { verdict: missed, seconds: 61.86 } }
trips-unchanged: { budget: 60, linlab: { verdict: passes, seconds: 60.48 } }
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
