// Measures shrinking on the mutant failures recorded by `npm run bench -- strategies`. Only the
// timings depend on the machine.
// Usage: npm run bench -- forms SEARCHES [failures per mutant] [mutant,…|all] [directory]
//
// The directory receives `shrunk.jsonl`, with one line per failure, and any scenario smaller than
// the saved one. Save such a scenario with `npm run tool -- scenarios from MUTANT FILE`.

import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GeneratedCase } from '../src/lab/generate/generate.ts';
import { generateCase, scenarioFrom } from '../src/lab/generate/generate.ts';
import { checkRun } from '../src/lab/run/check-run.ts';
import type { RunningSystem } from '../src/lab/run/system.ts';
import { formatScenario } from '../src/builtin/formats.ts';
import type { Scenario } from '../src/lab/scenario/scenario.ts';
import { partsOf, sizeOf } from '../src/lab/shrink/parts.ts';
import { shrink } from '../test/kvpaxos/store-shrinker.ts';
import { normalizedFormOf, countRemovableParts } from '../src/lab/benchmark/shrink-quality.ts';
import { mutantScenarios } from '../test/saved-scenarios.ts';
import type { KvpaxosSystem } from '../src/kvpaxos/testing/system.ts';
import { CORRECT_STORE, findSystem } from '../src/kvpaxos/testing/registry.ts';
import { generatorFor, PORTFOLIO_SET, readSearches } from './searches.ts';
import type { ShrinkRecord } from './shrink-record.ts';
import { formatShrinkRecord } from './shrink-record.ts';

const [file, failuresPerMutant = '10', names = 'all', directory] = process.argv.slice(2);
if (file === undefined)
  throw new Error('Missing SEARCHES. Pass a file written by the strategies benchmark.');

interface Outcome extends ShrinkRecord {
  /** The total number of operations, faults and overrides. */
  readonly weight: number;
  readonly signatureChanges: number;
  readonly removableParts: number;
  readonly passesOnCorrectStore: boolean;
  readonly scenario: Scenario;
}

const correctStore = await CORRECT_STORE.start('sim');

/** Returns this process's CPU time, which background load affects less than elapsed time. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

async function shrinkCase(
  { name, faults }: KvpaxosSystem,
  running: RunningSystem,
  generatedCase: GeneratedCase,
  provenance: { readonly seed: number; readonly case: number },
): Promise<Outcome> {
  const scenario = scenarioFrom(generatedCase, provenance);
  const { signature } = checkRun(await running.execute(scenario, { hash: false }));
  if (signature === null) throw new Error(`Case ${String(provenance.case)} no longer fails`);
  const startedAt = cpuMs();
  const execute = running.execute.bind(running);
  const shrinkResult = await shrink({
    scenario,
    signature,
    execute,
    generatedCase,
    faults,
  });
  const ms = Math.round(cpuMs() - startedAt);
  const { operations, faults: faultsLeft } = sizeOf(shrinkResult.scenario);
  const after = checkRun(await running.execute(shrinkResult.scenario, { hash: false }));
  const correctResult = checkRun(
    await correctStore.execute(shrinkResult.scenario, { hash: false }),
  );
  return {
    mutant: name.replace('kvpaxos:', ''),
    seed: provenance.seed,
    case: provenance.case,
    signature,
    parts: operations + faultsLeft,
    weight: partsOf(shrinkResult.scenario).length,
    overrides: shrinkResult.scenario.overrides.length,
    runs: shrinkResult.runs,
    ms,
    finished: shrinkResult.finished,
    signatureChanges: after.signature === signature ? 0 : 1,
    removableParts: await countRemovableParts(shrinkResult.scenario, signature, execute),
    form: normalizedFormOf(shrinkResult.scenario),
    passesOnCorrectStore: correctResult.verdict === 'linearizable',
    scenario: { ...shrinkResult.scenario, provenance },
  };
}

async function shrinkFailuresOf(mutant: string): Promise<Outcome[]> {
  const system = findSystem(`kvpaxos:${mutant}`);
  if (system === undefined) throw new Error(`Unknown mutant "${mutant}"`);
  const generator = generatorFor(system, PORTFOLIO_SET);
  const running = await system.start('sim');
  const outcomes: Outcome[] = [];
  for (const entry of readSearches(file ?? '')) {
    if (entry.mutant !== mutant || entry.way !== PORTFOLIO_SET || entry.found === null) continue;
    if (outcomes.length >= Number(failuresPerMutant)) break;
    const provenance = { seed: entry.seed, case: entry.found - 1 };
    const outcome = await shrinkCase(
      system,
      running,
      generateCase(generator, provenance.seed, provenance.case),
      provenance,
    );
    outcomes.push(outcome);
    if (directory !== undefined)
      appendFileSync(join(directory, 'shrunk.jsonl'), formatShrinkRecord(outcome));
  }
  await running.stop();
  return outcomes;
}

function quantile(values: readonly number[], fraction: number): number {
  const sorted = [...values].sort((left, right) => left - right);
  return Math.round(sorted[Math.ceil(fraction * sorted.length) - 1] ?? NaN);
}

const formatQuantiles = (values: readonly number[]): string =>
  `${[0.5, 0.9, 0.95].map((fraction) => String(quantile(values, fraction))).join(' / ')} (max ${String(Math.round(Math.max(...values)))})`;

function printSummary(name: string, outcomes: readonly Outcome[]): void {
  const signatures = new Set(outcomes.map(({ signature }) => signature));
  const forms = new Set(outcomes.map(({ form }) => form));
  const count = (predicate: (entry: Outcome) => boolean): string =>
    String(outcomes.filter(predicate).length);
  console.log(
    [
      `${name}: ${String(outcomes.length)} failures, ${String(signatures.size)} signatures`,
      `${String(forms.size)} distinct shrunk forms`,
      `operations and faults ${formatQuantiles(outcomes.map(({ parts }) => parts))}`,
      `overrides ${formatQuantiles(outcomes.map(({ overrides }) => overrides))}`,
      `runs ${formatQuantiles(outcomes.map(({ runs }) => runs))}`,
      `ms ${formatQuantiles(outcomes.map(({ ms }) => ms))}`,
      `${count(({ removableParts }) => removableParts > 0)} not 1-minimal`,
      `${count(({ signatureChanges }) => signatureChanges > 0)} changed signature`,
      `${count(({ passesOnCorrectStore }) => !passesOnCorrectStore)} fail on unmodified kvpaxos`,
    ].join('; '),
  );
}

/**
 * Prints the shrunk sizes next to the saved scenario's size, and writes out any smaller scenario.
 */
function reportSizes(mutant: string, outcomes: readonly Outcome[]): void {
  const system = `kvpaxos:${mutant}`;
  const savedScenarios = mutantScenarios().filter(({ expected }) => expected?.system === system);
  for (const signature of new Set(outcomes.map((entry) => entry.signature))) {
    const matchingOutcomes = outcomes.filter((entry) => entry.signature === signature);
    const matchingScenarios = savedScenarios.filter(
      ({ expected }) => expected?.signature === signature,
    );
    const savedSize = Math.min(...matchingScenarios.map((entry) => partsOf(entry).length));
    const [smallest] = [...matchingOutcomes].sort((left, right) => left.weight - right.weight);
    if (smallest === undefined) continue;
    const largest = Math.max(...matchingOutcomes.map(({ weight }) => weight));
    console.log(
      `    ${signature}: saved size ${String(savedSize)}, shrunk sizes ${String(smallest.weight)} to ${String(largest)}`,
    );
    if (smallest.weight >= savedSize || directory === undefined) continue;
    const file = `${mutant}.${signature.replace(':', '-')}.json`;
    writeFileSync(join(directory, file), formatScenario(smallest.scenario));
  }
}

const mutants =
  names === 'all' ? [...new Set(readSearches(file).map(({ mutant }) => mutant))] : names.split(',');
if (directory !== undefined) writeFileSync(join(directory, 'shrunk.jsonl'), '');
const all: Outcome[] = [];
let mutantsWithManyForms = 0;
for (const mutant of mutants) {
  const outcomes = await shrinkFailuresOf(mutant);
  if (outcomes.length === 0) continue;
  printSummary(mutant, outcomes);
  reportSizes(mutant, outcomes);
  const forms = new Map<string, number>();
  for (const { signature, weight, form } of outcomes) {
    const label = `${signature}, size ${String(weight)}: ${form}`;
    forms.set(label, (forms.get(label) ?? 0) + 1);
  }
  if (forms.size > 3) {
    mutantsWithManyForms++;
    for (const [form, times] of forms) console.log(`    ${String(times)} × ${form}`);
  }
  all.push(...outcomes);
}
printSummary('all', all);
console.log(
  `${String(mutantsWithManyForms)} of ${String(mutants.length)} mutants shrink to more than 3 distinct forms`,
);
