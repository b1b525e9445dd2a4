/** A call that never returned still holds connections, so that no further run is possible. */
export class UnrecoverableError extends Error {
  /** Whether no call of that run has sent a request. */
  readonly isSilent: boolean;

  constructor(isSilent = false) {
    super(
      'a call never returns, even without concurrency. Check `reset` and the arguments in `calls`.',
    );
    this.isSilent = isSilent;
  }
}
