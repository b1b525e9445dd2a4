// Runs scenarios on the store in fixtures/recovering.mjs.

import { kvModel, models } from 'linlab/porcupine';
import { defineSystem, fc, fresh, Refused } from '../../../src/index.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { ClusterNode, TargetNode } from '../../../src/systems/server/definition.ts';
import { around } from '../server/fragile.ts';
import type { fragile } from '../server/fragile.ts';
import { clientStep, during, put } from '../server/store.ts';

const key = fc.constant('x');

export const QUEUE = { model: models.queue, operations: { enq: { value: fresh() }, deq: {} } };

export async function perform({ host, ports, signal }: TargetNode, operation: object) {
  const query = new URLSearchParams(operation as Record<string, string>);
  const response = await fetch(`http://${host}:${ports['client']}/?${query}`, { signal });
  if (response.status === 421) throw new Refused('ask another node');
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.json();
}

export const recovering = (mode: string, options: object = {}) =>
  defineSystem({
    name: 'recovering',
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() } },
    nodes: 3,
    ports: ['admin', 'client'],
    node: {
      entry: new URL('fixtures/recovering.mjs', import.meta.url),
      args: ({ id, port, ports, dir, nodes }: ClusterNode) => [
        mode,
        id,
        port,
        ports['client'] ?? 0,
        dir,
        nodes[0]?.url ?? '',
      ],
    },
    perform,
    ...options,
  }) as unknown as ReturnType<typeof fragile>;

export const crash = (target: number): Fault => ({ kind: 'crash', target, atMs: 100, forMs: 50 });

export const afterOneWrite = (faults: readonly Fault[]) => ({
  ...around(faults),
  clients: [{ operations: [put('a')] }],
  backgroundMs: 0,
});

/** Enqueues one item before the faults, and the others after them. */
export const enqueues = (faults: readonly Fault[], count: number) => ({
  ...around(faults),
  clients: [
    {
      operations: Array.from({ length: count }, (_, nth) =>
        during(1000 * nth, 1000 * nth + 1, clientStep({ kind: 'enq', value: `v${nth}` })),
      ),
    },
  ],
});
