export const TICK_MS = 50;
/** A node collects notices for this long before it tries to lead. */
export const ELECTION_MS = 100;
export const NOTICE_LIFETIME_MS = 150;
/** A node gives up its role after this much silence. A follower's promise lasts as long. */
export const TIMEOUT_MS = 300;
/** The lease is shorter than the promise, to allow for clocks that run at different rates. */
export const LEASE_MS = 200;

/** Returns a positive number if `a` has the more recent history, and 0 for equal histories. */
export function compareHistories(a, b) {
  return (
    a.currentEpoch - b.currentEpoch || a.last.epoch - b.last.epoch || a.last.index - b.last.index
  );
}

/** A node accepts one leader per epoch, and never returns to an older epoch. */
export function mayAccept({ acceptedEpoch, acceptedLeader }, epoch, leader) {
  return epoch > acceptedEpoch || (epoch === acceptedEpoch && leader === acceptedLeader);
}
