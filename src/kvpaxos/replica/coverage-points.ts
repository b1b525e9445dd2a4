// Coverage points: rare branches that test campaigns must reach. The numeric codes are part of
// trace hashes, so give a new point the next number and never reuse the number of a removed point.

export const COVERAGE_POINT_CODES = {
  // Elections.
  canvassed: 1,
  'refused-canvass': 2,
  'pre-empted': 3,
  'refused-prepare': 4,
  'refused-accept': 5,
  'quorum-lost': 6,
  transferred: 7,
  'transfer-timed-out': 8,
  // Leader proposals.
  'gap-filled-with-command': 9,
  'gap-filled-with-noop': 10,
  'decided-out-of-order': 11,
  retransmitted: 12,
  'refused-busy': 13,
  // Catch-up and snapshots.
  'caught-up': 14,
  'snapshot-taken': 15,
  'snapshot-sent': 16,
  'snapshot-resumed': 17,
  'snapshot-installed': 18,
  'snapshot-stale': 19,
  'log-compacted': 20,
  // Disk recovery.
  'restarted-with-acceptances': 21,
  'restarted-from-snapshot': 22,
  'reported-lost-acceptance': 23,
  'waited-for-lost-acceptance': 24,
  'overruled-lost-acceptance': 25,
  'repaired-from-peers': 26,
  'refused-compacted': 27,
  'began-new-life': 28,
  halted: 29,
  // Configurations.
  'configuration-proposed': 30,
  'configuration-inherited': 31,
  'configuration-applied': 32,
  'refused-old-configuration': 33,
  readmitted: 34,
  retired: 35,
  'format-raised': 36,
  // Reads.
  'read-batched': 37,
  'read-waited-for-noop': 38,
  'read-confirmed': 39,
  'read-by-lease': 40,
  'read-here': 41,
  'refused-during-lease': 42,
  // Sessions.
  registered: 43,
  'duplicate-answered': 44,
  'duplicate-skipped-at-apply': 45,
  'request-before-its-turn': 46,
  'session-expired': 47,
  'session-evicted': 48,
  'answered-expired': 49,
  'refused-oversized': 50,
} as const;

export type CoveragePoint = keyof typeof COVERAGE_POINT_CODES;

export const COVERAGE_POINTS = Object.keys(COVERAGE_POINT_CODES) as readonly CoveragePoint[];
