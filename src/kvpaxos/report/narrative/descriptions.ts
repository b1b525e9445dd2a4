// The wording of the kvpaxos operations and faults, and the generic descriptions bound to it.

import * as generic from '../../../lab/narrative/descriptions.ts';
import type { Wording } from '../../../lab/narrative/narrator.ts';
import { asCommit } from '../../kv/commit.ts';
import { describeCommit, describeCommitResult } from '../../kv/describe-commit.ts';
import type { KvResult } from '../../kv/operation.ts';
import { asStream, describeStream, describeStreamResult } from '../../kv/stream-operations.ts';
import { STORE_FAULTS } from '../../testing/fault-descriptors.ts';

export const STORE_WORDING: Wording = {
  faults: STORE_FAULTS,
  describeOperation(operation, formatter) {
    const stream = asStream(operation);
    const commit = asCommit(operation);
    if (stream !== null) return describeStream(stream, formatter);
    return commit === null ? null : describeCommit(commit, formatter);
  },
  describeResult(operation, output, formatter) {
    const stream = asStream(operation);
    if (stream !== null) return describeStreamResult(stream, output, formatter);
    return asCommit(operation) && describeCommitResult(output as KvResult, formatter);
  },
};

export const describeOperation = generic.describeOperation.bind(null, STORE_WORDING);
export const describeOperationResult = generic.describeOperationResult.bind(null, STORE_WORDING);
export const describeFaultEffect = generic.describeFaultEffect.bind(null, STORE_WORDING);
export const describeFaultInFull = generic.describeFaultInFull.bind(null, STORE_WORDING);
export const describeFaultDuration = generic.describeFaultDuration.bind(null, STORE_WORDING);
