// The schema of one event in a history.

import * as z from 'zod';
import { count } from '../lab/scenario/schema-parts.ts';

export function eventSchema<I extends z.ZodType, O extends z.ZodType>(input: I, output: O) {
  return z.strictObject({
    process: count(
      'ID of a single-threaded client process. It must not be reused after an info event.',
    ),
    type: z
      .enum(['invoke', 'ok', 'fail', 'info'])
      .describe(
        'invoke: the operation started. ok: it succeeded. fail: it had no effect. info: its outcome is unknown.',
      ),
    time: z.number().describe('Timestamp in any unit. Timestamps must not decrease.'),
    input: z.exactOptional(input).describe('The operation. Required for invoke events.'),
    output: z
      .exactOptional(output)
      .describe('The result, or null for a write. Required for ok events.'),
    note: z
      .exactOptional(z.string())
      .describe('Reason for a fail or info outcome, or for a retry.'),
  });
}

/** A history event with a system-defined operation and result. */
export const anyEventSchema = eventSchema(z.looseObject({ kind: z.string() }), z.unknown());
