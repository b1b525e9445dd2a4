// Schemas for monitoring a running campaign: its `live.json` file, and the JSON output of
// `linlab watch` and `linlab serve`.

import * as z from 'zod';
import { parseWithSchema } from '../lab/scenario/read.ts';
import { count } from '../lab/scenario/schema-parts.ts';
import { findingSchema } from './finding.ts';
import { migrateLive } from './migrations.ts';
import { campaignSchema, shardSchema, undecidedCaseSchema } from './output.ts';

const seconds = (description: string): z.ZodNumber => z.number().describe(description);

const processSchema = z
  .strictObject({
    pid: count('Process ID.'),
    since: count('Process start time in clock ticks since boot.')
      .nullable()
      .describe('Process start time, used to detect a reused process ID. Null if unavailable.'),
    machine: z.string().describe('Name of the machine.'),
  })
  .describe('The process that started the campaign.');

const progressSchema = z.strictObject({
  phase: z.enum(['starting', 'running', 'shrinking', 'confirming', 'repeating', 'stopping']),
  cases: count('Cases that have a verdict.'),
  casesMax: count('Maximum number of cases.').nullable(),
  seconds: seconds('Seconds since the campaign started or resumed.'),
  secondsMax: seconds('Time limit in seconds.').nullable(),
  casesPerSecond: z.number().min(0),
  virtualSeconds: z.number().min(0),
  verdicts: z.strictObject({
    linearizable: count('Cases.'),
    holds: count('Cases.'),
    violation: count('Cases.'),
    unknown: count('Cases.'),
  }),
  findings: count('Findings.'),
  marks: count('Number of coverage points reached.'),
  states: count('Number of abstract cluster states seen, or 0 if the host cannot observe them.'),
  chanceOfNew: z
    .number()
    .min(0)
    .max(1)
    .nullable()
    .describe(
      'Estimated probability that the next case finds new coverage, or null if there is no estimate yet.',
    ),
});

export const liveSchema = z
  .strictObject({
    format: z.literal('linlab/live@1'),
    id: z.string().describe('Unique campaign ID.'),
    system: z.string().describe('The system under test.'),
    host: z.enum(['sim', 'zeromq', 'live']),
    seed: count('Seed of the campaign.'),
    shard: shardSchema.optional(),
    process: processSchema,
    startedAt: z.iso.datetime().describe('Time at which the campaign started or resumed.'),
    updatedAt: z.iso
      .datetime()
      .describe('Time at which this file was written. It is updated about once per second.'),
    progress: progressSchema,
    secondsLeft: seconds('Seconds.')
      .nullable()
      .describe('Estimated seconds remaining, or null if there is no estimate yet.'),
    marksMax: count('Total number of coverage points in the system.'),
    findings: z.array(findingSchema).describe('One finding per failure signature.'),
    unknowns: z.array(undecidedCaseSchema).describe('The first cases that the checker gave up on.'),
    failed: z
      .string()
      .nullable()
      .describe('Error that ended the campaign without a result, or null.'),
  })
  .meta({ title: 'linlab live' });

export const watchSchema = z
  .strictObject({
    format: z.literal('linlab/watch@1'),
    state: z
      .enum(['running', 'ended', 'died', 'failed'])
      .describe(
        '`died`: the process exited without leaving a result. `failed`: the campaign reported an error.',
      ),
    live: liveSchema.nullable().describe('Current progress, or null after the campaign has ended.'),
    campaign: campaignSchema
      .nullable()
      .describe('Campaign result, or null until the campaign has ended.'),
    exitCode: count('Exit code.')
      .nullable()
      .describe('Exit code of the campaign, or null while it is running.'),
  })
  .meta({ title: 'linlab watch' });

export const servingSchema = z
  .strictObject({
    format: z.literal('linlab/serving@1'),
    url: z.string().describe('URL of the server, including the access token if one is required.'),
    folder: z
      .string()
      .describe('Directory that contains the campaigns, relative to the working directory.'),
    pid: count('Process ID of the server.'),
  })
  .meta({ title: 'linlab serving' });

export type LiveOutput = z.output<typeof liveSchema>;
export type WatchOutput = z.output<typeof watchSchema>;
export type ServingOutput = z.output<typeof servingSchema>;

/** Parses a running campaign's `live.json`. Throws `InputError` if it is invalid. */
export function parseLive(text: string, fileName: string): LiveOutput {
  return parseWithSchema(z.preprocess(migrateLive, liveSchema), text, fileName);
}

/** Parses one line of `linlab watch --json`. Throws `InputError` if it is invalid. */
export function parseWatch(text: string, fileName: string): WatchOutput {
  return parseWithSchema(watchSchema, text, fileName);
}
