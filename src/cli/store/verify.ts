// `kvpaxos verify` checks the integrity of a replica's data directory or a backup, without
// modifying it.

import { resolve } from 'node:path';
import type { Command } from 'commander';
import { replicaId } from '../../kvpaxos/protocol/ids.ts';
import type { Owner } from '../../kvpaxos/protocol/directory-rules.ts';
import {
  isDamage,
  isPossibleDataLoss,
  describeRecoveryFinding,
} from '../../kvpaxos/storage/finding.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { displayPath } from '../../runner/files.ts';
import { jsonFlag } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import { print, printJson } from '../io/io.ts';
import { pluralize } from '../../base/numbers.ts';
import type { StoreContext } from './context.ts';

interface VerifyFlags {
  readonly details?: boolean;
  readonly json?: boolean;
}

export interface Verification {
  /**
   * `whole` means intact. `in use` means that another process has locked the directory, so it
   * cannot be verified.
   */
  readonly verdict: 'whole' | 'damaged' | 'in use';
  /** The explanation and remedy, phrased to follow the directory's name. */
  readonly text: string;
  readonly owner: Owner | null;
  /** The number of keys that `kvpaxos restore --salvage` recovers, or null if no state is readable. */
  readonly keys: number | null;
  readonly findings: readonly string[];
}

const EXIT_BY_VERDICT: Readonly<Record<Verification['verdict'], ExitCode>> = {
  whole: STORE_EXIT.success,
  damaged: STORE_EXIT.failure,
  'in use': STORE_EXIT.unknown,
};

/** Suggests how to recover from damage, depending on how much data is still readable. */
function recoveryAdvice(
  { isBackup, isInDoubt }: { readonly isBackup: boolean; readonly isInDoubt: boolean },
  keys: number | null,
): string {
  if (keys === null)
    return "it contains no intact state. Use another replica's directory or a backup";
  const readableKeys = `${pluralize(keys, 'key')} can be read`;
  if (isBackup) return `${readableKeys}; make another backup`;
  return isInDoubt
    ? `some written data is lost; ${readableKeys}; the replica will run as a non-voting member until its peers restore its vote`
    : `${readableKeys}; the replica will repair the damage from its peers when it starts`;
}

/**
 * Verifies a directory by reading it as a restarting replica would and rebuilding its state. Throws
 * FilesError if the directory cannot be read.
 */
export async function verifyDirectory(dir: string): Promise<Verification> {
  const { recoverFiles } = await import('../../kvpaxos/runtime/files/files.ts');
  const { describeLockHolder } = await import('../../kvpaxos/runtime/files/lock.ts');
  const { BACKUP_REPLICA_ID } = await import('../../kvpaxos/runtime/files/owner.ts');
  const { salvage } = await import('../../kvpaxos/replica/salvage.ts');
  const lockHolder = await describeLockHolder(dir);
  if (lockHolder !== null) {
    const text = `is in use by ${lockHolder}: stop it first, or verify a backup (kvpaxos backup)`;
    return { verdict: 'in use', text, owner: null, keys: null, findings: [] };
  }
  const { contents, findings, owner } = await recoverFiles(dir);
  const { records, snapshot, compactedTo, isDoubtful } = contents;
  const isDamaged = findings.some(isDamage);
  const isEmpty = records.length === 0 && snapshot === null && compactedTo === 0 && !isDamaged;
  const keys = salvage(replicaId(0), contents)?.keys ?? (isEmpty ? 0 : null);
  const details = { owner, keys, findings: findings.map(describeRecoveryFinding) };
  const isBackup = owner?.replica === BACKUP_REPLICA_ID;
  if (isDamaged || keys === null) {
    const isInDoubt = isDoubtful || findings.some(isPossibleDataLoss);
    const text = `is DAMAGED: ${recoveryAdvice({ isBackup, isInDoubt }, keys)}`;
    return { verdict: 'damaged', text, ...details };
  }
  const ownerLabel = isBackup ? 'a backup' : `replica ${String(owner?.replica)}`;
  const ownerSuffix = owner === null ? '' : `, ${ownerLabel} of cluster ${owner.cluster}`;
  return {
    verdict: 'whole',
    text: `is intact: ${pluralize(keys, 'key')}${ownerSuffix}`,
    ...details,
  };
}

async function verify({ io, setExitCode }: StoreContext, dirArg: string, flags: VerifyFlags) {
  const dir = resolve(io.cwd, dirArg);
  const displayDir = displayPath(io, dir);
  const { text, ...result } = await verifyDirectory(dir);
  if (flags.json === true) {
    printJson(io, { format: 'kvpaxos/verification@1', dir: displayDir, ...result });
  } else {
    print(io, `${displayDir} ${text}`);
    if (flags.details === true) for (const line of result.findings) print(io, `  ${line}`);
    else if (result.findings.length > 0) {
      print(io, `${pluralize(result.findings.length, 'finding')}: --details lists them`);
    }
  }
  setExitCode(EXIT_BY_VERDICT[result.verdict]);
}

export function addVerify(program: Command, context: StoreContext): void {
  program
    .command('verify <dir>')
    .description(
      "check the integrity of a stopped replica's data directory or a backup; exit code 1 if it is damaged, 2 if it is in use",
    )
    .option('--details', 'list every problem found')
    .addOption(jsonFlag())
    .addHelpText('after', examples('kvpaxos verify backup', 'kvpaxos verify data/r0 --details'))
    .action((dir: string, flags: VerifyFlags) => verify(context, dir, flags));
}
