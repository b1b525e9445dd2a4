import { readFileSync } from 'node:fs';
import { parseScenario } from '../../src/builtin/formats.ts';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';

/** Reads a scenario file, whose path is relative to `test/kvpaxos`. */
export const savedScenario = (path: string): Scenario =>
  parseScenario(readFileSync(new URL(path, import.meta.url), 'utf8'), path);
