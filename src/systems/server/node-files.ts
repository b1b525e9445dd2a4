// Copies the logs and the data directories of a cluster, as the evidence of a failure.

import { readlinkSync } from 'node:fs';
import type { NodeFile } from '../../lab/run/outcome.ts';
import { THREADS_SUFFIX } from '../../lab/run/thread-dump.ts';
import { listFiles, readUsedBytes } from './data-directory.ts';
import type { RunningNode } from './platform.ts';

/** Trailing zeros do not count, because servers preallocate large files. */
const DATA_BYTES_MAX = 2 ** 24;

function textFile(path: string, text: string): NodeFile {
  const bytes = Buffer.from(text);
  return { path, size: bytes.length, base64: bytes.toString('base64') };
}

/** Small files come first, so that one large file cannot displace the others. */
function dataOf({ name, dir }: RunningNode): NodeFile[] {
  const files: NodeFile[] = [];
  const omitted: string[] = [];
  let leftBytes = DATA_BYTES_MAX;
  for (const { path, stats } of listFiles(dir).sort((a, b) => a.stats.size - b.stats.size)) {
    const copy = { path: `${name}/${path}`, size: stats.size };
    if (stats.isDirectory()) files.push({ path: `${copy.path}/`, size: 0, base64: '' });
    if (stats.isSymbolicLink())
      omitted.push(`${path}: a link to ${readlinkSync(`${dir}/${path}`)}\n`);
    if (!stats.isFile()) continue;
    const bytes = readUsedBytes(`${dir}/${path}`, leftBytes);
    if (bytes === null) omitted.push(`${path}: ${String(stats.size)} bytes exceed the limit\n`);
    else files.push({ ...copy, base64: bytes.toString('base64') });
    leftBytes -= bytes?.length ?? 0;
  }
  return omitted.length === 0
    ? files
    : [...files, textFile(`${name}.omitted.txt`, omitted.join(''))];
}

/** Never throws, because missing evidence must not hide the failure. */
export const copyNodeFiles = (nodes: readonly RunningNode[]): NodeFile[] =>
  nodes.flatMap((node) => {
    const { whole, threads } = node.program.outputLog;
    const logs = [textFile(`${node.name}.log`, whole)];
    if (threads !== '') logs.push(textFile(node.name + THREADS_SUFFIX, threads));
    try {
      return [...logs, ...dataOf(node)];
    } catch (error) {
      return [...logs, textFile(`${node.name}.omitted.txt`, `${String(error)}\n`)];
    }
  });
