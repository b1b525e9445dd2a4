export const HEARTBEAT_MS = 75;

/** An election timeout is between 1 and 1.5 times this long. */
export const ELECTION_MS = 300;

/** A lease ends before any follower that has granted it may vote again. */
export const LEASE_MS = 270;

export const now = (): number => performance.now();
