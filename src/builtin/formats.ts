// Reads and writes the files that can belong to kvpaxos or to any other system. The `format` field
// selects the schema.

import * as z from 'zod';
import type { RunCheckResult } from '../lab/run/check-run.ts';
import { downgradeToUnknown } from '../lab/run/check-run.ts';
import type { RunRecord } from '../lab/run/record.ts';
import { SYSTEM_RUN_FORMAT } from '../lab/run/record.ts';
import { parseWithSchema } from '../lab/scenario/read.ts';
import { declaredFormat } from '../schemas/format.ts';
import { systemRunSchema } from '../schemas/run.ts';
import { runSchema } from '../kvpaxos/schemas/run.ts';
import { restoreSecrets } from 'linlab/porcupine/internal/text';

export { parseHistory } from '../kvpaxos/schemas/history.ts';
export { formatScenario, parseScenario } from './scenario-format.ts';

/** Releases up to 0.8.0 list the reasons why a run is undecided in `doubts`, and call it a pass. */
function migrateDoubts(file: unknown): unknown {
  const { doubts, ...run } = Object(file) as { doubts?: unknown; judgement?: RunCheckResult };
  if (!Array.isArray(doubts) || !run.judgement) return file;
  const undecided = doubts
    .map(
      (entry: unknown) => `${String(Object(entry).observation)}. ${String(Object(entry).remedy)}`,
    )
    .join('. ');
  return { undecided, ...run, judgement: downgradeToUnknown(run.judgement, undecided) };
}

/** Parses a run record. Throws `InputError` if it is invalid. */
export function parseRun(text: string, fileName: string): RunRecord {
  // The cast is needed because the schema validates only the displayed fields of trace steps and
  // produces unbranded numbers.
  const isCustomSystem = declaredFormat(text, fileName) === SYSTEM_RUN_FORMAT;
  const record = parseWithSchema(
    z.preprocess(migrateDoubts, isCustomSystem ? systemRunSchema : runSchema),
    text,
    fileName,
  ) as unknown as RunRecord;
  const { system, scenario, history } = record;
  return { ...record, ...restoreSecrets({ system, scenario, history }) };
}
