// The protocol version that is stored in recorded runs, verdicts and scenario files.

/**
 * The kvpaxos protocol version. It changes whenever a message's encoding or a replica's response to
 * a message changes.
 */
export const PROTOCOL_VERSION = 17;
