// The shrinking hooks for kvpaxos.

import type { ShrinkHooks } from '../../../lab/shrink/hooks.ts';
import { STORE_FAULTS } from '../fault-descriptors.ts';
import { resetClusterOptions, normalizeCluster } from './cluster.ts';
import { shortenNames, simplerKvOperations } from './operations.ts';
import { selectStandardScenarios, typicalCluster } from './select-standards.ts';

export const KVPAXOS_SHRINK_HOOKS: ShrinkHooks = {
  hasUnlistedLoad: ({ operatorProgress }) => (operatorProgress?.writers ?? 0) > 0,
  faults: STORE_FAULTS,
  simpler: simplerKvOperations,
  renamed: shortenNames,
  tidy: normalizeCluster,
  makeOrdinary: resetClusterOptions,
  usualCluster: typicalCluster,
  standards: selectStandardScenarios,
  /** Sends a read to the leader, and lets a call run until it completes. */
  usual: (planned) => {
    const { read, abortAfterMs, abortBy: _abortBy, ...plain } = planned;
    return read === undefined && abortAfterMs === undefined ? planned : plain;
  },
  endingAsUsual: (scenario) => {
    const { progressBy, operatorProgress, ...withDefaultEnd } = scenario;
    return (progressBy ?? operatorProgress) === undefined ? scenario : withDefaultEnd;
  },
  firstLeader: ['election-jitter'],
};
