// How a replica's life in this process ends.

export type Ending =
  | { readonly kind: 'stopped' }
  /** Its disk cannot be trusted any more. Starting it again is safe. */
  | { readonly kind: 'halted'; readonly reason: string }
  /** Others have heard promises that its folder does not know. Started again it begins anew. */
  | { readonly kind: 'outdated' }
  /** Its folder was to begin the cluster by itself, in which this replica votes already. */
  | { readonly kind: 'second-beginning'; readonly voter: number }
  /** Its own code, or a socket, failed. */
  | { readonly kind: 'crashed'; readonly error: unknown };
