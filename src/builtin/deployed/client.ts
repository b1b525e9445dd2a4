// The client side of `kvpaxos:deployed`. The simulator loads this module again for each run.

export { findCluster } from '../../systems/kvpaxos/runtime/client/cluster.ts';
export { connect } from '../../systems/kvpaxos/runtime/client/connect.ts';
