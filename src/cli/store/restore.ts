// `kvpaxos restore` creates a new cluster from a backup or from the data directory of a surviving
// replica.

import { resolve } from 'node:path';
import type { Command } from 'commander';
import { CliError } from '../../runner/errors.ts';
import { replicaId, slotAt } from '../../kvpaxos/protocol/ids.ts';
import type { RecoveryFinding } from '../../kvpaxos/storage/finding.ts';
import { describeRecoveryFinding, isDamage } from '../../kvpaxos/storage/finding.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { displayPath } from '../../runner/files.ts';
import { jsonFlag } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import { print, printJson, printStderr } from '../io/io.ts';
import { pluralize } from '../../base/numbers.ts';
import type { StoreContext } from './context.ts';
import type { ConfigFlags } from './serve.ts';
import { configFlag, loadConfig, requireUnusedDirectory } from './serve.ts';
import { ReplayError } from '../../kvpaxos/replica/replay-guard.ts';
import type { SalvageResult } from '../../kvpaxos/replica/salvage.ts';
import { LIVE_SETTINGS } from '../../kvpaxos/runtime/config.ts';

/**
 * A restored log starts at the number of microseconds since 1970. No cluster decides a million slots
 * per second, so that number exceeds every slot of the source cluster and of any earlier restore.
 * Replicas then treat the watch revisions of those clusters as compacted, instead of mistaking them
 * for their own. The number is a safe integer until the year 2255.
 */
const SLOTS_PER_MS = 1000;

interface RestoreFlags extends ConfigFlags {
  readonly salvage?: boolean;
}

/** Lists the reasons why the restored state may lack writes that the directory has received. */
async function listLosses(
  dir: string,
  findings: readonly RecoveryFinding[],
  { leftOut, suspectSettings }: SalvageResult,
): Promise<string[]> {
  const { describeLockHolder } = await import('../../kvpaxos/runtime/files/lock.ts');
  const holder = await describeLockHolder(dir);
  const gap = `${pluralize(leftOut, 'later command')} cannot be restored, because an earlier one is missing`;
  return [
    ...findings.filter(isDamage).map(describeRecoveryFinding),
    ...(leftOut > 0 ? [gap] : []),
    ...suspectSettings.map(
      (name) =>
        `settings.${name} of --config skips a write, which is lost if the old cluster had a higher value`,
    ),
    ...(holder === null
      ? []
      : [`it is in use by ${holder}, whose further writes are not restored`]),
  ];
}

async function restore({ io }: StoreContext, dirArg: string, flags: RestoreFlags): Promise<void> {
  const sourceDir = resolve(io.cwd, dirArg);
  const config = await loadConfig(io, flags.config);
  const { formatFiles, recoverFiles } = await import('../../kvpaxos/runtime/files/files.ts');
  const { salvage } = await import('../../kvpaxos/replica/salvage.ts');
  const { contents, findings, owner } = await recoverFiles(sourceDir);
  const displayDir = displayPath(io, sourceDir);
  if (owner?.cluster === config.cluster) {
    const text = `${displayDir} belongs to cluster ${config.cluster}, the same name as in --config. Give the new cluster a different name, so that replicas of the old cluster cannot connect to it`;
    throw new CliError('arguments', text, '--config');
  }
  requireUnusedDirectory(io, config.dir, 'set dir in the configuration to an empty directory');
  const firstSlot = slotAt(Date.now() * SLOTS_PER_MS);
  const settings = { ...LIVE_SETTINGS, ...config.settings };
  let state: SalvageResult | null;
  try {
    state = salvage(replicaId(config.replica), contents, firstSlot, settings);
  } catch (error) {
    throw error instanceof ReplayError
      ? new CliError('settings', error.message, '--config')
      : error;
  }
  if (state === null) {
    const text = `${displayDir} contains no intact state. Use another replica's directory or an older backup`;
    throw new CliError('disk', text, displayDir);
  }
  const { keys, leftOut } = state;
  const losses = await listLosses(sourceDir, findings, state);
  const lossList = losses.map((loss) => `\n  ${loss}`).join('');
  if (losses.length > 0 && flags.salvage !== true) {
    const text = `${displayDir} may not restore completely:${lossList}\nUse the directory of another stopped replica, or a backup. To restore the ${pluralize(keys, 'key')} that can be read, and lose any other writes, pass --salvage`;
    throw new CliError('disk', text, displayDir, STORE_EXIT.failure);
  }
  const { replica, cluster } = config;
  await formatFiles(config.dir, state, { owner: { cluster, replica } });
  if (state.snapshot.header.slot > firstSlot) {
    printStderr(
      io,
      `warning: the system clock is behind the time at which the cluster of ${displayDir} was restored, so the new cluster may reuse its watch revisions. Correct the clock and restore again, or discard all saved revisions`,
    );
  }
  const dir = displayPath(io, config.dir);
  if (flags.json === true) {
    printJson(io, { format: 'kvpaxos/result@1', outcome: 'ok', dir, keys, leftOut, losses });
    return;
  }
  print(io, `${dir} has ${pluralize(keys, 'key')}; replica ${String(replica)} is the only voter`);
  if (losses.length > 0) print(io, `acknowledged writes in ${displayDir} may be lost:${lossList}`);
  print(
    io,
    'start the other replicas with empty directories, then make them voters with kvpaxos member add',
  );
}

export function addRestore(program: Command, context: StoreContext): void {
  program
    .command('restore <dir>')
    .description("create a new cluster from a backup or a surviving replica's data directory")
    .addOption(configFlag())
    .option(
      '--salvage',
      'restore a directory even if writes may be lost, such as a damaged one, and list the losses',
    )
    .addOption(jsonFlag())
    .addHelpText('after', examples('kvpaxos restore backup/r1 --config new.yaml'))
    .action((dir: string, flags: RestoreFlags) => restore(context, dir, flags));
}
