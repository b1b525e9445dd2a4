// The schema of campaign statistics, used in batch results and in `counts.json`. Shard merging and
// the campaign report are based on these counts.

import * as z from 'zod';
import type { CaseStatistics } from '../lab/campaign/execution/batch.ts';
import { STATE_COUNT_MAX } from '../lab/campaign/statistics/discovery.ts';
import { parseWithSchema } from '../lab/scenario/read.ts';
import { count } from '../lab/scenario/schema-parts.ts';
import { withoutSecrets } from '../lab/run/secrets.ts';

const caseNumber = count('Case number.');

const countsSchema = (description: string): z.ZodRecord<z.ZodString, z.ZodNumber> =>
  z.record(z.string(), count('Count.')).describe(description);

const operationStatsSchema = z.strictObject({
  ok: count('Operations that succeeded.'),
  fail: count('Operations that certainly had no effect.'),
  info: count('Operations of unknown outcome.'),
  latency: countsSchema(
    'Histogram of successful operations by latency in milliseconds, rounded to two significant digits.',
  ),
});

export const mixSchema = z
  .strictObject({
    strategies: countsSchema('Cases by strategy.'),
    planned: countsSchema('Scheduled faults by kind.'),
    begun: countsSchema('Faults that actually started, by kind.'),
    operations: countsSchema('Scheduled operations by kind.'),
    replicas: countsSchema('Cases by total number of replicas.'),
    clients: countsSchema('Cases by number of clients.'),
    operationsPerCase: countsSchema('Cases by number of operations.'),
    faultsPerCase: countsSchema('Cases by number of faults.'),
    features: countsSchema('Cases by the optional features that they use.'),
  })
  .describe('Distribution of the generated cases.');

const serviceSchema = z
  .strictObject({
    operations: z
      .record(z.string(), operationStatsSchema)
      .describe('Statistics by operation kind.'),
    during: z
      .record(z.string(), operationStatsSchema)
      .describe(
        'Statistics by the fault kind that was active at invocation. `quiet` means no fault.',
      ),
    activeMs: countsSchema('Total milliseconds for which each fault kind was active.'),
    rates: z
      .record(
        z.string(),
        countsSchema(
          'Histogram of cases by successful operations per second, rounded to two digits.',
        ),
      )
      .describe(
        'Throughput by active fault kind, for cases in which that kind was active for at least half a second.',
      ),
    byTime: z
      .record(z.string(), operationStatsSchema)
      .describe(
        'Statistics by invocation time within a case. Each key is the start of a time bucket in milliseconds.',
      ),
    activeByTime: countsSchema(
      'For each time bucket, the milliseconds for which cases ran (`all`) and each fault kind was active.',
    ),
  })
  .describe('Outcomes, latency and throughput of operations.');

/** The keyed counters in a campaign's totals. */
export const counterFields = {
  signatures: countsSchema('Failing cases by signature.'),
  firstSeen: z
    .record(z.string(), caseNumber)
    .describe('For each coverage item, the first case that reached it.'),
  states: z
    .record(z.string(), z.tuple([caseNumber, z.int().min(1).max(STATE_COUNT_MAX)]))
    .describe(
      'For each abstract cluster state, the first case that reached it and the number of such cases, capped at 100.',
    ),
  mix: mixSchema,
  service: serviceSchema,
  tellers: z
    .record(z.string(), z.string())
    .describe('For each case that found new coverage, the strategy that generated it.'),
};

export const countsFileSchema = z
  .strictObject({ format: z.literal('linlab/counts@1'), ...counterFields })
  .meta({ title: 'linlab counts' });

export type CampaignCounters = Pick<CaseStatistics, keyof typeof counterFields>;

/** Parses a campaign's `counts.json`. Throws `InputError` if it is invalid. */
export function parseCounts(text: string, fileName: string): CampaignCounters {
  const { format: _format, ...parts } = parseWithSchema(countsFileSchema, text, fileName);
  return parts;
}

/** Serializes the counters as JSON with one top-level field per line. */
export function formatCounts(counters: CampaignCounters): string {
  const { signatures, firstSeen, states, mix, service, tellers } = withoutSecrets(counters);
  const format = 'linlab/counts@1';
  const parts = Object.entries({ format, signatures, firstSeen, states, mix, service, tellers });
  return `{\n${parts.map(([name, part]) => `  "${name}": ${JSON.stringify(part)}`).join(',\n')}\n}\n`;
}
