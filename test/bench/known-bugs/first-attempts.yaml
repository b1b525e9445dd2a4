# The first results of the blind subjects that only the scoreboard runs. They are never measured again,
# because a later search would no longer be blind. The format is that of results.yaml.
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
