// Regenerates scenarios/mutants/ when a protocol or timeout change makes the saved scenarios pass.
// For each mutant, it shrinks the first finding of several campaigns, or the given files, and saves
// the simplest result. Usage:
// npm run tool -- scenarios [campaigns [cases [mutant …]]]
// npm run tool -- scenarios from mutant file …

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { simulate } from '../src/kvpaxos/testing/sim/simulate.ts';
import type { GeneratedCase } from '../src/lab/generate/generate.ts';
import { generateCase } from '../src/lab/generate/generate.ts';
import { checkRun } from '../src/lab/run/check-run.ts';
import { formatScenario, parseScenario } from '../src/builtin/formats.ts';
import type { Scenario } from '../src/lab/scenario/scenario.ts';
import { sizeOf } from '../src/lab/shrink/parts.ts';
import { shrink } from '../test/kvpaxos/store-shrinker.ts';
import { PROTOCOL_VERSION } from '../src/kvpaxos/protocol/version.ts';
import { MUTANTS } from '../src/kvpaxos/testing/mutants/mutants.ts';
import type { KvpaxosSystem } from '../src/kvpaxos/testing/system.ts';
import { findSystem } from '../src/kvpaxos/testing/registry.ts';
import { generatorFor, PORTFOLIO_SET } from '../bench/searches.ts';

const [first = '30', second = '600', ...others] = process.argv.slice(2);
const isFromFiles = first === 'from';
const files = isFromFiles ? others : [];
const selectedMutants = isFromFiles ? [second] : others;
const [campaigns, cases] = [Number(first), Number(second)];

/** The shrink budget is large, because these scenarios are shrunk once and read often. */
const RUNS_MAX = 5000;

/** Scenario descriptions that replace the mutant's own description. */
const DESCRIPTIONS: Readonly<Record<string, string>> = {
  'minority-quorum':
    'Half of the cluster decides a slot without a majority, and the other half chooses a different command for it.',
  'ignore-accepted': 'A new leader overwrites a command that was chosen under the previous leader.',
  'volatile-acceptance':
    'A crash loses acceptances that counted toward a quorum, so the slot is decided again.',
  'no-dedup': 'A client retries after receiving no response, and its append is applied twice.',
  'local-reads':
    'A leader that was replaced, or has not caught up, serves a read from its local state.',
  'skip-gaps': 'A slot is applied before the preceding slot is known.',
};

/**
 * Scores how hard a scenario is to read. Prefers small scenarios with a write, a specific signature
 * and no overrides.
 */
function cost(scenario: Scenario, signature: string): number {
  const { operations, faults } = sizeOf(scenario);
  const noWritePenalty = /"(put|append)"/.test(JSON.stringify(scenario.clients)) ? 0 : 1;
  const genericSignaturePenalty = signature === 'non-linearizable' ? 2 : 0;
  const pinnedClients = scenario.clients.filter(
    ({ firstReplica }) => firstReplica !== undefined,
  ).length;
  return (
    operations +
    faults +
    2 * scenario.overrides.length +
    noWritePenalty +
    genericSignaturePenalty +
    0.3 * pinnedClients
  );
}

interface Candidate {
  readonly scenario: Scenario;
  readonly cost: number;
}

async function shrinkToCandidate(
  system: KvpaxosSystem,
  scenario: Scenario,
  generatedCase?: GeneratedCase,
): Promise<Candidate | null> {
  const { signature } = checkRun(simulate(scenario, system.code));
  if (signature === null) return null;
  const shrunk = await shrink({
    scenario,
    signature,
    ...(generatedCase === undefined ? {} : { generatedCase }),
    execute: (candidate, options) => Promise.resolve(simulate(candidate, system.code, options)),
    faults: system.faults,
    runsMax: RUNS_MAX,
  });
  if (!shrunk.finished) return null;
  return { scenario: shrunk.scenario, cost: cost(shrunk.scenario, signature) };
}

async function firstFinding(system: KvpaxosSystem, seed: number): Promise<Candidate | null> {
  const generator = generatorFor(system, PORTFOLIO_SET);
  for (let index = 0; index < cases; index++) {
    const generatedCase = generateCase(generator, seed, index);
    const scenario = generatedCase.interpret(generatedCase.draft);
    if (checkRun(simulate(scenario, system.code)).signature === null) continue;
    const candidate = await shrinkToCandidate(system, scenario, generatedCase);
    if (candidate === null) return null;
    return { ...candidate, scenario: { ...candidate.scenario, provenance: { seed, case: index } } };
  }
  return null;
}

async function* candidates(system: KvpaxosSystem): AsyncGenerator<Candidate | null> {
  if (isFromFiles) {
    for (const file of files) {
      yield await shrinkToCandidate(system, parseScenario(readFileSync(file, 'utf8'), file));
    }
    return;
  }
  for (let seed = 1; seed <= campaigns; seed++) yield await firstFinding(system, seed);
}

async function findSimplest(system: KvpaxosSystem): Promise<Candidate | null> {
  let best: Candidate | null = null;
  for await (const candidate of candidates(system)) {
    if (candidate !== null && (best === null || candidate.cost < best.cost)) best = candidate;
  }
  return best;
}

/**
 * Returns the mutant's main scenario file, or a separate file if the main one has a different
 * signature.
 */
function fileFor(name: string, signature: string | null): URL {
  const directory = new URL('../scenarios/mutants/', import.meta.url);
  const main = new URL(`${name}.json`, directory);
  if (!existsSync(main)) return main;
  const mainSignature = parseScenario(readFileSync(main, 'utf8'), name).expected?.signature;
  const other = `${name}.${String(signature).replace(':', '-')}.json`;
  return mainSignature === signature ? main : new URL(other, directory);
}

function toSentence(description: string): string {
  return `${description.slice(0, 1).toUpperCase()}${description.slice(1)}.`;
}

for (const { name, description } of MUTANTS) {
  if (selectedMutants.length > 0 && !selectedMutants.includes(name)) continue;
  const system = findSystem(`kvpaxos:${name}`);
  if (system === undefined) throw new Error(`No system is registered for the mutant "${name}"`);
  const best = await findSimplest(system);
  if (best === null) {
    const where = isFromFiles ? 'the files' : `${first} campaigns of ${second} cases`;
    console.log(`${name}: no failure found in ${where}`);
    process.exitCode = 1;
    continue;
  }
  const outcome = simulate(best.scenario, system.code);
  const { verdict, signature } = checkRun(outcome);
  const { traceHash } = outcome;
  const about = DESCRIPTIONS[name] ?? toSentence(description);
  const protocolVersion = PROTOCOL_VERSION;
  const expected = { system: system.name, verdict, signature, traceHash, protocolVersion };
  const scenario = { ...best.scenario, name, about, expected };
  writeFileSync(fileFor(name, signature), formatScenario(scenario));
  console.log(`${name}: ${String(signature)}, ${JSON.stringify(sizeOf(scenario))}`);
}
