// Reads and writes the files that can belong to kvpaxos or to any other system. The `format` field
// selects the schema.

import * as z from 'zod';
import type { BatchResult } from '../lab/campaign/execution/batch.ts';
import type { RunCheckResult } from '../lab/run/check-run.ts';
import { downgradeToUnknown } from '../lab/run/check-run.ts';
import type { RunRecord } from '../lab/run/record.ts';
import { SYSTEM_RUN_FORMAT } from '../lab/run/record.ts';
import { withSavedKeyOrder } from '../lab/scenario/key-order.ts';
import { parseWithSchema } from '../lab/scenario/read.ts';
import type { Scenario } from '../lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../lab/scenario/scenario.ts';
import { declaredFormat } from '../schemas/format.ts';
import type { ProgressFile } from '../schemas/progress.ts';
import { migrateProgress } from '../schemas/migrations.ts';
import { batchResultSchema, PLAN_VERSION, progressSchema } from '../schemas/progress.ts';
import { systemRunSchema } from '../schemas/run.ts';
import { layOutScenario } from '../schemas/scenario-layout.ts';
import { systemScenarioSchema } from '../schemas/system-scenario.ts';
import { runSchema } from '../kvpaxos/schemas/run.ts';
import { storeScenarioSchema } from '../kvpaxos/schemas/scenario.ts';
import { restoreSecrets, withPlaceholders } from 'linlab/porcupine/internal/text';

export { parseHistory } from '../kvpaxos/schemas/history.ts';

/** Accepts both scenario formats and fills in defaults for omitted fields. */
export const scenarioSchema = z.discriminatedUnion('format', [
  storeScenarioSchema,
  systemScenarioSchema,
]) as unknown as z.ZodType<Scenario>;

/**
 * Parses a scenario file and fills in defaults for omitted fields. A `.json` file must contain
 * strict JSON, and a `.yaml` or `.yml` file must contain YAML. Any other file is read as JSON if it
 * starts with `{` or `[`. Throws `InputError` if the file is invalid.
 *
 * @example
 * ```ts
 * const scenario = parseScenario(readFileSync('bug.yaml', 'utf8'), 'bug.yaml');
 * ```
 */
export function parseScenario(text: string, fileName: string): Scenario {
  const isCustomSystem = declaredFormat(text, fileName) === SYSTEM_SCENARIO_FORMAT;
  const schema = isCustomSystem ? systemScenarioSchema : storeScenarioSchema;
  return withSavedKeyOrder(
    restoreSecrets(parseWithSchema(schema as unknown as z.ZodType<Scenario>, text, fileName)),
  );
}

/**
 * Serializes a scenario as canonical JSON, with keys in schema order and one line per operation,
 * fault and override. A secret from the environment becomes the name of its variable.
 * `parseScenario` restores the same scenario.
 *
 * @example
 * ```ts
 * writeFileSync('bug.json', formatScenario(scenario));
 * ```
 */
export function formatScenario(scenario: Scenario): string {
  return layOutScenario(withPlaceholders(scenarioSchema.parse(scenario)));
}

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
