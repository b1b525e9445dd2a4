// The schema of the doubts of a run, a replay or a campaign.

import * as z from 'zod';

export const doubtsSchema = z
  .array(
    z.strictObject({
      id: z.string().describe('durability, exit:ROLE, rule:NAME or invariant:NAME.'),
      observation: z.string(),
      remedy: z.string().describe('Names the line of the definition that settles the doubt.'),
    }),
  )
  .readonly()
  .optional()
  .describe('Observations that may be intended or may be bugs. Absent if there are none.');
