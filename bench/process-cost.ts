// Measures a command together with all processes that it starts. It needs Linux's /proc.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { childrenOf, readProc } from '../src/platform/proc.ts';

export interface Cost {
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
  /** The largest sum of the processes' proportional set sizes, which counts shared pages once. */
  readonly peakMiB: number;
}

const SAMPLE_MS = 250;
const TICKS_PER_SECOND = 100;

const treeOf = (pid: number): number[] => [pid, ...childrenOf(pid).flatMap(treeOf)];

/** Returns the CPU seconds of a process, and of the children whose exit it has collected. */
function cpuOf(pid: number): { own: number; children: number } {
  const stat = readProc(`${String(pid)}/stat`);
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const seconds = (at: number): number =>
    (Number(fields[at] ?? 0) + Number(fields[at + 1] ?? 0)) / TICKS_PER_SECOND;
  return { own: seconds(11), children: seconds(13) };
}

/** Returns the CPU seconds of a running process and its descendants. */
export const cpuOfTree = (pid: number): number =>
  treeOf(pid)
    .map(cpuOf)
    .reduce((sum, { own, children }) => sum + own + children, 0);

const memoryOf = (pid: number): number =>
  Number(/^Pss:\s+(\d+)/m.exec(readProc(`${String(pid)}/smaps_rollup`))?.[1] ?? 0) / 1024;

/** Runs Node.js with the given arguments. No other child of this process may exit meanwhile. */
export async function measureNode(
  argv: readonly string[],
  cwd: string,
): Promise<Cost & { readonly stdout: string }> {
  const [before, startMs] = [cpuOf(process.pid).children, performance.now()];
  const child = spawn(process.execPath, argv, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
  let [sampledSeconds, peakMiB] = [0, 0];
  const sampler = setInterval(() => {
    const tree = treeOf(child.pid ?? 0);
    const memory = tree.reduce((sum, pid) => sum + memoryOf(pid), 0);
    sampledSeconds = Math.max(sampledSeconds, cpuOfTree(child.pid ?? 0));
    peakMiB = Math.max(peakMiB, memory);
  }, SAMPLE_MS);
  const [stdout] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  clearInterval(sampler);
  // The kernel's total leaves out processes that outlive their parent, such as the bundler.
  const cpuSeconds = Math.max(sampledSeconds, cpuOf(process.pid).children - before);
  return { stdout, cpuSeconds, wallSeconds: (performance.now() - startMs) / 1000, peakMiB };
}
