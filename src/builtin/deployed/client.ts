// The client side of `kvpaxos:deployed`. The simulator loads this module again for each run.

export { changeCluster } from '../../kvpaxos/runtime/client/admin.ts';
export { findCluster } from '../../kvpaxos/runtime/client/cluster.ts';
export { connect } from '../../kvpaxos/runtime/client/connect.ts';
