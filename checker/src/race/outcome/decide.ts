/** Decides the outcome of a test. No other code does, and this code only reads its arguments. */

import type { Signature } from './signature.ts';
import { byHarm, covers } from './signature.ts';
import type { Unchecked } from './unchecked.ts';
import { hasEffect } from './unchecked.ts';

interface Groupable extends Signature {
  readonly causes: readonly string[];
}

export interface Facts<F> {
  /** The confirmed failures. */
  readonly findings: readonly F[];
  /** The failures that were not examined, because an accepted entry covered them. */
  readonly recognized: readonly Signature[];
  readonly unchecked: readonly Unchecked[];
}

export interface Policy {
  readonly accepted: readonly Signature[];
  readonly allowInconclusive: boolean;
  /** Whether the test has asked for a comparison of the written data. */
  readonly requiresData: boolean;
}

/** The findings with one cause. The first represents them. */
export type Group<F> = readonly [F, ...F[]];

export interface Outcome<F> {
  /** `allowed` is an inconclusive result that the test accepts. Only the first two verdicts reject. */
  readonly verdict: 'failed' | 'inconclusive' | 'allowed' | 'partial' | 'passed';
  /** The findings that are not accepted, worst first. */
  readonly groups: readonly Group<F>[];
  /** The reasons why the absence of findings would prove nothing. */
  readonly gaps: readonly Unchecked[];
  /** The accepted entries that occurred, and those that did not. */
  readonly accepted: readonly Signature[];
  readonly obsolete: readonly Signature[];
}

export function decide<F extends Groupable>(
  { findings, recognized, unchecked }: Facts<F>,
  policy: Policy,
): Outcome<F> {
  const groups = groupByCause(
    distinct(
      findings.filter((finding) => !policy.accepted.some((entry) => covers(entry, finding))),
    ),
  );
  const fatal = unchecked.filter((each) => hasEffect(each, 'fatal'));
  const gaps =
    fatal.length > 0
      ? fatal
      : unchecked.filter(
          (each) =>
            hasEffect(each, 'gap') || (policy.requiresData && each.code === 'unseen-writes'),
        );
  const verdictOf = (): Outcome<F>['verdict'] => {
    if (groups.length > 0) return 'failed';
    if (gaps.length > 0)
      return policy.allowInconclusive && fatal.length === 0 ? 'allowed' : 'inconclusive';
    return unchecked.some((each) => hasEffect(each, 'partial')) ? 'partial' : 'passed';
  };
  const hasOccurred = (entry: Signature): boolean =>
    [...findings, ...recognized].some((each) => each.harm === entry.harm && covers(entry, each));
  return {
    verdict: verdictOf(),
    groups,
    gaps,
    accepted: policy.accepted.filter(hasOccurred),
    obsolete: policy.accepted.filter((entry) => !hasOccurred(entry)),
  };
}

/** Returns the findings that no other one covers, worst first. */
export function distinct<F extends Signature>(findings: readonly F[]): F[] {
  const kept: F[] = [];
  for (const finding of findings.toSorted(byHarm))
    if (!kept.some((known) => covers(known, finding))) kept.push(finding);
  return kept;
}

export function groupByCause<F extends Groupable>(findings: readonly F[]): Group<F>[] {
  const groups: [F, ...F[]][] = [];
  for (const finding of findings) {
    const group = groups.find(([first]) =>
      first.causes.some((key) => finding.causes.includes(key)),
    );
    if (group === undefined) groups.push([finding]);
    else group.push(finding);
  }
  return groups;
}
