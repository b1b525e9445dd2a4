// `kvpaxos backup` saves all data of a running cluster to a directory that `kvpaxos restore` can
// read.

import { randomBytes } from 'node:crypto';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Command } from 'commander';
import { CliError } from '../../runner/errors.ts';
import {
  describeNames,
  segmentIds,
  snapshotIds,
  storeFilesIn,
} from '../../kvpaxos/runtime/files/names.ts';
import { NODE_LAYER } from '../../kvpaxos/runtime/files/node-layer.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { displayPath } from '../../runner/files.ts';
import { jsonFlag } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import { print, printJson } from '../io/io.ts';
import { pluralize, formatPercent } from '../../base/numbers.ts';
import type { StoreContext } from './context.ts';
import { endpointsFlag, keyFlag, timeoutFlag, withCluster } from './context.ts';
import type { ViewFlags } from './keys.ts';
import { describeView, viewFlag } from './keys.ts';
import { makePrivateDirectory } from './private-files.ts';
import { createProgressLine } from './progress.ts';
import { verifyDirectory } from './verify.ts';

interface BackupFlags extends ViewFlags {
  readonly replace?: boolean;
}

/** The origin of a backup's data. */
interface Source {
  readonly cluster: string;
  readonly slot: number;
}

/**
 * Throws CliError unless `dir` is unused, or contains a backup and `replace` is set. Returns the source
 * of that backup.
 */
async function checkDestination(
  dir: string,
  displayDir: string,
  replace: boolean,
): Promise<Source | null> {
  const names = storeFilesIn(dir);
  if (names.length === 0) return null;
  const { recoverFiles } = await import('../../kvpaxos/runtime/files/files.ts');
  const { BACKUP_REPLICA_ID } = await import('../../kvpaxos/runtime/files/owner.ts');
  const existing = await recoverFiles(dir).catch(() => null);
  const isBackup = existing?.owner?.replica === BACKUP_REPLICA_ID;
  if (existing?.owner && isBackup && replace)
    return { cluster: existing.owner.cluster, slot: existing.contents.snapshot?.header.slot ?? 0 };
  const advice = isBackup
    ? 'use --replace to overwrite the existing backup'
    : 'choose another directory';
  const text = `${displayDir} already has kvpaxos files (${describeNames(names)}): ${advice}`;
  throw new CliError('arguments', text, displayDir);
}

/**
 * Throws CliError unless the new backup continues the old one. An earlier slot comes from a lagging
 * replica, or from a cluster that has lost its data and started again.
 */
function requireSuccessor(old: Source | null, { cluster, slot }: Source, displayDir: string): void {
  if (old === null || (old.cluster === cluster && old.slot <= slot)) return;
  const problem =
    old.cluster === cluster
      ? `is newer (slot ${String(old.slot)}) than the data that would replace it (slot ${String(slot)})`
      : `is a backup of cluster ${old.cluster}, but the endpoints belong to cluster ${cluster}`;
  const text = `${displayDir} ${problem}. Check the endpoints, or choose another directory`;
  throw new CliError('arguments', text, displayDir);
}

/** Returns a number that no segment or snapshot in `dir` has, so that two backups fit in it. */
function unusedFileId(dir: string): number {
  const names = storeFilesIn(dir);
  return Math.max(0, ...segmentIds(names), ...snapshotIds(names)) + 1;
}

/**
 * Makes the backup in `partialDir` that of `dir`, in one atomic step. An existing directory stays in
 * place, because it may be a mount point or contain other files.
 */
async function publish(partialDir: string, dir: string): Promise<void> {
  if (existsSync(dir)) {
    const { moveFiles } = await import('../../kvpaxos/runtime/files/files.ts');
    await moveFiles(partialDir, dir);
    return;
  }
  renameSync(partialDir, dir);
  await NODE_LAYER.syncDirectory(dirname(dir));
}

async function backup(context: StoreContext, dirArg: string, flags: BackupFlags): Promise<void> {
  const { io } = context;
  const dir = resolve(io.cwd, dirArg);
  const displayDir = displayPath(io, dir);
  const readDestination = (): Promise<Source | null> =>
    checkDestination(dir, displayDir, flags.replace === true);
  const old = await readDestination();
  const { openView } = await import('../../kvpaxos/runtime/client/view.ts');
  const { writeBackup } = await import('../../kvpaxos/runtime/backup.ts');
  // Write to a temporary directory on the same file system, so that `dir` is never a partial backup.
  // The random suffix keeps the temporary name distinct from the user's own directories.
  const suffix = `.part-${randomBytes(6).toString('hex')}`;
  const partialDir = existsSync(dir) ? join(dir, `backup${suffix}`) : dir + suffix;
  await withCluster(context, flags, async (connection, timeoutMs) => {
    const view = await openView(connection, flags.read, { range: {}, withValues: true }, timeoutMs);
    if (view.isDisputed === true) {
      const text = `the data of replica ${String(view.replica)} differs from that of other replicas; back up another replica, or save this data with kvpaxos export --read stale`;
      throw new CliError('arguments', text, displayDir);
    }
    const { cluster } = connection.hello;
    const source = { cluster, slot: view.slot };
    requireSuccessor(old, source, displayDir);
    const progress = await createProgressLine(io);
    makePrivateDirectory(io, partialDir);
    const onPage = ({ done }: { readonly done: number }): void =>
      progress.update(() => `${formatPercent(done)} read`);
    const options = { cluster, fileId: unusedFileId(dir), onPage };
    const keys = await writeBackup(partialDir, view, options).finally(progress.end);
    const { verdict, keys: verifiedKeys } = await verifyDirectory(partialDir);
    if (verdict !== 'whole' || verifiedKeys !== keys) {
      const text = `the new backup for ${displayDir} failed read-back verification. Check the disk for errors`;
      throw new CliError('disk', text, displayDir, STORE_EXIT.internal);
    }
    // A backup can take long, and the destination may have received data in the meantime.
    requireSuccessor(await readDestination(), source, displayDir);
    await publish(partialDir, dir);
    if (flags.json === true) {
      const { slot, replica } = view;
      const output = {
        format: 'kvpaxos/result@1',
        outcome: 'ok',
        dir: displayDir,
        keys,
        slot,
        replica,
      };
      printJson(io, output);
    } else {
      print(
        io,
        `${displayDir} has ${pluralize(keys, 'key')}, ${describeView(view)}; backup verified`,
      );
    }
  }).finally(() => {
    if (existsSync(partialDir)) rmSync(partialDir, { recursive: true });
  });
}

export function addBackup(program: Command, context: StoreContext): void {
  program
    .command('backup <dir>')
    .description('back up a running cluster, for use with kvpaxos restore')
    .option(
      '--replace',
      'replace an earlier backup of the same cluster after the new backup is verified',
    )
    .addOption(viewFlag())
    .addOption(endpointsFlag())
    .addOption(keyFlag())
    .addOption(timeoutFlag())
    .addOption(jsonFlag())
    .addHelpText('after', examples('kvpaxos backup backups/monday'))
    .action((dir: string, flags: BackupFlags) => backup(context, dir, flags));
}
