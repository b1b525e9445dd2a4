// Cases with operations and faults that came to be drawn last: one in sixteen of each, so that they do not take the
// place of what finds other bugs, and all others stay what they were. Which ones is drawn: shards take every n-th
// case.

import { hashNumber, mix, newHash } from '../../../base/hash.ts';

/**
 * - `commits`: several keys in one step, in place of operations on one.
 * - `ends`: the same, and some of what they write ends after a while.
 * - `faults`: the last scenes, and old copies of disks.
 * - `folders`: wrong folders, second processes on one, and reads that end early.
 * - `large`: many large values at once.
 * - `steady`: a client that asks at a fixed rate, answered or not, until long after the faults. These take long.
 * - `backlog`: the same with large values, of which all followers miss one. These take longest.
 * - a corner: a case that is arranged as a whole (corners.ts).
 */
export type Recent =
  | 'commits'
  | 'ends'
  | 'faults'
  | 'folders'
  | 'large'
  | 'steady'
  | 'backlog'
  | Corner;

/** These share one case in 64. */
const CORNERS = [
  ...(['gathered-reads', 'at-the-limits', 'long-values', 'full-acceptors', 'second-life'] as const),
  ...(['empty-successor', 'void-configuration', 'overtaken-by-one'] as const),
];

export type Corner = (typeof CORNERS)[number];

const CORNER_EVERY = 64;

export const isCorner = (recent: Recent | null): recent is Corner =>
  CORNERS.some((one) => one === recent);

/** These share one case in sixteen. */
const LATEST = [
  ...(['folders', 'large', 'folders', 'large', 'folders', 'large', 'folders', 'steady'] as const),
  ...(['folders', 'large', 'folders', 'large', 'folders', 'backlog', 'folders', 'steady'] as const),
];

const CASES = 16;

/** What is recent in the n-th case of any campaign; null for nothing. */
export function recentIn(index: number | undefined): Recent | null {
  if (index === undefined) return null;
  const hash = newHash();
  mix(hash, index);
  const drawn = hashNumber(hash) >>> 0;
  if (drawn % CORNER_EVERY === 3) {
    return CORNERS[Math.floor(drawn / CORNER_EVERY) % CORNERS.length] ?? null;
  }
  if (drawn % CASES === 1) return 'faults';
  if (drawn % CASES === 2) return LATEST[Math.floor(drawn / CASES) % LATEST.length] ?? null;
  if (drawn % CASES !== 0) return null;
  return Math.floor(drawn / CASES) % 2 === 0 ? 'commits' : 'ends';
}
