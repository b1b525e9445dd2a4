// How much of what could be wrong in the protocol's own source the lab finds: a fixed sample of one-line changes,
// each searched as a campaign searches the sound store. Every change is a line of FILE as soon as it was searched,
// and what is there is not done again. Prints what was not found, and the score.
// Run: npm run bench -- protocol-mutants [FILE] [changes] [cases]

import { appendFileSync, existsSync } from 'node:fs';
import { lineless, sampleOf } from './protocol-mutants/mutant.ts';
import { readSearched, scoreOf } from './protocol-mutants/score.ts';
import { searched } from './protocol-mutants/searcher.ts';

const [file = 'reports/protocol-mutants.jsonl', changes = '200', cases = '4000'] =
  process.argv.slice(2);

const done = new Map(
  (existsSync(file) ? readSearched(file) : [])
    .filter(({ found, casesMax }) => found !== null || casesMax >= Number(cases))
    .map((one) => [lineless(one.mutant), one]),
);
const sample = sampleOf(Number(changes));
const left = sample.filter(({ name }) => !done.has(lineless(name)));
let count = sample.length - left.length;
for await (const result of searched(left, Number(cases))) {
  appendFileSync(file, `${JSON.stringify(result)}\n`);
  done.set(lineless(result.mutant), result);
  console.error(`${String(++count)} of ${String(sample.length)}: ${result.as ?? 'not found'}`);
}
const { found, survivors, share } = scoreOf(
  sample.flatMap(({ name }) => done.get(lineless(name)) ?? []),
);
for (const { kind, mutant, why } of survivors) console.log(`${kind}: ${mutant}\n  ${why}`);
const percent = (100 * share).toFixed(1);
console.log(
  `${String(found)} of ${String(sample.length)} found: ${percent} % of those that break a promise`,
);
