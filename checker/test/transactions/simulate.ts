/** Records histories of a simulated database, which can be told to misbehave. */

import type { MicroOperation } from '../../src/transactions/types.ts';
import type { TransactionEvent } from '../../src/index.ts';
import { createRng } from '../../src/race/engine/rng.ts';

export interface Simulation {
  readonly seed: number;
  readonly action: 'append' | 'w';
  readonly count: number;
  readonly clients: number;
  readonly keys: number;
  /** Each key is replaced by a new one after this many writes. */
  readonly writesPerKey?: number;
  /** The share of transactions that read old versions, and of reads that return arbitrary data. */
  readonly staleShare?: number;
  readonly garbageShare?: number;
  /** The share of transactions that fail, and of those whose outcome is unknown. */
  readonly faultShare?: number;
}

const newKey = (id: number) => ({
  id,
  written: 0,
  values: [] as number[],
  commits: [] as number[],
});

export function* simulate(options: Simulation): Generator<TransactionEvent> {
  const { action, count, clients, keys, writesPerKey = Infinity } = options;
  const { staleShare = 0, garbageShare = 0, faultShare = 0 } = options;
  const random = createRng(options.seed);
  const int = (limit: number) => Math.floor(random() * limit);
  const lag = () => ended - 1 - int(3);
  let [nextKey, nextProcess, begun, ended] = [0, 0, 0, 0];
  const live = Array.from({ length: keys }, () => newKey(nextKey++));
  const draw = () => {
    const slot = int(keys);
    if ((live[slot]?.written ?? 0) >= writesPerKey) live[slot] = newKey(nextKey++);
    const key = live[slot] ?? newKey(nextKey++);
    return { key, value: int(2) === 0 ? null : ++key.written };
  };
  const sessions = Array.from({ length: clients }, () => ({
    process: nextProcess++,
    plan: [] as ReturnType<typeof draw>[],
  }));
  while (ended < count) {
    const session = sessions[int(clients)] ?? { process: 0, plan: [] };
    const { process, plan } = session;
    if (plan.length === 0) {
      if (begun++ >= count) continue;
      session.plan = Array.from({ length: 1 + int(4) }, draw);
      yield {
        process,
        type: 'invoke',
        value: session.plan.map(({ key, value }) => [value === null ? 'r' : action, key.id, value]),
      };
      continue;
    }
    ended++;
    const type = random() < faultShare ? 'fail' : random() < faultShare ? 'info' : 'ok';
    const snapshot = random() < staleShare ? lag() : ended;
    const value = plan.map(({ key, value: written }, index): MicroOperation => {
      if (written !== null) return [action, key.id, written];
      const limit = random() < staleShare / 4 ? lag() : snapshot;
      const own = plan
        .slice(0, index)
        .flatMap((step) => (step.key === key ? (step.value ?? []) : []));
      let list = [
        ...key.values.filter((_, position) => (key.commits[position] ?? 0) < limit),
        ...own,
      ];
      if (random() < garbageShare)
        list = [
          ...list.slice(0, int(list.length + 1)),
          ...(int(2) === 0 ? [] : [1 + int(key.written + 1)]),
        ];
      return ['r', key.id, action === 'append' ? list : (list.at(-1) ?? null)];
    });
    for (const { key, value: written } of type === 'ok' || (type === 'info' && int(2) === 0)
      ? plan
      : []) {
      if (written === null) continue;
      key.values.push(written);
      key.commits.push(ended);
    }
    session.plan = [];
    if (type === 'info') session.process = nextProcess++;
    yield { process, type, value: type === 'ok' ? value : null };
  }
}

/** Formats an event as a line of a Jepsen history. */
export function toEdn({ process, type, value }: TransactionEvent, index: number): string {
  const format = (data: unknown): string =>
    Array.isArray(data) ? `[${data.join(' ')}]` : String(data ?? 'nil');
  const steps = value?.map(([action, key, data]) => `[:${action} ${key} ${format(data)}]`);
  return `{:index ${index}, :time ${index}, :type :${type}, :process ${process}, :f :txn, :value ${format(steps)}}\n`;
}
