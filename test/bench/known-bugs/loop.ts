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
  object(slow: typeof withLatency): Methods | Promise<Methods>;
  readonly calls: Calls;
  readonly then?: Calls;
  /** If set, the results are compared even though there is an invariant. */
  readonly reference?: unknown;
  /** Returns the stored data, which is then compared like the result of a last call. */
  readData?(): unknown;
  /** Ends the loop, in place of the time limit. */
  readonly signal?: AbortSignal;
  reset?(): unknown;
  close?(object: Methods): unknown;
  invariant?(object: Methods, calls: readonly Completion[]): unknown;
  mayRefuse?(outcome: unknown): boolean;
}

interface Completion {
  readonly call: Call;
  readonly result: unknown;
  readonly text: string;
}

export class LoopError extends Error {
  override readonly name = 'LoopError';
}

const READ_DATA: Call = ['readData'];
const BUDGET_MS = 5000;
const ROUNDS_MIN = 20;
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
        (result) => resolve({ call, result, text: `${name} returns ${JSON.stringify(result)}` }),
        (error: unknown) =>
          resolve({ call, result: error, text: `${name} throws ${String(error)}` }),
      )
      .finally(() => clearTimeout(timer));
  });
}

/** Returns the calls of each step that were not refused. */
async function execute(test: LoopTest, steps: Steps): Promise<Completion[][]> {
  await test.reset?.();
  const object = await test.object(withLatency);
  if (test.close) await sleep(SETTLE_MS);
  const reader = { readData: () => test.readData?.() };
  const history: Completion[][] = [];
  for (const step of steps) {
    const completions = await Promise.all(
      step.map((call) => perform(call === READ_DATA ? reader : object, call)),
    );
    history.push(completions.filter(({ result }) => !test.mayRefuse?.(result)));
  }
  if (test.close) await sleep(SETTLE_MS);
  if ((await test.invariant?.(object, history.flat())) === false)
    throw new LoopError(`the invariant fails after ${describe(history.flat())}`);
  await test.close?.(object);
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
  for (const order of orders(history)) {
    const steps = order.map(({ call }) => [call]);
    const key = JSON.stringify(steps);
    if (!expected.has(key)) expected.set(key, describe((await execute(test, steps)).flat()));
    if (expected.get(key) === describe(order)) return;
  }
  throw new LoopError(`no sequential order explains: ${describe(history.flat())}`);
}

const anyCall = (calls: Calls): fc.Arbitrary<Call> =>
  fc.oneof(
    ...Object.entries(calls).map(([method, args]) => fc.tuple(fc.constant(method), ...args)),
  );

/** Rejects with a `LoopError` on the first wrong round. Checking results uses none of the time limit. */
export async function loop(test: LoopTest, seed: number, numRuns = 1000): Promise<void> {
  const call = anyCall(test.calls);
  const round = fc.tuple(
    fc.array(call, { maxLength: 1 }),
    fc.tuple(call, call, call),
    fc.tuple(anyCall(test.then ?? test.calls)),
  );
  const expected = new Map<string, string>();
  let elapsedMs = 0;
  for (const [index, steps] of fc.sample(round, { seed, numRuns, unbiased: true }).entries()) {
    if (test.signal?.aborted ?? (index >= ROUNDS_MIN && elapsedMs > BUDGET_MS)) return;
    const start = performance.now();
    const history = await execute(test, test.readData ? [...steps, [READ_DATA]] : steps);
    elapsedMs += performance.now() - start;
    if (!test.invariant || test.reference) await checkResults(test, history, expected);
  }
}
