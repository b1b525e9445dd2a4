// Generates only the plain cases of kvpaxos. They have single-key operations, and do not change with the
// store's features, so a test can expect a particular case from a seed.

import { STORE_CASES } from '../../src/kvpaxos/testing/generate/generator.ts';
import { interpret } from '../../src/kvpaxos/testing/generate/interpret.ts';
import type { Generator, GeneratorSettings } from '../../src/lab/generate/generate.ts';
import { newGenerator as newCaseGenerator } from '../../src/lab/generate/generate.ts';
import type { GenerationHooks } from '../../src/lab/generate/interpreter-types.ts';

export const PLAIN_CASES: GenerationHooks = { ...STORE_CASES, interpret };

/** Creates a generator of plain cases, unless the settings have their own workload or hooks. */
export const newGenerator = (settings: GeneratorSettings): Generator =>
  newCaseGenerator(settings.workload === undefined ? { ...PLAIN_CASES, ...settings } : settings);
