// Orders the findings of a campaign for display and describes how many failing cases each one
// accounts for.

import type { CampaignFinding } from './summary.ts';
import { pluralize } from '../../base/numbers.ts';

type SortableFinding = Pick<CampaignFinding, 'anomaly' | 'cases' | 'shrunk'>;

export interface IndexedFinding<Finding> {
  readonly finding: Finding;
  /** The finding's index in the campaign, which determines its file names and URL anchor. */
  readonly index: number;
}

/**
 * Ranks an anomaly from most specific (0) to least specific (2). An invariant violation identifies
 * the cause, whereas `non-linearizable` does not.
 */
function vagueness({ anomaly }: SortableFinding): number {
  if (anomaly.startsWith('invariant:')) return 0;
  return anomaly === 'non-linearizable' ? 2 : 1;
}

const shrunkSize = ({ shrunk }: SortableFinding): number =>
  shrunk.operations + shrunk.faults + shrunk.overrides;

/**
 * Sorts findings by the most specific anomaly, then the most failing cases, then the smallest
 * shrunk scenario.
 */
export function sortFindings<Finding extends SortableFinding>(
  findings: readonly Finding[],
): IndexedFinding<Finding>[] {
  const indexed = findings.map((finding, index) => ({ finding, index }));
  return indexed.sort(
    ({ finding: left }, { finding: right }) =>
      vagueness(left) - vagueness(right) ||
      (right.cases ?? 0) - (left.cases ?? 0) ||
      shrunkSize(left) - shrunkSize(right),
  );
}

/**
 * Describes the finding's share of the failing cases. Returns an empty string if the count was not
 * recorded.
 */
export function describeFailingCases(
  { cases }: Pick<CampaignFinding, 'cases'>,
  failing: number,
): string {
  if (cases === undefined) return '';
  if (cases === 0) return 'found while shrinking another failure';
  return cases === failing && failing > 1
    ? `all ${pluralize(failing, 'failing case')}`
    : `${cases.toLocaleString('en')} of ${pluralize(failing, 'failing case')}`;
}

export function formatFindingSize({ shrunk }: CampaignFinding): string {
  const { operations, faults, overrides } = shrunk;
  return `${pluralize(operations, 'operation')}, ${pluralize(faults, 'fault')}, ${pluralize(overrides, 'override')}`;
}

/** Returns `case 4`, followed by the stage if the campaign's own cases did not have the failure. */
export function describeFirstCase({ firstCase, system, host = '' }: CampaignFinding): string {
  const stage = system === undefined ? '' : ` of ${system} on ${host}`;
  return `case ${firstCase.toLocaleString('en')}${stage}`;
}
