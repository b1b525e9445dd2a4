// Groups cases by error code if their host (the test environment) failed. The first case of each
// group is kept in full, so that users can inspect and replay it.

import type { CampaignResult } from '../../lab/campaign/campaign.ts';
import { withoutSecrets } from '../../lab/run/secrets.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';

export interface HostErrorGroup {
  readonly code: string;
  readonly firstCase: number;
  /** Number of cases that ended with this error code. */
  readonly cases: number;
  /** Full error message of the first case. */
  readonly message: string;
  /**
   * Details of the first case's error, such as the differing results of one step in the simulator
   * and over ZeroMQ.
   */
  readonly detail: unknown;
  readonly scenario: Scenario;
}

/** Returns one group per error code, in order of first occurrence. */
export function groupHostErrors({ broken }: Pick<CampaignResult, 'broken'>): HostErrorGroup[] {
  const groups = new Map<string, HostErrorGroup>();
  for (const { code, case: firstCase, message, detail, scenario } of broken) {
    const existing = groups.get(code);
    if (existing === undefined) {
      groups.set(code, {
        code,
        firstCase,
        cases: 1,
        ...withoutSecrets({ message, detail }),
        scenario,
      });
    } else groups.set(code, { ...existing, cases: existing.cases + 1 });
  }
  return [...groups.values()];
}

/** Formats one line per group, with the case count, the error code and the first error message. */
export function describeHostErrors(groups: readonly HostErrorGroup[]): string[] {
  return groups.map(({ code, firstCase, cases, message }) => {
    // The further lines of a timeout show the log of the node that hangs.
    const [firstLine = ''] = message.split('\n');
    const line = code === 'timeout' ? message.replaceAll('\n', '\n  ') : firstLine;
    const first = `first in case ${firstCase.toLocaleString('en')}`;
    return `${cases.toLocaleString('en')} unknown: ${code}, ${first}: ${line}`;
  });
}
