// Lists the model checker configuration that detects each mutant, and the violation that it
// reports.

export interface Detection {
  readonly mutant: string;
  readonly configuration: string;
  /** The ID of the violated invariant, or `history` for a history that is not linearizable. */
  readonly violation: string;
}

const detectedIn = (configuration: string, violation: string, ...mutants: string[]): Detection[] =>
  mutants.map((mutant) => ({ mutant, configuration, violation }));

const livenessMutants = (...mutants: string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(
    mutants.map((name) => [
      name,
      'This is a liveness bug, and the model checker checks only safety.',
    ]),
  );

/** Mutants that the model checker cannot detect within its bounds, with the reason. */
export const UNDETECTABLE_MUTANTS: Readonly<Record<string, string>> = {
  'accept-beyond-gap': 'It needs two more replicas and three leaders.',
  'rounds-start-anew': 'It needs three leaders and a quorum of replicas that have never voted.',
  'leads-though-overtaken':
    'It needs five replicas, two of which receive messages only from the first leader.',
  'lease-ballot-in-memory':
    'No lease configuration has two proposals of the first leader in flight.',
  'lease-outlives-clock': 'Clock drift is not modeled.',
  'commit-compares-one': 'Multi-key operations are not modeled.',
  'commit-in-parts': 'Multi-key operations are not modeled.',
  'short-read-is-whole': 'Disks are modeled as records, not bytes.',
  'any-folder': 'Data directories are not modeled.',
  'lock-trusts-pid': 'Data directories are not modeled.',
  'promise-cut-short': 'The modeled commands are too small to fill a message.',
  ...livenessMutants(
    'asks-the-same',
    'early-in-vain',
    'gap-unnoticed',
    'leads-only-once',
    'proposed-only-once',
    'refused-without-news',
    'reads-wait-for-ever',
    'void-configuration-awaited',
    'waits-beyond-its-reign',
  ),
};

/** Protocol rules that do not need a mutant, with the reason. */
export const NEEDS_NO_MUTANT: Readonly<Record<string, string>> = {
  commits: 'kv/commit-rules.test.ts tests incorrect versions of this rule.',
  hidesBeforeEnd: 'kv/commit-rules.test.ts tests an incorrect version of this rule.',
  hasCaughtUp:
    'A lagging voter is only slow, because the slots it lacks were chosen before it became a voter.',
  isNext:
    'A reordered request is dropped without a response, which is safe. The no-dedup mutant covers both ordering and deduplication.',
};

/** The expected detection for every mutant that is not in `UNDETECTABLE_MUTANTS`. */
export const DETECTIONS: readonly Detection[] = [
  ...detectedIn('handover', 'chosen-once', 'minority-quorum', 'ignore-accepted'),
  ...detectedIn('handover', 'chosen-once', 'lone-candidate'),
  ...detectedIn('handover', 'promise-kept', 'accept-below-promise'),
  ...detectedIn('duel', 'promise-kept', 'promise-below-promise', 'two-promises-a-round'),
  ...detectedIn('there-and-back', 'chosen-once', 'first-accepted'),
  ...detectedIn('duel', 'chosen-once', 'truncates-beyond'),
  ...detectedIn('overtaken', 'chosen-once', 'decided-by-number'),
  ...detectedIn('compare', 'history', 'cas-when-proposed'),
  ...detectedIn('reads-new-leader', 'history', 'answer-when-proposed'),
  ...detectedIn('snapshot', 'same-state', 'snapshot-ahead-of-slot'),
  ...detectedIn('crash', 'promise-kept', 'volatile-promise'),
  ...detectedIn('crash', 'chosen-once', 'volatile-acceptance'),
  ...detectedIn('steady', 'applied-past-decided', 'skip-gaps'),
  ...detectedIn('steady', 'history', 'silence-is-failed'),
  ...detectedIn('late-acceptance', 'chosen-once', 'old-acceptance-counts'),
  ...detectedIn('wipe', 'promise-kept', 'amnesiac-voter'),
  ...detectedIn('wipe', 'chosen-once', 'old-life-counts'),
  ...detectedIn('damage', 'chosen-once', 'damage-is-the-end', 'lost-is-nothing'),
  ...detectedIn('snapshot', 'chosen-once', 'promise-what-is-gone'),
  ...detectedIn('snapshot', 'same-state', 'snapshot-without-sessions'),
  ...detectedIn('snapshot', 'applied-past-decided', 'snapshot-off-by-one'),
  ...detectedIn('snapshot-changing', 'same-state', 'snapshot-of-proposed-configuration'),
  ...detectedIn('snapshot-twice', 'state-kept', 'stale-snapshot'),
  ...detectedIn('replace', 'chosen-once', 'reign-outlives-configuration'),
  ...detectedIn('remove', 'history', 'removed-serves'),
  ...detectedIn('all-to-choose', 'chosen-once', 'credits-another'),
  ...detectedIn('quorums', 'one-configuration', 'disjoint-quorums'),
  ...detectedIn('reads-old-leader', 'history', 'local-reads', 'read-without-quorum'),
  ...detectedIn('reads-old-leader', 'history', 'read-by-old-round'),
  ...detectedIn('reads-new-leader', 'history', 'read-before-noop'),
  ...detectedIn('reads-here', 'history', 'read-here-at-once'),
  ...detectedIn('lease', 'history', 'lease-not-honoured'),
  ...detectedIn('lease-restart', 'history', 'lease-forgotten'),
  ...detectedIn('lease-first', 'history', 'lease-unpromised'),
  ...detectedIn('lease-late-transfer', 'history', 'late-transfer'),
  ...detectedIn('lease-transfer', 'history', 'lease-outlives-transfer'),
  ...detectedIn('retry', 'history', 'no-dedup', 'dedup-lost-at-failover'),
  ...detectedIn('pipelined', 'history', 'another-result'),
  ...detectedIn('left-waiting', 'history', 'answer-by-slot'),
  ...detectedIn('eviction', 'same-state', 'eviction-by-chance'),
  ...detectedIn('expiry', 'same-state', 'expiry-by-local-clock'),
  ...detectedIn('expiry', 'history', 'execute-without-session', 'expired-is-failed'),
];
