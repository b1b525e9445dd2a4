// Reads the progress of a campaign. These schemas are large, so commands without one do not load them.

import * as z from 'zod';
import { restoreSecrets } from 'linlab/porcupine/internal/text';
import type { BatchResult } from '../lab/campaign/execution/batch.ts';
import { parseWithSchema } from '../lab/scenario/read.ts';
import type { ProgressFile } from '../schemas/progress.ts';
import { migrateProgress } from '../schemas/migrations.ts';
import { batchResultSchema, PLAN_VERSION, progressSchema } from '../schemas/progress.ts';
import { scenarioSchema } from './scenario-format.ts';

/** Parses a campaign's progress file. Throws `InputError` if it is invalid. */
export function parseProgress(text: string, fileName: string): ProgressFile {
  const migrate = (file: unknown): unknown => migrateProgress(file, PLAN_VERSION);
  const schema = z.preprocess(migrate, progressSchema(scenarioSchema));
  return restoreSecrets(parseWithSchema(schema, text, fileName));
}

const BATCH_RESULT = batchResultSchema(scenarioSchema);

/** Validates a batch result from a remote worker. Returns null if it is invalid. */
export function parseBatchResult(value: unknown): BatchResult | null {
  return BATCH_RESULT.safeParse(value).data ?? null;
}
