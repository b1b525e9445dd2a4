// `kvpaxos init` initializes one replica from its configuration file, and `kvpaxos serve` runs the
// replica.

import { dirname, resolve } from 'node:path';
import type { Command } from 'commander';
import { Option } from 'commander';
import { CliError } from '../../runner/errors.ts';
import type { ReplicaConfig } from '../../kvpaxos/runtime/config.ts';
import { describeNames, storeFilesIn } from '../../kvpaxos/runtime/files/names.ts';
import type { BoundEndpoints } from '../../kvpaxos/runtime/replica-server.ts';
import type { ReplicaStatus } from '../../kvpaxos/runtime/status.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { readText, displayPath } from '../../runner/files.ts';
import { jsonFlag } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import type { Io } from '../io/io.ts';
import { print, printJson } from '../io/io.ts';
import type { StoreContext } from './context.ts';
import type { LogFlags } from './log.ts';
import { logFormatFlag, logLevelFlag, createLogger } from './log.ts';
import type { HttpAddress } from './metrics.ts';
import { parseHttpAddress, serveMetrics } from './metrics.ts';

export interface ConfigFlags {
  readonly config: string;
  readonly json?: boolean;
}

interface ServeFlags extends ConfigFlags, LogFlags {
  readonly bootstrap?: boolean;
  readonly withParent?: boolean;
  readonly metrics?: HttpAddress;
}

/**
 * Loads and validates a replica's configuration, and resolves its data directory relative to the
 * file.
 */
export async function loadConfig(io: Io, file: string): Promise<ReplicaConfig> {
  const { parseConfig } = await import('../../kvpaxos/schemas/config.ts');
  const config = parseConfig(await readText(io, file), file);
  const { checkKeyPair } = await import('../../kvpaxos/runtime/keys.ts');
  const problem = checkKeyPair(config);
  if (problem !== null) throw new CliError('input', `${file}: ${problem}`, file);
  const dir = resolve(io.cwd, dirname(file), config.dir);
  return { ...config, dir };
}

/** Throws CliError if `dir` has any of the store's files. The message ends with `advice`. */
export function requireUnusedDirectory(io: Io, dir: string, advice: string): void {
  const names = storeFilesIn(dir);
  if (names.length === 0) return;
  const displayDir = displayPath(io, dir);
  const text = `${displayDir} already has kvpaxos files (${describeNames(names)}), and reinitializing a replica would erase its Paxos promises; ${advice}`;
  throw new CliError('arguments', text, displayDir);
}

/** Initializes the unused data directory of an initial voter of a new cluster. */
async function initReplica(io: Io, config: ReplicaConfig): Promise<void> {
  const id = String(config.replica);
  if (!config.voters.includes(config.replica)) {
    const text = `replica ${id} is not one of the initial voters. Start it with kvpaxos serve, without --bootstrap, then run kvpaxos member add ${id}`;
    throw new CliError('arguments', text, '--config');
  }
  requireUnusedDirectory(io, config.dir, 'run kvpaxos serve without --bootstrap');
  const { formatReplica } = await import('../../kvpaxos/runtime/bootstrap.ts');
  await formatReplica(config);
}

function printListening(
  io: Io,
  config: ReplicaConfig,
  endpoints: BoundEndpoints,
  json: boolean,
): void {
  const { replica, cluster } = config;
  const { client, peer } = endpoints;
  const output = { format: 'kvpaxos/serving@1', replica, cluster, pid: process.pid };
  if (json) printJson(io, { ...output, client, peer });
  else print(io, `replica ${String(replica)} serves clients at ${client}, replicas at ${peer}`);
}

async function serve({ io, setExitCode }: StoreContext, flags: ServeFlags): Promise<void> {
  io.ignoreOutputErrors?.();
  io.ignoreHangup?.();
  const config = await loadConfig(io, flags.config);
  const { checkExposure } = await import('../../kvpaxos/runtime/keys.ts');
  const problem = checkExposure(config);
  if (problem !== null) throw new CliError('input', `${flags.config}: ${problem}`, flags.config);
  const live = await import('../../kvpaxos/runtime/serve.ts');
  const { CORRECT_RULES } = await import('../../kvpaxos/paxos/rules.ts');
  const log = createLogger(io, flags, config.replica);
  for (const name of ['leaseMs', 'clockDriftPerMille'] as const) {
    if (config.settings?.[name] === undefined || config.settings.reads === 'lease') continue;
    log(`settings.${name} has no effect: it applies only with reads: lease`, 'warn');
  }
  if (flags.bootstrap === true) await initReplica(io, config);
  else if (storeFilesIn(config.dir).length === 0) {
    const { formatLearner } = await import('../../kvpaxos/runtime/bootstrap.ts');
    await formatLearner(config);
    const id = String(config.replica);
    const displayDir = displayPath(io, config.dir);
    log(
      `${displayDir} has no replica data, so replica ${id} starts as a non-voting member. A former voter regains its vote after catching up. To add a new voter, run kvpaxos member add ${id}`,
      'info',
    );
  }
  let status: () => ReplicaStatus | null = () => null;
  const { metrics } = flags;
  const closeMetrics = metrics && (await serveMetrics(metrics, () => status()));
  const signal = io.listenForInterrupt();
  const stop = new AbortController();
  const stopWatchingParent =
    flags.withParent === true ? live.watchParent(() => stop.abort()) : null;
  const completion = live.serve(config, {
    rules: CORRECT_RULES,
    logger: log,
    onListening: (endpoints, getStatus) => {
      status = getStatus;
      printListening(io, config, endpoints, flags.json === true);
    },
    signal: AbortSignal.any([signal, stop.signal]),
  });
  const stopReason = await completion.finally(() => {
    stopWatchingParent?.();
    closeMetrics?.();
  });
  const errorMessage = live.describeStopReason(stopReason, config.replica);
  if (errorMessage !== null) {
    const isRefusal = stopReason.kind === 'second-beginning' || stopReason.kind === 'settings';
    const code = isRefusal ? STORE_EXIT.refused : STORE_EXIT.internal;
    throw new CliError(stopReason.kind, errorMessage, null, code);
  }
  if (signal.aborted && signal.reason === 'SIGINT') setExitCode(STORE_EXIT.interrupted);
}

export const configFlag = (): Option =>
  new Option(
    '--config <file>',
    'replica configuration file, in YAML or JSON',
  ).makeOptionMandatory();

export function addServe(program: Command, context: StoreContext): void {
  program
    .command('serve')
    .description('run one replica of a cluster until SIGINT or SIGTERM')
    .addOption(configFlag())
    .option(
      '--bootstrap',
      'initialize the data directory; use only on the first start of an initial voter',
    )
    .addOption(
      new Option(
        '--metrics <port>',
        'serve /metrics (Prometheus) and /health over HTTP on this loopback port; use HOST:PORT for remote access (default: off)',
      ).argParser(parseHttpAddress),
    )
    .addOption(logLevelFlag('info'))
    .addOption(logFormatFlag())
    .addOption(new Option('--with-parent', 'exit when standard input closes').hideHelp())
    .addOption(jsonFlag())
    .addHelpText(
      'after',
      examples('kvpaxos serve --config r0.yaml --bootstrap', 'kvpaxos serve --config r0.yaml'),
    )
    .action((flags: ServeFlags) => serve(context, flags));
  program
    .command('init')
    .description('initialize the data directory of an initial voter without starting the replica')
    .addOption(configFlag())
    .addOption(jsonFlag())
    .addHelpText('after', examples('kvpaxos init --config r0.yaml'))
    .action(async (flags: ConfigFlags) => {
      const { io } = context;
      const config = await loadConfig(io, flags.config);
      await initReplica(io, config);
      const dir = displayPath(io, config.dir);
      if (flags.json === true) printJson(io, { format: 'kvpaxos/result@1', outcome: 'ok', dir });
      else print(io, `${dir} is ready for replica ${String(config.replica)}`);
    });
}
