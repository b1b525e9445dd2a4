// The clock of a live replica. It is monotonic within a process and stays close to wall-clock time,
// so that client sessions keep aging after a leader change.

const { timeOrigin } = performance;

/**
 * Returns whole milliseconds since the Unix epoch: the process start time plus the elapsed
 * monotonic time.
 */
export function nowMs(): number {
  return Math.floor(timeOrigin + performance.now());
}
