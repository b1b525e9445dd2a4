// The errors for code under test that would have ended or blocked linlab's own process.

import type { RunOutcome } from './outcome.ts';
import { EMPTY_OUTCOME } from './outcome.ts';
import { HostError } from './system.ts';

const FATAL_CODES = ['exit', 'endless-loop', 'out-of-memory'];

/** Recognizes a `HostError` or a broken case with one of these codes. */
export const isFatal = ({ code }: { readonly code: string }): boolean => FATAL_CODES.includes(code);

/** Rethrows an error that is not fatal. */
export function assertFatal(error: unknown): asserts error is HostError {
  if (!(error instanceof HostError && isFatal(error))) throw error;
}

/** Returns a run without a verdict for a fatal error, and rethrows any other. */
export function undecidedIfFatal(error: unknown): RunOutcome {
  assertFatal(error);
  return { ...EMPTY_OUTCOME, undecided: error.message };
}
