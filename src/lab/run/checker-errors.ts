// Tells an exception of a checker from one of the system under test. The caller of a run cannot, because
// some hosts check the history within the run.

const checkerErrors = new WeakSet<Error>();

/** Returns the result of `check`. Its exception keeps its class and message, which callers rely on. */
export function asChecker<Result>(check: () => Result): Result {
  try {
    return check();
  } catch (error) {
    if (error instanceof Error) checkerErrors.add(error);
    throw error;
  }
}

export const isCheckerError = (error: unknown): error is Error =>
  error instanceof Error && checkerErrors.has(error);
