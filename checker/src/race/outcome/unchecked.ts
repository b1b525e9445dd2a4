/** The codes for everything that a test can leave unchecked, and the effect of each on its verdict. */

import type { Limit } from '../engine/limits.ts';
import type { Finding } from './finding.ts';

export const CODES = {
  /** The test is inconclusive, even with `allowInconclusive`. */
  fatal: ['aborted', 'incomplete-exhaustive', 'unconfirmed-failure', 'unfinished-jobs'],
  /** The test is inconclusive. */
  gap: [
    'unrepeated-failure',
    'unrepeatable-results',
    'server-clock',
    'too-few-runs',
    'too-many-orders',
    'no-calls',
    'all-crashed',
    'never-completed',
    'no-overlap',
    'fault-not-applied',
    'late-return',
    'lazy-result',
    'shared-row',
    'unused-service',
    'all-rejected',
    'no-data',
    'outdated-failure',
  ],
  /** The test is inconclusive until it answers with an option. */
  question: [
    'differing-data',
    'refused-writes',
    'retry-traces',
    'fault-traces',
    'repeated-requests',
    'unrestored-data',
    'unjudged-writes',
    'no-results',
    'no-dependency',
  ],
  /** The search is partial. */
  partial: [
    'unfinished-pairs',
    'unfinished-faults',
    'unlearned-setups',
    'unplanned-paths',
    'unplanned-orders',
    'few-runs',
    'unexamined-failures',
  ],
  /** The result lists these in `limits`. */
  limit: [
    'limit:schedule',
    'limit:calls',
    'limit:background',
    'limit:idle',
    'limit:jobs',
    'limit:orders',
    'limit:divergence',
    'limit:real-work',
    'limit:time',
    'limit:concurrency',
    'limit:saved-failure',
    'limit:waiting',
    'limit:lag',
    'only-rejected',
    'unstable-results',
    'varying-data',
    'assumed-ids',
    'module-state',
    'skipped-time',
    'unseen-writes',
    'untraced-writes',
    'pooler',
    'hidden-lock-waits',
    'real-blocking-timeouts',
    'other-code',
    'overtaken',
    'interrupted-transaction',
    'faults-withheld',
    'crash-kept-connection',
    'slow-recovery',
  ],
  remark: [
    'never-succeeded',
    'results-only',
    'generated-values',
    'other-cases',
    'shared-connection',
  ],
} as const;

export type Effect = keyof typeof CODES;
export type Code = (typeof CODES)[Effect][number];

/** The reason why calls did not complete or overlap. */
export type Obstacle =
  | 'skipped'
  | 'throws'
  | 'returns'
  | 'open'
  | 'fail'
  | 'info'
  | 'wrapped-whole'
  | 'exhaustive';

export interface Unchecked {
  readonly code: Code;
  /** The methods, fields, tables or services concerned. */
  readonly names?: readonly string[];
  /** A value, or the words of a server or of the application. */
  readonly detail?: string;
  readonly count?: number;
  readonly obstacle?: Obstacle | undefined;
  /** The failure that could be neither confirmed nor refuted, or an example of the difference in question. */
  readonly finding?: Finding;
}

export const fromLimit = (limit: Limit): Unchecked => ({ code: `limit:${limit}` });

export const hasEffect = ({ code }: Unchecked, effect: Effect): boolean =>
  (CODES[effect] as readonly Code[]).includes(code);

export const effectOf = (unchecked: Unchecked): Effect =>
  (Object.keys(CODES) as Effect[]).find((effect) => hasEffect(unchecked, effect)) ?? 'remark';
