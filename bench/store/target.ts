// The interface of a benchmarked store, and helpers for starting its processes.

import type { ChildProcess } from 'node:child_process';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { PROGRAMS_ENV } from '../../test/setup/own-program.ts';
import type { LoadStatistics } from './loads.ts';

export interface BenchmarkTarget {
  readonly name: string;
  /** Runs a workload and returns its throughput and latency. */
  measure(kind: 'put' | 'get', clients: number, seconds: number): Promise<LoadStatistics>;
  /** Returns the process IDs of the followers. */
  followers?(): Promise<readonly number[]>;
  /**
   * Kills the leader and returns the write downtime in milliseconds. This must be the last
   * measurement.
   */
  outage?(): Promise<number>;
  stop(): Promise<void>;
}

/**
 * Bundles and starts a program from this directory, so that no loader affects its speed. Resolves
 * when it is ready.
 */
export async function startProgram(name: string, argv: readonly string[]): Promise<ChildProcess> {
  const outfile = join(process.env[PROGRAMS_ENV] ?? '', `${name}.mjs`);
  await build({
    entryPoints: [fileURLToPath(new URL(`${name}.ts`, import.meta.url))],
    outfile,
    bundle: true,
    external: ['zeromq'],
    conditions: ['@linlab/source'],
    platform: 'node',
    format: 'esm',
    target: 'node20',
    logLevel: 'error',
  });
  const program = fork(outfile, argv, { execArgv: [] });
  await nextMessage(program);
  return program;
}

/** Returns the next IPC message from a process. Rejects if the process exits first. */
export async function nextMessage(process: ChildProcess): Promise<unknown> {
  const controller = new AbortController();
  const { signal } = controller;
  const exit = once(process, 'exit', { signal }).then(() => {
    throw new Error('A benchmark process exited unexpectedly');
  });
  try {
    const response = once(process, 'message', { signal }).then(([message]: unknown[]) => message);
    return await Promise.race([response, exit]);
  } finally {
    exit.catch(() => undefined);
    controller.abort();
  }
}
