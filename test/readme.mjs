// Runs every command that the READMEs and the pages of docs/ show in a `sh` block, in order, in one shell each,
// and compares its exit code with the one stated in a trailing comment (`# exit 1`; 0 where none is).
// Pages are independent of each other: what one has started behind ends with it. Those that start servers come one
// after the other, since these have the same ports; all others at the same time. `node test/readme.mjs PAGE` runs one,
// `systems` those of real systems, `others` the rest.
// The README's commands run from the sources, as typed. Loading these takes longer than most commands, so in a run of
// many pages the others have the programs as they are built, which is what a user of the package has.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, openSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
/** Set by whoever has built the programs. */
const BUILT = 'LINLAB_PAGES_BUILT';
// Here the package is not installed but worked on: its command runs from sources.
const FROM_SOURCES = `${root}node_modules/.bin/tsx -C @linlab/source ${root}checker/src/cli/porcupine-ts.ts`;

const asked = process.argv.slice(2);
const isOfSystem = (page) => /\b(redis|etcd|http|postgres|maelstrom)\.md$/.test(page);
const GROUPS = { systems: isOfSystem, others: (page) => !isOfSystem(page) };
const isMany = asked.every((name) => name in GROUPS);

/** From which folder the commands of a page are typed. */
const PAGES = ['README.md', ...readdirSync(`${root}docs`).map((name) => `docs/${name}`)]
  .filter((page) => page.endsWith('.md'))
  .map((page) => ({ page, cwd: root }))
  .concat({ page: 'checker/README.md', cwd: `${root}checker` })
  .filter(
    ({ page }) => asked.length === 0 || asked.some((name) => name === page || GROUPS[name]?.(page)),
  );

function commandsOf(page) {
  const blocks = [...readFileSync(root + page, 'utf8').matchAll(/```sh\n(.*?)```/gs)];
  return blocks.flatMap(([, block]) => block.split('\n')).filter((line) => /^\w/.test(line));
}

// Each process would read these for longer than it takes to start, and none speaks to another machine.
delete process.env.NODE_EXTRA_CA_CERTS;

let count = 0;
let failures = 0;
/** What lines that end in `&` started: ended after all others, the last one first. */
let background = [];
/** For a server that does not end when it is asked to. */
const END_WITHIN_MS = 20_000;

/** Who is there to be asked says something first. */
const FIRST_WORDS_MS = 30_000;

async function startBehind(cwd, shown) {
  // Into a file: nobody reads a pipe while the next command runs.
  const said = join(mkdtempSync(join(tmpdir(), 'linlab-pages-')), 'said.txt');
  const file = openSync(said, 'a');
  // A group of its own, so that whatever npm starts is ended with it.
  const child = spawn('bash', ['-c', shown], {
    cwd,
    stdio: ['ignore', file, file],
    detached: true,
  });
  background.push(child);
  const until = performance.now() + FIRST_WORDS_MS;
  while (statSync(said).size === 0 && child.exitCode === null && performance.now() < until) {
    await wait(100);
  }
  child.once('close', () => console.log(readFileSync(said, 'utf8')));
}

async function endBehind(child) {
  const ended = new Promise((done) => child.once('close', done));
  if (child.exitCode !== null) {
    failures++;
    console.log(`what ran behind ended by itself with ${String(child.exitCode)}`);
    return;
  }
  process.kill(-child.pid, 'SIGTERM');
  const timer = setTimeout(() => {
    failures++;
    console.log('what ran behind did not end at SIGTERM');
    process.kill(-child.pid, 'SIGKILL');
  }, END_WITHIN_MS);
  await ended;
  clearTimeout(timer);
}

const asBuilt = (command) =>
  command
    .replaceAll(/npm run -s (linlab|kvpaxos) --/g, `node ${root}dist/cli/$1.js`)
    .replace(/^npx porcupine-ts /, `node ${root}checker/dist/cli/porcupine-ts.js `);

async function run({ page, cwd }, line) {
  const [command = '', comment = ''] = line.split(/\s+# /);
  const wanted = Number(/exit (\d+)/.exec(comment)?.[1] ?? 0);
  // Installing again and running the tests again would show nothing new.
  const shown = (BUILT in process.env && page !== 'README.md' ? asBuilt(command) : command)
    .replace(/^npm ci && /, '')
    .replace(/^npx porcupine-ts /, `${FROM_SOURCES} `);
  if (/^npm (test|run (test:long|bench))/.test(shown)) return;
  count++;
  console.log(`$ ${command}`);
  if (shown.endsWith(' &')) {
    await startBehind(cwd, shown.slice(0, -2));
    return;
  }
  const { status } = spawnSync('bash', ['-c', shown], { cwd, stdio: 'inherit', timeout: 300_000 });
  if (status === wanted) return;
  failures++;
  console.log(`exit ${String(status)}, but the page says ${String(wanted)}`);
}

/** Runs some pages in a process of their own. Resolves to whether all was as shown. */
async function runApart(pages) {
  const child = spawn(process.execPath, [import.meta.filename, ...pages.map(({ page }) => page)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const said = text(child.stdout);
  const [code] = await once(child, 'close');
  console.log(await said);
  return code === 0;
}

if (isMany) {
  const build = () => spawnSync('npm', ['run', '-s', 'build'], { cwd: root, stdio: 'inherit' });
  if (!(BUILT in process.env) && build().status !== 0) process.exit(1);
  process.env[BUILT] = '1';
  const short = JSON.stringify(`${root}test/setup/short-campaigns.cjs`);
  process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --require ${short}`;
  const serves = ({ page }) => commandsOf(page).some((line) => / &(\s|$)/.test(line));
  // Campaigns on programs wait most of the time; those on Redis and on etcd take as long as two others.
  const rowOf = (one) => {
    if (/\b(redis|etcd)\.md$/.test(one.page)) return one.page;
    if (/\b(http|postgres)\.md$/.test(one.page)) return 'programs';
    return serves(one) ? 'servers' : 'others';
  };
  const rows = [...new Set(PAGES.map(rowOf))].map((row) =>
    PAGES.filter((one) => rowOf(one) === row),
  );
  const isAsShown = await Promise.all(rows.map(runApart));
  process.exit(isAsShown.includes(false) ? 1 : 0);
}

for (const { page, cwd } of PAGES) {
  const commands = commandsOf(page);
  if (commands.length > 0) console.log(`== ${page}`);
  const begunMs = performance.now();
  for (const line of commands) await run({ page, cwd }, line);
  for (const child of background.reverse()) await endBehind(child);
  background = [];
  // As vitest tells of a file, so that CI lists the slowest.
  const ms = Math.round(performance.now() - begunMs);
  console.log(` ✓ |page| ${page} (${String(commands.length)} commands) ${String(ms)}ms`);
}
console.log(`${String(count)} commands, ${String(failures)} not as shown`);
process.exitCode = failures === 0 && count > 0 ? 0 : 1;
