// The reasons why a live replica stops.

export type ReplicaStopReason =
  | { readonly kind: 'stopped' }
  /** The disk failed. Restarting the replica is safe. */
  | { readonly kind: 'halted'; readonly reason: string }
  /**
   * The data directory is an outdated copy that lacks promises the replica made to its peers. After
   * a restart, the replica rejoins as a new acceptor.
   */
  | { readonly kind: 'outdated' }
  /**
   * The data directory was prepared to bootstrap the cluster alone, but replica `voter` is already
   * a voter in that cluster.
   */
  | { readonly kind: 'second-beginning'; readonly voter: number }
  /** The configured settings would drop a write from a log that does not record its settings. */
  | { readonly kind: 'settings'; readonly reason: string }
  /** The replica's code or a socket threw an error. */
  | { readonly kind: 'crashed'; readonly error: unknown };
