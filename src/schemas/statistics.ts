// Schemas for the latency, throughput and coverage discovery statistics in a campaign result.

import * as z from 'zod';
import { count } from '../lab/scenario/schema-parts.ts';
import { fraction, nonNegativeNumber } from './finding.ts';

const latency = z
  .number()
  .min(0)
  .nullable()
  .describe('Latency in milliseconds, or null if no operation succeeded.');

const operationStatsFields = {
  ok: count('Operations that succeeded.'),
  fail: count('Operations that certainly had no effect.'),
  info: count('Operations of unknown outcome.'),
  latencyMs: z
    .strictObject({ p50: latency, p90: latency, p99: latency, max: latency })
    .describe(
      'Latency of successful operations, rounded to two digits. The live host uses real time and other hosts use virtual time.',
    ),
};

const caseRatesSchema = z
  .strictObject({
    cases: count('Cases in which this fault kind was active for at least half a second.'),
    p10: nonNegativeNumber('10th percentile.').nullable(),
    p50: nonNegativeNumber('Median.').nullable(),
    p90: nonNegativeNumber('90th percentile.').nullable(),
  })
  .describe('Distribution of successful operations per second across cases.');

export const serviceSummarySchema = z
  .strictObject({
    operations: z
      .record(z.string(), z.strictObject(operationStatsFields))
      .describe('Statistics by operation kind.'),
    during: z
      .record(
        z.string(),
        z.strictObject({
          ...operationStatsFields,
          seconds: nonNegativeNumber('Total seconds for which this fault kind was active.'),
          okPerSecond: nonNegativeNumber(
            'Successful operations per second while this fault kind was active.',
          ).nullable(),
          okPerSecondByCase: caseRatesSchema,
        }),
      )
      .describe(
        'Statistics by the fault kind that was active at invocation. `quiet` means no fault.',
      ),
  })
  .describe('Outcomes, latency and throughput of operations.');

const discoveryStatsSchema = z.strictObject({
  seen: count('Number of distinct items seen.'),
  once: count('Number of items seen in exactly one case.'),
  twice: count('Number of items seen in exactly two cases.'),
  lastNew: count('Last case that found a new item.').nullable(),
  chance: fraction(
    'Good-Turing estimate of the probability that the next case finds a new item.',
  ).nullable(),
  likely: count('Estimated lower bound on the total number of items (Chao estimator).'),
});

export const discoverySchema = z
  .strictObject({
    marks: discoveryStatsSchema,
    states: discoveryStatsSchema
      .nullable()
      .describe('Abstract cluster states, or null if the host cannot observe them.'),
    paid: z
      .record(z.string(), count('Count.'))
      .describe('Number of coverage points, outcomes and states that each strategy found first.'),
  })
  .describe('Coverage found so far, and the probability that the next case finds more.');
