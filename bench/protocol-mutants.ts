// Mutation testing of the kvpaxos protocol. Runs generated cases against a deterministic sample of
// one-line source mutations, then prints the surviving mutants and the mutation score. Each result
// is appended to FILE immediately, so an interrupted benchmark resumes where it stopped.
//
// Usage: npm run bench -- protocol-mutants [FILE] [mutants] [cases]

import { appendFileSync, existsSync } from 'node:fs';
import { withoutLineNumber, sampleMutants } from './protocol-mutants/mutant.ts';
import { readResults, computeScore } from './protocol-mutants/score.ts';
import { searchMutants } from './protocol-mutants/searcher.ts';

const [file = 'reports/protocol-mutants.jsonl', sampleSize = '200', cases = '4000'] =
  process.argv.slice(2);

const resultsByMutant = new Map(
  (existsSync(file) ? readResults(file) : [])
    .filter(({ found, casesMax }) => found !== null || casesMax >= Number(cases))
    .map((result) => [withoutLineNumber(result.mutant), result]),
);
const sample = sampleMutants(Number(sampleSize));
const remaining = sample.filter(({ name }) => !resultsByMutant.has(withoutLineNumber(name)));
let count = sample.length - remaining.length;
for await (const result of searchMutants(remaining, Number(cases))) {
  appendFileSync(file, `${JSON.stringify(result)}\n`);
  resultsByMutant.set(withoutLineNumber(result.mutant), result);
  console.error(`${String(++count)} of ${String(sample.length)}: ${result.as ?? 'not detected'}`);
}
const {
  found,
  survivors,
  detectionRate: share,
} = computeScore(sample.flatMap(({ name }) => resultsByMutant.get(withoutLineNumber(name)) ?? []));
for (const { kind, mutant, reason: why } of survivors) console.log(`${kind}: ${mutant}\n  ${why}`);
const percent = (100 * share).toFixed(1);
console.log(
  `Detected ${String(found)} of ${String(sample.length)} mutants. Score without harmless survivors: ${percent} %`,
);
