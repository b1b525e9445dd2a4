// Narrows the lab's generic scenarios and outcomes to those of kvpaxos.

import { assert } from '../../base/assert.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../../lab/scenario/scenario.ts';
import type { StoreOperation, StoreResult } from '../kv/stream-operations.ts';

export type StoreScenario = Scenario<StoreOperation> & { readonly format: 'linlab/scenario@1' };
export type StorePlan = ClientPlan<StoreOperation>;
export type StoreStep = PlannedOperation<StoreOperation>;
export type StoreOutcome = RunOutcome<StoreOperation, StoreResult>;

/** The schema of this format and the store's generator allow only the store's operations. */
export function assertStoreScenario(scenario: Scenario): asserts scenario is StoreScenario {
  assert(scenario.format === 'linlab/scenario@1', 'the scenario belongs to another system');
}
