// Helpers for running linlab in child processes and comparing campaign results.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { ownProgram } from '../../src/runner/workers/own-program.ts';
import { sourceFlags } from '../../src/runner/workers/source-flags.ts';
import type { CampaignOutput } from '../../src/schemas/output.ts';

export const ROOT = resolve(import.meta.dirname, '../..');

export interface ProcessHandle {
  readonly pid: number;
  readonly isRunning: () => boolean;
  readonly stdout: () => string;
  readonly stderr: () => string;
  readonly kill: (signal: NodeJS.Signals) => void;
  /** Resolves to the exit code, or to null if a signal killed the process. */
  readonly ended: Promise<number | null>;
}

function wrapChild(child: ChildProcess): ProcessHandle {
  const text = { stdout: '', stderr: '' };
  child.stdout?.on('data', (chunk: Buffer) => (text.stdout += chunk.toString()));
  child.stderr?.on('data', (chunk: Buffer) => (text.stderr += chunk.toString()));
  return {
    pid: child.pid ?? 0,
    isRunning: () => child.exitCode === null && child.signalCode === null,
    stdout: () => text.stdout,
    stderr: () => text.stderr,
    kill: (signal) => void child.kill(signal),
    ended: new Promise((done) => child.once('close', done)),
  };
}

/** Returns the Node arguments that run linlab from its TypeScript sources. */
export function linlabFromSources(...argv: string[]): string[] {
  return [...sourceFlags(), join(ROOT, 'src/cli/linlab.ts'), ...argv];
}

/** Returns the Node arguments that run the build of linlab that the test setup created. */
export function linlabArgv(...argv: string[]): string[] {
  const { flags, file } = ownProgram('linlab');
  return [...flags, file, ...argv];
}

export function spawnLinlab(cwd: string, ...argv: string[]): ProcessHandle {
  return wrapChild(spawn(process.execPath, linlabArgv(...argv), { cwd }));
}

export function spawnProgram(command: string, ...argv: string[]): ProcessHandle {
  return wrapChild(spawn(command, argv));
}

/** Removes timings and paths, so that the outputs of two campaigns can be compared. */
export function normalizeCampaign(output: CampaignOutput): CampaignOutput {
  const {
    casesPerSecond: _rate,
    realSeconds: _time,
    out: _out,
    findings,
    unknowns,
    ...rest
  } = output;
  const stableFindings = findings.map(({ shrinkMs: _ms, scenario: _path, ...finding }) => finding);
  const stableUnknowns = unknowns?.map(({ scenario: _path, ...unknown }) => unknown);
  return {
    ...rest,
    findings: stableFindings,
    unknowns: stableUnknowns,
  } as unknown as CampaignOutput;
}

/** Reads a file under /proc. Returns an empty string if the process has already exited. */
export function readProcFile(path: string): string {
  try {
    return readFileSync(join('/proc', path), 'utf8');
  } catch {
    return '';
  }
}

/** Returns the PIDs of a process's children. */
export function childrenOf(pid: number): number[] {
  const text = readProcFile(`${String(pid)}/task/${String(pid)}/children`);
  return text
    .split(' ')
    .filter((csrfToken) => csrfToken.trim() !== '')
    .map(Number);
}

/** Polls a condition. Throws before the test's timeout, so that the error names the condition. */
export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + 180_000;
  for (let result = condition(); !(await result); result = condition()) {
    if (performance.now() > deadlineMs) throw new Error(`never became true: ${String(condition)}`);
    // An asynchronous condition sends a request, so polling it as often would keep a core busy.
    await wait(result instanceof Promise ? 50 : 20);
  }
}
