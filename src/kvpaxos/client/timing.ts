// Client timeouts, which the host of a session configures.

export interface SessionTiming {
  /** Milliseconds to wait for a response before retrying on the next replica. Default: `150`. */
  readonly retryMs: number;
  /** Milliseconds after which an operation without a response times out. Default: `1000`. */
  readonly deadlineMs: number;
  /** Milliseconds to back off when the leader is unknown or busy. Default: `50`. */
  readonly redirectMs: number;
}

export const DEFAULT_SESSION_TIMING: SessionTiming = {
  retryMs: 150,
  deadlineMs: 1000,
  redirectMs: 50,
};
