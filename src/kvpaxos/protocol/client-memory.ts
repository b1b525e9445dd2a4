// The memory that a replica spends on behalf of its clients. Each limit covers all clients together.

/** Each limit as a multiple of `Capacity.clientBytes`. */
export const CLIENT_SHARES = {
  /** Overwritten and deleted entries that open listings still need. */
  views: 1,
  /** Polls of watches, and listings that wait to be opened. */
  queries: 1 / 4,
  /** Requests that wait for room in the leader's pipeline. */
  queuedRequests: 1 / 2,
  /** Writes that wait for an earlier write of their session. */
  earlyWrites: 1 / 4,
  /** The keys of reads that wait for confirmation. */
  reads: 1 / 8,
  /** Responses that wait for the socket. Like the next limit, this memory is outside the heap. */
  queuedResponses: 2,
  /** Responses that the socket has accepted and may not have sent yet. */
  bufferedResponses: 2,
} as const;

/** A request up to this size, in UTF-16 code units, is limited by `pendingMax` alone. */
export const SMALL_REQUEST_UNITS = 256;
