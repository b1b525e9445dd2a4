import { describe, expect, test } from 'vitest';
import type { Fault, Trigger } from '../../../../src/lab/faults/fault.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import type { TraceEntry } from '../../../../src/lab/run/outcome.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';

function scenarioWith(...faults: Fault[]): Scenario {
  return {
    format: 'linlab/scenario@1',
    replicas: 3,
    clients: [
      {
        operations: ['a', 'b', 'c', 'd'].map((value) => ({
          afterMs: 50,
          operation: { kind: 'put', key: 'x', value },
        })),
      },
    ],
    faults,
    noise: null,
    seed: 0,
    overrides: [],
    progressWithinMs: 10_000,
  };
}

function traceWithFaults(...faults: Fault[]): readonly TraceEntry[] {
  return simulate(scenarioWith(...faults), CORRECT_CODE, { trace: true }).trace ?? [];
}

/** Returns true if `entry` is a step of `replica` with an effect whose JSON satisfies `matches`. */
function hasEffect(
  entry: TraceEntry | undefined,
  replica: number,
  matches: (text: string) => boolean,
) {
  if (entry?.kind !== 'replica' || entry.replica !== replica) return false;
  return entry.effects.some((effect) => matches(JSON.stringify(effect)));
}

const sends = (message: string) => (text: string) =>
  text.includes(`"message":{"kind":"${message}"`);

function findFaultStart(trace: readonly TraceEntry[], fault = 0): number {
  return trace.findIndex((entry) => {
    return entry.kind === 'fault' && entry.fault === fault && entry.phase === 'begin';
  });
}

const pauseAfter = (after: Trigger, atMs = 0): Fault => {
  return { kind: 'pause', target: 2, after, atMs, forMs: 20 };
};

describe('a fault that waits for a trigger event', () => {
  test('a fault with atMs: 0 starts right after its trigger event, in the same millisecond', () => {
    const trace = traceWithFaults(pauseAfter({ event: 'leads', nth: 1 }));
    const faultStart = findFaultStart(trace);
    const election = trace.findIndex((entry) =>
      hasEffect(entry, 0, (text) => text.includes('"lead"')),
    );
    expect(election).toBeGreaterThan(0);
    expect(faultStart).toBeGreaterThan(election);
    expect(trace[faultStart]?.atMs).toBe(trace[election]?.atMs);
  });

  test('a fault starts atMs after its trigger event and lasts forMs', () => {
    const trace = traceWithFaults(pauseAfter({ event: 'leads', nth: 1 }, 70));
    const election = trace.find((entry) => hasEffect(entry, 0, (text) => text.includes('"lead"')));
    const faultStart = trace[findFaultStart(trace)];
    const faultEnd = trace.find((entry) => entry.kind === 'fault' && entry.phase === 'end');
    expect((faultStart?.atMs ?? 0) - (election?.atMs ?? 0)).toBe(70);
    expect((faultEnd?.atMs ?? 0) - (faultStart?.atMs ?? 0)).toBe(20);
  });

  test('a "sends" trigger fires on the nth message of the given kind from the given replica', () => {
    const trace = traceWithFaults(
      pauseAfter({ event: 'sends', message: 'accepted', nth: 3, replica: 1 }),
    );
    const before = trace.slice(0, findFaultStart(trace));
    expect(before.filter((entry) => hasEffect(entry, 1, sends('accepted')))).toHaveLength(3);
  });

  test('a "syncs" trigger fires after a record is durable but before the replica acts on it', () => {
    const crash: Fault = {
      kind: 'crash',
      target: 1,
      atMs: 0,
      forMs: 50,
      after: { event: 'syncs', record: 'promise', nth: 1, replica: 1 },
    };
    const trace = traceWithFaults(crash);
    const faultStart = findFaultStart(trace);
    expect(faultStart).toBeGreaterThan(0);
    // The replica crashed before sending the promise, but the promise was durable, so the restart
    // finds it on disk.
    const wasPromiseSent = trace
      .slice(0, faultStart)
      .some((entry) => hasEffect(entry, 1, sends('promise')));
    expect(wasPromiseSent).toBe(false);
    const start = trace.slice(faultStart).find((entry) => {
      return entry.kind === 'replica' && entry.replica === 1 && entry.input.kind === 'start';
    });
    expect(JSON.stringify(start)).toContain('"kind":"promise","ballot":{"round":1');
    // Without the crash, the replica sends its promise at that very moment.
    const undisturbed = traceWithFaults();
    const sentAt = undisturbed.find((entry) => hasEffect(entry, 1, sends('promise')))?.atMs;
    expect(sentAt).toBe(trace[faultStart]?.atMs);
  });

  test('an "answers" trigger fires when the nth client operation completes', () => {
    const trace = traceWithFaults(pauseAfter({ event: 'answers', nth: 2 }));
    const before = trace.slice(0, findFaultStart(trace));
    const completions = before.filter((entry) => {
      return entry.kind === 'client' && entry.effects.some(({ kind }) => kind === 'complete');
    });
    expect(completions).toHaveLength(2);
  });

  test('a "marks" trigger fires when its coverage point is hit', () => {
    const crash: Fault = { kind: 'crash', target: 'leader', atMs: 100, forMs: 200 };
    const trace = traceWithFaults(
      pauseAfter({ event: 'marks', mark: 'restarted-with-acceptances', nth: 1 }),
      crash,
    );
    const before = trace.slice(0, findFaultStart(trace));
    const hitsCoveragePoint = (text: string): boolean =>
      text.includes('"mark":"restarted-with-acceptances"');
    expect(before.filter((entry) => hasEffect(entry, 0, hitsCoveragePoint))).toHaveLength(1);
  });

  test('a fault never starts if its trigger event does not occur', () => {
    expect(findFaultStart(traceWithFaults(pauseAfter({ event: 'leads', nth: 2 })))).toBe(-1);
    expect(
      findFaultStart(traceWithFaults(pauseAfter({ event: 'sends', message: 'nack', nth: 1 }))),
    ).toBe(-1);
  });

  test('a drop fault with a message kind affects only messages of that kind', () => {
    const drop: Fault = { kind: 'drop', message: 'accept', perMille: 1000, atMs: 0, forMs: 80 };
    const hit = traceWithFaults(drop).flatMap((entry) => {
      if (entry.kind !== 'replica') return [];
      return entry.sent.filter(({ because }) => because === 'fault').map(() => entry);
    });
    expect(hit.length).toBeGreaterThan(0);
    expect(hit.every((entry) => hasEffect(entry, entry.replica, sends('accept')))).toBe(true);
  });

  test('a delay fault with steady: true delays every message by the same amount', () => {
    const links = [{ from: 0, to: 1 }];
    const delayFault: Fault = {
      kind: 'delay',
      links,
      perMille: 1000,
      maxMs: 100,
      steady: true,
      atMs: 0,
      forMs: 300,
    };
    const delays = traceWithFaults(delayFault).flatMap((entry) => {
      if (entry.kind !== 'replica' || entry.replica !== 0) return [];
      const hit = entry.sent.filter(({ because }) => because === 'fault');
      return hit.flatMap(({ arrivals }) => arrivals.map((arrival) => arrival - entry.atMs));
    });
    expect(delays.length).toBeGreaterThan(3);
    expect(new Set(delays)).toEqual(new Set([105]));
  });
});

describe('an operation that waits for a trigger event', () => {
  const timesWith = (after: Trigger) => {
    const scenario = scenarioWith();
    const read = { after, afterMs: 7, operation: { kind: 'get', key: 'y' } } as const;
    const clients = [...scenario.clients, { operations: [read] }];
    const { history } = simulate({ ...scenario, clients }, CORRECT_CODE);
    const answers = history.filter(({ type, process }) => type === 'ok' && process === 0);
    const invocation = history.find(({ type, process }) => type === 'invoke' && process === 1);
    return { responseTimes: answers.map(({ time }) => time), invokedAtMs: invocation?.time ?? -1 };
  };

  test('an operation is invoked afterMs after its trigger event', () => {
    const { responseTimes, invokedAtMs } = timesWith({ event: 'answers', nth: 3 });
    expect(invokedAtMs).toBe((responseTimes[2] ?? 0) + 7);
  });

  test('an operation is invoked after 600 ms if its trigger event does not occur', () => {
    expect(timesWith({ event: 'leads', nth: 9 }).invokedAtMs).toBe(600);
  });
});
