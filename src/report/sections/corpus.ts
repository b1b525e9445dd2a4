// Formats the results of corpus scenarios across commits, as text for the terminal and as a table
// for the report.

import { pluralize } from '../../base/numbers.ts';
import { overallResult } from '../../lab/campaign/verdict.ts';
import type { Verdict } from '../../lab/run/check-run.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';
import { escapeInvisible } from '../view/format.ts';

interface Revision {
  /** The commit hash, or null outside a git repository. */
  readonly commit: string | null;
  /** True if the working tree had uncommitted changes. */
  readonly changed: boolean;
  /** The time of the run in ISO 8601 format. */
  readonly at: string;
}

/** The fields of a corpus scenario's status that reports display. */
export interface StatusSummary {
  readonly firstSeen: Revision | null;
  readonly lastReproduced: Revision | null;
  readonly passesSince: number;
}

export interface CorpusSummary {
  readonly scenario: string;
  readonly verdict: Verdict;
  readonly signature: string | null;
  /** The host error that prevented the scenario from finishing, if any. */
  readonly broken?: { readonly code: string; readonly message: string } | undefined;
  /** The parts of the scenario that did not take effect, which leaves it without a verdict. */
  readonly unapplied?: readonly string[] | undefined;
  /** The scenario's results in earlier runs, if they were recorded. */
  readonly status?: StatusSummary | undefined;
  /**
   * The result of searching similar schedules. Present if a scenario that was saved as a failure
   * now passes.
   */
  readonly nearby?:
    | {
        readonly verdict: Verdict;
        readonly signature: string | null;
        readonly warning?: string | undefined;
      }
    | undefined;
}

const SHORT_HASH_LENGTH = 10;

function describeRevision({ commit, changed, at }: Revision): string {
  const commitPrefix =
    commit === null ? '' : `${commit.slice(0, SHORT_HASH_LENGTH)}${changed ? ' (modified)' : ''}, `;
  return commitPrefix + at.slice(0, 'YYYY-MM-DD'.length);
}

/** Describes when a scenario first and last failed, and how many times it has passed since. */
export function describeStatus({ firstSeen, lastReproduced, passesSince }: StatusSummary): string {
  if (firstSeen === null || lastReproduced === null) {
    return `never reproduced, ${pluralize(passesSince, 'pass', 'passes')}`;
  }
  const last = `last reproduced at ${describeRevision(lastReproduced)}`;
  const passes = pluralize(passesSince, 'pass', 'passes');
  return `first seen at ${describeRevision(firstSeen)}, ${last}, ${passes} since`;
}

/** Renders a table of the corpus scenarios that have a recorded status. */
export function corpusSection(corpus: readonly CorpusSummary[]): Markup {
  const rows = corpus.map(overallResult).map(({ scenario, verdict, status, nearby }) =>
    status === undefined
      ? NOTHING
      : html`<tr>
          <th scope="row">${escapeInvisible(scenario)}</th>
          <td>${verdict}${nearby?.warning ? `, but ${escapeInvisible(nearby.warning)}` : ''}</td>
          <td>${describeStatus(status)}</td>
        </tr>`,
  );
  if (corpus.every(({ status }) => status === undefined)) return NOTHING;
  return html`<h2>Corpus</h2>
    <table>
      <thead>
        <tr>
          <th scope="col">Scenario</th>
          <th scope="col">Verdict</th>
          <th scope="col">History</th>
        </tr>
      </thead>
      <tbody>
        ${rows}
      </tbody>
    </table>`;
}
