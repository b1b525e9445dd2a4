// How long a client waits. Whoever hosts a session chooses.

export interface SessionTiming {
  /** An unanswered request is sent to the next replica after this. */
  readonly retryMs: number;
  /** An operation without an answer by then ends. */
  readonly deadlineMs: number;
  /** Wait before asking again when nobody is known to lead, or the leader is busy. */
  readonly redirectMs: number;
}

export const DEFAULT_SESSION_TIMING: SessionTiming = {
  retryMs: 150,
  deadlineMs: 1000,
  redirectMs: 50,
};
