// Schemas for the mutation benchmark: its baseline file, and the output of `linlab mutants --json` with
// and without `--correct-variants`.

import * as z from 'zod';
import { parseWithSchema } from '../lab/scenario/read.ts';
import { count } from '../lab/scenario/schema-parts.ts';

const distributionSchema = z.strictObject({
  median: z
    .number()
    .min(0)
    .describe('Median. For an even count, the lower of the two middle values.'),
  min: z.number().min(0),
  max: z.number().min(0),
});

const mutantRowSchema = z.strictObject({
  system: z.string().describe('Name of the mutant.'),
  grade: z
    .enum(['easy', 'medium', 'hard'])
    .describe(
      'Difficulty by median number of cases: easy up to 50, medium up to 500, otherwise hard.',
    ),
  trials: count('Number of searches, each with a different seed.'),
  censored: count('Trials that found nothing.'),
  cases: z
    .strictObject({
      median: count('Cases.')
        .nullable()
        .describe('Median number of cases, or null if most trials found nothing.'),
      min: count('Cases.'),
      max: count('Cases.'),
    })
    .describe('Cases until the first finding.'),
  cpuSeconds: distributionSchema.describe(
    'CPU time of the search in seconds, excluding shrinking.',
  ),
  signatures: z
    .record(z.string(), count('Trials.'))
    .describe('Number of trials by the signature of their first finding.'),
  shrunk: z
    .strictObject({
      parts: distributionSchema.describe('Number of operations and faults in the shrunk scenario.'),
      overrides: distributionSchema,
      runs: distributionSchema.describe('Number of runs used for shrinking.'),
      ms: distributionSchema.describe('Wall-clock duration of shrinking in milliseconds.'),
      forms: count('Number of distinct shrunk scenarios, ignoring times, names and targets.'),
      minimal: count('Number of shrunk scenarios from which no single part can be removed.'),
    })
    .nullable()
    .describe('Shrinking statistics, or null if no trial found the bug.'),
  failOnSound: count(
    'Number of shrunk scenarios that also fail on the unmodified system (false positives).',
  ),
  unknownOnSound: z.exactOptional(
    count(
      'Number of shrunk scenarios with an unknown verdict on the unmodified system. Absent if there are none.',
    ),
  ),
});

export const mutationBenchmarkSchema = z
  .strictObject({
    format: z.literal('linlab/zoo@1'),
    seed: count('Seed of the first trial. Later trials use consecutive seeds.'),
    casesMax: count('Case limit per trial. A trial that reaches it without a finding is censored.'),
    replicas: count('Replicas in the cluster.'),
    rows: z.array(mutantRowSchema),
    regressions: z.array(z.string()).describe('Results that are worse than the baseline.'),
  })
  .meta({ title: 'linlab mutants' });

export type MutationBenchmarkOutput = z.output<typeof mutationBenchmarkSchema>;

const variantRowSchema = z.strictObject({
  system: z.string().describe('Name of the correct variant.'),
  twinOf: z.string().describe('The mutant that this correct variant resembles.'),
  cases: count('Cases that were executed.'),
  alarms: z
    .array(z.strictObject({ case: count('Case number.'), signature: z.string() }))
    .describe('Cases that failed.'),
  unknown: count('Number of cases with an unknown verdict.'),
});

export type CorrectVariantRow = z.output<typeof variantRowSchema>;

export const correctVariantsSchema = z
  .strictObject({
    format: z.literal('linlab/twins@1'),
    seed: count('Seed of the cases. Every variant runs the same cases.'),
    cases: count('Number of cases per variant, unless the benchmark was interrupted.'),
    replicas: count('Replicas in the cluster.'),
    rows: z.array(variantRowSchema),
  })
  .meta({ title: 'linlab mutants --correct-variants' });

export type CorrectVariantsOutput = z.output<typeof correctVariantsSchema>;

/** Parses a mutation benchmark result or baseline. Throws `InputError` if it is invalid. */
export function parseMutationBenchmark(text: string, fileName: string): MutationBenchmarkOutput {
  return parseWithSchema(mutationBenchmarkSchema, text, fileName);
}
