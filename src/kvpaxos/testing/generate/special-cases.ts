// Selects the cases that use special workloads or faults. Selection uses a hash of the index, because
// shards take every n-th case.

import { hashNumber, mix, newHash } from '../../../base/hash.ts';

/**
 * The kinds of special case.
 *
 * - `faults`: cluster-wide power loss, delayed heartbeat responses, and disks restored from old
 *   copies.
 * - `folders`: wrong data directories, two processes on one directory, and truncated disk reads.
 * - `steady`: an open-loop client sends requests at a fixed rate until long after the faults. These
 *   cases are slow.
 * - `backlog`: a steady load of large values, one of which all followers miss. These cases are the
 *   slowest.
 * - `growth`: appends take a value to its size limit and beyond.
 * - `retries`: clients get no responses across a change of leader, whose clock may be far ahead.
 * - `plain`: no swarm features, whose extra faults and limits can disturb a compound fault. These
 *   cases are the fastest.
 */
export type SpecialCase =
  | 'faults'
  | 'folders'
  | 'steady'
  | 'backlog'
  | 'growth'
  | 'retries'
  | 'plain';

/**
 * Cases with data-directory faults or a stress workload, chosen for one in sixteen generated cases. A kind
 * that is listed several times is chosen more often, and null stands for an ordinary case.
 */
const STRESS_CASES = [
  ...(['folders', 'growth', 'folders', 'retries'] as const),
  ...(['folders', null, 'folders', 'steady'] as const),
  ...(['folders', 'retries', 'folders', 'retries'] as const),
  ...(['folders', 'backlog', 'folders', 'steady'] as const),
];

const SPECIAL_CASE_EVERY = 16;

/**
 * Returns the kind of special case for a case index, or null for an ordinary case. The choice does
 * not depend on the seed.
 */
export function selectSpecialCase(index: number | undefined): SpecialCase | null {
  if (index === undefined) return null;
  const hash = newHash();
  mix(hash, index);
  const hashValue = hashNumber(hash) >>> 0;
  if (hashValue % (SPECIAL_CASE_EVERY / 2) === 7) return 'plain';
  if (hashValue % SPECIAL_CASE_EVERY === 1) return 'faults';
  if (hashValue % SPECIAL_CASE_EVERY !== 2) return null;
  return STRESS_CASES[Math.floor(hashValue / SPECIAL_CASE_EVERY) % STRESS_CASES.length] ?? null;
}
