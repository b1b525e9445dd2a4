import type { Model } from '../../checker/src/index.ts';

/**
 * Removes the model's monitor and pruning hooks. `partition` stays, because the model's state
 * describes only one partition.
 */
export function withoutHooks<S, I, O>(model: Model<S, I, O>): Model<S, I, O> {
  const { name, init, step, partition, equal, hash } = model;
  return {
    name,
    init,
    step,
    ...(partition && { partition }),
    ...(equal && { equal }),
    ...(hash && { hash }),
  };
}
