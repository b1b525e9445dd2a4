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

const GROUPS_SHOWN = 5;

function groupLines({ kind, count, state, call, frames }: ThreadGroup): string[] {
  return [
    `${pluralize(count, kind)}${state ? ` [${state}]` : ''}${call ? ` in ${call}` : ''}`,
    ...frames.map(({ name, place, code }) => `  ${name} (${place})${code ? `: ${code}` : ''}`),
  ];
}

function dumpLines({ groups }: ThreadDump): string[] {
  const omitted = groups.length > GROUPS_SHOWN ? ['… and other stacks'] : [];
  return [...groups.slice(0, GROUPS_SHOWN).flatMap(groupLines), ...omitted].map(escapeInvisible);
}

/** Nodes with the same stacks share a quote. */
export function quoteThreads(record: RunRecord): Quote[] {
  const { threadDumps = [] } = record;
  const quotes = new Map<string, { names: string[]; dump: ThreadDump }>();
  for (const dump of threadDumps) {
    const key = JSON.stringify([dumpLines(dump), dump.notes]);
    const names = [...(quotes.get(key)?.names ?? []), nodeName(record, dump.replica)];
    quotes.set(key, { names, dump });
  }
  return [...quotes.values()].map(({ names, dump }) => {
    const nodes = joinWithAnd(names);
    const file = String(names[0]) + THREADS_SUFFIX;
    const lines = dumpLines(dump);
    const notes = dump.notes.join(' ');
    if (lines.length === 0)
      return { caption: `${nodes}: ${notes || "No thread waited in the program's code."}`, lines };
    const caption = `The threads of ${nodes} after the stall (a campaign saves them all as nodes/*/${file}, and replay --logs prints them)`;
    return { caption: notes === '' ? caption : `${nodes}: ${notes} ${caption}`, lines };
  });
}
