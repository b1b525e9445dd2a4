// Schemas for the evidence that a campaign exercised the system, as stored in files and JSON
// output.

import * as z from 'zod';
import { count } from '../lab/scenario/schema-parts.ts';
import { planCoverageSchema } from './plan.ts';

const counts = z.record(z.string(), count('Count.'));
const messages = z.record(z.string(), z.string());

export const evidenceSchema = z
  .strictObject({
    cases: count('Cases that these counts cover.'),
    declaresOperations: z.boolean().describe('Whether the system lists its operation types.'),
    completed: counts.describe('Successful operations by type.'),
    errors: messages.describe('One error for each operation type that never succeeded.'),
    casMismatches: count('Operations of the type cas that returned false.'),
    overlaps: count('Calls that began while another call was in progress.'),
    concurrentCases: count('Cases with several clients and a call that took time.'),
    faults: counts.describe('Applied faults by kind.'),
    ineffectiveFaults: messages.describe('Why a kind of fault never had an effect.'),
    gaps: z
      .array(z.strictObject({ reason: z.string(), remedy: z.string() }))
      .readonly()
      .optional()
      .describe('The missing evidence that the counts do not show.'),
    requiredMarks: z
      .array(z.string())
      .readonly()
      .optional()
      .describe('Coverage points that the campaign must reach.'),
    reach: z
      .strictObject({
        crashPoints: counts.describe('For each system call seen, 1 if a node crashed there.'),
        timers: counts.describe('For each line that set a timer, 1 if the timer fired.'),
        idleMs: count('The longest idle period.'),
        unobserved: z.array(z.string()).readonly().describe('What the host could not observe.'),
        outsideFiles: z
          .array(z.string())
          .readonly()
          .optional()
          .describe('The files that nodes changed outside `dir`, except `disposableFiles`.'),
        exits: z
          .record(z.string(), z.string())
          .optional()
          .describe('The error of each exit after which a node was restarted.'),
      })
      .optional()
      .describe('The crash points and timers of servers.'),
    plan: planCoverageSchema.optional(),
    zeromq: z
      .strictObject({
        processes: count('The most processes that a case used at once.'),
        messages: count('Protocol messages that the processes sent over ZeroMQ sockets.'),
      })
      .optional()
      .describe('Present on the zeromq host.'),
    uncaughtError: z.string().nullable().describe('An error that the adapter left uncaught.'),
  })
  .optional()
  .describe('The evidence behind the verdict. Missing if it was not recorded for every case.');

export const allowInconclusiveSchema = z
  .boolean()
  .optional()
  .describe('True if missing evidence does not affect the exit code.');

export const assessmentFields = {
  evidence: evidenceSchema,
  inconclusive: z
    .array(
      z.strictObject({
        reason: z.string(),
        remedy: z.string(),
        mayBeChance: z.boolean().describe('Whether a correct setup can show this gap by chance.'),
      }),
    )
    .optional()
    .describe('The evidence that a campaign without a violation lacks. Missing for a pass.'),
  allowInconclusive: allowInconclusiveSchema,
};
