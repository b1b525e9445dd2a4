// The schema of the output of `linlab isolation --json`.

import * as z from 'zod';
import { count } from '../lab/scenario/schema-parts.ts';

const cellSchema = z.strictObject({
  level: z.string().describe('SQL isolation level, such as read committed.'),
  anomaly: z.string().describe('Name of the anomaly, such as G1a.'),
  result: z
    .enum(['prevented', 'occurs', 'occurs-with-writes', 'unknown'])
    .describe(
      'occurs-with-writes: the anomaly occurred only if the observing transaction also wrote.',
    ),
  explanation: z.string().nullable().describe('What happened, or why the result is unknown.'),
  script: z
    .array(z.string())
    .readonly()
    .nullable()
    .describe('Lines of SQL that reproduce the anomaly.'),
});

export const isolationSchema = z
  .strictObject({
    format: z.literal('linlab/isolation@1'),
    server: z.string().describe('Version that the server reports.'),
    cells: z.array(cellSchema).readonly().describe('One cell for each level and anomaly.'),
    assumedLockWaits: count('Number of lock waits that the server did not confirm.'),
  })
  .meta({ title: 'linlab isolation' });

export type IsolationOutput = z.output<typeof isolationSchema>;
