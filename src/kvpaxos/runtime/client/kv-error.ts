// The error type of the client library.

/**
 * The error with which a client operation rejects. `code` indicates whether the operation may have
 * taken effect.
 */
export class KvError extends Error {
  override readonly name = 'KvError';
  /**
   * `fail`: the operation had no effect and never will. `unknown`: the operation may have taken
   * effect, may take effect later, or may never take effect.
   */
  readonly code: 'fail' | 'unknown';

  constructor(code: 'fail' | 'unknown', message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
  }
}
