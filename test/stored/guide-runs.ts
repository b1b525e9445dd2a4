// Lists how the tests run the programs of the released manual, and which of them need an upgrade step.

import type { Prerequisite } from '../support/prerequisites.ts';

/** The release whose guides must keep working. */
export const RELEASE = '0.9.0';

export interface UpgradeStep {
  /** The step in CHANGELOG.md that tells users to make this edit. */
  readonly step: string;
  /** A page or an example in guides.zip, such as `docs/guides/objects.md` or `examples/raft.ts`. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** The tests apply these edits before they read the manual. */
export const UPGRADE_STEPS: readonly UpgradeStep[] = [];

export interface Run {
  /** The page whose files the command uses. Default: the command uses only `examples`. */
  readonly page?: string;
  readonly command: string;
  readonly code: number;
  readonly output: string;
  readonly needs?: readonly Prerequisite[];
}

/** One case without faults, for a correct system or a bug that takes long to find. */
const passes = (system: string, ...needs: Prerequisite[]): Run => ({
  command: `linlab run --system ${system} --seed 1 --workers 1 --cases 1 --faults none --allow-inconclusive`,
  code: 0,
  output: '0 violations, 0 unknown',
  needs,
});

const prints = (command: string, code: number, output: string): Run => ({ command, code, output });

const on = (page: string, ...runs: Run[]): Run[] => runs.map((run) => ({ ...run, page }));

/** These commands do not search. */
export const RUNS: readonly Run[] = [
  passes('http-store.ts'),
  passes('mended-cache.ts'),
  passes('raft.ts'),
  passes('deployment.ts', 'postgres', 'redis', 'faketime'),
  passes('etcd.ts', 'etcd'),
  passes('postgres.ts', 'postgres'),
  passes('redis-failover.ts', 'redis'),
  passes('redis-lock.ts', 'redis'),
  passes('redis.ts', 'redis'),
  passes('redlock.ts', 'redis'),
  prints(
    'linlab maelstrom -w lin-kv --bin ./maelstrom-node.mjs --node-count 3 --cases 2 --seed 1 --workers 1 --time-limit 2 --log-net-recv --log-net-send',
    0,
    '0 violations',
  ),

  ...on(
    'checker/docs/formats.md',
    prints('porcupine-ts check tenants.csv', 2, '--key'),
    prints('porcupine-ts check tenants.csv --key tenant,key', 1, 'not linearizable'),
    prints('porcupine-ts check tenants.csv --key key', 0, 'linearizable'),
  ),
  ...on(
    'checker/docs/histories.md',
    prints('porcupine-ts check outcomes.csv --outcomes E42=missing', 1, 'not linearizable'),
  ),
  ...on(
    'checker/docs/isolation.md',
    prints('porcupine-ts check history.edn --isolation serializable', 1, 'G2-item'),
    prints('node isolation.mjs', 0, 'violation lost update'),
  ),
  ...on('checker/docs/library.md', prints('node history.mjs', 0, 'stale-read [ 0, 1, 2 ]')),
  ...on('docs/guides/http.md', passes('store.ts')),
  ...on('docs/guides/objects.md', prints('vitest run booking.test', 0, 'passed')),
  ...on('docs/guides/plan.md', passes('store.ts')),
  ...on('docs/guides/processes.md', passes('server.ts')),
  ...on('docs/guides/rules.md', passes('example-1.mjs')),
  ...on('docs/kvpaxos/usage.md', prints('node embedded.mjs', 0, 'leader')),
  ...on(
    'docs/reference/scenarios.md',
    prints('linlab replay stale-read.yaml --host sim --system kvpaxos:local-reads', 1, 'stale'),
    {
      ...prints('linlab replay blackout.yaml --system http-store.ts', 1, 'power'),
      needs: ['fuse'],
    },
  ),
];

export interface FaultySystem {
  readonly page: string;
  readonly file: string;
  /** Matches the name of the documented finding. Default: any finding. */
  readonly finding?: string;
  /** The flags of its campaign, other than the seed and the limits. */
  readonly flags?: string;
  /** Whether it runs on real processes, where a replay may need several attempts. */
  readonly isRealTime?: true;
  readonly needs?: readonly Prerequisite[];
}

/** The gate replays the finding that the release saved for each of these systems. */
export const FAULTY_SYSTEMS: readonly FaultySystem[] = [
  { page: 'examples', file: 'cache.ts' },
  { page: 'examples', file: 'cluster.ts', finding: 'non-monotonic-reads|stale-read' },
  { page: 'examples', file: 'hasty-store.ts', isRealTime: true },
  { page: 'examples', file: 'jobs.ts', finding: 'lost' },
  { page: 'examples', file: 'my-system.ts', flags: '--host sim' },
  { page: 'examples', file: 'orders.ts', finding: 'a canceled order costs nothing' },
  {
    page: 'examples',
    file: 'postgres-isolation.ts',
    flags: '--faults none',
    isRealTime: true,
    needs: ['postgres'],
  },
  { page: 'examples', file: 'sync.ts' },
  { page: 'docs/guides/checks.md', file: 'limiter.ts' },
  { page: 'docs/guides/exits.md', file: 'full.ts' },
  { page: 'docs/guides/liveness.md', file: 'locking.ts', finding: 'liveness' },
  { page: 'docs/guides/objects.md', file: 'booking.ts', finding: 'non-linearizable' },
];

/** Returns the arguments of a campaign that stops at its first finding. */
export const searchArguments = ({ file, flags = '' }: FaultySystem, seed: number): string =>
  `run --system ${file} --seed ${String(seed)} --workers 1 --findings 1 --cases 20000 ${flags}`;

export interface SearchingProgram extends Run {
  readonly page: string;
  readonly file: string;
}

const failsRace = (page: string, file: string): SearchingProgram => ({
  page,
  file,
  ...prints(`node ${file}`, 1, 'not linearizable'),
});

/** The first `race` of each program fails. The gate gives it the release's replay string. */
export const RACE_PROGRAMS: readonly SearchingProgram[] = [
  failsRace('README.md', 'counter.test.mjs'),
  failsRace('checker/README.md', 'counter.test.mjs'),
  failsRace('checker/RACES.md', 'cache.test.mjs'),
  failsRace('docs/reference/essentials.md', 'vouchers.mjs'),
  {
    ...failsRace('examples', 'seats.test.mjs'),
    command: "DATABASE_URL= node --test-name-pattern '^book ' seats.test.mjs",
  },
];

interface CampaignProgram extends SearchingProgram {
  /** The options that the gate passes in place of `cases`. */
  readonly gateOptions: string;
}

/** These programs call `testSystem`. */
export const CAMPAIGN_PROGRAMS: readonly CampaignProgram[] = [
  {
    page: 'docs/guides/ci.md',
    file: 'cache.test.ts',
    ...prints('vitest run cache.test', 1, 'ViolationError: cache failed'),
    gateOptions: "replay: '../../../findings/examples/cache.ts.json'",
  },
  {
    page: 'docs/reference/essentials.md',
    file: 'store.mjs',
    ...prints('node store.mjs', 0, ''),
    gateOptions: 'cases: 1, allowInconclusive: true',
  },
];

/** The servers of these templates take too long to start, so the test only loads their definitions. */
export const LOADED_SYSTEMS = ['mysql-isolation.ts', 'zookeeper.ts'];

/** The faulty class and its fix in each file of `checker/examples/races`. */
export const RACE_EXAMPLES = {
  bank: ['Bank', 'OrderlyBank'],
  buffer: ['Buffer', 'DoubleBuffer'],
  cache: ['CachedStore', 'CarefulStore'],
  jobs: ['Queue', 'ClaimingQueue'],
  limiter: ['Limiter', 'CountingLimiter'],
  lock: ['Counter', 'FencedCounter'],
  payments: ['Payments', 'OncePayments'],
  pool: ['Pool', 'CountingPool'],
};
