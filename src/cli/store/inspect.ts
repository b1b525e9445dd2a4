// `kvpaxos inspect` prints the contents of a replica's data directory and reports any damage. It
// never modifies the directory.

import { resolve } from 'node:path';
import type { Command } from 'commander';
import { formatBallot } from '../../kvpaxos/protocol/ballot.ts';
import type { RecoveredRecord } from '../../kvpaxos/protocol/record.ts';
import type { Recovery } from '../../kvpaxos/storage/disk.ts';
import { isDamage, describeRecoveryFinding } from '../../kvpaxos/storage/finding.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { displayPath } from '../../runner/files.ts';
import { jsonFlag } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import { print, printJson } from '../io/io.ts';
import type { StoreContext } from './context.ts';

interface InspectFlags {
  readonly json?: boolean;
}

type RecordOfKind<Kind extends RecoveredRecord['kind']> = Extract<
  RecoveredRecord,
  { readonly kind: Kind }
>;

function findLastRecord<Kind extends RecoveredRecord['kind']>(
  records: readonly RecoveredRecord[],
  kind: Kind,
): RecordOfKind<Kind> | null {
  const last = records.findLast((record) => record.kind === kind);
  return (last as RecordOfKind<Kind> | undefined) ?? null;
}

function summarizeRecovery({ contents, findings }: Recovery) {
  const { records, snapshot, isDoubtful } = contents;
  const identity = findLastRecord(records, 'identity');
  const promise = findLastRecord(records, 'promise');
  const slots = records.flatMap((record) => (record.kind === 'acceptance' ? [record.slot] : []));
  const header = snapshot?.header ?? null;
  return {
    replica: identity?.replica ?? null,
    life: identity?.life ?? null,
    promised: promise === null ? null : formatBallot(promise.ballot),
    records: records.length,
    acceptances: slots.length,
    firstSlot: slots.length === 0 ? null : slots.reduce<number>((a, b) => Math.min(a, b), Infinity),
    lastSlot: slots.length === 0 ? null : slots.reduce<number>((a, b) => Math.max(a, b), 0),
    snapshot: header === null ? null : { slot: header.slot, chunks: header.chunks },
    configuration: header?.configuration ?? null,
    isDoubtful,
    isDamaged: findings.some(isDamage),
    findings: findings.map((finding) => ({
      kind: finding.kind,
      text: describeRecoveryFinding(finding),
    })),
  };
}

async function inspect({ io, setExitCode }: StoreContext, dirArg: string, flags: InspectFlags) {
  const dir = resolve(io.cwd, dirArg);
  const { inspectFiles, recoverFiles } = await import('../../kvpaxos/runtime/files/files.ts');
  const inspection = summarizeRecovery(await recoverFiles(dir));
  const displayDir = displayPath(io, dir);
  if (flags.json === true)
    printJson(io, { format: 'kvpaxos/inspection@1', dir: displayDir, ...inspection });
  else for (const line of await inspectFiles(dir)) print(io, line);
  setExitCode(inspection.isDamaged ? STORE_EXIT.failure : STORE_EXIT.success);
}

export function addInspect(program: Command, context: StoreContext): void {
  program
    .command('inspect <dir>')
    .description(
      "print the contents of a stopped replica's data directory; exit code 1 if it is damaged",
    )
    .addOption(jsonFlag())
    .addHelpText('after', examples('kvpaxos inspect kvpaxos-data/r0'))
    .action((dir: string, flags: InspectFlags) => inspect(context, dir, flags));
}
