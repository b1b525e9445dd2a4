// Checks that long unbroken strings, such as paths and error messages, do not overflow the server's
// pages on a phone screen.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Campaign } from '../../../src/cli/serve/campaigns.ts';
import { campaignPage, deletePage } from '../../../src/cli/serve/pages/campaign-page.ts';
import type { Page } from '../../../src/cli/serve/pages/layout.ts';
import { renderLayout } from '../../../src/cli/serve/pages/layout.ts';
import { listPage } from '../../../src/cli/serve/pages/list-page.ts';
import { messagePage, replayPage } from '../../../src/cli/serve/pages/replay-page.ts';
import type { ReplayState } from '../../../src/cli/serve/replays.ts';
import type { LiveOutput } from '../../../src/schemas/live.ts';
import { createPageOpener } from '../../support/chromium.ts';
import { findOverflowingElements } from '../../report/overflow.ts';
import { missing } from '../../support/prerequisites.ts';

const LONG_WORD = 'x'.repeat(80);
const timestamp = new Date(0);

const live: LiveOutput = {
  format: 'linlab/live@1',
  id: LONG_WORD,
  system: LONG_WORD,
  host: 'sim',
  seed: 1,
  startedAt: timestamp.toISOString(),
  updatedAt: timestamp.toISOString(),
  secondsLeft: null,
  marksMax: 0,
  findings: [],
  unknowns: [],
  failed: LONG_WORD,
  process: { pid: 1, since: null, machine: LONG_WORD },
  progress: {
    phase: 'running',
    cases: 1,
    casesMax: null,
    seconds: 1,
    secondsMax: null,
    findings: 0,
    casesPerSecond: 1,
    virtualSeconds: 1,
    marks: 0,
    states: 0,
    chanceOfNew: null,
    verdicts: { linearizable: 1, holds: 0, violation: 0, unknown: 0 },
  },
};

const STATUSES: readonly Campaign['status'][] = [
  { kind: 'running', live },
  { kind: 'died', live },
  { kind: 'failed', live, why: LONG_WORD },
  { kind: 'unreadable', why: LONG_WORD },
];
const campaignOf = (status: Campaign['status']): Campaign => {
  return { name: status.kind + LONG_WORD, path: '/', status, at: timestamp };
};
const campaigns = STATUSES.map(campaignOf);
const extra = { files: [], csrfToken: '', replayOf: () => ({ why: LONG_WORD }), resume: LONG_WORD };

function replayPageFor(state: ReplayState): Page {
  const request = {
    campaign: LONG_WORD,
    file: LONG_WORD,
    path: LONG_WORD,
    system: LONG_WORD,
    host: 'sim',
  } as const;
  return replayPage({ id: '1', request, startedAt: timestamp, endedAt: timestamp, state }, '');
}

const PAGES: readonly (readonly [string, Page])[] = [
  ['the campaign list', listPage(campaigns, LONG_WORD, { text: '', verdict: '', system: '' })],
  ...campaigns.map(
    (campaign) =>
      [
        `a campaign with the status ${campaign.status.kind}`,
        campaignPage(campaign, extra),
      ] as const,
  ),
  ['the delete confirmation', deletePage(campaignOf({ kind: 'unreadable', why: '' }), [], '')],
  ['a running replay', replayPageFor({ kind: 'running' })],
  ['a failed replay', replayPageFor({ kind: 'failed', why: LONG_WORD })],
  ['an error page', messagePage(LONG_WORD, LONG_WORD)],
];

describe.skipIf(missing('chromium'))('long unbroken strings', () => {
  let pages: Awaited<ReturnType<typeof createPageOpener>>;
  beforeAll(async () => {
    pages = await createPageOpener();
  });
  afterAll(() => pages.close());

  it.each(PAGES)('fits %s on a phone screen', async (_name, content) => {
    const { text } = await renderLayout(content);
    const page = await pages.open(text, '', { width: 360, keepInitialView: true });
    expect(await findOverflowingElements(page)).toEqual([]);
  });
});
