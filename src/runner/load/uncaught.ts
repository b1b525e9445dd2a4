// Keeps a command alive when a user's adapter throws outside any operation. Client libraries do
// that routinely: many emit an 'error' event when a fault closes an idle connection.

import { inspect } from 'node:util';
import type { RunOutcome } from '../../lab/run/outcome.ts';

/** Limits the output when every error has a different message. */
const WARNINGS_MAX = 5;

const printed = new Set<string>();
let hasAdapter = false;
let pending: string | null = null;

/** Attributes all later uncaught errors of this process to a user's adapter. */
export function expectUncaughtErrors(): void {
  hasAdapter = true;
}

/** Records an uncaught error. Returns false if no adapter is loaded, which makes the error fatal. */
export function recordUncaughtError(error: unknown, warn: (text: string) => void): boolean {
  if (!hasAdapter) return false;
  const message = error instanceof Error ? String(error) : inspect(error);
  pending ??= message;
  if (printed.size < WARNINGS_MAX && !printed.has(message)) {
    printed.add(message);
    warn(`warning: uncaught ${error instanceof Error ? (error.stack ?? message) : message}`);
  }
  return true;
}

/** Attaches the first uncaught error since the previous run, if any, to a run's outcome. */
export function withUncaughtError(outcome: RunOutcome): RunOutcome {
  const uncaughtError = pending;
  pending = null;
  return uncaughtError === null ? outcome : { ...outcome, uncaughtError };
}
