/** A call that never returned still holds connections, so that no further run is possible. */
export class UnrecoverableError extends Error {
  /** The methods of that run, if none of its calls has sent a request. */
  readonly silentMethods: readonly string[];

  constructor(silentMethods: readonly string[] = []) {
    super(
      'a call never returns, even without concurrency. Check `reset` and the arguments in `calls`.',
    );
    this.silentMethods = silentMethods;
  }
}
