// The table of templates imports nothing, because every command loads it to parse its arguments.

export interface Template {
  readonly file: string;
  /** Additional files that the example needs in the same directory. */
  readonly extraFiles: readonly string[];
  readonly description: string;
  /** Whether the example tests code in the same process. The others test servers. */
  readonly isInProcess?: true;
  /** Flags for the suggested first run. */
  readonly flags: string;
  /**
   * The subcommand and flags that precede the file name in the suggested command. Default:
   * `run --system`.
   */
  readonly subcommand?: string;
  /** The program that runs the file in place of linlab. */
  readonly program?: string;
}

/**
 * The templates of `linlab init`. Each template is one of the package's examples, which the test
 * suite runs.
 */
export const TEMPLATES = {
  object: {
    isInProcess: true,
    file: 'cache.ts',
    extraFiles: [],
    description: 'an in-process cache with a race condition that linlab finds',
    flags: '--cases 200',
  },
  service: {
    isInProcess: true,
    file: 'seats.test.mjs',
    extraFiles: ['seats.mjs', 'seats-db.mjs'],
    description:
      'a service that sells a seat twice, on PGlite or on the PostgreSQL of DATABASE_URL',
    flags: '',
    program: 'node',
    subcommand: '--test',
  },
  cluster: {
    file: 'cluster.ts',
    extraFiles: ['cluster-server.mjs'],
    description: 'a replicated Node.js server over ZeroMQ, which runs unchanged in the simulator',
    flags: '--findings 1',
  },
  raft: {
    file: 'raft.ts',
    extraFiles: ['raft-server.mjs', 'raft-node.mjs', 'raft-storage.mjs', 'raft-store.mjs'],
    description: 'a correct Raft key-value store, tested with retries and invariants',
    flags: '--cases 50',
  },
  http: {
    file: 'hasty-store.ts',
    extraFiles: ['store-server.mjs'],
    description: 'an HTTP server that loses writes when it is killed',
    flags: '--cases 30 --findings 1',
  },
  deployment: {
    file: 'deployment.ts',
    extraFiles: ['deployment-server.mjs', 'deployment-worker.mjs', 'deployment-clients.mjs'],
    description:
      'two servers and a worker that loses messages from its outbox (needs PostgreSQL and Redis)',
    flags: '--findings 1',
  },
  orders: {
    file: 'orders.ts',
    extraFiles: ['orders-server.mjs', 'orders-provider.mjs'],
    description: 'a shop that keeps the payment for a canceled order',
    flags: '--findings 1',
  },
  sync: {
    file: 'sync.ts',
    extraFiles: ['sync-server.mjs'],
    description: 'two replicas of a list, which diverge after a network fault',
    flags: '--findings 1',
  },
  jobs: {
    file: 'jobs.ts',
    extraFiles: ['jobs-server.mjs', 'jobs-worker.mjs'],
    description: 'a job queue whose worker loses jobs by acknowledging them too early',
    flags: '--findings 1',
  },
  redis: {
    file: 'redis.ts',
    extraFiles: [],
    description: 'three Redis servers and their Sentinels, which lose writes in a failover',
    flags: '--time 60',
  },
  'redis-failover': {
    file: 'redis-failover.ts',
    extraFiles: [],
    description: 'three Redis servers, which lose writes when an operator promotes a replica',
    flags: '--findings 1',
  },
  'redis-lock': {
    file: 'redis-lock.ts',
    extraFiles: [],
    description: 'a Redis counter that loses increments when its lock expires',
    flags: '--time 60',
  },
  redlock: {
    file: 'redlock.ts',
    extraFiles: [],
    description: 'a lock on three Redis servers that admits a second holder after a restart',
    flags: '--time 60',
  },
  etcd: {
    file: 'etcd.ts',
    extraFiles: [],
    description: 'a three-member etcd cluster (etcd must be on the PATH)',
    flags: '--time 60',
  },
  zookeeper: {
    file: 'zookeeper.ts',
    extraFiles: [],
    description:
      'three ZooKeeper servers, whose plain reads can be stale (needs Java and ZooKeeper)',
    flags: '--cases 10 --findings 1',
  },
  postgres: {
    file: 'postgres.ts',
    extraFiles: [],
    description: 'bank transfers in PostgreSQL that lose money at the default isolation level',
    flags: '--time 60',
  },
  'postgres-isolation': {
    file: 'postgres-isolation.ts',
    extraFiles: [],
    description:
      'PostgreSQL transactions, which are not serializable at the default isolation level',
    flags: '--time 30 --findings 1',
  },
  'mysql-isolation': {
    file: 'mysql-isolation.ts',
    extraFiles: [],
    description: 'MariaDB transactions, which lose updates at the default isolation level',
    flags: '--time 30 --findings 1',
  },
  maelstrom: {
    file: 'maelstrom-node.mjs',
    extraFiles: [],
    description: 'a Maelstrom node for a three-node key-value store',
    flags: '--node-count 3 --time-limit 20',
    subcommand: 'maelstrom -w lin-kv --bin',
  },
} as const satisfies Readonly<Record<string, Template>>;

export type TemplateName = keyof typeof TEMPLATES;
