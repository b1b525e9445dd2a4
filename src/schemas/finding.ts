// Schemas for a campaign's findings and for failures that were not shrunk.

import * as z from 'zod';
import { count } from '../lab/scenario/schema-parts.ts';
import { threadDumpsSchema } from './threads.ts';

export const nonNegativeNumber = (description: string): z.ZodNumber =>
  z.number().min(0).describe(description);

export const fraction = (description: string): z.ZodNumber =>
  z.number().min(0).max(1).describe(description);

export const sizeSchema = z
  .strictObject({
    operations: count('Operations.'),
    faults: count('Faults.'),
    overrides: count('Overrides.'),
    replicas: count('Replicas.'),
    clients: count('Clients.'),
  })
  .describe('Size of the shrunk scenario.');

export const rateSchema = z
  .strictObject({
    runs: count('Runs that have a verdict.'),
    reproduced: count('Runs that reproduced the target failure.'),
    low: fraction('Lower bound of the 95% Wilson confidence interval.'),
    high: fraction('Upper bound of the 95% Wilson confidence interval.'),
    hasShortWait: z
      .literal(true)
      .optional()
      .describe('Present if the runs counted a stall or a dead node after a few seconds.'),
  })
  .describe('Failure rate of a nondeterministic scenario.');

export const divergenceSchema = z
  .string()
  .optional()
  .describe(
    'First divergence between two runs of the scenario on a deterministic host, which shows that the system is nondeterministic. Absent if the runs match.',
  );

export const findingSchema = z.strictObject({
  signature: z
    .string()
    .describe('Failure signature. Runs with the same signature count as one finding.'),
  originalSignature: z
    .string()
    .optional()
    .describe(
      'The signature before shrinking, if it differs. Those runs count as this finding too.',
    ),
  anomaly: z
    .string()
    .describe(
      'Type of failure: invariant:ID, crash, liveness, guarantee:NAME, isolation:NAME, rule:NAME, or the name of a history anomaly.',
    ),
  system: z
    .string()
    .optional()
    .describe('Present if a stage in `deployed` found the failure: the system of that stage.'),
  host: z.string().optional().describe('Present with `system`: the host of that stage.'),
  firstCase: count('First case that hit this failure.'),
  cases: count(
    'Number of cases with this failure. 0 if it was found while shrinking another failure.',
  ).optional(),
  scenario: z.string().describe('Path of the shrunk scenario, relative to the working directory.'),
  shrunk: sizeSchema,
  shrinkRuns: count('Number of runs used for shrinking. 0 if the scenario was not shrunk.'),
  shrinkMs: nonNegativeNumber('Wall-clock duration of shrinking in milliseconds.'),
  shrunkToTheEnd: z.boolean().describe('False if shrinking was skipped or ran out of budget.'),
  confirmed: z
    .strictObject({
      zeromq: z.boolean().nullable(),
      live: z.boolean().nullable().optional(),
      liveError: z.string().optional(),
      liveSkipped: z
        .enum(['too-slow', 'no-settle-time', 'outside-server', 'outside-files'])
        .optional()
        .describe('Present if linlab chose not to start real processes, or has stopped them.'),
    })
    .describe(
      'Whether the shrunk scenario gave the same result over real sockets (`zeromq`) or on real processes (`live`), or null if that host failed. `liveError` gives the reason.',
    ),
  rate: rateSchema.optional(),
  parting: divergenceSchema,
  threadDumps: threadDumpsSchema,
  errors: z
    .array(
      z.strictObject({
        stage: z.string().describe('shrinking, repetition, evidence or confirmation.'),
        message: z.string(),
        count: count('Number of steps that threw this exception.'),
      }),
    )
    .optional()
    .describe('Exceptions while the failure was examined. Each cost only the step that threw it.'),
});

export const otherFailureSchema = z.strictObject({
  signature: z.string().describe('Failure signature.'),
  case: count('Case that hit this failure, either directly or during shrinking.'),
  scenario: z
    .string()
    .describe('Path of the unshrunk scenario, relative to the working directory.'),
});
