// `unit*` is the README's test command: most files share what they load, those that start processes come next,
// and what goes on in real time has the processors to itself at the end. `long*` is what takes minutes: tests of
// its own, and those that go through random cases (`runs` says how many) with ten times as many.

import { readdirSync, readFileSync } from 'node:fs';
import type { TestProjectInlineConfiguration } from 'vitest/config';
import { defineConfig } from 'vitest/config';
import type { InlineConfig } from 'vitest/node';
import { LongestFirst } from './test/setup/longest-first.ts';
import { ONE_THREAD, SHORT_LIVED } from './test/setup/own-program.ts';
import { madeSources } from './test/setup/sources.ts';

const SETUP = `${import.meta.dirname}/test/setup`;

const source = {
  plugins: [madeSources],
  resolve: {
    conditions: ['@linlab/source', 'module', 'node', 'development|production'],
    // Processes that commands start, and systems that they load, need not load all sources anew.
    alias: [{ find: /^\..*\/own-program\.ts$/, replacement: `${SETUP}/own-program.ts` }],
  },
  ssr: {
    resolve: {
      conditions: ['@linlab/source', 'module', 'node', 'development|production'],
      externalConditions: ['@linlab/source', 'node'],
    },
  },
};

/** Today's code is held to what was released: `npm run test:released`. */
const RELEASED = 'test/released/';

const TESTS = ['test', 'checker/test'].flatMap((folder) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.test.ts'))
    .map((file) => `${folder}/${file}`)
    .filter((file) => !file.startsWith(RELEASED)),
);

/** Tests of clusters in real time: they mostly wait, and elections are late beside tests that compute. */
const IN_REAL_TIME = [
  'test/systems/process/',
  ...['test/systems/kvpaxos/hosts/live/', 'test/cli/store/', 'test/cli/chance.'],
  // Its workers live for ten seconds, in which they must get through a batch.
  'test/cli/queue/killed.',
];

/** Tests of processes that wait for each other, however long that takes: each file in a process of its own. */
const OF_PROCESSES = [
  // It ends the esbuild of its process.
  'test/systems/kvpaxos/hosts/esbuild.',
  ...['contract', 'hosts/zeromq'].map((room) => `test/systems/kvpaxos/${room}/`),
  ...['test/cli/queue/', 'checker/test/cli/', 'test/cli/serve/browser.long.'],
  ...['processes', 'streams', 'terminal', 'until', 'watch'].map((name) => `test/cli/${name}.`),
];

const isIn = (rooms: readonly string[], file: string): boolean =>
  rooms.some((start) => file.startsWith(start));
const isInRealTime = (file: string): boolean => isIn(IN_REAL_TIME, file);
const isOfProcesses = (file: string): boolean => isIn(OF_PROCESSES, file) && !isInRealTime(file);
const isSharing = (file: string): boolean => !isOfProcesses(file) && !isInRealTime(file);
const isOnlyLong = (file: string): boolean => file.endsWith('.long.test.ts');
const isLong = (file: string): boolean =>
  isOnlyLong(file) || /trust\/runs\.ts'/.test(readFileSync(file, 'utf8'));

/** A page must answer within seconds, so CI must not run it at the low priority of tests that only compute. */
const isLongInBrowser = (file: string): boolean =>
  isOnlyLong(file) && /\/chromium\.ts'/.test(readFileSync(file, 'utf8'));

/** What many tests look at is made once, by campaigns and browsers: as long as a test may take. */
const PATIENCE = {
  testTimeout: 120_000,
  hookTimeout: 300_000,
  // A page or a process may be kept from the processor for seconds.
  expect: { poll: { timeout: 20_000 } },
};
const LONG_PATIENCE = { ...PATIENCE, testTimeout: 1_800_000 };

/** Who has the processors when. Files of one process share what they load: it is most of what short ones take. */
const TURNS = [
  { name: '', has: (file: string) => isSharing(file) && !isLongInBrowser(file), isolate: false },
  {
    name: '-browser',
    has: (file: string) => isSharing(file) && isLongInBrowser(file),
    isolate: false,
  },
  { name: '-processes', has: isOfProcesses },
  { name: '-real-time', has: isInRealTime, maxWorkers: 3 },
];

/** Tests of which each goes through all its cases, or through a tenth of them. */
function projectsOf(
  kind: 'unit' | 'long',
  has: (file: string) => boolean,
  settings: InlineConfig,
): TestProjectInlineConfiguration[] {
  return TURNS.map(({ name, has: isNext, ...turn }, nth) => ({
    ...source,
    test: {
      ...{ maxWorkers: '100%', ...settings, ...turn, name: `${kind}${name}` },
      // Little of a case outlives it: in a larger nursery less of it is copied before it is gone.
      execArgv: [
        '--max-semi-space-size=64',
        ...(isNext === isInRealTime ? [] : [...SHORT_LIVED, ONE_THREAD]),
      ],
      // The long ones keep both processors busy, each by itself.
      ...(kind === 'long' && isNext === isInRealTime ? { maxWorkers: 1 } : {}),
      sequence: { groupOrder: (kind === 'unit' ? 0 : TURNS.length) + nth },
      include: TESTS.filter((file) => has(file) && isNext(file)),
    },
  })).filter(({ test }) => test.include.length > 0);
}

const ALL_CASES = { env: { RUNS_SHARE: process.env['RUNS_SHARE'] ?? '1' } };

export const config = defineConfig({
  ...source,
  test: {
    globalSetup: `${SETUP}/programs.ts`,
    sequence: { sequencer: LongestFirst },
    projects: [
      ...projectsOf('unit', (file) => !isOnlyLong(file), PATIENCE),
      ...projectsOf('long', isLong, { ...LONG_PATIENCE, ...ALL_CASES }),
      {
        ...source,
        test: { ...PATIENCE, name: 'released', include: [`${RELEASED}*.test.ts`] },
      },
    ],
  },
});

export { config as default };
