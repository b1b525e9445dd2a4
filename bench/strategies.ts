// Compares strategies by the number of cases they need to detect the hard mutants. The benchmark
// takes hours, so it appends each result to FILE and skips searches that are already recorded
// there.
// Usage: npm run bench -- strategies FILE [trials] [cases] [mutant,…] [strategy set,…]

import { appendFileSync, readFileSync } from 'node:fs';
import { searchCases } from '../src/lab/campaign/search.ts';
import { mutationBenchmarkSchema } from '../src/schemas/mutation-benchmark.ts';
import { findSystem } from '../src/kvpaxos/testing/registry.ts';
import { rankTest } from './rank-test.ts';
import type { Search } from './searches.ts';
import { generatorFor, readSearches, STRATEGY_SETS } from './searches.ts';

/** Seeds from this value upward were not used to tune the strategies. */
const FIRST_SEED = 800_000;

/**
 * Returns the mutants that the mutation benchmark's baseline grades as hard: a median of over 500
 * cases to detect.
 */
function hardMutants(): string[] {
  const text = readFileSync(new URL('zoo.json', import.meta.url), 'utf8');
  const { rows } = mutationBenchmarkSchema.parse(JSON.parse(text));
  const hard = rows.filter(({ grade }) => grade === 'hard');
  return hard.map(({ system }) => system.replace('kvpaxos:', ''));
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000_000;
}

const [file, trials = '30', cases = '20000', names = hardMutants().join(',')] =
  process.argv.slice(2);
const strategySets = process.argv[6]?.split(',') ?? Object.keys(STRATEGY_SETS);
if (file === undefined) throw new Error('Missing FILE. Pass a path for the search results.');
const casesMax = Number(cases);

async function search(mutant: string, strategySet: string, seed: number): Promise<Search> {
  const system = findSystem(`kvpaxos:${mutant}`);
  if (system === undefined) throw new Error(`Unknown mutant "${mutant}"`);
  const generator = generatorFor(system, strategySet);
  const running = await system.start('sim');
  const startSeconds = cpuSeconds();
  const toResult = (found: number | null): Search => {
    const elapsedSeconds = Math.round((cpuSeconds() - startSeconds) * 100) / 100;
    return { mutant, way: strategySet, seed, casesMax, found, cpuSeconds: elapsedSeconds };
  };
  for await (const { index, judgement } of searchCases(running, generator, seed)) {
    if (judgement.signature !== null) return toResult(index + 1);
    if (index + 1 >= casesMax) break;
  }
  return toResult(null);
}

/**
 * Reuses saved searches that had the same case limit, or that found a failure within the current
 * limit.
 */
const results = readSearches(file).filter(
  (entry) => entry.casesMax === casesMax || (entry.found !== null && entry.found <= casesMax),
);

/** An unsuccessful search ranks after every successful one. */
const cost = ({ found }: Search): number => found ?? Infinity;

function median(costs: readonly number[]): number {
  const sorted = [...costs].sort((left, right) => left - right);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? NaN;
}

function summary(mutant: string): string {
  const costsFor = (strategySet: string): number[] =>
    results.filter((entry) => entry.mutant === mutant && entry.way === strategySet).map(cost);
  // The last strategy set is the baseline for the significance test.
  const baseline = strategySets.at(-1) ?? '';
  const baselineCosts = costsFor(baseline);
  const cells = strategySets.map((strategySet) => {
    const costs = costsFor(strategySet);
    const censored = costs.filter((entry) => entry === Infinity).length;
    const medianCost = median(costs);
    const medianLabel = medianCost === Infinity ? `> ${cases}` : String(medianCost);
    const p =
      strategySet === baseline ? '' : `, p ${rankTest(costs, baselineCosts).toExponential(1)}`;
    return `${strategySet} ${medianLabel} (${String(costs.length)} trials, ${String(censored)} censored${p})`;
  });
  return `${mutant}: ${cells.join('; ')}`;
}

for (const mutant of names.split(',')) {
  for (const strategySet of strategySets) {
    for (let trial = 0; trial < Number(trials); trial++) {
      const seed = FIRST_SEED + trial;
      if (
        results.some(
          (entry) => entry.mutant === mutant && entry.way === strategySet && entry.seed === seed,
        )
      )
        continue;
      const result = await search(mutant, strategySet, seed);
      results.push(result);
      appendFileSync(file, `${JSON.stringify(result)}\n`);
    }
  }
  console.log(summary(mutant));
}
