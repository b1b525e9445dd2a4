// The results of replaying saved scenarios, as they appear in JSON output.

import * as z from 'zod';
import { count } from '../lab/scenario/schema-parts.ts';
import { verdictSchema } from '../lab/scenario/schema.ts';

const runContextSchema = z.strictObject({
  commit: z.string().nullable().describe('Full commit hash, or null outside a git repository.'),
  changed: z.boolean().describe('Whether the working tree had uncommitted changes.'),
  at: z.string().describe('Time of the run, in ISO 8601 format.'),
});

export const corpusStatusSchema = z
  .strictObject({
    system: z.string().describe('The system under test.'),
    firstSeen: runContextSchema
      .nullable()
      .describe('First run that reproduced the failure, or null if none did.'),
    lastReproduced: runContextSchema
      .nullable()
      .describe('Latest run that reproduced the failure, or null if none did.'),
    passesSince: count(
      'Number of commits at which the scenario has passed since it last reproduced.',
    ),
    last: runContextSchema.extend({
      outcome: z.enum(['reproduces', 'passes', 'other', 'unknown']),
    }),
  })
  .describe("Summary of the scenario's entries in status.jsonl.");

export const nearbySchema = z
  .strictObject({
    verdict: z
      .enum(['holds', 'violation', 'unknown'])
      .describe('violation: a variation failed. unknown: the search is inconclusive.'),
    signature: z.string().nullable().describe('Why a variation failed; null if none did.'),
    variations: count('Variations that ran.'),
    passed: count('Variations that passed.'),
    undecided: z.string().optional().describe('Why the saved faults could not be tested.'),
    warning: z
      .string()
      .optional()
      .describe('Names the saved faults for which only substitutes passed.'),
  })
  .describe(
    'The search of nearby schedules, present when a saved failure passed its exact replay.',
  );

export const unappliedSchema = z
  .array(z.string())
  .describe('The saved faults that did not occur in the exact replay, if it found no violation.');

export const corpusSchema = z.strictObject({
  scenario: z.string().describe('Path of the scenario, as given on the command line.'),
  verdict: verdictSchema,
  signature: z.string().nullable().describe('Failure signature, or null if the run did not fail.'),
  broken: z
    .strictObject({
      code: z
        .string()
        .describe('Stable error code, such as unsupported, divergence or process-died.'),
      message: z.string().describe('Full error message.'),
    })
    .optional()
    .describe('Host error that prevented the run from finishing. Absent if the run finished.'),
  status: corpusStatusSchema.optional(),
  unapplied: unappliedSchema.optional(),
  nearby: nearbySchema.optional(),
});
