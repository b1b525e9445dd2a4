// Writes the zoo's baseline anew. Grades and cases come from the searches that are kept in
// strategies.jsonl, thirty for each planted bug: three trials would grade by luck, and what they miss
// could never get worse. What was found and what it shrank to is that of the baseline as it was, and of
// what `linlab zoo --out` has written since. Run: npm run bench -- baseline [FILE …]

import { readFileSync, writeFileSync } from 'node:fs';
import type { ZooRow } from '../../src/lab/zoo/zoo.ts';
import { effortOf } from '../../src/lab/zoo/zoo.ts';
import type { ZooOutput } from '../../src/schemas/zoo.ts';
import { parseZoo } from '../../src/schemas/zoo.ts';
import { MUTANTS } from '../../src/systems/kvpaxos/mutants/mutants.ts';
import { PORTFOLIO_WAY, searchesIn } from './searches.ts';

const BASELINE = new URL('zoo.json', import.meta.url);

const zooIn = (file: string | URL): ZooOutput => parseZoo(readFileSync(file, 'utf8'), String(file));

const searches = searchesIn(new URL('strategies.jsonl', import.meta.url).pathname).filter(
  ({ way }) => way === PORTFOLIO_WAY,
);

/** The row with the effort of the searches that are kept. */
function graded(row: ZooRow): ZooRow {
  const own = searches.filter(({ mutant }) => row.system === `kvpaxos:${mutant}`);
  if (own.length === 0) return row;
  const efforts = own.map(({ found, casesMax, cpuSeconds = 0 }) => {
    return {
      cases: found ?? casesMax,
      cpuMs: 1000 * cpuSeconds,
      found: found === null ? null : {},
    };
  });
  return { ...row, ...effortOf(efforts) };
}

const before = zooIn(BASELINE);
const rows = [before, ...process.argv.slice(2).map(zooIn)].flatMap((zoo) => zoo.rows);
const newest = new Map(rows.map((row) => [row.system, row]));
const kept = MUTANTS.flatMap(({ name }) => newest.get(`kvpaxos:${name}`) ?? []);
const zoo: ZooOutput = {
  ...before,
  seed: Math.min(...searches.map(({ seed }) => seed)),
  casesMax: Math.max(...searches.map(({ casesMax }) => casesMax)),
  rows: kept.map(graded),
  regressions: [],
};
writeFileSync(BASELINE, `${JSON.stringify(zoo, null, 2)}\n`);
