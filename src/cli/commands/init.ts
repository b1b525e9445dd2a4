// `linlab init` copies a runnable example system into the working directory for the user to adapt.

import { chmodSync, existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { CliError } from '../../runner/errors.ts';
import type { Context } from '../io/context.ts';
import type { Io } from '../io/io.ts';
import { print } from '../io/io.ts';
import { writeText } from '../../runner/files.ts';
import { project } from '../../systems/simulated/loader/typescript.ts';

const EXAMPLES = new URL('../../../examples/', import.meta.url);

/** Matches the name of an imported package other than linlab. */
const OTHER_PACKAGE = /(?<= from ')(?!linlab['/]|node:)(@[\w-]+\/)?[\w-]+(?=['/])/g;

interface Template {
  readonly file: string;
  /** Additional files that the example needs in the same directory. */
  readonly extraFiles: readonly string[];
  readonly description: string;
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
    file: 'cache.ts',
    extraFiles: [],
    description: 'an in-process cache with a race condition that linlab finds',
    flags: '--cases 200',
  },
  service: {
    file: 'seats.test.mjs',
    extraFiles: ['seats.mjs', 'seats-db.mjs'],
    description:
      'a service that sells a seat twice, on PGlite or on the PostgreSQL of DATABASE_URL',
    flags: '',
    program: 'node',
    subcommand: '--test',
  },
  http: {
    file: 'hasty-store.ts',
    extraFiles: ['store-server.mjs'],
    description: 'an HTTP server that loses writes when it is killed',
    flags: '--cases 30 --findings 1',
  },
  cluster: {
    file: 'cluster.ts',
    extraFiles: ['cluster-server.mjs'],
    description: 'a replicated Node.js server over ZeroMQ, which runs unchanged in the simulator',
    flags: '--findings 1',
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

function requireNewFile(io: Io, file: string): void {
  if (!existsSync(resolve(io.cwd, file))) return;
  throw new CliError('arguments', `${file} already exists. Move or delete it first`, file);
}

/** TypeScript rejects `import.meta` in a file that it compiles to CommonJS. */
function withoutImportMeta(source: string): string {
  return source
    .replaceAll(/new URL\(['`]\.(\/[^'`]+)['`], import\.meta\.url\)/g, '`$${__dirname}$1`')
    .replaceAll('import.meta.dirname', '__dirname');
}

export function initCommand({ io }: Context, name: TemplateName): void {
  const {
    file,
    extraFiles,
    description,
    flags,
    subcommand = 'run --system',
    program = io.command,
  }: Template = TEMPLATES[name];
  const files = [file, ...extraFiles];
  for (const fileName of files) requireNewFile(io, fileName);
  const sources = files.map((fileName) => {
    const source = readFileSync(new URL(fileName, EXAMPLES), 'utf8');
    const isModule = project.isNativeModule(resolve(io.cwd, fileName));
    writeText(io, fileName, isModule ? source : withoutImportMeta(source));
    return source;
  });
  // Published packages do not preserve the executable bit.
  if (name === 'maelstrom') chmodSync(resolve(io.cwd, file), 0o755);
  print(io, `${files.join(' and ')}: ${description}`);
  const packages = [...new Set(sources.join('\n').match(OTHER_PACKAGE))];
  if (packages.length > 0) print(io, `install first:   npm install ${packages.join(' ')}`);
  print(io, `run the example: ${program} ${subcommand} ./${file} ${flags}`.trimEnd());
  print(io, `then edit ${file} to test your own system`);
}
