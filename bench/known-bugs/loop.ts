// The baseline: runs the options of a `race` test in a `Promise.all` loop, in real time and without a
// scheduler. It gets the same calls, arguments and checks.

import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';

type Methods = Record<string, (...args: unknown[]) => unknown>;
type Calls = Record<string, fc.Arbitrary<unknown>[]>;
type Call = readonly [method: string, ...args: unknown[]];
/** The steps run one after another, and the calls of a step run concurrently. */
type Steps = readonly (readonly Call[])[];

export interface LoopTest {
  object(slow: typeof withLatency & { instance: number }): Methods | Promise<Methods>;
  readonly instances?: number;
  readonly calls: Calls;
  readonly setup?: readonly Call[];
  readonly then?: Calls;
  /** If set, the results are compared even though there is an invariant. */
  readonly reference?: unknown;
  /** Returns the stored data, which is then compared like the result of a last call. */
  readData?(): unknown;
  reset?(): unknown;
  close?(object: Methods): unknown;
  invariant?(object: Methods, calls: readonly Completion[]): unknown;
  mayRefuse?(outcome: unknown): boolean;
}

interface Completion {
  readonly call: Call;
  readonly method: string;
  readonly args: readonly unknown[];
  readonly status: 'returned' | 'threw';
  readonly result: unknown;
  readonly text: string;
}

export class LoopError extends Error {
  override readonly name = 'LoopError';
}

const READ_DATA: Call = ['readData'];
const EARLIER_CALLS_MAX = 12;
const HANG_MS = 15_000;
/** The time that background workers get to start, and to finish before the invariant is checked. */
const SETTLE_MS = 50;

function withLatency(dependency: Methods, { fails = false } = {}): Methods {
  return new Proxy(dependency, {
    get:
      (_, method: string) =>
      async (...args: unknown[]) => {
        await sleep(Math.random() * 4);
        if (fails && Math.random() < 0.2) throw new Error('injected failure');
        const result = await dependency[method]?.(...args);
        return sleep(Math.random() * 4, result);
      },
  });
}

function perform(object: Methods, call: Call): Promise<Completion> {
  const [method, ...args] = call;
  const name = `${method}(${JSON.stringify(args).slice(1, -1)})`;
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new LoopError(`${name} never returns`)), HANG_MS);
    void (async () => object[method]?.(...args))()
      .then(
        (result) =>
          resolve({
            call,
            method,
            args,
            status: 'returned',
            result,
            text: `${name} returns ${JSON.stringify(result)}`,
          }),
        (error: unknown) =>
          resolve({
            call,
            method,
            args,
            status: 'threw',
            result: error,
            text: `${name} throws ${String(error)}`,
          }),
      )
      .finally(() => clearTimeout(timer));
  });
}

/** Returns the calls of each step that were not refused. */
async function execute(test: LoopTest, steps: Steps): Promise<Completion[][]> {
  await test.reset?.();
  const objects: Methods[] = [];
  for (let instance = 0; instance < (test.instances ?? 1); instance++)
    objects.push(await test.object(Object.assign(withLatency.bind(null), { instance })));
  const objectOf = (client: number): Methods => objects[client % objects.length] as Methods;
  if (test.close) await sleep(SETTLE_MS);
  const reader = { readData: () => test.readData?.() };
  const history: Completion[][] = [];
  for (const step of steps) {
    // The order in which the calls return is the likeliest to explain them, so it is checked first.
    const completions: Completion[] = [];
    await Promise.all(
      step.map(async (call, client) =>
        completions.push(await perform(call === READ_DATA ? reader : objectOf(client), call)),
      ),
    );
    history.push(completions.filter(({ result }) => !test.mayRefuse?.(result)));
  }
  if (test.close) await sleep(SETTLE_MS);
  const calls = history.flat().filter(({ call }) => call !== READ_DATA);
  try {
    if ((await test.invariant?.(objectOf(0), calls)) === false)
      throw new Error('it returned false');
  } catch (error) {
    throw new LoopError(`the invariant fails after ${describe(calls)}: ${String(error)}`);
  }
  for (const object of objects) await test.close?.(object);
  return history;
}

const describe = (calls: readonly Completion[]): string => calls.map(({ text }) => text).join(', ');

function orders([step, ...later]: readonly Completion[][]): Completion[][] {
  if (step === undefined) return [[]];
  if (step.length === 0) return orders(later);
  return step.flatMap((first, index) =>
    orders([step.toSpliced(index, 1), ...later]).map((rest) => [first, ...rest]),
  );
}

async function checkResults(
  test: LoopTest,
  history: Completion[][],
  expected: Map<string, string>,
): Promise<void> {
  const comparesResults = !test.invariant || Boolean(test.reference);
  if (!comparesResults && !test.readData) return;
  const compared = (calls: readonly Completion[]): string =>
    describe(comparesResults ? calls : calls.slice(-1));
  const sequential = { ...test, invariant: () => true };
  for (const order of orders(history)) {
    const steps = order.map(({ call }) => [call]);
    const key = JSON.stringify(steps);
    if (!expected.has(key)) expected.set(key, compared((await execute(sequential, steps)).flat()));
    if (expected.get(key) === compared(order)) return;
  }
  throw new LoopError(`no sequential order explains: ${describe(history.flat())}`);
}

const anyCall = (calls: Calls): fc.Arbitrary<Call> =>
  fc.oneof(
    ...Object.entries(calls).map(([method, args]) => fc.tuple(fc.constant(method), ...args)),
  );

/** Rejects with a `LoopError` on the first wrong round. */
export async function loop(test: LoopTest, seed: number, isOver: () => boolean): Promise<void> {
  const call = anyCall(test.calls);
  // Some races need an empty store, and others need data from many earlier calls.
  const round = fc.tuple(
    fc.oneof(
      ...[1, EARLIER_CALLS_MAX].map((maxLength) => fc.array(call, { maxLength, size: 'max' })),
    ),
    fc.tuple(call, call, call),
    anyCall(test.then ?? test.calls),
  );
  const expected = new Map<string, string>();
  for (let batch = 0; ; batch++) {
    for (const [earlier, racing, last] of fc.sample(round, {
      seed: seed + batch * 1000,
      unbiased: true,
    })) {
      if (isOver()) return;
      const steps = [...[...(test.setup ?? []), ...earlier].map((each) => [each]), racing, [last]];
      const history = await execute(test, test.readData ? [...steps, [READ_DATA]] : steps);
      await checkResults(test, history, expected);
    }
  }
}
