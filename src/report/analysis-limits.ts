// Limits for the checks that only a report makes. They never affect a run's verdict. They count
// states instead of time, so that a report is the same on every machine.

/** A linearizability check needs a few states per event, even if it never backtracks. */
export const linearizabilityStatesMax = (events: number): number => 20_000 + 10 * events;

/** Without real-time order, the cost of each state grows with the length of the history. */
export const weakGuaranteeStatesMax = (events: number): number =>
  Math.ceil(Math.min(10_000, 2_000_000 / events));
