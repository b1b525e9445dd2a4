// `kvpaxos commit` compares and writes several keys atomically.

import type { Command } from 'commander';
import { CliError } from '../../runner/errors.ts';
import type { Commit, KvClient } from '../../kvpaxos/runtime/client/connect.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { examples } from '../arguments/help.ts';
import type { ConnectionFlags, StoreContext } from './context.ts';
import type { OperationResult, TtlFlags } from './operations.ts';
import { addClientCommand, runOperation, ttlFlag, ttlOptions } from './operations.ts';
import { warnNoEffect } from '../io/io.ts';

interface CommitFlags extends ConnectionFlags, TtlFlags {
  readonly if?: readonly string[];
  readonly absent?: readonly string[];
  readonly set?: readonly string[];
  readonly delete?: readonly string[];
}

type Entry = readonly [key: string, value: string | null];

/** Splits `KEY=VALUE` at the first equals sign. Throws CliError if there is no equals sign. */
function parseEntry(flag: string, text: string): Entry {
  const separator = text.indexOf('=');
  if (separator >= 0) return [text.slice(0, separator), text.slice(separator + 1)];
  throw new CliError('arguments', `--${flag} expects KEY=VALUE, but received ${text}`, `--${flag}`);
}

/** Converts entries to an object. Throws CliError if a key occurs twice. */
function toUniqueRecord(
  flags: string,
  entries: readonly Entry[],
): Readonly<Record<string, string | null>> {
  const values = new Map<string, string | null>();
  for (const [key, value] of entries) {
    if (values.has(key))
      throw new CliError('arguments', `the key ${key} appears more than once in ${flags}`, key);
    values.set(key, value);
  }
  return Object.fromEntries(values);
}

function buildCommit(flags: CommitFlags): Commit & Required<Pick<Commit, 'if' | 'set'>> {
  const absent = (key: string): Entry => [key, null];
  return {
    if: toUniqueRecord('--if and --absent', [
      ...(flags.if ?? []).map((text) => parseEntry('if', text)),
      ...(flags.absent ?? []).map(absent),
    ]),
    set: toUniqueRecord('--set and --delete', [
      ...(flags.set ?? []).map((text) => parseEntry('set', text)),
      ...(flags.delete ?? []).map(absent),
    ]),
    ...ttlOptions(flags),
  };
}

async function commit(client: KvClient, request: Commit): Promise<OperationResult> {
  const result = await client.commit(request);
  if (result.done) {
    return { value: true, text: null, remark: 'committed', exitCode: STORE_EXIT.success };
  }
  const { values } = result;
  return { value: false, values, text: JSON.stringify(values), exitCode: STORE_EXIT.failure };
}

export function addCommit(program: Command, context: StoreContext): void {
  addClientCommand(
    program,
    'commit',
    'atomically compare and write several keys; on a mismatch, print the current values and exit with code 1',
  )
    .option('--if <key=value...>', 'keys that must have these values')
    .option('--absent <key...>', 'keys that must be absent')
    .option('--set <key=value...>', 'values to write')
    .option('--delete <key...>', 'keys to remove')
    .addOption(ttlFlag())
    .addHelpText(
      'after',
      examples(
        'kvpaxos commit --if epoch=7 --set epoch=8 leader=a',
        'kvpaxos commit --absent lock --set lock=a --delete queue/1',
      ),
    )
    .action((flags: CommitFlags) => {
      const request = buildCommit(flags);
      if (Object.keys({ ...request.if, ...request.set }).length === 0) {
        throw new CliError(
          'arguments',
          'nothing to compare or write. Use --if, --absent, --set or --delete',
          'commit',
        );
      }
      if (flags.ttl !== undefined && flags.set === undefined) {
        warnNoEffect(context.io, '--ttl', 'it applies only to the keys of --set');
      }
      return runOperation(context, flags, (client) => commit(client, request));
    });
}
