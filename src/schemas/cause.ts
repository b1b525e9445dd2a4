// The schema of the evidence for the cause of a failure.

import * as z from 'zod';
import { count } from '../lab/scenario/schema-parts.ts';

const optionalText = (description: string) => z.exactOptional(z.string()).describe(description);

const step = z.strictObject({
  atMs: z.number(),
  node: z.string().describe('Name of the node that took the step.'),
  peer: optionalText('Name of the receiver.'),
  text: z.string(),
  reply: optionalText('Excerpt of the reply.'),
  problem: optionalText('The problem, such as refused.'),
  place: optionalText("The user's code that started the step, as file:line."),
  repeats: z.exactOptional(z.strictObject({ times: count('Equal steps.'), untilMs: z.number() })),
});

const difference = z.strictObject({
  steps: z.array(step).describe('First steps that the other side lacks.'),
  places: z.array(z.string()).describe('First statements that the other side did not execute.'),
});

const window = z.strictObject({
  fault: count('Index of the fault in the scenario.'),
  after: z.exactOptional(step),
  before: z.exactOptional(step),
});

export const leaderChangeSchema = z.strictObject({
  atMs: z.number(),
  replica: count('The new leader, or null if there is none.').nullable(),
  isExact: z.exactOptional(z.literal(true)).describe('The time is not that of a later poll.'),
});

export const causeSchema = z.strictObject({
  values: z.array(z.string()).describe('Generated values that the failure concerns.'),
  steps: z.array(step).describe('Steps that handled these values.'),
  omitted: count('Further steps that did not fit.'),
  windows: z.array(window).describe('Steps between which a fault must start to cause the failure.'),
  thrownAt: optionalText('The exception or failed assertion, as file:line.'),
  unsynced: z.exactOptional(step).describe('A change to a file that was lost for want of a sync.'),
  comparison: z
    .exactOptional(
      z.strictObject({
        change: z.string(),
        failing: difference,
        passing: difference,
        underFault: z
          .exactOptional(z.array(z.string()))
          .describe(
            'First statements that passes executed only if a fault started at another step.',
          ),
      }),
    )
    .describe('Differences from a similar run that passes.'),
  leaders: z
    .exactOptional(z.array(leaderChangeSchema))
    .describe('Changes of leader, with more precise times than the polls have.'),
  source: z.record(z.string(), z.string()).describe('Source text, by file:line.'),
  digests: z
    .record(z.string(), z.string())
    .default({})
    .describe('Digest of each program file that ran, by its path from the working directory.'),
});
