// Runs external programs with a short timeout and empty standard input, and captures their output.

import { execFile } from 'node:child_process';
import type { ProbeResult } from './probe.ts';
import { probeFailed, probePassed } from './probe.ts';

const TIMEOUT_MS = 5000;

/**
 * Runs a program and returns its stdout followed by its stderr. Rejects if the program cannot
 * start, fails or times out.
 */
export function captureOutput(program: string, ...argv: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(program, argv, { timeout: TIMEOUT_MS }, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout + stderr);
      const lastErrorLine = stderr.trim().split('\n').at(-1) ?? '';
      const isAbsent = error.code === 'ENOENT';
      const fallbackMessage =
        error.killed === true
          ? `${program} did not exit within ${String(TIMEOUT_MS)} ms`
          : error.message;
      reject(
        new Error(
          isAbsent
            ? `${program} is not on the PATH`
            : lastErrorLine === ''
              ? fallbackMessage
              : lastErrorLine,
        ),
      );
    });
    child.stdin?.end();
  });
}

/** Checks that a program is installed, and reports the version that it prints. */
export async function probeProgramVersion(program: string): Promise<ProbeResult> {
  const text = await captureOutput(program, '--version');
  const version = /\d+(?:\.\d+)+/.exec(text)?.[0];
  return version === undefined
    ? probeFailed(`${program} --version did not print a version number`)
    : probePassed(version);
}
