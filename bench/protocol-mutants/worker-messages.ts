// Messages between the benchmark and its search worker. Mutations are identified by number.

export interface SearchWorkerData {
  /** The mutation that is active while the worker loads its modules. */
  readonly change: number | null;
  /** A shared count of started cases, which lets the main thread detect a hung worker. */
  readonly startedCases: Int32Array;
}

export interface SearchRequest {
  /** The mutation to activate, or null for unmodified kvpaxos. */
  readonly change: number | null;
  readonly cases: readonly number[];
}

export interface SearchResponse {
  readonly finding: { readonly index: number; readonly as: string } | null;
  /** The cases that execute each mutation site. Recorded only for unmodified kvpaxos. */
  readonly reachedIn: ReadonlyMap<number, readonly number[]>;
  /** The mutation sites that are executed while the modules load. */
  readonly reachedDuringLoad: readonly number[];
}
