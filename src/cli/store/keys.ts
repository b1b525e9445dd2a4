// `kvpaxos keys` and `kvpaxos export` list the store's contents from a consistent view at a single
// log slot.

import { once } from 'node:events';
import type { Command } from 'commander';
import { Option } from 'commander';
import type { Page, StateView } from '../../kvpaxos/runtime/client/view.ts';
import { LIVE_SETTINGS } from '../../kvpaxos/runtime/config.ts';
import type { KeyRange, PageRequest, ViewMode } from '../../kvpaxos/protocol/queries.ts';
import { clockSkewMsOf } from '../../kvpaxos/protocol/settings.ts';
import { jsonFlag, wholeNumber } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import type { Io } from '../io/io.ts';
import { sanitizeOutput, printJson, printStderr } from '../io/io.ts';
import { pluralize, formatPercent } from '../../base/numbers.ts';
import type { ConnectionFlags, StoreContext } from './context.ts';
import { endpointsFlag, keyFlag, timeoutFlag, withCluster } from './context.ts';
import { protectOutputFile } from './private-files.ts';
import { createProgressLine } from './progress.ts';

export interface ViewFlags extends ConnectionFlags {
  readonly read: ViewMode;
}

interface RangeFlags extends ViewFlags {
  readonly from?: string;
  readonly to?: string;
}

interface KeysFlags extends RangeFlags {
  readonly limit?: number;
}

export const viewFlag = (): Option =>
  new Option(
    '--read <mode>',
    "read mode: 'here' includes every acknowledged write; 'stale' reads one replica's possibly outdated state",
  )
    .choices(['here', 'stale'])
    .default('here');

/** Calls `work` with a consistent view of a key range at a single log slot. */
export async function withView<T>(
  context: StoreContext,
  flags: ViewFlags,
  request: PageRequest,
  work: (view: StateView) => Promise<T>,
): Promise<T> {
  const { openView } = await import('../../kvpaxos/runtime/client/view.ts');
  return withCluster(context, flags, async (connection, timeoutMs) =>
    work(await openView(connection, flags.read, request, timeoutMs)),
  );
}

/**
 * Describes a snapshot of the store by its log slot and the replica that served it. The snapshot
 * contains exactly the writes in earlier slots.
 */
export const describeView = ({ slot, replica }: StateView): string =>
  `as of slot ${String(slot)} of replica ${String(replica)}`;

const rangeOf = (prefix: string | undefined, { from, to }: RangeFlags): KeyRange => ({
  ...(prefix === undefined ? {} : { prefix }),
  ...(from === undefined ? {} : { from }),
  ...(to === undefined ? {} : { to }),
});

/** Writes to stdout with backpressure, because the store may not fit in this process's memory. */
async function write({ stdout }: Io, text: string): Promise<void> {
  const hasCapacity = stdout.write(stdout.isTTY === true ? sanitizeOutput(text) : text);
  if (!hasCapacity) await once(stdout, 'drain');
}

async function listKeys(
  context: StoreContext,
  prefix: string | undefined,
  flags: KeysFlags,
): Promise<void> {
  const { io } = context;
  const { limit = Infinity } = flags;
  const request = { range: rangeOf(prefix, flags), withValues: false };
  await withView(context, flags, request, async (view) => {
    const matches: string[] = [];
    for await (const { entries } of view.pages) {
      for (const [key] of entries) matches.push(key);
    }
    const next = matches[limit] ?? null;
    const listedKeys = matches.slice(0, limit);
    if (flags.json === true) {
      const { replica, slot } = view;
      printJson(io, { format: 'kvpaxos/keys@1', replica, slot, keys: listedKeys, next });
      return;
    }
    for (const key of listedKeys) await write(io, `${key}\n`);
    const total = pluralize(matches.length, 'key');
    const summary = next === null ? total : `${listedKeys.length.toLocaleString('en')} of ${total}`;
    printStderr(
      io,
      `${summary}, ${describeView(view)}${next === null ? '' : `; the next key is ${next}`}`,
    );
  });
}

/**
 * Returns how far this machine's clock is ahead of the log time, by which keys expire. After an outage
 * or a restore, log time stays behind for as long as keys have a TTL. A small difference only shows
 * how long ago the last command was stamped.
 */
function clockOffsetMs({ timeMs }: StateView): number {
  const offsetMs = Date.now() - timeMs;
  return Math.abs(offsetMs) <= clockSkewMsOf(LIVE_SETTINGS) ? 0 : offsetMs;
}

function formatPage({ entries, ends }: Page, offsetMs: number): string {
  const expiries = new Map(ends.map(([key, atMs]) => [key, new Date(atMs + offsetMs)]));
  return entries
    .map(([key, value]) => `${JSON.stringify({ key, value, expiresAt: expiries.get(key) })}\n`)
    .join('');
}

async function exportAll(
  context: StoreContext,
  prefix: string | undefined,
  flags: RangeFlags,
): Promise<void> {
  const { io } = context;
  protectOutputFile(io);
  const request = { range: rangeOf(prefix, flags), withValues: true };
  await withView(context, flags, request, async (view) => {
    const offsetMs = clockOffsetMs(view);
    const progress = await createProgressLine(io);
    let count = 0;
    try {
      for await (const page of view.pages) {
        count += page.entries.length;
        await write(io, formatPage(page, offsetMs));
        progress.update(() => `${formatPercent(page.done)}, ${pluralize(count, 'key')}`);
      }
    } finally {
      progress.end();
    }
    printStderr(io, `${pluralize(count, 'key')}, ${describeView(view)}`);
  });
}

function addRangeOptions(command: Command): Command {
  return command
    .argument('[prefix]', 'only keys with this prefix')
    .option('--from <key>', 'start of the key range, inclusive (default: no lower bound)')
    .option('--to <key>', 'end of the key range, exclusive (default: no upper bound)')
    .addOption(viewFlag())
    .addOption(endpointsFlag())
    .addOption(keyFlag())
    .addOption(timeoutFlag());
}

export function addKeys(program: Command, context: StoreContext): void {
  addRangeOptions(program.command('keys'))
    .description('list keys in sorted order, from a consistent snapshot')
    .addOption(
      new Option('--limit <n>', 'maximum number of keys to list (default: all)').argParser(
        wholeNumber(1, Number.MAX_SAFE_INTEGER),
      ),
    )
    .addOption(jsonFlag())
    .addHelpText('after', examples('kvpaxos keys', 'kvpaxos keys user/ --limit 100'))
    .action((prefix: string | undefined, flags: KeysFlags) => listKeys(context, prefix, flags));
  addRangeOptions(program.command('export'))
    .description('print keys, values and expiry times as JSON Lines, from a consistent snapshot')
    .addHelpText('after', examples('kvpaxos export > all.jsonl', 'kvpaxos export user/'))
    .action((prefix: string | undefined, flags: RangeFlags) => exportAll(context, prefix, flags));
}
