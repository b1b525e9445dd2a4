// Builds a large simulated run of unmodified kvpaxos, with about ten trace events per operation.
// The simulator stops after 500,000 steps, so larger runs concatenate copies of a shorter one.

import type { TraceEntry } from '../src/lab/run/outcome.ts';
import { simulate } from '../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../src/lab/run/check-run.ts';
import type { RunRecord } from '../src/lab/run/record.ts';
import { runRecord } from '../src/lab/run/record.ts';
import type { PlannedOperation, Scenario } from '../src/lab/scenario/scenario.ts';
import { CORRECT_STORE } from '../src/kvpaxos/testing/registry.ts';

const KEYS = 100;
/** The number of operations that safely fits within the simulator's step limit. */
const MAX_OPERATIONS_PER_PART = 40_000;

function planOperation(client: number, index: number): PlannedOperation {
  const key = `k${String((index * 7 + client * 13) % KEYS)}`;
  const value = `${String(client)}.${String(index)}`;
  const kind = (index + client) % 2 === 0 ? 'put' : 'get';
  return {
    afterMs: (index * 11 + client * 17) % 55,
    operation: kind === 'put' ? { kind, key, value } : { kind, key },
  };
}

function buildScenario(operations: number, clients: number): Scenario {
  const operationsPerClient = Math.ceil(operations / clients);
  return {
    format: 'linlab/scenario@1',
    replicas: 3,
    seed: 1,
    clients: Array.from({ length: clients }, (_, client) => ({
      operations: Array.from({ length: operationsPerClient }, (__, index) =>
        planOperation(client, index),
      ),
    })),
    faults: [],
    noise: null,
    overrides: [],
    progressWithinMs: null,
  };
}

function shiftEntry(entry: TraceEntry, byMs: number, frames: number): TraceEntry {
  const atMs = entry.atMs + byMs;
  if (entry.kind === 'fault') return { ...entry, atMs };
  if (entry.kind === 'lost') return { ...entry, atMs, frame: entry.frame + frames };
  const frame = entry.frame === null ? null : entry.frame + frames;
  const sent = entry.sent.map((item) => ({
    ...item,
    frame: item.frame + frames,
    arrivals: item.arrivals.map((ms) => ms + byMs),
  }));
  return { ...entry, atMs, frame, sent };
}

/** Adds a suffix to every key, because each copy of the run assumes that its keys start empty. */
function withKeySuffix<T>(value: T, part: number): T {
  if (part === 0 || typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => withKeySuffix(item, part)) as T;
  const copy = { ...value } as Record<string, unknown>;
  for (const name in copy) {
    const child = copy[name];
    if (name === 'key' && typeof child === 'string') copy[name] = `${child}.${String(part)}`;
    else if (typeof child === 'object') copy[name] = withKeySuffix(child, part);
  }
  return copy as T;
}

/** Concatenates `times` copies of a run, each on separate keys, and checks the combined history. */
function repeatRun(part: RunRecord, times: number): RunRecord {
  const { history, trace, virtualMs } = part;
  const frames = (trace ?? []).reduce((sum, entry) => {
    return sum + ('sent' in entry ? entry.sent.length : 0);
  }, 1);
  const indexes = Array.from({ length: times }, (_, index) => index);
  const combinedHistory = indexes.flatMap((index) =>
    history.map((event) =>
      withKeySuffix({ ...event, time: event.time + index * virtualMs }, index),
    ),
  );
  return {
    ...part,
    history: combinedHistory,
    trace: indexes.flatMap((index) =>
      (trace ?? []).map((entry) =>
        withKeySuffix(shiftEntry(entry, index * virtualMs, index * frames), index),
      ),
    ),
    virtualMs: virtualMs * times,
    steps: part.steps * times,
    judgement: checkRun({ history: combinedHistory, failures: [] }),
  };
}

/** Returns a run record, including its trace, with the given number of operations. */
export function largeRun(
  operations: number,
  clients: number,
  partMax = MAX_OPERATIONS_PER_PART,
): RunRecord {
  const times = Math.ceil(operations / partMax);
  const scenario = buildScenario(operations / times, clients);
  const outcome = simulate(scenario, CORRECT_STORE.code, { trace: true });
  const host = { system: CORRECT_STORE.name, host: 'sim', protocolVersion: 1 } as const;
  const part = runRecord(host, scenario, outcome, checkRun(outcome));
  return times === 1 ? part : repeatRun(part, times);
}
