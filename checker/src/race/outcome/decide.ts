/** Decides the outcome of a test. No other code does, and this code only reads its arguments. */

import type { Accepted, Signature } from './signature.ts';
import { accepts, byHarm, explains, isRelated, isSymptom, newDamage } from './signature.ts';
import type { Unchecked } from './unchecked.ts';
import { hasEffect } from './unchecked.ts';

interface Groupable extends Signature {
  readonly causes: readonly string[];
}

export interface Facts<F> {
  /** The confirmed failures, whose damage is not accepted. */
  readonly findings: readonly F[];
  /** The accepted damage that has occurred. */
  readonly recognized: readonly Signature[];
  readonly unchecked: readonly Unchecked[];
}

export interface Policy {
  readonly accepted: readonly Accepted[];
  readonly allowInconclusive: boolean;
  /** Whether the test has asked for a comparison of the written data. */
  readonly requiresData: boolean;
}

/** The findings with the same damage. The first represents them. */
export type Group<F> = readonly [F, ...F[]];

export interface Outcome<F> {
  /** `allowed` is an inconclusive result that the test accepts. Only the first two verdicts reject. */
  readonly verdict: 'failed' | 'inconclusive' | 'allowed' | 'partial' | 'passed';
  /** The findings that are not accepted, worst first. */
  readonly groups: readonly Group<F>[];
  /** The reasons why the absence of findings would prove nothing. */
  readonly gaps: readonly Unchecked[];
  /** The accepted entries that occurred, and those that did not. */
  readonly accepted: readonly Accepted[];
  readonly obsolete: readonly Accepted[];
  /** The failures that pass only because an entry covers all methods. */
  readonly unrelated: readonly Signature[];
}

export function decide<F extends Groupable>(
  { findings, recognized, unchecked }: Facts<F>,
  policy: Policy,
): Outcome<F> {
  const groups = groupByDamage(findings);
  const fatal = unchecked.filter((each) => hasEffect(each, 'fatal'));
  const gaps =
    fatal.length > 0
      ? fatal
      : unchecked.filter(
          (each) =>
            hasEffect(each, 'gap') ||
            hasEffect(each, 'question') ||
            (policy.requiresData && each.code === 'unseen-writes'),
        );
  const verdictOf = (): Outcome<F>['verdict'] => {
    if (groups.length > 0) return 'failed';
    if (gaps.length > 0)
      return policy.allowInconclusive && fatal.length === 0 ? 'allowed' : 'inconclusive';
    return unchecked.some((each) => hasEffect(each, 'partial')) ? 'partial' : 'passed';
  };
  const hasOccurred = (entry: Accepted): boolean =>
    recognized.some(
      (found) =>
        [entry, ...(entry.shown ?? [])].some(({ harm }) => harm === found.harm) &&
        found.damage.some((name) => accepts(entry, found, name)),
    );
  const hasOwnEntry = (found: Signature): boolean =>
    policy.accepted.some(
      (entry) =>
        isRelated(entry, found) && found.damage.some((name) => accepts(entry, found, name)),
    );
  return {
    verdict: verdictOf(),
    groups,
    gaps,
    accepted: policy.accepted.filter(hasOccurred),
    obsolete: policy.accepted.filter((entry) => !hasOccurred(entry)),
    unrelated: distinct(recognized.filter((found) => !hasOwnEntry(found))),
  };
}

/** Returns the findings that the others do not explain, worst first. */
export function distinct<F extends Signature>(findings: readonly F[]): F[] {
  const kept: F[] = [];
  for (const finding of findings.toSorted(byHarm)) if (!explains(kept, finding)) kept.push(finding);
  return kept;
}

export function groupByDamage<F extends Groupable>(findings: readonly F[]): Group<F>[] {
  const groups: [F, ...F[]][] = [];
  for (const finding of distinct(findings)) {
    const group = groups.find(([first]) =>
      isSymptom(finding)
        ? isSymptom(first) &&
          first.harm === finding.harm &&
          first.causes.some((key) => finding.causes.includes(key))
        : newDamage([first], finding).length === 0,
    );
    if (group === undefined) groups.push([finding]);
    else group.push(finding);
  }
  return groups;
}
