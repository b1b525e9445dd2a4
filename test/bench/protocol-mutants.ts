// How much of what could be wrong in the protocol's own source the lab finds: a fixed sample of one-line changes,
// each searched as a campaign searches the sound store. Takes hours, at low priority; every change is a line of FILE
// as soon as it was searched, and what is there is not done again. Prints the share that was found, and what was not.
// Run: npm run mutants:sample -- [FILE] [changes] [cases]

import { appendFileSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { hashNumber, mixString, newHash } from '../../src/base/hash.ts';
import type { Mutant, Searched } from './protocol-mutants/mutant.ts';
import { mutantsOf, search, store } from './protocol-mutants/mutant.ts';

const KEPT = new URL('protocol-mutants.jsonl', import.meta.url).pathname;
const [file = KEPT, changes = '200', cases = '4000'] = process.argv.slice(2);

const ROOMS = ['replica', 'paxos', 'kv', 'client'];
/** These say what others see of a replica, and change nothing in it. */
const TELLING = /\/(describe|digest|invariants|marks|model|commit-words|operation-texts)\.ts$/;

/** Drawn by what they are, so that most stay in the sample when the source changes. */
function luck({ path, name }: Mutant): number {
  const hash = newHash();
  mixString(hash, path + name.replace(/:\d+:/, ':'));
  return hashNumber(hash);
}

function sample(): Mutant[] {
  const paths = ROOMS.flatMap((room) =>
    readdirSync(join(store, room)).map((name) => `${room}/${name}`),
  );
  const mutants = paths
    .filter((path) => path.endsWith('.ts') && !TELLING.test(path))
    .flatMap(mutantsOf);
  return mutants.sort((left, right) => luck(left) - luck(right)).slice(0, Number(changes));
}

setPriority(constants.priority.PRIORITY_BELOW_NORMAL);
const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
const done = new Map(
  lines
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Searched)
    .filter(({ found, casesMax }) => found !== null || casesMax >= Number(cases))
    .map((one) => [one.mutant, one]),
);
const results: Searched[] = [];
for (const mutant of sample()) {
  const known = done.get(mutant.name);
  const result = known ?? (await search(mutant, Number(cases)));
  results.push(result);
  if (known === undefined) appendFileSync(file, `${JSON.stringify(result)}\n`);
}
const survivors = results.filter(({ found }) => found === null);
for (const { mutant } of survivors) console.log(`not found: ${mutant}`);
console.log(`${String(results.length - survivors.length)} of ${String(results.length)} found`);
