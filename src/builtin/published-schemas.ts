// Generates JSON Schemas (draft 2020-12) from the zod schemas of the file formats, for editors and
// programs in other languages. The build writes them to dist/schemas.

import * as z from 'zod';
import { storeScenarioSchema } from '../kvpaxos/schemas/scenario.ts';
import { compareSchema } from '../schemas/compare.ts';
import { countsFileSchema } from '../schemas/counts.ts';
import { historySchema } from '../kvpaxos/schemas/history.ts';
import { kvpaxosConfigSchema } from '../kvpaxos/schemas/config.ts';
import { isolationSchema } from '../schemas/isolation.ts';
import { liveSchema, servingSchema, watchSchema } from '../schemas/live.ts';
import {
  bisectSchema,
  campaignSchema,
  corpusFolderSchema,
  errorSchema,
  replaySchema,
  shrinkSchema,
} from '../schemas/output.ts';
import { systemRunSchema } from '../schemas/run.ts';
import { runSchema } from '../kvpaxos/schemas/run.ts';
import { statusSchema } from '../schemas/status.ts';
import { systemScenarioSchema } from '../schemas/system-scenario.ts';
import { traceEntrySchema } from '../kvpaxos/schemas/trace.ts';
import { correctVariantsSchema, mutationBenchmarkSchema } from '../schemas/mutation-benchmark.ts';

const SCHEMAS = {
  scenario: storeScenarioSchema,
  'system-scenario': systemScenarioSchema,
  history: historySchema,
  run: runSchema,
  'system-run': systemRunSchema,
  trace: z.array(traceEntrySchema),
  campaign: campaignSchema,
  counts: countsFileSchema,
  compare: compareSchema,
  replay: replaySchema,
  shrink: shrinkSchema,
  bisect: bisectSchema,
  corpus: corpusFolderSchema,
  status: statusSchema,
  zoo: mutationBenchmarkSchema,
  twins: correctVariantsSchema,
  live: liveSchema,
  watch: watchSchema,
  serving: servingSchema,
  isolation: isolationSchema,
  error: errorSchema,
  'kvpaxos-config': kvpaxosConfigSchema,
};

/** These schemas contain the same parts many times, so they refer to definitions. The others stay readable. */
const REPETITIVE = ['run', 'system-run', 'trace', 'campaign', 'watch'];

/** Returns the text of each JSON Schema, keyed by file name, such as `scenario.schema.json`. */
export function publishedSchemas(): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(SCHEMAS).map(([name, schema]) => {
      const reused = REPETITIVE.includes(name) ? 'ref' : 'inline';
      // Describe the input form, in which fields with a default are optional.
      const json = z.toJSONSchema(schema, { io: 'input', reused });
      return [`${name}.schema.json`, `${JSON.stringify(json)}\n`];
    }),
  );
}
