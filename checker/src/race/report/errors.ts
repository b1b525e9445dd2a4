/** The errors with which `race()` rejects. */

import type { Evidence } from '../../internal/index.ts';
import type { RaceFinding, RaceResult } from '../types.ts';

/**
 * Thrown when `race()` finds a failure. Pass its `replay` property to `race()` to reproduce the
 * worst finding.
 */
export class RaceError extends Error {
  override readonly name = 'RaceError';
  /** The replay string of the worst finding, or null if the call arguments cannot be serialized. */
  readonly replay: string | null;
  /** The findings that are not accepted, worst first. The property is not enumerable. */
  declare readonly findings: readonly RaceFinding[];

  constructor(message: string, replay: string | null, findings: readonly RaceFinding[]) {
    super(message);
    this.replay = replay;
    // Test runners print the enumerable properties of an error, which would repeat the details.
    Object.defineProperty(this, 'findings', { value: findings });
  }
}

/**
 * Thrown when `race()` found no failure but could not have detected one, for example because no
 * calls overlapped, or when it cannot tell whether a difference is a bug.
 */
export class InconclusiveError extends Error {
  override readonly name = 'InconclusiveError';
  readonly evidence: Evidence;
  /** Everything that the test left unchecked, with a code for each. The property is not enumerable. */
  declare readonly unchecked: RaceResult['unchecked'];

  constructor(
    reasons: readonly string[],
    evidence: Evidence,
    unchecked: RaceResult['unchecked'],
    suggestsAllowing: boolean,
  ) {
    const advice = suggestsAllowing
      ? '\nTo accept this result, set `allowInconclusive: true`.'
      : '';
    super(
      `race: inconclusive: ${reasons.join('\nAlso, ').replace(/(?<=\nAlso, )[A-Z](?=[a-z])/g, (letter) => letter.toLowerCase())}${advice}`,
    );
    this.evidence = evidence;
    Object.defineProperty(this, 'unchecked', { value: unchecked });
  }
}
