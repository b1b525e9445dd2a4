/** The circumstances of one attempt, apart from its plan and its schedule. */

/** Returns real milliseconds. All the time budgets of a test read one such clock. */
export type Clock = () => number;

export interface Conditions {
  /** Whether the run waits for its timers instead of skipping time. */
  readonly isRealTime?: boolean;
  /** How long the run waits before a call counts as hanging. By default, that depends on why it waits. */
  readonly patience?: 'short' | 'long' | undefined;
  /** Whether the run records the source line of each request. */
  readonly tracesSources?: boolean;
  /** Whether the rows of a query without ORDER BY arrive in another order, as they may at any time. */
  readonly rotatesRows?: boolean;
  /** Whether only the results matter, so that the run takes no snapshots of the data. */
  readonly skipsSnapshots?: boolean;
  /** With services: whether the requests that `object` has left pending belong to the run. */
  readonly overlapsStartup?: boolean;
  /** Selects other random values than those of every ordinary run. */
  readonly seed?: number;
}
