/**
 * Estimates the speedup from checking a history's partitions on several threads, from the cost of
 * the check and of copying operations to a thread. The result is an upper bound: it assumes evenly
 * divided work and threads that are already running.
 *
 * Usage: npm run bench -- threads
 */

import { deserialize, serialize } from 'node:v8';
import { checkOperations, keyed, kvModel, models } from '../src/index.ts';
import type { Model, Operation } from '../src/index.ts';
import { generate } from '../test/generate/generate.ts';

interface Case {
  readonly name: string;
  readonly model: Model<unknown, unknown, unknown>;
  readonly operations: readonly Operation<unknown, unknown>[];
}

type Input = object & { readonly key?: string };

/** Generates a history of `keys` independent registers with `operations` operations each. */
function independentRegistersCase(keys: number, operations: number, clients: number): Case {
  const model = models['cas-register'] as unknown as Model<unknown, Input, unknown>;
  const partitions = Array.from({ length: keys }, (_, key) => {
    const history = generate('cas-few', { operations, clients, seed: key });
    return (history.operations as readonly Operation<Input, unknown>[]).map((operation) => ({
      ...operation,
      input: { ...operation.input, key: String(key) },
    }));
  });
  return {
    name: `${keys} keys, cas of few values, ${operations} c=${clients}`,
    model: keyed(model, ({ key = '' }) => key) as Case['model'],
    operations: partitions.flat(),
  };
}

function kvCase(operations: number): Case {
  const history = generate('kv-100-keys', { operations, clients: 20 });
  return {
    name: `100 keys, ${operations}, fast path`,
    model: kvModel as unknown as Case['model'],
    operations: history.operations,
  };
}

const ROUNDS = 5;

/** Returns the lowest CPU time of several rounds, to reduce noise from background load. */
function minCpuMs(work: () => unknown): number {
  let best = Infinity;
  for (let round = 0; round < ROUNDS; round++) {
    globalThis.gc?.();
    const before = process.cpuUsage();
    work();
    const { user, system } = process.cpuUsage(before);
    best = Math.min(best, (user + system) / 1000);
  }
  return best;
}

for (const { name, model, operations } of [
  kvCase(100_000),
  kvCase(1_000_000),
  independentRegistersCase(8, 200, 5),
  independentRegistersCase(8, 1_000, 10),
  independentRegistersCase(8, 1_000, 30),
]) {
  const checkMs = minCpuMs(() => checkOperations(model, operations));
  const copyMs = minCpuMs(() => deserialize(serialize(operations)) as unknown);
  const speedups = [2, 4, 8].map((threads) => {
    const speedup = checkMs / (copyMs + checkMs / threads);
    return `${threads} threads ${speedup.toFixed(2)} x`;
  });
  const costs = `check ${checkMs.toFixed(1)} ms, copy ${copyMs.toFixed(1)} ms`;
  console.log(`${name.padEnd(44)}  ${costs};  maximum speedup: ${speedups.join(', ')}`);
}
