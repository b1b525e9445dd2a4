// Reads and writes the scenarios of kvpaxos and of any other system. A replay needs only these schemas,
// so they are apart from the larger ones of run records.

import * as z from 'zod';
import { withSavedKeyOrder } from '../lab/scenario/key-order.ts';
import { parseWithSchema } from '../lab/scenario/read.ts';
import type { Scenario } from '../lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../lab/scenario/scenario.ts';
import { declaredFormat } from '../schemas/format.ts';
import { layOutScenario } from '../schemas/scenario-layout.ts';
import { systemScenarioSchema } from '../schemas/system-scenario.ts';
import { storeScenarioSchema } from '../kvpaxos/schemas/scenario.ts';
import { restoreSecrets, withPlaceholders } from 'linlab/porcupine/internal/text';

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
