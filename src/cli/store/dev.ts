// `kvpaxos dev` runs a local cluster, with one process and one data directory per replica. The data
// persists across restarts.

import { existsSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { join, resolve } from 'node:path';
import type { Command } from 'commander';
import { CliError } from '../../runner/errors.ts';
import type { ReplicaAddress, ReplicaConfig } from '../../kvpaxos/runtime/config.ts';
import { storeFilesIn } from '../../kvpaxos/runtime/files/names.ts';
import type { Level } from '../../kvpaxos/runtime/logger.ts';
import { REPLICAS_MAX } from '../../lab/scenario/cluster-size.ts';
import { claimPorts } from '../../platform/ports.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { readText, displayPath } from '../../runner/files.ts';
import { describeDefault, jsonFlag, portFlag, replicasFlag } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import type { Io } from '../io/io.ts';
import { print, printJson, printStderr } from '../io/io.ts';
import type { StoreContext } from './context.ts';
import { DEV_PORT, devEndpoint, PEER_PORT_OFFSET } from './context.ts';
import { logLevelFlag } from './log.ts';
import { createPrivateFile, makePrivateDirectory } from './private-files.ts';
import { ReplicaProcess } from './replica-process.ts';

interface DevFlags {
  readonly dir: string;
  readonly replicas?: number;
  readonly port?: number;
  readonly logLevel: Level;
  readonly json?: boolean;
}

const DEFAULT_REPLICAS = 3;

const configFile = (dir: string, id: number): string => join(dir, `r${String(id)}.yaml`);

async function newAddresses(count: number, port: number): Promise<ReplicaAddress[]> {
  const ids = Array.from({ length: count }, (_, id) => id);
  // The ports stay reserved until this process exits, because another cluster could start before
  // the replicas bind them.
  const freePorts = port === 0 ? (await claimPorts(2 * count)).ports : null;
  return ids.map((id) => ({
    id,
    client: devEndpoint(freePorts?.[id] ?? port + id),
    peer: devEndpoint(freePorts?.[count + id] ?? port + PEER_PORT_OFFSET + id),
  }));
}

/** Throws CliError if `dir` has a part of a cluster, which a new one would overwrite or split. */
function requireNoReplicas(io: Io, dir: string): void {
  for (let id = 0; id < REPLICAS_MAX; id++) {
    const dataDir = join(dir, `r${String(id)}`);
    const remains = storeFilesIn(dataDir).length > 0 ? dataDir : configFile(dir, id);
    if (!existsSync(remains)) continue;
    const text = `${displayPath(io, remains)} belongs to a cluster whose r0.yaml is missing. Put that file back, or use another --dir`;
    throw new CliError('arguments', text, '--dir');
  }
}

/** Creates the configuration files and data directories of a new cluster. */
async function createCluster(io: Io, dir: string, count: number, port: number): Promise<void> {
  const { formatConfig } = await import('../../kvpaxos/schemas/config.ts');
  const { formatReplica } = await import('../../kvpaxos/runtime/bootstrap.ts');
  requireNoReplicas(io, dir);
  const replicas = await newAddresses(count, port);
  const cluster = randomBytes(8).toString('hex');
  const voters = replicas.map(({ id }) => id);
  makePrivateDirectory(io, dir);
  for (const { id } of replicas) {
    const config: ReplicaConfig = { cluster, replica: id, dir: `r${String(id)}`, voters, replicas };
    await formatReplica({ ...config, dir: join(dir, config.dir) });
    // Write the configuration last, so that an interrupted setup is not mistaken for a complete
    // cluster.
    createPrivateFile(io, configFile(dir, id), formatConfig(config));
  }
}

async function loadCluster(io: Io, dir: string): Promise<ReplicaConfig[]> {
  const { parseConfig } = await import('../../kvpaxos/schemas/config.ts');
  const first = parseConfig(await readText(io, configFile(dir, 0)), configFile(dir, 0));
  const configs: ReplicaConfig[] = [];
  for (const { id } of first.replicas) {
    const file = configFile(dir, id);
    configs.push(parseConfig(await readText(io, file), file));
  }
  return configs;
}

/** Loads the replica configurations in `dir`, creating the cluster first if it does not exist. */
async function openCluster(io: Io, dir: string, flags: DevFlags): Promise<ReplicaConfig[]> {
  const displayDir = displayPath(io, dir);
  const lastId = (flags.replicas ?? DEFAULT_REPLICAS) - 1;
  if (!existsSync(configFile(dir, 0))) {
    await createCluster(io, dir, lastId + 1, flags.port ?? DEV_PORT);
  } else if (flags.port !== undefined) {
    const text = `the cluster in ${displayDir} already has its ports assigned. Omit --port, or use another --dir`;
    throw new CliError('arguments', text, '--port');
  }
  const configs = await loadCluster(io, dir);
  if (flags.replicas !== undefined && configs.length !== flags.replicas) {
    const text = `--replicas is ${String(flags.replicas)}, but ${displayDir} contains a cluster of ${String(configs.length)} replicas. Omit --replicas, or use another --dir`;
    throw new CliError('arguments', text, '--replicas');
  }
  return configs;
}

/**
 * Waits for a leader and returns its ID. Returns null if the cluster is unreachable or `signal` is
 * aborted.
 */
async function waitForLeader(
  configs: readonly ReplicaConfig[],
  signal: AbortSignal,
): Promise<number | null> {
  const { findCluster } = await import('../../kvpaxos/runtime/client/cluster.ts');
  const { formatKeyedEndpoint } = await import('../../kvpaxos/runtime/keys.ts');
  const [first] = configs;
  const endpoints =
    first?.replicas.map(({ client, key }) => formatKeyedEndpoint(client, key)) ?? [];
  // A replica's secret key is also accepted as a client key.
  const pendingConnection = findCluster(endpoints, 30_000, first?.keys?.secret);
  const connection = await pendingConnection.catch(() => null);
  try {
    while (connection !== null && !signal.aborted) {
      const statuses = [...(await connection.statuses(200)).values()];
      const leader = statuses.find((status) => status?.role === 'leader');
      if (leader !== undefined && leader !== null) return leader.replica;
      await new Promise((wake) => setTimeout(wake, 20));
    }
    return null;
  } finally {
    connection?.close();
  }
}

function printReady(
  io: Io,
  processes: readonly ReplicaProcess[],
  configs: readonly ReplicaConfig[],
  dir: string,
  leader: number,
  json: boolean,
): void {
  const replicas = processes.map(({ pid }, id) => ({
    id,
    pid,
    client: configs[0]?.replicas[id]?.client ?? '',
    dir: displayPath(io, join(dir, configs[id]?.dir ?? '')),
  }));
  if (json) {
    printJson(io, { format: 'kvpaxos/dev@1', leader, replicas });
    return;
  }
  for (const { id, pid, client, dir: dataDir } of replicas) {
    print(
      io,
      `replica ${String(id)}: process ${String(pid)}, clients at ${client}, data in ${dataDir}`,
    );
  }
  const list = replicas.map(({ client }) => client).join(',');
  const isDefault = replicas[0]?.client === devEndpoint(DEV_PORT);
  const endpointsArg = isDefault ? '' : ` --endpoints ${list}`;
  // The key file from `kvpaxos keygen` includes the endpoints, so --key is sufficient.
  const flag = configs[0]?.keys === undefined ? endpointsArg : ' --key FILE';
  print(
    io,
    `ready, replica ${String(leader)} is the leader. Try: ${io.command} put greeting hello${flag}`,
  );
}

/**
 * Resolves with null when `signal` is aborted, or with an error when a replica cannot be kept
 * running.
 */
async function waitForShutdown(
  processes: readonly ReplicaProcess[],
  signal: AbortSignal,
): Promise<CliError | null> {
  const interrupt = new Promise<null>((resolve) => {
    if (signal.aborted) resolve(null);
    signal.addEventListener('abort', () => resolve(null));
  });
  return Promise.race([interrupt, ...processes.map(({ fatalError }) => fatalError)]);
}

async function runDevCluster({ io, setExitCode }: StoreContext, flags: DevFlags): Promise<void> {
  io.ignoreOutputErrors?.();
  const dir = resolve(io.cwd, flags.dir);
  const configs = await openCluster(io, dir, flags);
  const signal = io.listenForInterrupt();
  const processes = configs.map(
    ({ replica }) =>
      new ReplicaProcess(replica, configFile(dir, replica), flags.logLevel, (line) =>
        printStderr(io, line),
      ),
  );
  const shutdown = new AbortController();
  try {
    const announcement = waitForLeader(configs, AbortSignal.any([signal, shutdown.signal])).then(
      (leader) => {
        if (leader !== null) printReady(io, processes, configs, dir, leader, flags.json === true);
      },
    );
    const problem = await waitForShutdown(processes, signal);
    shutdown.abort();
    await announcement;
    if (problem !== null) throw problem;
  } finally {
    await Promise.all(processes.map((child) => child.stop()));
  }
  if (signal.reason === 'SIGINT') setExitCode(STORE_EXIT.interrupted);
}

export function addDev(program: Command, context: StoreContext): void {
  program
    .command('dev')
    .description('run a local cluster until Ctrl-C; its data persists across restarts')
    .option('--dir <dir>', 'data directory', 'kvpaxos-data')
    .addOption(describeDefault(replicasFlag(), `${String(DEFAULT_REPLICAS)} for a new cluster`))
    .addOption(portFlag())
    .addOption(logLevelFlag('warn'))
    .addOption(jsonFlag())
    .addHelpText(
      'after',
      examples('kvpaxos dev', 'kvpaxos dev --replicas 5 --dir /tmp/five --port 0'),
    )
    .action((flags: DevFlags) => runDevCluster(context, flags));
}
