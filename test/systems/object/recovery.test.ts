// Tests what an object must do after its dependency has failed. Each broken one has a correct one that
// comes close.

import type { Scenario, SystemUnderTest } from 'linlab';
import { checkRun, defineSystem, fc, fresh, Refused } from 'linlab';
import { kvModel } from 'linlab/porcupine';
import type { Slow } from 'linlab/porcupine/race';
import { expect, it } from 'vitest';
import { scenarioOf } from './scenarios.ts';

type Call = () => Promise<unknown>;
/** Wraps each call to the dependency. */
type Guard = (call: Call, key: string) => Promise<unknown>;

const OUTAGE = { faults: [{ kind: 'crash', target: 0, atMs: 50, forMs: 100 }] } as const;

/** The last of the operations meets the outage. */
const endingInOutage = (...operations: { kind: string }[]): Scenario =>
  scenarioOf(
    [operations.map((each, nth) => [nth === operations.length - 1 ? 60 : 0, each])],
    OUTAGE,
  );

const PUTS = endingInOutage(
  ...['x', 'y'].map((key) => ({ kind: 'put', key, value: `first ${key}` })),
);

const judge = async (system: SystemUnderTest, scenario = PUTS) =>
  checkRun(await (await system.start('sim')).execute(scenario));

const connect = (slow: Slow) => slow({ send: async () => null }, { fails: true });

const key = fc.constantFrom('x', 'y');

const store = (newGuard: () => Guard, options = {}) =>
  defineSystem({
    name: 'store',
    model: kvModel,
    operations: { put: { key, value: fresh() } },
    faults: ['crash'],
    open({ slow }) {
      const [database, guard] = [connect(slow), newGuard()];
      return { put: (name: string) => guard(() => database.send(), name) };
    },
    ...options,
  });

/** Keeps one queue for each key, which stays rejected after a failure. */
function rejectedQueues(): Guard {
  const queues = new Map<string, Promise<unknown>>();
  return (call, name) => {
    const result = (queues.get(name) ?? Promise.resolve()).then(call);
    queues.set(name, result);
    return result;
  };
}

function leakedLock(): Guard {
  let isHeld = false;
  return async (call) => {
    if (isHeld) await new Promise(() => undefined);
    isHeld = true;
    await call();
    isHeld = false;
  };
}

/** Rejects all calls once it is 100 ms old, with or without faults. */
function expiringSession(): Guard {
  const endMs = Date.now() + 100;
  return (call) => (Date.now() < endMs ? call() : Promise.reject(new Refused('expired')));
}

/** Rejects all calls for five minutes after a failure. */
function circuitBreaker(): Guard {
  let closesMs = 0;
  return async (call) => {
    if (Date.now() < closesMs) throw new Refused('the circuit is open');
    await call().catch((error: unknown) => {
      closesMs = Date.now() + 300_000;
      throw error;
    });
  };
}

it.for([
  [
    'keeps rejecting the writes of one key',
    rejectedQueues,
    {},
    /put\("y", .* kept failing for 20 min/,
  ],
  ['never releases its lock', leakedLock, {}, /put\("y", .* never returned/],
] as const)('an object that %s fails', async ([, guard, options, explanation]) => {
  expect(await judge(store(guard, options))).toMatchObject({
    anomaly: 'liveness',
    explanation: expect.stringMatching(explanation),
  });
});

it.for([
  ['recovers after five minutes', circuitBreaker, {}],
  ['expires on purpose', expiringSession, {}],
  ['never recovers, with `strict: false`', rejectedQueues, { strict: false }],
] as const)('an object that %s passes', async ([, guard, options]) => {
  expect((await judge(store(guard, options))).verdict).toBe('linearizable');
});

it('`progressWithinMs` limits the recovery', async () => {
  const { explanation } = await judge(store(circuitBreaker, { progressWithinMs: 10_000 }));
  expect(explanation).toContain('kept failing for 10 s');
});

it('an object whose timers use up the steps is undecided', { tags: 'slow' }, async () => {
  const ticking = (): Guard => (setInterval(() => undefined, 1), circuitBreaker());
  expect(await judge(store(ticking))).toMatchObject({
    verdict: 'unknown',
    explanation: expect.stringContaining('Set `progressWithinMs`'),
  });
});

const ANYTHING = { name: 'anything', init: () => null, step: () => null };

/** `freeze` takes effect even if it fails, and a frozen account rejects every `freeze` and `deposit`. */
const account = (newGuard: () => Guard) =>
  defineSystem({
    name: 'account',
    model: ANYTHING,
    operations: { deposit: { id: fc.uuid() }, freeze: {}, thaw: {} },
    faults: ['crash'],
    open({ slow }) {
      const [database, guard] = [connect(slow), newGuard()];
      const ids = new Set<string>();
      let isFrozen = false;
      return {
        async deposit(id: string) {
          if (isFrozen || ids.has(id)) throw new Refused('frozen, or a repeated ID');
          ids.add(id);
          await guard(() => database.send(), '');
        },
        async freeze() {
          if (isFrozen) throw new Refused('frozen');
          isFrozen = true;
          await database.send();
        },
        thaw: () => database.send().then(() => void (isFrozen = false)),
      };
    },
  });

const plain = (): Guard => (call) => call();
const deposit = { kind: 'deposit', id: 'first' };
const [freeze, thaw] = [{ kind: 'freeze' }, { kind: 'thaw' }];

it('an object with its own model must accept the kind of write that has failed', async () => {
  const scenario = endingInOutage(thaw, deposit);
  expect((await judge(account(rejectedQueues), scenario)).anomaly).toBe('liveness');
  const { history } = await (await account(plain).start('sim')).execute(scenario);
  expect(history.map(({ type }) => type).join(' ')).toBe('invoke ok invoke info invoke ok');
});

it.for([
  ['its own failed call', endingInOutage(thaw, freeze)],
  [
    'another failed call',
    scenarioOf(
      [
        [
          [60, freeze],
          [0, deposit],
          [0, thaw],
        ],
      ],
      OUTAGE,
    ),
  ],
] as const)('an object passes if %s makes it reject a write on purpose', async ([, scenario]) => {
  expect((await judge(account(plain), scenario)).verdict).toBe('linearizable');
});
