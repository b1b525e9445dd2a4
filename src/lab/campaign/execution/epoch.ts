// Divides a campaign into epochs of a fixed number of cases. Decisions based on coverage are made
// only between epochs, so they do not depend on how cases are batched.

/** The number of cases per epoch, enough to give several workers a few batches each. */
const EPOCH_CASES = 256;

/** Returns whether an epoch ends after exactly this many cases. */
export function isEpochBoundary(cases: number): boolean {
  return cases > 0 && cases % EPOCH_CASES === 0;
}

/** Returns the case count at the next epoch boundary after `cases`. */
export function endOfEpoch(cases: number): number {
  return (Math.floor(cases / EPOCH_CASES) + 1) * EPOCH_CASES;
}
