// Builds a commit or the working tree in the cache, so that later edits cannot change a running search.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from './cases.ts';
import { CACHE, npm } from './projects.ts';

export interface Build {
  /** Commits with the same source have the same ID. */
  readonly id: string;
  readonly directory: string;
}

export const digestOf = (text: string): string =>
  createHash('sha256').update(text).digest('hex').slice(0, 12);

const git = (args: readonly string[], env = process.env): string =>
  execFileSync('git', args, { cwd: CHECKOUT, env, encoding: 'utf8' }).trim();

/** Returns the working tree as a Git tree, including new files. It leaves the index unchanged. */
function workingTree(): string {
  const env = { ...process.env, GIT_INDEX_FILE: join(CACHE, `index-${process.pid}`) };
  git(['add', '--all'], env);
  const tree = git(['write-tree'], env);
  rmSync(env.GIT_INDEX_FILE);
  return tree;
}

/** Lets `MUTANT` select the rules of `kvpaxos:deployed`. The published replica has no such switch. */
function enableMutants(directory: string): void {
  const file = join(directory, 'src/builtin/deployed/replica-main.ts');
  const store = existsSync(join(directory, 'src/kvpaxos')) ? 'kvpaxos' : 'systems/kvpaxos';
  const lines = [
    `import { CORRECT_RULES } from '../../${store}/paxos/rules.ts';`,
    `import { MUTANTS } from '../../${store}/testing/mutants/mutants.ts';`,
    "Object.assign(CORRECT_RULES, MUTANTS.find(({ name }) => name === process.env['MUTANT'])?.rules);",
  ];
  writeFileSync(file, [...lines, readFileSync(file, 'utf8')].join('\n'));
}

/** Removes the cases of one family from the plan. The probes stay, because other families learn from them. */
function removeFamily(directory: string, name: string): void {
  const file = join(directory, 'src/lab/plan/families.ts');
  if (!readFileSync(file, 'utf8').includes(`family('${name}',`))
    throw new Error(`The plan has no family "${name}". See src/lab/plan/families.ts.`);
  const removal = `
function onlyProbes(context: Context): Cases {
  const points = pointCases(context);
  const { queue } = points;
  const learn: Cases['learn'] = (entry, seen) => {
    points.learn(entry, seen);
    queue.splice(0, Infinity, ...queue.filter(({ expand }) => expand));
  };
  return context.settings.hasProbes ? { queue, learn } : { queue: [] };
}
for (const each of FAMILIES.filter(({ name }) => name === '${name}'))
  Object.assign(each, { open: each.open === pointCases ? onlyProbes : () => ({ queue: [] }) });
`;
  appendFileSync(file, removal);
}

/** Every build uses the checkout's dependencies. `without` names a family of the plan. */
export function buildOf(revision = workingTree(), without = ''): Build {
  const id = digestOf(git(['rev-parse', `${revision}:src`, `${revision}:checker/src`]) + without);
  const directory = join(CACHE, `build-${id}`);
  if (!existsSync(directory)) {
    console.log(`Building ${revision}`);
    const scratch = mkdtempSync(`${directory}-`);
    git(['archive', '--output', join(scratch, 'source.tar'), revision]);
    execFileSync('tar', ['xf', 'source.tar'], { cwd: scratch });
    rmSync(join(scratch, 'source.tar'));
    symlinkSync(join(CHECKOUT, 'node_modules'), join(scratch, 'node_modules'));
    enableMutants(scratch);
    if (without !== '') removeFamily(scratch, without);
    npm(scratch, 'run', 'build');
    mkdirSync(join(scratch, 'scores'));
    renameSync(scratch, directory);
  }
  return { id, directory };
}
