// Counts the snapshot chunks delivered per operation while replicas catch up under load. Leader
// crashes alternate with partitions of one replica. The simulator takes a snapshot every 24 slots
// and sends 2 entries per chunk, so new snapshots appear during a transfer.
// Usage: npm run bench -- catch-up [operations]

import type { Fault } from '../src/lab/faults/fault.ts';
import { simulate } from '../src/kvpaxos/testing/sim/simulate.ts';
import type { PlannedOperation, Scenario } from '../src/lab/scenario/scenario.ts';
import { CORRECT_STORE } from '../src/kvpaxos/testing/registry.ts';
import { countSnapshotChunks } from '../test/kvpaxos/testing/sim/snapshot-chunks.ts';

const [totalOperations = '2000'] = process.argv.slice(2);
const CLIENTS = 8;
const FAULTS = 12;
const operationsPerClient = Math.ceil(Number(totalOperations) / CLIENTS);

function planOperation(client: number, index: number, keys: number): PlannedOperation {
  const key = `k${String((index * 7 + client * 13) % keys)}`;
  const value = `${String(client)}.${String(index)}`;
  const operation = (index + client) % 2 === 0 ? { kind: 'put', key, value } : { kind: 'get', key };
  return {
    afterMs: (index * 11 + client * 17) % 40,
    operation: operation as PlannedOperation['operation'],
  };
}

function faultAt(index: number): Fault {
  const atMs = Math.floor(((index + 1) * operationsPerClient * 40) / (FAULTS + 1));
  if (index % 2 === 0) return { kind: 'crash', target: 'leader', atMs, forMs: 600 };
  const shape = { kind: 'isolate', target: 1 } as const;
  return { kind: 'partition', shape, atMs, forMs: 400 };
}

function buildScenario(keys: number): Scenario {
  return {
    format: 'linlab/scenario@1',
    replicas: 3,
    seed: 1,
    clients: Array.from({ length: CLIENTS }, (_, client) => ({
      operations: Array.from({ length: operationsPerClient }, (__, index) =>
        planOperation(client, index, keys),
      ),
    })),
    faults: Array.from({ length: FAULTS }, (_, index) => faultAt(index)),
    noise: null,
    overrides: [],
    progressWithinMs: null,
  };
}

for (const keys of [10, 30, 100, 300]) {
  const { steps, virtualMs, failures, trace } = simulate(buildScenario(keys), CORRECT_STORE.code, {
    hash: false,
    trace: true,
  });
  const chunks = countSnapshotChunks(trace);
  const status =
    failures.length === 0 ? 'completed' : failures.map(({ detail }) => detail).join('; ');
  const perOperation = (chunks / (operationsPerClient * CLIENTS)).toFixed(1);
  console.log(
    `${String(keys)} keys: ${String(steps)} steps, ${String(virtualMs)} ms, ${perOperation} snapshot chunks per operation; ${status}`,
  );
}
