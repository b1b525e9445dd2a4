/** A call that never returned still holds connections, so that no further run is possible. */
export class UnrecoverableError extends Error {
  constructor() {
    super(
      'a call never returns, even without concurrency. Check `reset` and the arguments in `calls`.',
    );
  }
}
