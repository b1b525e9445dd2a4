// Renders a campaign's page: the result or progress, the findings with replay forms, and the output
// files.

import { totalsOf } from '../../../lab/campaign/whole-campaign.ts';
import { namesOf } from '../../../report/campaign/stages.ts';
import { formatBytes, formatDecimal, formatDuration, pluralize } from '../../../base/numbers.ts';
import type { Markup } from '../../../report/markup.ts';
import { html, NOTHING } from '../../../report/markup.ts';
import { explainAnomaly } from '../../../report/verdict.ts';
import { factList } from '../../../report/sections/run.ts';
import { escapeInvisible } from '../../../report/view/format.ts';
import type { IndexedFinding } from '../../../report/report.ts';
import {
  describeFailingCases,
  commitFacts,
  describeStopReason,
  findingId,
  sortFindings,
} from '../../../report/report.ts';
import type {
  HostErrorOutput,
  CampaignOutput,
  FindingOutput,
  UndecidedCaseOutput,
} from '../../../schemas/output.ts';
import type { Campaign, CampaignFile } from '../campaigns.ts';
import { isDirectory } from '../campaigns.ts';
import type { ReplayChoice } from '../replay-target.ts';
import {
  caseFileOf,
  PREVIOUS_FOLDER,
  REPORT_FILE,
  runFileOf,
} from '../../../runner/campaign/layout.ts';
import type { Page } from './layout.ts';
import {
  buildUrl,
  badge,
  campaignUrl,
  fileUrl,
  form,
  HOME,
  progressBar,
  progressText,
  renderTime,
} from './components.ts';
import { summaryOf } from './summary.ts';
import { describeGaps } from '../../../lab/campaign/inconclusive.ts';

/** Additional data needed to render a campaign's page. */
export interface CampaignDetails {
  readonly files: readonly CampaignFile[];
  /**
   * A one-sentence summary of each finding that has a readable run record, keyed by scenario path.
   */
  readonly summaries?: ReadonlyMap<string, string>;
  /** The CSRF token to embed in forms. */
  readonly csrfToken: string;
  /** Says how the server would replay a case of the named system, or by default of the campaign's. */
  readonly replayOf: (system?: string) => ReplayChoice;
  /**
   * The command that resumes an interrupted campaign, or null if the campaign cannot be resumed.
   */
  readonly resume: string | null;
}

type Fact = readonly [string, string];

function verdictFacts(verdicts: Pick<CampaignOutput['verdicts'], 'violation' | 'unknown'>): Fact[] {
  return [
    ['Violations', verdicts.violation.toLocaleString('en')],
    ['Unknown', verdicts.unknown.toLocaleString('en')],
  ];
}

function endedFacts(campaign: CampaignOutput): Fact[] {
  const { seed, ended } = campaign;
  const { system, host } = namesOf(campaign);
  const { cases, casesPerSecond, verdicts, operations, virtualSeconds } = totalsOf(campaign);
  return [
    ['System', escapeInvisible(system)],
    ['Host', host],
    ['Seed', String(seed)],
    ...commitFacts(campaign),
    ['Cases', `${cases.toLocaleString('en')}, ${formatDecimal(casesPerSecond)} per second`],
    ...verdictFacts(verdicts),
    ['Operations', operations.toLocaleString('en')],
    ['Time in cases', formatDuration(1000 * virtualSeconds)],
    ...(ended === undefined ? [] : [['Ended', describeStopReason(ended, cases)] as const]),
  ];
}

function liveFacts({ live }: Extract<Campaign['status'], { live: unknown }>): Fact[] {
  const { system, host, seed, process, progress, marksMax } = live;
  const { verdicts, marks } = progress;
  return [
    ['System', escapeInvisible(system)],
    ['Host', host],
    ['Seed', String(seed)],
    ...verdictFacts(verdicts),
    ['Coverage points', marksMax === 0 ? String(marks) : `${String(marks)} of ${String(marksMax)}`],
    ['Process', `${String(process.pid)} on ${escapeInvisible(process.machine)}`],
  ];
}

function factsOf({ status }: Campaign): Fact[] {
  switch (status.kind) {
    case 'running':
    case 'died':
    case 'failed':
      return liveFacts(status);
    case 'ended':
      return endedFacts(status.campaign);
    case 'unreadable':
      return [['Reason', escapeInvisible(status.why)]];
  }
}

function statusNotice({ status }: Campaign, resume: string | null): Markup {
  const resumeHint =
    resume === null ? NOTHING : html` Resume with <code>${escapeInvisible(resume)}</code>.`;
  switch (status.kind) {
    case 'died':
      return html`<p class="meaning">
        The campaign process exited without a final result. Any saved findings appear
        below.${resumeHint}
      </p>`;
    case 'failed':
      return html`<p class="meaning">${escapeInvisible(status.why)}.${resumeHint}</p>`;
    case 'ended': {
      const gapNotes = describeGaps({ ...status.campaign, ...totalsOf(status.campaign) }).map(
        (reason) => html`<p class="note">Inconclusive: ${reason}.</p>`,
      );
      return resume === null
        ? html`${gapNotes}`
        : html`<p class="meaning">The campaign was interrupted.${resumeHint}</p>
            ${gapNotes}`;
    }
    case 'running':
    case 'unreadable':
      return NOTHING;
  }
}

/**
 * Renders a form that replays a scenario, or instructions if this server cannot load the system.
 */
export function replayForm(
  campaign: string,
  file: string,
  csrfToken: string,
  choice: ReplayChoice,
  label: string,
  id: string,
): Markup {
  if ('why' in choice) return html`<p class="no-replay">${escapeInvisible(choice.why)}</p>`;
  const hosts =
    choice.hasOneHost === true
      ? NOTHING
      : html`<select name="host" aria-label="Where to replay ${label}" id="host-${id}">
          <option value="sim">in the simulator</option>
          <option value="zeromq">over ZeroMQ</option>
        </select>`;
  const controls = html`${hosts}<button
      type="submit"
      aria-label="Replay ${label}"
      id="replay-${id}"
    >
      Replay
    </button>`;
  return form('/replay', csrfToken, { campaign, file }, controls, 'replay');
}

/** Renders a link for each `[file, label]` pair whose file exists. */
function linksTo(
  name: string,
  files: readonly CampaignFile[],
  candidates: readonly (readonly [string, string])[],
  first = NOTHING,
): Markup {
  const existing = candidates.filter(([file]) => files.some((entry) => entry.name === file));
  const links = existing.map(
    ([file, text]) => html`<a id="to-${file}" href="${fileUrl(name, file)}">${text}</a>`,
  );
  return html`<p class="links">${first}${links}</p>`;
}

/** Renders a link that opens the report at a finding. A running campaign has no report yet. */
function reportLink({ name, status }: Campaign, index: number, details: CampaignDetails): Markup {
  const hasReport = details.files.some((file) => file.name === REPORT_FILE);
  if (!hasReport || status.kind === 'running') return NOTHING;
  const href = `${fileUrl(name, REPORT_FILE)}#${findingId(index)}`;
  return html`<a class="told" id="told-${index}" href="${href}">What happened</a>`;
}

function findingCard(
  campaign: Campaign,
  { finding, index }: IndexedFinding<FindingOutput>,
  details: CampaignDetails,
): Markup {
  const { signature, anomaly, firstCase, shrunk, scenario } = finding;
  const file = caseFileOf('findings', scenario);
  const run = runFileOf(scenario);
  const meaning = details.summaries?.get(scenario) ?? explainAnomaly(anomaly);
  const { status } = campaign;
  const failing = status.kind === 'ended' ? totalsOf(status.campaign).verdicts.violation : 0;
  const caseCount = describeFailingCases(finding, failing);
  const size = [
    pluralize(shrunk.operations, 'operation'),
    ...(shrunk.faults === 0 ? [] : [pluralize(shrunk.faults, 'fault')]),
    ...(shrunk.overrides === 0 ? [] : [pluralize(shrunk.overrides, 'override')]),
    `first in case ${firstCase.toLocaleString('en')}`,
  ];
  const links: [string, string][] = [
    [file, 'Scenario'],
    [run, 'Run record'],
  ];
  return html`<li class="card found" id="finding-${signature}">
    <h3>
      <span class="badge violation"
        ><span aria-hidden="true">✗</span> ${escapeInvisible(signature)}</span
      >
      ${caseCount === '' ? NOTHING : html`<strong>${caseCount}</strong>`}
      <span>${size.join(', ')}</span>
    </h3>
    ${meaning === null ? NOTHING : html`<p class="gist">${meaning}</p>`}
    ${linksTo(campaign.name, details.files, links, reportLink(campaign, index, details))}
    ${replayForm(campaign.name, file, details.csrfToken, details.replayOf(finding.system), escapeInvisible(signature), file)}
  </li>`;
}

function hostErrorCard(
  campaign: Campaign,
  broken: HostErrorOutput,
  details: CampaignDetails,
): Markup {
  const { code, cases, message, scenario } = broken;
  const file = caseFileOf('broken', scenario);
  return html`<li class="card found" id="broken-${code}">
    <h3>
      <span class="badge unknown"><span aria-hidden="true">?</span> ${escapeInvisible(code)}</span>
      <span>${pluralize(cases, 'case')}</span>
    </h3>
    <p class="gist">${escapeInvisible(message)}</p>
    ${linksTo(campaign.name, details.files, [[file, 'Scenario']])}
    ${replayForm(campaign.name, file, details.csrfToken, details.replayOf(), escapeInvisible(code), file)}
  </li>`;
}

/** Renders the card for a case that the checker could not decide. */
function unknownCard(
  campaign: Campaign,
  unknown: UndecidedCaseOutput,
  details: CampaignDetails,
): Markup {
  const { case: index, why, scenario } = unknown;
  const file = caseFileOf('unknowns', scenario);
  const links: [string, string][] = [
    [file, 'Scenario'],
    [runFileOf(scenario), 'Run record'],
  ];
  const label = `case ${index.toLocaleString('en')}`;
  return html`<li class="card found" id="unknown-${index}">
    <h3>
      <span class="badge unknown"><span aria-hidden="true">?</span> unknown</span>
      <span>${label}</span>
    </h3>
    <p class="gist">${escapeInvisible(why)}</p>
    ${linksTo(campaign.name, details.files, links)}
    ${replayForm(campaign.name, file, details.csrfToken, details.replayOf(), label, file)}
  </li>`;
}

function unknownsIn({ status }: Campaign): readonly UndecidedCaseOutput[] {
  switch (status.kind) {
    case 'running':
    case 'died':
    case 'failed':
      return status.live.unknowns;
    case 'ended':
      return status.campaign.unknowns ?? [];
    case 'unreadable':
      return [];
  }
}

function actionsOf({ name, status }: Campaign, { files }: CampaignDetails): Markup {
  const isRunning = status.kind === 'running';
  const hasReport = files.some(({ name: file }) => file === REPORT_FILE);
  const report = html`<a class="button first" id="report" href="${fileUrl(name, REPORT_FILE)}"
    >Open the report</a
  >`;
  const remove = html`<a
    class="button danger last"
    id="delete"
    href="${buildUrl('/campaign/delete', { name })}"
    >Delete…</a
  >`;
  return html`<div class="actions" id="actions">
    ${hasReport && !isRunning ? report : NOTHING}
    <a class="button" id="zip" href="${buildUrl('/campaign/zip', { name })}">Download as zip</a>
    ${isRunning ? NOTHING : remove}
  </div>`;
}

function fileList(name: string, files: readonly CampaignFile[]): Markup {
  const rows = files.map(
    (file) =>
      html`<li>
        <a id="file-${file.name}" href="${fileUrl(name, file.name)}">${file.name}</a>
        <span class="number">${formatBytes(file.bytes)}</span>
      </li>`,
  );
  return html`<ul class="files">
    ${rows}
  </ul>`;
}

const withoutDirectories = (files: readonly CampaignFile[]): CampaignFile[] =>
  files.filter((file) => !isDirectory(file));

function filesBox({ name }: Campaign, details: CampaignDetails): Markup {
  const files = withoutDirectories(details.files);
  return html`<details class="files-box" id="files">
    <summary>Files <span class="count">${files.length}</span></summary>
    ${fileList(name, files)}
  </details>`;
}

/** Renders the files below a directory of the campaign, such as the data directory of a node. */
export function directoryPage(
  { name }: Campaign,
  directory: string,
  files: readonly CampaignFile[],
): Page {
  const inside = withoutDirectories(files).filter((file) => file.name.startsWith(directory));
  const title = escapeInvisible(directory);
  const body = html`<h1>${title}</h1>
    <p class="note">${pluralize(inside.length, 'file')}</p>
    ${fileList(name, inside)}`;
  return {
    title,
    breadcrumbs: [HOME, [escapeInvisible(name), campaignUrl(name)]],
    body,
    live: null,
  };
}

/**
 * Renders the live-updated content of a campaign's page. Each top-level element needs an ID for DOM
 * patching.
 */
export function campaignBody(campaign: Campaign, details: CampaignDetails): Markup {
  const { status, at } = campaign;
  const summary = summaryOf(campaign);
  const { kind, tone, sentence, findings } = summary;
  const broken = status.kind === 'ended' ? (status.campaign.broken ?? []) : [];
  const unknowns = unknownsIn(campaign);
  const progress =
    status.kind === 'running'
      ? html`<div class="progress" id="progress">
          ${progressBar(status.live)}
          <p>${progressText(status.live)}</p>
        </div>`
      : NOTHING;
  const since = status.kind === 'running' ? new Date(status.live.startedAt) : at;
  return html`<p class="unseen" id="said" role="status">${kind}, ${summary.label}</p>
    <header class="verdict ${tone}" id="headline">
      ${badge(summary)}
      <h1>${sentence}</h1>
      <p class="note">${status.kind === 'running' ? 'Since' : ''} ${renderTime(since)}</p>
      ${statusNotice(campaign, details.resume)}
    </header>
    ${progress}${actionsOf(campaign, details)}
    ${
      findings.length === 0
        ? NOTHING
        : html`<h2 id="findings-title">Findings</h2>
            <ul class="findings" id="findings" data-keyed>
              ${sortFindings(findings).map((entry) => findingCard(campaign, entry, details))}
            </ul>`
    }
    ${
      unknowns.length === 0
        ? NOTHING
        : html`<h2 id="unknowns-title">Undecided cases</h2>
            <ul class="findings" id="unknowns" data-keyed>
              ${unknowns.map((entry) => unknownCard(campaign, entry, details))}
            </ul>`
    }
    ${
      broken.length === 0
        ? NOTHING
        : html`<h2 id="broken-title">Host errors</h2>
            <ul class="findings" id="broken">
              ${broken.map((entry) => hostErrorCard(campaign, entry, details))}
            </ul>`
    }
    <section id="facts" aria-label="Facts">
      <h2>Facts</h2>
      ${factList(factsOf(campaign))}
    </section>
    ${filesBox(campaign, details)}`;
}

export function campaignPage(campaign: Campaign, details: CampaignDetails): Page {
  const { name, status } = campaign;
  const live = status.kind === 'running' ? buildUrl('/campaign/events', { name }) : null;
  return {
    title: escapeInvisible(name),
    breadcrumbs: [HOME],
    body: campaignBody(campaign, details),
    live,
  };
}

/** Renders the confirmation page for deleting a campaign. */
export function deletePage(
  campaign: Campaign,
  entries: readonly CampaignFile[],
  csrfToken: string,
): Page {
  const { name } = campaign;
  const files = withoutDirectories(entries);
  const earlierText = files.some((file) => file.name.startsWith(`${PREVIOUS_FOLDER}/`))
    ? `, including the earlier campaigns in ${PREVIOUS_FOLDER}/`
    : '';
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  const { findings } = summaryOf(campaign);
  const findingsText =
    findings.length === 0 ? '' : ` with ${pluralize(findings.length, 'finding')}`;
  const controls = html`<button type="submit" class="danger first">Delete the campaign</button>`;
  const body = html`<header class="verdict violation" id="headline">
      <h1>Delete ${escapeInvisible(name)}?</h1>
      <p class="meaning">
        This deletes ${pluralize(files.length, 'file')}
        (${formatBytes(bytes)})${findingsText}${earlierText}. This cannot be undone. Files that
        linlab did not create are kept.
      </p>
    </header>
    <div class="actions" id="actions">
      ${form('/campaign/delete', csrfToken, { name }, controls)}
      <a class="button" href="${campaignUrl(name)}">Cancel</a>
    </div>`;
  const breadcrumbs = [HOME, [escapeInvisible(name), campaignUrl(name)] as const];
  return { title: 'Delete', breadcrumbs, body, live: null };
}
