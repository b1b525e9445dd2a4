// Converts the raw random input of a test case (its draft) into clients and their sequences of
// operations.

import type { ClientPlan, PlannedOperation } from '../../../lab/scenario/scenario.ts';
import type { Draft, Knobs, OperationDraft } from '../../../lab/generate/draft.ts';
import type { SingleKeyOperation } from '../../kv/operation.ts';
import { OPERATION_KINDS, OPERATIONS } from '../../kv/operations.ts';
import { generateOperationTrigger } from './triggers.ts';
import { paceMs } from '../../../lab/generate/pace.ts';
import { pick } from '../../../lab/generate/pick.ts';
import type { Swarm } from './swarm.ts';
import { abortOf, swarmKeys, swarmOperation } from './swarm-operations.ts';

const KEYS = ['x', 'y', 'z'];

const PIPELINE = [1, 1, 1, 1, 2, 4];
/**
 * The maximum number of concurrent operations. Checking becomes expensive with many more
 * indeterminate operations.
 */
const LANES_MAX = 8;

function operationKind(mix: readonly number[], percentile: number): SingleKeyOperation['kind'] {
  const weights = OPERATION_KINDS.map((_, index) => mix[index] ?? 1);
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  if (total === 0) return percentile % 2 === 0 ? 'get' : 'put';
  let remaining = Math.floor((percentile * total) / 100);
  for (const [index, weight] of weights.entries()) {
    if (remaining < weight) return OPERATION_KINDS[index] ?? 'get';
    remaining -= weight;
  }
  return 'get';
}

/**
 * Returns a unique value to write, such as `12.`. The period separates appended values, so that a
 * read can be traced to the writes it observed.
 */
function uniqueValue(operationIndex: number): string {
  return `${String(operationIndex)}.`;
}

/**
 * Returns whether a client only reads. Depending on the random parameter `roles`, the read-only
 * clients are the even-numbered clients, only client 0, or none.
 */
function isReadOnlyClient(knobs: Knobs, client: number): boolean {
  if (knobs.roles === 2) return client % 2 === 0;
  return knobs.roles === 3 && client === 0;
}

function generateOperation(
  draft: OperationDraft,
  knobs: Knobs,
  client: number,
  operationIndex: number,
  keys: readonly string[],
  writtenSoFar: Map<string, string[]>,
): SingleKeyOperation {
  const key = pick(keys, draft.key, 'x');
  const kind = isReadOnlyClient(knobs, client) ? 'get' : operationKind(knobs.mix, draft.kind);
  const written = writtenSoFar.get(key) ?? [];
  writtenSoFar.set(key, written);
  const value = uniqueValue(operationIndex);
  const { make, overwrites } = OPERATIONS[kind];
  // Expect one of the last three values planned for the key, or an absent key.
  const expected = pick([...written.slice(-3), null], draft.pick, null);
  if (overwrites === true) written.push(value);
  return make({ key, value, expected });
}

/**
 * Generates the clients of a draft, omitting clients without operations. If `usesTriggers` is true,
 * some operations wait for an event.
 */
export function clientPlans(
  draft: Draft,
  usesTriggers: boolean,
  swarm: Swarm | null,
): ClientPlan[] {
  const { knobs } = draft;
  const usualKeys = KEYS.slice(0, 1 + knobs.keys);
  const keys = swarm === null ? usualKeys : swarmKeys(swarm, usualKeys);
  const plans: PlannedOperation[][] = Array.from({ length: 2 + knobs.clients }, () => []);
  const written = new Map<string, string[]>();
  draft.operations.forEach((operation, operationIndex) => {
    const afterMs = Math.floor((operation.pause * paceMs(knobs) * 2) / 100);
    const client = operation.client % plans.length;
    const plain = generateOperation(operation, knobs, client, operationIndex, keys, written);
    const context = { index: operationIndex, value: uniqueValue(operationIndex), keys };
    const planned = swarm === null ? plain : swarmOperation(swarm, plain, operation, context);
    const isLocalRead = planned.kind === 'get' && (knobs.cluster.here + operationIndex) % 4 === 3;
    const after = usesTriggers
      ? generateOperationTrigger(operation, operationIndex, isReadOnlyClient(knobs, client))
      : null;
    plans[client]?.push({
      ...(after === null ? {} : { after }),
      afterMs,
      operation: planned,
      ...(isLocalRead ? { read: 'here' } : {}),
      ...(swarm?.aborts === true ? abortOf(planned, operation) : {}),
    });
  });
  const nonEmptyPlans = plans.filter((plan) => plan.length > 0);
  const pipeline = Math.min(
    PIPELINE[knobs.cluster.pipeline] ?? 1,
    Math.max(1, Math.floor(LANES_MAX / nonEmptyPlans.length)),
  );
  return nonEmptyPlans.map((operations) => ({ ...(pipeline > 1 ? { pipeline } : {}), operations }));
}
