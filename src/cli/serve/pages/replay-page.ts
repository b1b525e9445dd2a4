// Renders a replay's status and report, as well as simple error pages.

import { formatDuration } from '../../../base/numbers.ts';
import { overallResult } from '../../../lab/campaign/verdict.ts';
import type { Markup } from '../../../report/markup.ts';
import { html, NOTHING } from '../../../report/markup.ts';
import { VERDICT_SYMBOLS } from '../../../report/verdict.ts';
import { escapeInvisible } from '../../../report/view/format.ts';
import type { ReplayOutput } from '../../../schemas/output.ts';
import { describeNearby } from '../../output/nearby.ts';
import type { Replay } from '../replays.ts';
import { replayForm } from './campaign-page.ts';
import type { Page } from './layout.ts';
import { buildUrl, campaignUrl, form, HOME } from './components.ts';

const HOSTS = {
  sim: ' in the simulator',
  zeromq: ' over ZeroMQ',
  live: ' on real processes',
} as const;

function expectedText({ matchesExpected, hashCompared, nearby, unapplied }: ReplayOutput): string {
  if (nearby !== undefined)
    return `Result: ${escapeInvisible(describeNearby(nearby, { lacksFault: unapplied !== undefined }))}.`;
  if (matchesExpected === null) return 'The scenario file has no recorded result.';
  if (!matchesExpected) return 'The run does NOT match the recorded result.';
  const hash = hashCompared === false ? '' : ', including the trace hash';
  return `The run matches the recorded result${hash}.`;
}

function headlineOf({ request, state }: Replay): Markup {
  const hostLabel = request.host === null ? '' : HOSTS[request.host];
  switch (state.kind) {
    case 'running':
      return html`<header class="verdict replayed running" id="headline">
        <p class="badge running"><span aria-hidden="true">●</span> running</p>
        <h1>Replaying ${request.file}${hostLabel}.</h1>
      </header>`;
    case 'done': {
      const { output } = state;
      const { verdict, signature: anomaly } = overallResult({
        ...output,
        signature: output.anomaly,
      });
      const anomalySuffix = anomaly === null ? '' : `: ${escapeInvisible(anomaly)}`;
      return html`<header class="verdict replayed ${verdict}" id="headline">
        <p class="badge ${verdict}">
          <span aria-hidden="true">${VERDICT_SYMBOLS[verdict]}</span> ${verdict}${anomalySuffix}
        </p>
        <h1>Replayed ${request.file}${hostLabel}.</h1>
        <p class="meaning">${expectedText(state.output)}</p>
      </header>`;
    }
    case 'cancelled':
      return html`<header class="verdict unknown" id="headline">
        <p class="badge unknown"><span aria-hidden="true">?</span> cancelled</p>
        <h1>The replay was cancelled.</h1>
      </header>`;
    case 'failed':
      return html`<header class="verdict unknown" id="headline">
        <p class="badge unknown"><span aria-hidden="true">!</span> no result</p>
        <h1>The replay did not complete.</h1>
        <p class="meaning">${escapeInvisible(state.why)}.</p>
      </header>`;
  }
}

/**
 * Renders the live-updated content of a replay's page. Each top-level element needs an ID for DOM
 * patching.
 */
export function replayBody(replay: Replay, csrfToken: string): Markup {
  const { id, request, state, startedAt, endedAt } = replay;
  const { campaign, file } = request;
  const cancel = html`<button type="submit" id="cancel">Cancel</button>`;
  const report = `/replay/report?id=${id}`;
  const seconds = ((endedAt ?? new Date()).getTime() - startedAt.getTime()) / 1000;
  const actions =
    state.kind === 'running'
      ? html`<span class="spinner" aria-hidden="true"></span
          >${form('/replay/cancel', csrfToken, { id }, cancel)}`
      : html`${state.kind === 'done' ? html`<a class="button first" id="alone" href="${report}">Open the full report</a>` : NOTHING}
          ${replayForm(campaign, file, csrfToken, request, file, 'again')}
          <span class="note">took ${formatDuration(1000 * seconds)}</span>`;
  const reportFrame =
    state.kind === 'done'
      ? html`<iframe
          class="result"
          id="result"
          src="${report}&amp;framed=1"
          title="Report of the run"
          sandbox="allow-scripts allow-downloads"
          allow="clipboard-write"
        ></iframe>`
      : NOTHING;
  return html`<p class="unseen" id="said" role="status">${state.kind}</p>
    ${headlineOf(replay)}
    <p class="note" id="system">System: <code>${escapeInvisible(request.system)}</code></p>
    <div class="actions" id="actions">${actions}</div>
    ${reportFrame}`;
}

export function replayPage(replay: Replay, csrfToken: string): Page {
  const { id, request, state } = replay;
  const parent = [escapeInvisible(request.campaign), campaignUrl(request.campaign)] as const;
  const live = state.kind === 'running' ? buildUrl('/replay/events', { id }) : null;
  const breadcrumbs = [HOME, parent];
  return { title: 'Replay', breadcrumbs, body: replayBody(replay, csrfToken), live, wide: true };
}

/** Renders a page with a single message, such as a not-found error. */
export function messagePage(title: string, text: string): Page {
  const body = html`<header class="verdict unknown" id="headline">
    <h1>${title}</h1>
    <p class="meaning">${text}</p>
  </header>`;
  return { title, breadcrumbs: [HOME], body, live: null };
}
