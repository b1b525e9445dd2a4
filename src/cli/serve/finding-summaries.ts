// Summarizes each of a campaign's findings in one sentence. The summaries come from run records,
// which are available while the campaign is still running.

import { formatSummarySentence } from '../../report/verdict.ts';
import { parseRun } from '../../builtin/formats.ts';
import { summarizeVerdict } from '../../builtin/reports.ts';
import type { Campaign, CampaignFile } from './campaigns.ts';
import { openFile } from './campaigns.ts';
import { runFileOf } from '../../runner/campaign/layout.ts';
import { summaryOf } from './pages/summary.ts';

/** Run records above this size are skipped, because parsing them would delay the page. */
const BYTES_MAX = 4 * 1024 * 1024;

/**
 * Caches summaries, because a running campaign's page is rendered repeatedly. Null marks an
 * unreadable record.
 */
const cache = new Map<string, string | null>();
const CACHE_SIZE_MAX = 1000;

async function readSummary(campaign: Campaign, file: CampaignFile): Promise<string | null> {
  const handle = await openFile(campaign, file);
  if (handle === null) return null;
  try {
    return formatSummarySentence(
      summarizeVerdict(parseRun(await handle.readFile('utf8'), file.name)),
    );
  } catch {
    // The record is incomplete or from another version. The page falls back to a generic
    // description of the anomaly.
    return null;
  } finally {
    await handle.close();
  }
}

/** Returns the findings' summaries, keyed by scenario path. */
export async function loadFindingSummaries(
  campaign: Campaign,
  files: readonly CampaignFile[],
): Promise<ReadonlyMap<string, string>> {
  const summaries = new Map<string, string>();
  for (const { scenario } of summaryOf(campaign).findings) {
    const file = files.find(({ name }) => name === runFileOf(scenario));
    if (file === undefined || file.bytes > BYTES_MAX) continue;
    const key = `${campaign.path} ${file.name} ${String(file.changedAt.getTime())}`;
    if (cache.size > CACHE_SIZE_MAX) cache.clear();
    if (!cache.has(key)) cache.set(key, await readSummary(campaign, file));
    const summary = cache.get(key) ?? null;
    if (summary !== null) summaries.set(scenario, summary);
  }
  return summaries;
}
