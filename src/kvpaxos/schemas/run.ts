// The schema of kvpaxos run records.

import type * as z from 'zod';
import type { RunRecord } from '../../lab/run/record.ts';
import { assertSameType } from '../../lab/scenario/schema.ts';
import { createRunSchema } from '../../schemas/run.ts';
import { checkHistory, kvEventSchema } from './history.ts';
import { storeScenarioSchema } from './scenario.ts';
import { traceEntrySchema } from './trace.ts';

export const runSchema = createRunSchema(
  'linlab/run@1',
  storeScenarioSchema,
  kvEventSchema,
  traceEntrySchema,
)
  .superRefine(({ history }, context) => checkHistory(history, ['history'], context))
  .meta({ title: 'linlab run' });

assertSameType<Omit<z.output<typeof runSchema>, 'trace'>, Omit<RunRecord, 'trace' | 'nodeFiles'>>(
  true,
);
