// Formats the output of all nodes of a run in chronological order.

import { printable } from 'linlab/porcupine/internal';
import { nodeName } from '../../lab/narrative/names.ts';
import type { RunLog } from '../../lab/run/log.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { THREADS_SUFFIX } from '../../lab/run/thread-dump.ts';

export function logLines(record: RunRecord, { log = [], isLogCut }: RunLog): string[] {
  if (log.length === 0) return ['Node logs: none were recorded in this run.'];
  return [
    isLogCut === true ? 'Node logs (truncated):' : 'Node logs:',
    ...log
      .toSorted((left, right) => left.atMs - right.atMs)
      .map(({ atMs, replica, text }) =>
        printable(`${atMs.toFixed(1).padStart(8)} ms  ${nodeName(record, replica)}  ${text}`),
      ),
  ];
}

/** Returns the whole thread dumps of a run that has stalled. */
export const dumpLines = ({ nodeFiles = [] }: RunRecord): string[] =>
  nodeFiles
    .filter(({ path }) => path.endsWith(THREADS_SUFFIX) && !path.includes('/'))
    .flatMap(({ path, base64 }) => [
      `${path}:`,
      ...Buffer.from(base64, 'base64').toString().replaceAll('\t', '    ').split('\n'),
    ])
    .map((line) => printable(line));
