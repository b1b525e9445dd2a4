// The schema of kvpaxos run records.

import type * as z from 'zod';
import type { History } from 'linlab/porcupine';
import type { RunRecord } from '../../lab/run/record.ts';
import { assertSameType } from '../../lab/scenario/schema.ts';
import { createRunSchema } from '../../schemas/run.ts';
import { checkHistory, kvEventSchema } from './history.ts';
import { storeScenarioSchema } from './scenario.ts';
import { traceEntrySchema } from './trace.ts';
import type { StoreScenario } from '../testing/store-scenario.ts';
import type { StoreOperation, StoreResult } from '../kv/stream-operations.ts';

export const runSchema = createRunSchema(
  'linlab/run@1',
  storeScenarioSchema,
  kvEventSchema,
  traceEntrySchema,
)
  .superRefine(({ history }, context) => checkHistory(history, ['history'], context))
  .meta({ title: 'linlab run' });

/** The schema validates only the displayed fields of a trace. */
type StoreRun = Omit<RunRecord, 'format' | 'scenario' | 'history' | 'trace' | 'nodeFiles'> & {
  readonly format: 'linlab/run@1';
  readonly scenario: StoreScenario;
  readonly history: History<StoreOperation, StoreResult>;
};

assertSameType<Omit<z.output<typeof runSchema>, 'trace'>, StoreRun>(true);
