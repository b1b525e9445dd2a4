// Describes why a campaign stopped, for both the report and the terminal.

import type { StopReason } from '../../lab/campaign/campaign.ts';
import { formatProbability, pluralize } from '../../base/numbers.ts';

/** Describes why a campaign stopped after `cases` cases, as a clause without final punctuation. */
export function describeStopReason(ended: StopReason, cases: number): string {
  switch (ended.kind) {
    case 'cases':
      return 'all cases were run';
    case 'plan':
      return 'every planned case was run';
    case 'time':
      return ended.isDefault
        ? 'the default time limit was reached; set another with --time'
        : 'the time limit was reached';
    case 'findings':
      return 'the limit on findings was reached';
    case 'interrupt':
      return 'the campaign was interrupted';
    case 'fatal':
      return 'a case tried to exit, looped forever or ran out of memory';
    case 'plateau': {
      const { lastNews, chance } = ended;
      if (chance !== undefined)
        return `the probability of new coverage in the next case fell to ${formatProbability(chance)}`;
      const plateauLength = pluralize(cases - 1 - (lastNews ?? -1), 'case');
      const since = lastNews === null ? '' : ` after case ${lastNews.toLocaleString('en')}`;
      return `the last ${plateauLength}${since} found no new coverage`;
    }
  }
}
