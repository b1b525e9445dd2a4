// Limits on the size of a scenario's cluster.

/** The maximum number of initial voters. */
export const REPLICAS_MAX = 9;
/** The maximum number of nodes of a system other than kvpaxos. */
export const NODES_MAX = 100;
export const SPARES_MAX = 3;
/** The maximum number of replicas, including spares. */
export const MEMBERS_MAX = REPLICAS_MAX + SPARES_MAX;
