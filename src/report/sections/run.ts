// Renders the verdict, timeline, narrative, tables and metadata of one run. Run reports and
// campaign reports both use this section.

import { pluralize } from '../../base/numbers.ts';
import { MODULE_PLACEHOLDER } from '../module-placeholder.ts';
import type { BrokenRule } from '../view/broken-rule.ts';
import { isStandalone, memberCounts } from '../../lab/narrative/scenario-size.ts';
import type { Account } from '../../lab/narrative/account.ts';
import { accountOf } from '../../lab/narrative/account.ts';
import { describeTally, tallyOf } from '../../lab/narrative/departures.ts';
import { latencyMarkup } from '../charts/latency.ts';
import { embedRunData } from '../data-script.ts';
import { guaranteesMarkup } from './guarantees.ts';
import { renderLegend } from '../legend.ts';
import type { Markup } from '../markup.ts';
import { escapeText, html, NOTHING } from '../markup.ts';
import { violatedRuleSection, divergenceSection } from './divergence.ts';
import { renderRunTables } from '../tables/timeline.ts';
import { asSentence, formatSummarySentence, verdictSentence, VERDICT_SYMBOLS } from '../verdict.ts';
import type { ReplicaStateSource } from '../run-views.ts';
import { buildRunViews } from '../run-views.ts';
import type { RunView } from '../view/run-view.ts';
import { escapeInvisible } from '../view/format.ts';
import { renderStaticTimeline } from '../static-timeline.ts';
import type { ReportedRun } from '../plugin.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { verdictLabel } from '../../lab/run/check-run.ts';
import { describeNoise } from '../../lab/narrative/descriptions.ts';
import { renderAccount } from './account.ts';
import { violatedMsOf } from '../../lab/run/violation-time.ts';
import type { SavedNodeFile } from './node-files.ts';
import { renderNodeFiles } from './node-files.ts';
import { renderQuotes, renderPrograms, renderStates } from './observations.ts';
import { linkTo, storyLinker } from '../view/story-links.ts';

/** Information that a run report displays in addition to the run record. */
export interface RunReportOptions {
  /** The command line that replays the run. */
  readonly command: string;
  /** The linlab version to display in the report. */
  readonly version: string;
  /**
   * The protocol rule that a mutant violated, and the step at which it caused the failure. Default:
   * none.
   */
  readonly broken?: BrokenRule | null;
  /**
   * A run of the same scenario on the unmodified system, shown for comparison. Default: no
   * comparison.
   */
  readonly sound?: RunRecord;
  /** The source of replica states for the step-by-step view. Default: the view is omitted. */
  readonly states?: ReplicaStateSource;
  /** The saved logs and data directories of the nodes. Default: none. */
  readonly nodeFiles?: readonly SavedNodeFile[];
}

/** A label and its value in a report's metadata list. */
export type Fact = readonly [string, string];

export function factList(facts: readonly Fact[]): Markup {
  const rows = facts.map(
    ([name, value]) =>
      html`<div>
        <dt>${name}</dt>
        <dd>${value}</dd>
      </div>`,
  );
  return html`<dl class="facts">${rows}</dl>`;
}

/**
 * Renders a command with a copy button. Lines wrap between arguments and never at the dashes of an
 * option.
 */
export function commandBox(command: string): Markup {
  const words = escapeInvisible(command).split(' ');
  // A copied command must not have the direction marks that `html` adds.
  const spans = { html: words.map((word) => `<span>${escapeText(word)}</span>`).join(' ') };
  if (command.includes(` --system ${MODULE_PLACEHOLDER}`)) {
    return html`<p class="note">
      Replace ${MODULE_PLACEHOLDER} with the module that exports your system: <code>${spans}</code>
    </p>`;
  }
  return html`<p class="command">
    <code>${spans}</code><button type="button" class="copy">Copy</button>
  </p>`;
}

/**
 * Formats the number of steps. The total matches the step-by-step view, which also counts network
 * and fault events.
 */
function formatStepCount({ steps }: ReportedRun, { stepping }: RunView): string {
  const total = stepping.kind === 'steps' ? stepping.stepLog.count : steps;
  const breakdown =
    steps === total ? '' : `, including ${steps.toLocaleString('en')} replica and client steps`;
  return `${total.toLocaleString('en')}${breakdown}`;
}

/** Maelstrom nodes without a virtual clock run in real time even on the `sim` host. */
const isRealTimeRun = ({ host, traceHash, messages }: RunRecord): boolean =>
  host === 'live' || (traceHash === null && messages !== undefined);

/** Lists the parts and members of a run, as in `2 operations, 1 fault, 3 nodes, 2 clients`. */
export const describeRunSize = (record: ReportedRun): string =>
  [describeTally(tallyOf(record)), ...memberCounts(record.scenario, record.plugin.naming)].join(
    ', ',
  );

function runFacts(
  record: ReportedRun,
  extra: Pick<RunReportOptions, 'version'>,
  view: RunView,
): readonly Fact[] {
  const { scenario } = record;
  const { provenance } = scenario;
  const clusterSettings = record.plugin.describeSettings?.(scenario).join('; ') ?? '';
  const family = provenance?.family === undefined ? '' : ` (${provenance.family})`;
  const origin: Fact[] =
    provenance === undefined
      ? [['Seed', String(scenario.seed)]]
      : [
          [
            'Found in',
            `case ${String(provenance.case)} of seed ${String(provenance.seed)}${family}`,
          ],
        ];
  return [
    ['System', escapeInvisible(record.system)],
    ['Host', record.host],
    ['Scenario', describeRunSize(record)],
    ...(clusterSettings === '' ? [] : [['Cluster', clusterSettings] as const]),
    ...origin,
    [
      'Last response at',
      `${record.virtualMs.toLocaleString('en')} ms of ${isRealTimeRun(record) ? 'real' : 'virtual'} time`,
    ],
    ...(record.steps === 0 ? [] : [['Steps', formatStepCount(record, view)] as const]),
    ['Trace hash', record.traceHash ?? 'none (the host runs in real time)'],
    ...(isStandalone(scenario)
      ? []
      : [['Protocol version', String(record.protocolVersion)] as const]),
    ...(record.commit === undefined ? [] : [['Commit', escapeInvisible(record.commit)] as const]),
    ['linlab', extra.version],
  ];
}

const CHECK_INCOMPLETE_NOTE =
  'The checker could not determine whether a valid order of the operations exists, so this run is inconclusive.';

const RUN_TRUNCATED_NOTE =
  'The run was stopped before the clients received all their responses, so it is inconclusive.';

const LIVENESS_UNKNOWN_NOTE =
  'The responses that the clients received are consistent, but this run could not determine whether the system makes progress.';

/** The factor by which the suggested command increases an exhausted step budget or check budget. */
const BUDGET_FACTOR = 10;

/** Suggests a command with a larger budget if the run or the checker exhausted its budget. */
function renderBudgetAdvice({ judgement, host, ...run }: ReportedRun, command: string): Markup {
  if (judgement.verdict === 'unknown' && run.isCutShort === true) {
    return html`<h2>Next step</h2>
      <p class="note">The run exceeded its step budget. Retry with ten times the budget:</p>
      ${commandBox(`${command} --step-budget ${String(run.steps * BUDGET_FACTOR)}`)}`;
  }
  if (judgement.gaveUp === undefined) return NOTHING;
  const { statesMax } = judgement.gaveUp;
  const budget = `--check-budget ${String(statesMax * BUDGET_FACTOR)}`;
  const limitNote = `The checker was limited to ${statesMax.toLocaleString('en')} states.`;
  const advice =
    host === 'live'
      ? html`<p class="note">
          ${limitNote} To raise the limit, run linlab recheck on this run's record with ${budget}.
        </p>`
      : html`<p class="note">${limitNote} Retry with ten times the budget:</p>
          ${commandBox(`${command.replace(/ --check-budget \d+/, '')} ${budget}`)}`;
  return html`<h2>Next step</h2>
    ${advice}`;
}

function explainUnknownVerdict({ isCutShort, undecided }: ReportedRun): string {
  if (isCutShort === true) return RUN_TRUNCATED_NOTE;
  return undecided === undefined ? CHECK_INCOMPLETE_NOTE : LIVENESS_UNKNOWN_NOTE;
}

/** The summary of a failure names at most this many faults and disturbed messages. */
const NAMED_FAULTS_MAX = 3;

/** Names the faults of a failing run in one sentence. Returns an empty string for any other run. */
function describeFaults(record: RunRecord, view: RunView): string {
  const { judgement, scenario } = record;
  if (judgement.verdict !== 'violation') return '';
  const untilMs = violatedMsOf(record);
  const faults = view.faults.filter(({ begun, fromMs }) => begun && fromMs <= untilMs);
  const causes = [...faults, ...view.overrides].map(({ sentence }) => sentence.replace(/;.*/, ''));
  if (causes.length === 0)
    return scenario.noise === null
      ? 'No fault was injected.'
      : `No fault was injected, but ${describeNoise(scenario.noise, false)}.`;
  const more =
    causes.length > NAMED_FAULTS_MAX
      ? `; and ${String(causes.length - NAMED_FAULTS_MAX)} more`
      : '';
  return `${causes.length === 1 ? 'Fault' : 'Faults'}: ${causes.slice(0, NAMED_FAULTS_MAX).join('; ')}${more}.`;
}

function verdictMarkup(
  record: ReportedRun,
  { gist, details, tally, states }: Account,
  headingLevel: HeadingLevel,
): Markup {
  const { verdict, anomaly, explanation } = record.judgement;
  const meaning =
    verdict === 'unknown' ? html`<p class="meaning">${explainUnknownVerdict(record)}</p>` : NOTHING;
  const sentence = verdictSentence(record);
  const name =
    anomaly === null ? NOTHING : html` <span class="anomaly">${escapeInvisible(anomaly)}</span>`;
  const otherFailures = record.failures
    .filter(({ detail }) => !explanation.includes(detail))
    .map(
      ({ kind, atMs, detail }) =>
        html`<p class="explanation">Also, ${kind} at ${atMs} ms: ${asSentence(detail)}</p>`,
    );
  return html`<p class="badge ${verdict}">
      <span aria-hidden="true">${VERDICT_SYMBOLS[verdict]}</span>
      ${verdictLabel(verdict, record.property)}${name}
    </p>
    <span class="tally">${describeTally(tally)}</span>
    ${headingLevel === 'h1' ? html`<h1>${sentence}</h1>` : html`<h3>${sentence}</h3>`} ${meaning}
    <p class="gist">${formatSummarySentence(gist)}</p>
    ${details.length === 0 ? NOTHING : html`<pre class="script">${details.join('\n')}</pre>`}
    ${renderStates(states)} ${otherFailures}`;
}

/**
 * The maximum number of operations listed in the summary of the longest linearizable prefix. The
 * table lists the rest.
 */
const LISTED_OPERATIONS_MAX = 6;

const BLOCKED_INTROS = {
  one: 'This operation must come next, but is not valid here',
  many: 'One of these operations must come next, but none is valid here',
};

function renderLongestPrefix({ stuck, operations }: RunView): Markup {
  if (stuck === null) return NOTHING;
  const { key, count: total, beginning: prefix, next, isComplete } = stuck;
  const renderOperation = (id: number): Markup => {
    const { label = '', lane = '' } = operations[id] ?? {};
    return html`<code>${label}</code> by ${lane}`;
  };
  const omittedCount = Math.max(0, prefix.length - LISTED_OPERATIONS_MAX);
  const prefixItems = prefix
    .slice(omittedCount)
    .map(({ id }) => html`<li>${renderOperation(id)}</li>`);
  const blocked = next.map(({ id, why }) => html`<li>${renderOperation(id)}: ${why}.</li>`);
  const qualifier = isComplete ? '' : ' found within the search limit';
  const truncationNote = omittedCount > 0 ? `; the last ${String(LISTED_OPERATIONS_MAX)} are` : '';
  const list = html`<ol start="${omittedCount + 1}">
    ${prefixItems}
  </ol>`;
  const blockedList = html`<p>${BLOCKED_INTROS[blocked.length === 1 ? 'one' : 'many']}:</p>
    <ul>
      ${blocked}
    </ul>`;
  return html`<div class="beginning">
    <p>
      The longest linearizable prefix${qualifier} contains ${prefix.length} of
      ${pluralize(total, 'operation')} on
      <code>${key}</code>${truncationNote}.
    </p>
    ${prefixItems.length === 0 ? NOTHING : list} ${blocked.length === 0 ? NOTHING : blockedList}
  </div>`;
}

function renderStepper({ stepping }: RunView): Markup {
  if (stepping.kind === 'none') {
    if (stepping.why === '') return NOTHING;
    return html`<h2>Step by step</h2>
      <p class="note">${stepping.why}</p>`;
  }
  const { count: steps } = stepping.stepLog;
  return html`<details class="step-by-step">
    <summary>Step by step <span class="count">${pluralize(steps, 'step')}</span></summary>
    <h2 class="unseen">Steps of the run</h2>
    <div class="stepper">
      <p class="note">Enable JavaScript to step through the run.</p>
    </div>
  </details>`;
}

/**
 * Returns a suffix that makes the ARIA labels of each run on a page unique. The suffix is empty for
 * the main run of a run report.
 */
const runLabelSuffix = (run: number, headingLevel: HeadingLevel): string =>
  run === 0 && headingLevel === 'h1' ? '' : `, run ${String(run)} of the page`;

/** For a run of unmodified kvpaxos, `baselineFor` is the index of the mutant's run on the page. */
function timelineMarkup(
  record: ReportedRun,
  view: RunView,
  run: number,
  labelSuffix: string,
  baselineFor = '',
): Markup {
  const link = (item: string): string => linkTo(run, item);
  const { markup, initialView } = embedRunData(view);
  return html`<section
    class="run"
    id="run-${run}"
    data-system="${escapeInvisible(record.system)}"
    data-baseline-for="${baselineFor}"
    aria-label="Timeline of ${escapeInvisible(record.system)}${labelSuffix}"
  >
    <div class="timeline">
      ${initialView === null ? NOTHING : renderStaticTimeline(initialView)}
      <p class="note">
        The interactive timeline appears here. If it does not, JavaScript is disabled or this file
        is truncated. The tables below contain the same data.
      </p>
    </div>
    ${renderStepper(view)} ${renderLegend(view)} ${renderLongestPrefix(view)}
    ${latencyMarkup(view, link, labelSuffix)} ${renderRunTables(view, link, labelSuffix)} ${markup}
  </section>`;
}

function renderBaselineRun(
  baseline: ReportedRun | undefined,
  view: RunView | null,
  run: number,
): Markup {
  if (baseline === undefined || view === null) return NOTHING;
  return html`<details class="baseline">
    <summary>
      The same scenario on <code>${escapeInvisible(baseline.system)}</code>:
      <span class="badge ${baseline.judgement.verdict}"
        ><span aria-hidden="true">${VERDICT_SYMBOLS[baseline.judgement.verdict]}</span>
        ${baseline.judgement.verdict}</span
      >
    </summary>
    ${timelineMarkup(baseline, view, run, runLabelSuffix(run, 'h3'), String(run - 1))}
  </details>`;
}

/** The heading level of a run: `h1` in a run report and `h3` inside a campaign report. */
type HeadingLevel = 'h1' | 'h3';

interface Section {
  readonly markup: Markup;
  /** A sentence that names the faults of a failing run. */
  readonly faults: string;
  /** The index of the next run on the page. */
  readonly nextRun: number;
}

/**
 * Renders the violated rule if it is known, or else the first divergence from unmodified kvpaxos.
 * Renders nothing if there is no run to compare with.
 */
function ruleMarkup(
  { system }: ReportedRun,
  { broken, sound: baseline }: RunReportOptions,
  { view, divergence, context }: ReturnType<typeof buildRunViews>,
  run: number,
): Markup {
  if (broken === undefined || broken === null) {
    return context === null ? NOTHING : divergenceSection(divergence, context);
  }
  const turn = view.stepping.kind === 'steps' ? view.stepping.stepLog.turn : null;
  const names = {
    system: escapeInvisible(system),
    baselineName: escapeInvisible(baseline?.system ?? 'unmodified kvpaxos'),
  };
  const comparison =
    divergence === null || context === null ? null : { found: divergence, context };
  return violatedRuleSection(broken, { ...names, run, turn }, comparison);
}

/** Renders only the history of a run, as an example in the report of a campaign that has no findings. */
export function historySection(record: ReportedRun, extra: RunReportOptions): Markup {
  const { view } = buildRunViews(record, extra, 0, false);
  return html`<h2>One passing case</h2>
    <p>${describeRunSize(record)}</p>
    ${commandBox(extra.command)} ${timelineMarkup(record, view, 0, '')}`;
}

/** A run without a violation gets a shorter story. */
const PASS_STORY_LINES = 12;

/**
 * Renders the complete section for one run. `run` is the run's zero-based index on the page, which
 * deep links use.
 */
export function runSection(
  record: ReportedRun,
  extra: RunReportOptions,
  run: number,
  headingLevel: HeadingLevel = 'h1',
): Section {
  const views = buildRunViews(record, extra, run, headingLevel === 'h1');
  const { view, baselineView } = views;
  const faults = describeFaults(record, view);
  const isFailure = record.judgement.verdict === 'violation';
  const account = accountOf(record, isFailure ? undefined : PASS_STORY_LINES);
  const below = html`<h2>Reproduce</h2>
    ${commandBox(extra.command)} ${renderNodeFiles(extra.nodeFiles)} ${renderPrograms(record)}`;
  const quotes = [
    renderQuotes('Logged errors', account.errors),
    renderQuotes('Waiting threads', account.threads),
  ];
  const beside = html`${quotes}${ruleMarkup(record, extra, views, run)}`;
  const linkOf = storyLinker(view, run);
  const markup = html`<header class="verdict ${record.judgement.verdict}">
      ${verdictMarkup(record, account, headingLevel)} ${renderBudgetAdvice(record, extra.command)}
    </header>
    ${renderAccount(record, account, run, { below, beside, linkOf })}
    <h2 class="unseen">Timeline</h2>
    ${timelineMarkup(record, view, run, runLabelSuffix(run, headingLevel))}
    ${renderBaselineRun(extra.sound && { ...extra.sound, plugin: record.plugin }, baselineView, run + 1)}
    ${guaranteesMarkup(record)}
    <details class="table kept about-run">
      <summary>Details <span class="gist">versions, seed, size, hash</span></summary>
      ${factList(runFacts(record, extra, view))}
    </details>`;
  return { markup, faults, nextRun: run + (extra.sound === undefined ? 1 : 2) };
}
