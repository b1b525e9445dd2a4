// Loads the saved scenarios that reproduce the bugs of the built-in mutants. If a saved scenario
// fails in the same way as a new failure, the shrinker can use it as the counterexample. This
// module is imported on demand.

import { readdirSync, readFileSync } from 'node:fs';
import { parseWithSchema } from '../../../lab/scenario/read.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { storeScenarioSchema } from '../schemas/scenario.ts';

const SCENARIO_DIRECTORY = new URL('../../../../scenarios/mutants/', import.meta.url);

/** Reads all stored mutant scenarios, sorted by file name. */
export function loadKnownScenarios(): Scenario[] {
  const names = readdirSync(SCENARIO_DIRECTORY).filter((name) => name.endsWith('.json'));
  return names
    .sort()
    .map((name) =>
      parseWithSchema(
        storeScenarioSchema,
        readFileSync(new URL(name, SCENARIO_DIRECTORY), 'utf8'),
        name,
      ),
    );
}
