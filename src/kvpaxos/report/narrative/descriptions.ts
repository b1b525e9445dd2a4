// The wording of the kvpaxos operations and faults, and the generic descriptions bound to it.

import * as generic from '../../../lab/narrative/descriptions.ts';
import type { Wording } from '../../../lab/narrative/narrator.ts';
import { describeCommit, describeCommitResult } from '../../kv/describe-commit.ts';
import type { KvResult } from '../../kv/operation.ts';
import { isStream, describeStream, describeStreamResult } from '../../kv/stream-operations.ts';
import { STORE_FAULTS } from '../../testing/fault-descriptors.ts';
import type { StoreOperation } from '../../kv/stream-operations.ts';

export const STORE_WORDING: Wording = {
  faults: STORE_FAULTS,
  describeOperation(operation: StoreOperation, formatter) {
    if (isStream(operation)) return describeStream(operation, formatter);
    return operation.kind !== 'commit' ? null : describeCommit(operation, formatter);
  },
  describeResult(operation: StoreOperation, output, formatter) {
    if (isStream(operation)) return describeStreamResult(operation, output, formatter);
    return operation.kind === 'commit' ? describeCommitResult(output as KvResult, formatter) : null;
  },
};

export const describeOperation = generic.describeOperation.bind(null, STORE_WORDING);
export const describeOperationResult = generic.describeOperationResult.bind(null, STORE_WORDING);
export const describeFaultEffect = generic.describeFaultEffect.bind(null, STORE_WORDING);
export const describeFaultInFull = generic.describeFaultInFull.bind(null, STORE_WORDING);
export const describeFaultDuration = generic.describeFaultDuration.bind(null, STORE_WORDING);
