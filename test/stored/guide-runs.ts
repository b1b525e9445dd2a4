// Lists how guides.integration.test.ts runs the programs of the 0.8.0 manual, and which of them need an
// upgrade step.

import type { Prerequisite } from '../support/prerequisites.ts';

export interface UpgradeStep {
  /** The step in CHANGELOG.md that tells users to make this edit. */
  readonly step: string;
  /** A page or an example in guides.zip, such as `docs/guides/objects.md` or `examples/raft.ts`. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** The test applies these edits before it reads the manual. */
export const UPGRADE_STEPS: readonly UpgradeStep[] = [];

export interface Run {
  /** The page whose files the command uses. Default: the command uses only `examples`. */
  readonly page?: string;
  readonly command: string;
  readonly code: number;
  readonly output: string;
  readonly needs?: readonly Prerequisite[];
}

const LIMITS = '--seed 1 --workers 1 --no-shrink --findings 1';

/** A search that stops at the documented bug. */
const finds = (system: string, output: string, flags = '--cases 100'): Run => ({
  command: `linlab run --system ${system} ${LIMITS} ${flags}`,
  code: 1,
  output,
});

/** One case without faults, for a correct system or a bug that takes long to find. */
const passes = (system: string, ...needs: Prerequisite[]): Run => ({
  command: `linlab run --system ${system} ${LIMITS} --cases 1 --faults none --allow-inconclusive`,
  code: 0,
  output: '0 violations, 0 unknown',
  needs,
});

const prints = (command: string, code: number, output: string): Run => ({ command, code, output });

const on = (page: string, ...runs: Run[]): Run[] => runs.map((run) => ({ ...run, page }));

export const RUNS: readonly Run[] = [
  finds('cache.ts', 'findings/01-'),
  finds('cluster.ts', 'non-monotonic-reads'),
  finds('hasty-store.ts', 'findings/01-'),
  finds('jobs.ts', '01-lost'),
  finds('my-system.ts', 'findings/01-', '--cases 1000 --host sim'),
  finds('orders.ts', 'a canceled order costs nothing', '--cases 100 --seed 2'),
  finds('sync.ts', 'findings/01-'),
  // These two tests come from `--emit-test`.
  prints('vitest run failing.test', 1, 'saw that the key was absent'),
  prints('vitest run passing.test', 0, '1 passed'),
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
  {
    ...finds('postgres-isolation.ts', 'findings/01-', '--faults none --cases 100'),
    needs: ['postgres'],
  },
  prints(
    'linlab maelstrom -w lin-kv --bin ./maelstrom-node.mjs --node-count 3 --cases 2 --seed 1 --workers 1 --time-limit 2 --log-net-recv --log-net-send',
    0,
    '0 violations',
  ),
  prints('DATABASE_URL= node --test-reporter tap seats.test.mjs', 1, '# pass 1\n# fail 1'),

  ...on('README.md', prints('node counter.test.mjs', 1, 'not linearizable')),
  ...on('checker/README.md', prints('node counter.test.mjs', 1, 'not linearizable')),
  ...on('checker/RACES.md', prints('node cache.test.mjs', 1, 'not linearizable')),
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
  ...on('checker/docs/race-reference.md', prints('node counter.mjs', 1, 'total() returns 1')),
  ...on('docs/guides/checks.md', finds('limiter.ts', 'findings/01-', '--cases 200')),
  ...on('docs/guides/ci.md', prints('vitest run cache.test', 1, 'ViolationError: cache failed')),
  ...on('docs/guides/exits.md', finds('full.ts', 'findings/01-')),
  ...on('docs/guides/http.md', passes('store.ts')),
  ...on('docs/guides/liveness.md', finds('locking.ts', 'liveness')),
  ...on(
    'docs/guides/objects.md',
    finds('booking.ts', 'non-linearizable', '--cases 200'),
    prints('vitest run booking.test', 0, 'passed'),
  ),
  ...on('docs/guides/plan.md', passes('store.ts')),
  ...on('docs/guides/processes.md', passes('server.ts')),
  ...on('docs/guides/rules.md', passes('example-1.mjs')),
  ...on('docs/kvpaxos/usage.md', prints('node embedded.mjs', 0, 'leader')),
  ...on(
    'docs/reference/essentials.md',
    prints('node vouchers.mjs', 1, 'not linearizable'),
    prints('node store.mjs', 0, ''),
  ),
  ...on(
    'docs/reference/scenarios.md',
    prints('linlab replay stale-read.yaml --host sim --system kvpaxos:local-reads', 1, 'stale'),
    {
      ...prints('linlab replay blackout.yaml --system http-store.ts', 1, 'power'),
      needs: ['fuse'],
    },
  ),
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
