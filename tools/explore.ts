// Usage: npm run tool -- explore [--config NAME] [--system kvpaxos:MUTANT] [--max STATES]
// [--all-orders]
// Model-checks one or all configurations, and prints the state count and the path to any violation.
// Exits with code 1 on a violation, and with code 2 if it reaches the state limit first.

import { performance } from 'node:perf_hooks';
import { parseArgs } from 'node:util';
import { CONFIGURATIONS, CORRECT_IMPLEMENTATION } from '../test/explorer/configurations.ts';
import type { ExploreResult } from '../test/explorer/explore.ts';
import { DEFAULT_OPTIONS, explore } from '../test/explorer/explore.ts';
import { describePath } from '../test/explorer/describe-path.ts';
import type { Implementation, Configuration } from '../test/explorer/types.ts';
import { MUTANTS } from '../src/kvpaxos/testing/mutants/mutants.ts';

const { values } = parseArgs({
  options: {
    config: { type: 'string' },
    system: { type: 'string', default: 'kvpaxos' },
    max: { type: 'string', default: String(DEFAULT_OPTIONS.statesMax) },
    'all-orders': { type: 'boolean', default: false },
  },
});

function findImplementation(system: string): Implementation {
  if (system === 'kvpaxos') return CORRECT_IMPLEMENTATION;
  const mutant = MUTANTS.find(({ name }) => `kvpaxos:${name}` === system);
  if (mutant === undefined)
    throw new Error(`Unknown --system "${system}". Use kvpaxos or kvpaxos:MUTANT.`);
  return {
    rules: { ...CORRECT_IMPLEMENTATION.rules, ...mutant.rules },
    sessionRules: { ...CORRECT_IMPLEMENTATION.sessionRules, ...mutant.sessionRules },
  };
}

function selectConfigurations(name: string | undefined): readonly Configuration[] {
  if (name === undefined) return CONFIGURATIONS;
  const matches = CONFIGURATIONS.filter((configuration) => configuration.name === name);
  if (matches.length > 0) return matches;
  const names = CONFIGURATIONS.map((configuration) => configuration.name).join(', ');
  throw new Error(`Unknown --config "${name}". Use one of: ${names}`);
}

function print({ name }: Configuration, result: ExploreResult, elapsedMs: number): void {
  const { states, transitions, depth, ends, isComplete, finding, context } = result;
  const rate = Math.round((states * 1000) / elapsedMs);
  const counts = `${String(states)} states, ${String(transitions)} transitions, depth ${String(depth)}, ${String(ends)} terminal states`;
  const extent = isComplete ? 'complete' : 'incomplete';
  console.log(`${name}: ${counts}; ${extent}; ${String(rate)} states/s`);
  if (finding === null) return;
  console.log(`violation: ${finding.violation.id}: ${finding.violation.detail}`);
  for (const line of describePath(context, finding.path)) console.log(`  ${line}`);
}

const code = findImplementation(values.system);
const statesMax = Number(values.max);
for (const configuration of selectConfigurations(values.config)) {
  const startedMs = performance.now();
  const result = explore(configuration, code, { statesMax, isReduced: !values['all-orders'] });
  print(configuration, result, performance.now() - startedMs);
  if (result.finding !== null) process.exitCode = 1;
  else if (!result.isComplete) process.exitCode ??= 2;
}
