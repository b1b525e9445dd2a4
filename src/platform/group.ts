// Helpers for signaling the process group of a program under test and for formatting its recent
// output.

import { spawnSync } from 'node:child_process';
import { hasSignals } from './host.ts';

const LAST_LINES = 12;
const LINE_MAX = 300;

/**
 * Sends a signal to a process group. Does nothing if `group` is null or the group has exited. Windows
 * has only SIGKILL, which reaches the leader and its descendants.
 */
export function signalGroup(group: number | null, signal: NodeJS.Signals): void {
  if (group === null) return;
  try {
    if (hasSignals) process.kill(-group, signal);
    else if (signal === 'SIGKILL' && process.kill(group, 0)) {
      const argv = ['/pid', String(group), '/t', '/f'];
      const { status } = spawnSync('taskkill', argv, { stdio: 'ignore', windowsHide: true });
      if (status !== 0) process.kill(group, signal);
    }
  } catch {
    // The group has already exited.
  }
}

/**
 * Returns the last lines of a program's output, indented for display, or '' if there is no output.
 */
export function lastLinesOf(output: string): string {
  const text = output.trimEnd();
  if (text === '') return '';
  const lines = text.split('\n').slice(-LAST_LINES);
  return lines.map((line) => `  ${line.slice(0, LINE_MAX)}`).join('\n');
}
