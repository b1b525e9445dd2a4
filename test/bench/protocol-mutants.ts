// How much of what could be wrong in the protocol's own source the lab finds: a fixed sample of one-line changes,
// each searched as a campaign searches the sound store. Takes hours, at low priority; every change is a line of FILE
// as soon as it was searched, and what is there is not done again. Prints the share that was found, and what was not.
// Run: npm run mutants:sample -- [FILE] [changes] [cases]

import { execFile } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { constants, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { hashNumber, mixString, newHash } from '../../src/base/hash.ts';
import type { Edit } from './protocol-mutants/edits.ts';
import { edited, editsOf } from './protocol-mutants/edits.ts';

const KEPT = new URL('protocol-mutants.jsonl', import.meta.url).pathname;
const [file = KEPT, changes = '200', cases = '4000'] = process.argv.slice(2);

const store = new URL('../../src/systems/kvpaxos/', import.meta.url).pathname;
const ROOMS = ['replica', 'paxos', 'kv', 'client'];
/** These say what others see of a replica, and change nothing in it. */
const TELLING = /\/(describe|digest|invariants|marks|model|commit-words|operation-texts)\.ts$/;

/**
 * A step that never ends, or takes all memory, is found as well. In seconds of a processor, of which the machine may
 * give few: all cases of the sound store take a quarter of that.
 */
const CPU_SECONDS_MAX = 60;
const BY_FORCE = ['SIGXCPU', 'SIGKILL', 'SIGABRT'];

interface Mutant extends Edit {
  /** Path below the store's folder, line, and the line as it is then. Names the change. */
  readonly name: string;
  readonly path: string;
  /** Of the whole file as it was when the sample was drawn. */
  readonly source: string;
}

interface Searched {
  readonly mutant: string;
  readonly casesMax: number;
  /** Cases to the first finding, or as many as there are where one never ends; null: none in `casesMax`. */
  readonly found: number | null;
  readonly as: string | null;
}

function mutantsOf(path: string): Mutant[] {
  const source = readFileSync(join(store, path), 'utf8');
  return editsOf(source).map((edit) => {
    const line = source.slice(0, edit.start).split('\n').length;
    const changed = edited(source, edit).split('\n')[line - 1]?.trim() ?? '';
    return { ...edit, path, source, name: `${path}:${String(line)}: ${changed}` };
  });
}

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

/** One file with everything in it, changed in one place. */
async function bundle(mutant: Mutant, outfile: string): Promise<void> {
  const changed = join(store, mutant.path);
  await build({
    entryPoints: [new URL('protocol-mutants/search.ts', import.meta.url).pathname],
    ...{ outfile, bundle: true, format: 'esm', platform: 'node', external: ['esbuild', 'zeromq'] },
    ...{ conditions: ['@linlab/source'], logLevel: 'error' },
    plugins: [
      {
        name: 'mutant',
        setup: (builder) => {
          builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
            if (path !== changed) return null;
            return { contents: edited(mutant.source, mutant), loader: 'ts' };
          });
        },
      },
    ],
  });
}

async function search(mutant: Mutant): Promise<Searched> {
  const casesMax = Number(cases);
  const folder = mkdtempSync(join(tmpdir(), 'linlab-mutant-'));
  const outfile = join(folder, 'search.mjs');
  await bundle(mutant, outfile);
  try {
    const limited = `ulimit -t ${String(CPU_SECONDS_MAX)}; exec node --max-semi-space-size=64 "$0" "$1"`;
    const { stdout } = await promisify(execFile)('sh', ['-c', limited, outfile, cases]);
    const { found, as } = JSON.parse(stdout) as Pick<Searched, 'found' | 'as'>;
    return { mutant: mutant.name, casesMax, found, as };
  } catch (error) {
    const { signal } = error as { signal?: string };
    if (signal === undefined || !BY_FORCE.includes(signal)) throw error;
    return { mutant: mutant.name, casesMax, found: casesMax, as: 'never ends' };
  } finally {
    rmSync(folder, { recursive: true });
  }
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
  const result = known ?? (await search(mutant));
  results.push(result);
  if (known === undefined) appendFileSync(file, `${JSON.stringify(result)}\n`);
}
const survivors = results.filter(({ found }) => found === null);
for (const { mutant } of survivors) console.log(`not found: ${mutant}`);
console.log(`${String(results.length - survivors.length)} of ${String(results.length)} found`);
