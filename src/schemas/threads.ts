// The schema of the threads that real servers had after a stall.

import * as z from 'zod';
import { count } from '../lab/scenario/schema-parts.ts';

const frameSchema = z.strictObject({
  name: z.string(),
  place: z.string().describe('File and line.'),
  code: z.exactOptional(z.string()).describe('Source line.'),
});

const groupSchema = z.strictObject({
  kind: z.enum(['goroutine', 'thread', 'task', 'promise']),
  count: count('Threads with these frames.'),
  state: z.exactOptional(z.string()).describe('State that the runtime reports.'),
  call: z.exactOptional(z.string()).describe('Function that the first frame has called.'),
  waitsForLock: z
    .exactOptional(z.literal(true))
    .describe('Present if the threads wait for a mutex.'),
  frames: z.array(frameSchema).readonly().describe("Frames in the user's code, innermost first."),
});

export const threadDumpsSchema = z
  .exactOptional(
    z
      .array(
        z.strictObject({
          replica: count('Node index.'),
          groups: z.array(groupSchema).readonly(),
          notes: z.array(z.string()).readonly(),
        }),
      )
      .readonly(),
  )
  .describe('Where the threads of real servers waited after a stall.');
