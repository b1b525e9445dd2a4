// `kvpaxos restore` creates a new cluster from a backup or from the data directory of a surviving
// replica.

import { resolve } from 'node:path';
import type { Command } from 'commander';
import { CliError } from '../../runner/errors.ts';
import { replicaId, slotAt } from '../../kvpaxos/protocol/ids.ts';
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

async function restore({ io }: StoreContext, dirArg: string, flags: ConfigFlags): Promise<void> {
  const sourceDir = resolve(io.cwd, dirArg);
  const config = await loadConfig(io, flags.config);
  const { formatFiles, recoverFiles } = await import('../../kvpaxos/runtime/files/files.ts');
  const { salvage } = await import('../../kvpaxos/replica/salvage.ts');
  const { contents, owner } = await recoverFiles(sourceDir);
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
  const { replica, cluster } = config;
  await formatFiles(config.dir, state, { owner: { cluster, replica } });
  if (state.snapshot.header.slot > firstSlot) {
    printStderr(
      io,
      `warning: the system clock is behind the time at which the cluster of ${displayDir} was restored, so the new cluster may reuse its watch revisions. Correct the clock and restore again, or discard all saved revisions`,
    );
  }
  const { keys, leftOut } = state;
  const dir = displayPath(io, config.dir);
  if (flags.json === true) {
    printJson(io, { format: 'kvpaxos/result@1', outcome: 'ok', dir, keys, leftOut });
    return;
  }
  print(io, `${dir} has ${pluralize(keys, 'key')}; replica ${String(replica)} is the only voter`);
  if (leftOut > 0) {
    print(
      io,
      `${String(leftOut)} later writes were not restored, because an earlier write is missing from ${displayDir}`,
    );
  }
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
    .addOption(jsonFlag())
    .addHelpText('after', examples('kvpaxos restore backup/r1 --config new.yaml'))
    .action((dir: string, flags: ConfigFlags) => restore(context, dir, flags));
}
