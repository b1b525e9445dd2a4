// The results of replaying saved scenarios, as they appear in JSON output.

import * as z from 'zod';
import { count } from '../lab/scenario/schema-parts.ts';
import { verdictSchema } from '../lab/scenario/schema.ts';

const placeSchema = z.strictObject({
  commit: z.string().nullable().describe('Full name; null outside a git repository.'),
  changed: z.boolean().describe('Whether files differed from the commit.'),
  at: z.string().describe('When, ISO 8601.'),
});

export const corpusStatusSchema = z
  .strictObject({
    system: z.string().describe('The system under test.'),
    firstSeen: placeSchema.nullable().describe('Where it first reproduced; null: nowhere.'),
    lastReproduced: placeSchema.nullable().describe('Where it last reproduced; null: nowhere.'),
    passesSince: count('Commits at which it has passed since.'),
    last: placeSchema.extend({
      outcome: z.enum(['reproduces', 'passes', 'other', 'unknown']),
    }),
  })
  .describe('What status.jsonl tells of it.');

export const nearbySchema = z
  .strictObject({
    verdict: z
      .enum(['holds', 'violation', 'unknown'])
      .describe('violation: a variation failed. unknown: no variation reached a verdict.'),
    signature: z.string().nullable().describe('Why a variation failed; null if none did.'),
    variations: count('Variations that ran.'),
    passed: count('Variations that passed.'),
  })
  .describe(
    'The search of nearby schedules, present when a saved failure passed its exact replay.',
  );

export const corpusSchema = z.strictObject({
  scenario: z.string().describe('Path of the scenario, as it was given.'),
  verdict: verdictSchema,
  signature: z.string().nullable().describe('Why it failed; null if it did not.'),
  broken: z
    .strictObject({
      code: z.string().describe('Stable, for programs: unsupported, divergence, process-died, …'),
      message: z.string().describe('In full.'),
    })
    .optional()
    .describe('Why the host did not bring it to an end; missing if it did.'),
  status: corpusStatusSchema.optional(),
  nearby: nearbySchema.optional(),
});
