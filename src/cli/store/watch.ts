// `kvpaxos watch` streams the store's changes as JSON Lines.

import type { Command } from 'commander';
import { Option } from 'commander';
import { KvError } from '../../kvpaxos/runtime/client/kv-error.ts';
import type { WatchEvent } from '../../kvpaxos/client/watch.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { wholeNumber } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import { printData } from '../io/io.ts';
import type { ConnectionFlags, StoreContext } from './context.ts';
import { endpointsFlag, keyFlag, timeoutFlag, withCluster } from './context.ts';

interface WatchFlags extends ConnectionFlags {
  readonly after?: number;
  readonly limit?: number;
}

function formatEvent(event: WatchEvent): string {
  const { revision } = event;
  return event.kind === 'state'
    ? JSON.stringify({ revision, state: Object.fromEntries(event.entries) })
    : JSON.stringify({ revision, changes: Object.fromEntries(event.changes) });
}

async function streamChanges(
  { io, setExitCode }: StoreContext,
  prefix: string,
  { limit = Infinity, after, ...connectionFlags }: WatchFlags,
): Promise<void> {
  const signal = io.listenForInterrupt('');
  const { createClient } = await import('../../kvpaxos/runtime/client/methods.ts');
  await withCluster({ io, setExitCode }, connectionFlags, async (connection, timeoutMs) => {
    const options = { signal, ...(after === undefined ? {} : { after }) };
    let count = 0;
    try {
      for await (const event of createClient(connection, timeoutMs).watch(prefix, options)) {
        printData(io, `${formatEvent(event)}\n`);
        if (++count >= limit) return;
      }
    } catch (error) {
      if (!(error instanceof KvError && signal.aborted)) throw error;
      setExitCode(STORE_EXIT.interrupted);
    }
  });
}

export function addWatch(program: Command, context: StoreContext): void {
  const parseRevision = wholeNumber(0, Number.MAX_SAFE_INTEGER);
  program
    .command('watch [prefix]')
    .description('print the current values of the keys with a prefix, then stream their changes')
    .addOption(endpointsFlag())
    .addOption(keyFlag())
    .addOption(timeoutFlag())
    .addOption(
      new Option(
        '--after <revision>',
        'print only the changes after this revision (default: print the current values first)',
      ).argParser(parseRevision),
    )
    .addOption(
      new Option('--limit <n>', 'exit after this many lines (default: no limit)').argParser(
        wholeNumber(1, Number.MAX_SAFE_INTEGER),
      ),
    )
    .addHelpText('after', examples('kvpaxos watch job/', 'kvpaxos watch job/ --after 1042'))
    .action((prefix: string | undefined, flags: WatchFlags) =>
      streamChanges(context, prefix ?? '', flags),
    );
}
