/** Records register histories of a multi-version store, whose responses arrive some time after the commit. */

import type { MicroOperation } from '../../src/transactions/types.ts';
import type { TransactionEvent } from '../../src/index.ts';
import { createRng } from '../../src/race/engine/rng.ts';

export interface StoreOptions {
  readonly seed: number;
  /** The number of committed transactions. */
  readonly count: number;
  readonly clients: number;
  readonly keys: number;
  readonly steps: number;
  /** `serial` reads at the commit. `snapshot` reads earlier, and `unchecked` also allows write conflicts. */
  readonly mode: 'serial' | 'snapshot' | 'unchecked';
}

export function recordStore({
  seed,
  count,
  clients,
  keys,
  steps,
  mode,
}: StoreOptions): TransactionEvent[] {
  const random = createRng(seed);
  const int = (limit: number): number => Math.floor(random() * limit);
  const [store, events] = [new Map<unknown, MicroOperation[2]>(), [] as TransactionEvent[]];
  let [written, remaining] = [0, count];
  function* transact(process: number): Generator<void> {
    const plan = Array.from({ length: steps }, (): MicroOperation =>
      int(2) === 0 ? ['r', int(keys), null] : ['w', int(keys), ++written],
    );
    yield void events.push({ process, type: 'invoke', value: plan });
    const snapshot = new Map(plan.map(([, key]) => [key, store.get(key)]));
    if (mode !== 'serial') yield;
    const writes = plan.filter(([action]) => action === 'w');
    if (mode === 'snapshot' && writes.some(([, key]) => store.get(key) !== snapshot.get(key))) {
      remaining++;
      return void events.push({ process, type: 'fail' });
    }
    const value = plan.map(([action, key, data]): MicroOperation => {
      if (action === 'w') for (const map of [snapshot, store]) map.set(key, data);
      return [action, key, snapshot.get(key) ?? null];
    });
    yield;
    events.push({ process, type: 'ok', value });
  }
  const running = new Map<number, Generator<void>>();
  while (remaining > 0 || running.size > 0) {
    const process = int(clients);
    if (!running.has(process) && remaining > 0) {
      remaining--;
      running.set(process, transact(process));
    }
    if (running.get(process)?.next().done) running.delete(process);
  }
  return events;
}
