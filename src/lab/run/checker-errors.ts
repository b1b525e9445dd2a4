// Tells an exception of a checker from one of the system under test. The caller of a run cannot, because
// some hosts check the history within the run.

const throwers = new WeakMap<Error, string>();

/**
 * Returns the result of `check`, which messages call `name`. Its exception keeps its class and message,
 * which callers rely on.
 */
export function asChecker<Result>(check: () => Result, name = 'the checker'): Result {
  try {
    return check();
  } catch (error) {
    if (error instanceof Error && !throwers.has(error)) throwers.set(error, name);
    throw error;
  }
}

/** Returns a sentence about the exception of a checker, or null for any other. */
export function describeCheckerError(error: unknown): string | null {
  if (!(error instanceof Error)) return null;
  const name = throwers.get(error);
  return name === undefined ? null : `${name} threw an exception: ${error.message}`;
}
