// Quotes the places at which the threads of each real server waited after a stall.

import { escapeInvisible } from '../../base/escape-invisible.ts';
import { pluralize } from '../../base/numbers.ts';
import { joinWithAnd } from '../faults/describe.ts';
import type { RunRecord } from '../run/record.ts';
import type { ThreadDump, ThreadGroup } from '../run/thread-dump.ts';
import { THREADS_SUFFIX } from '../run/thread-dump.ts';
import { nodeName } from './names.ts';

/** Output of a node, whose lines must not be wrapped. */
export interface Quote {
  readonly caption: string;
  readonly lines: readonly string[];
}

/** The numbers of quoted groups. The holder of a lock is among the others, so they have their own limit. */
const GROUPS_SHOWN = { locks: 6, besideLocks: 3, withoutLocks: 5, bystander: 2 } as const;

function groupLines({ kind, count, state, call, waitsForLock, frames }: ThreadGroup): string[] {
  const wait = `${state ? ` [${state}]` : ''}${call ? ` in ${call}` : ''}`;
  return [
    `${waitsForLock ? 'waiting for a lock: ' : ''}${pluralize(count, kind)}${wait}`,
    ...frames.map(({ name, place, code }) => `  ${name} (${place})${code ? `: ${code}` : ''}`),
  ];
}

const hasLockWait = ({ groups }: ThreadDump): boolean => groups.some((group) => group.waitsForLock);

/** If only other nodes wait for locks, this one is probably a bystander. */
function selectGroups(dump: ThreadDump, all: readonly ThreadDump[]): ThreadGroup[] {
  const waiting = dump.groups.filter((group) => group.waitsForLock);
  const others = dump.groups.filter((group) => !group.waitsForLock);
  if (waiting.length > 0)
    return [...waiting.slice(0, GROUPS_SHOWN.locks), ...others.slice(0, GROUPS_SHOWN.besideLocks)];
  if (!all.some(hasLockWait)) return others.slice(0, GROUPS_SHOWN.withoutLocks);
  return others
    .slice(0, GROUPS_SHOWN.bystander)
    .map((group) => ({ ...group, frames: group.frames.slice(0, 1) }));
}

function dumpLines(dump: ThreadDump, all: readonly ThreadDump[]): string[] {
  const shown = selectGroups(dump, all);
  const omitted = shown.length < dump.groups.length ? ['… and other stacks'] : [];
  return [...shown.flatMap(groupLines), ...omitted].map(escapeInvisible);
}

const WHOLE_DUMPS = ` (a campaign saves them all as nodes/*/*${THREADS_SUFFIX}, and replay --logs prints them)`;

/** The nodes that wait for locks come first. Nodes with the same lines share a quote. */
export function quoteThreads(record: RunRecord): Quote[] {
  const { threadDumps: dumps = [] } = record;
  const quotes = new Map<string, { names: string[]; lines: string[]; notes: string }>();
  for (const dump of [
    ...dumps.filter(hasLockWait),
    ...dumps.filter((each) => !hasLockWait(each)),
  ]) {
    const quote = { lines: dumpLines(dump, dumps), notes: dump.notes.join(' ') };
    const key = JSON.stringify(quote);
    const names = [...(quotes.get(key)?.names ?? []), nodeName(record, dump.replica)];
    quotes.set(key, { ...quote, names });
  }
  const first = [...quotes.values()].findIndex(({ lines }) => lines.length > 0);
  return [...quotes.values()].map(({ names, lines, notes }, nth) => {
    const nodes = joinWithAnd(names);
    if (lines.length === 0)
      return { caption: `${nodes}: ${notes || "No thread waited in the program's code."}`, lines };
    const caption = `The threads of ${nodes} after the stall${nth === first ? WHOLE_DUMPS : ''}`;
    return { caption: notes === '' ? caption : `${nodes}: ${notes} ${caption}`, lines };
  });
}
