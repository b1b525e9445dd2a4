// The adapters and rules in this file are scripted, so that each test controls results and delays.

import assert from 'node:assert/strict';
import { models } from 'linlab/porcupine';
import { describe, expect, test } from 'vitest';
import { keyValueChecks } from '../../../src/builtin/systems.ts';
import type { SettledSystem } from '../../../src/index.ts';
import {
  Aborted,
  checkSystem,
  defineSystem,
  fresh,
  Refused,
  resultOf,
  testSystem,
} from '../../../src/index.ts';
import { executeOnce, withSystem } from '../../../src/lab/replay/execute.ts';
import { shrink } from '../../../src/lab/shrink/shrink.ts';
import { loadShrinkOptions } from '../../../src/lab/shrink/system-options.ts';
import { operationsIn } from '../../../src/systems/shared/probes.ts';
import { scenarioWith } from '../simulated/systems.ts';
import { wrapping } from './wrapper.ts';

type Input = Record<string, unknown>;
/** `ms` is the time since the start, and `nth` counts the earlier calls of the rule. */
type Rule = (system: SettledSystem & { ms: number; nth: number }) => unknown;

const MINUTE = 60_000;
const fail = (error = new Error('no response')): never => {
  throw error;
};

/** A cart such as "lost ok" lists the outcome of each attempt to place it. */
const define = (rule: Rule, options = {}) =>
  defineSystem({
    name: 'scripted',
    node: {
      entry: new URL('../../../examples/orders-provider.mjs', import.meta.url),
      args: ({ port }) => [port],
    },
    operations: { place: { cart: fresh() }, cancel: { id: resultOf('place', 'order.id') } },
    setup: () => ({ startMs: Date.now(), checks: 0, sent: [] as string[] }),
    async perform({ context: { sent } }, operation) {
      if (operation.kind === 'cancel') return null;
      const { cart } = operation;
      const script = cart.split(' ');
      const outcome = script[sent.filter((other) => other === cart).length] ?? script.at(-1);
      sent.push(cart);
      await new Promise((resume) => setTimeout(resume, 10));
      if (outcome === 'lost') fail();
      if (outcome === 'aborted') fail(new Aborted());
      if (outcome === 'refused') fail(new Refused());
      return outcome === 'empty' ? {} : { order: { id: `id-${cart}` } };
    },
    rules: {
      paid: wrapping(rule, (system) =>
        rule({
          ...system,
          ms: Date.now() - Object(system.context).startMs,
          nth: Object(system.context).checks++,
        }),
      ),
    },
    ...options,
  });

const place = (cart: string): Input => ({ kind: 'place', cart });
const cancel = (nth = -1): Input => ({
  kind: 'cancel',
  id: { $result: 'place', path: 'order.id', nth },
});

async function verdictOf(rule: Rule, options = {}, inputs = [place('a')]): Promise<string> {
  const { judgement } = await executeOnce(define(rule, options), 'sim', scenarioWith(inputs));
  return `${judgement.anomaly ?? judgement.verdict}: ${judgement.explanation}`;
}

/** Returns the history, and the argument of the rule's last call. */
async function observe(inputs: Input[], options = {}, rest = {}) {
  const calls: SettledSystem[] = [];
  const system = define((settled) => void calls.push(settled), options);
  const { history } = await executeOnce(system, 'sim', scenarioWith(inputs, rest));
  return { history, ...(calls.at(-1) as SettledSystem) };
}

const PASS = /checked for its rules, and no violation/;

describe('a rule', () => {
  test.each<[string, Rule, RegExp]>([
    ['holds only after 15 minutes', ({ ms }) => ms > 15 * MINUTE, PASS],
    ['throws at first', ({ nth }) => nth > 2 || fail(), PASS],
    [
      'fails briefly at the start and at the end of the wait',
      ({ ms }) => ms > 5000 && Math.floor(ms / MINUTE) !== 20,
      PASS,
    ],
    ['returns the results of its assertions', () => Promise.all([assert.ok(true)]), PASS],
    [
      'edits its input',
      ({ operations: [first] }) => (Object(first).result.order.id += '!') === 'id-a!',
      PASS,
    ],
    ['breaks after 15 minutes', ({ ms }) => ms < 15 * MINUTE, /^rule:paid: .*returned false/],
    [
      'fails an assertion',
      () => assert.fail('no refund'),
      /^rule:paid: The rule "paid" is violated: no refund\./,
    ],
    ['fails an expectation', () => expect(1).toBe(2), /^rule:paid: .*expected 1 to be 2/],
    [
      'has a programming error',
      ({ roles }) => Object(roles).db[0],
      /^unknown: the rule "paid" could not be evaluated: TypeError/,
    ],
    [
      'misspells an operation',
      ({ acknowledged }) => acknowledged('plaec').length === 0,
      /^unknown.*place, cancel/,
    ],
    ['returns a number', () => 0, /^unknown.*returned 0/],
    ['never returns', () => new Promise(() => undefined), /^unknown.*did not return/],
    ['fails and then cannot be evaluated', ({ nth }) => nth > 2 && fail(), /^unknown.*no response/],
    [
      'has a timestamp in its message',
      ({ ms }) => assert.fail(String(ms)),
      /^rule:paid.*kept failing for 20 min/,
    ],
    [
      'alternates between holding and failing',
      ({ nth }) => nth % 2 === 0,
      /^unknown.*kept changing/,
    ],
    ['returns a list with false', () => Promise.all([true, false]), /^rule:paid/],
    ['returns a list of promises', () => [Promise.resolve(true)], /^unknown.*`Promise.all`/],
    [
      'returns a value at its first call only',
      ({ nth }) => nth > 0 || 'no',
      /^unknown.*not a verdict/,
    ],
    [
      'throws for most of the wait, and breaks soon after it',
      ({ ms }) => (ms < 19 * MINUTE ? fail() : ms < 25 * MINUTE),
      /^rule:paid/,
    ],
  ])('gets the right verdict if it %s', async (_, rule, expected) => {
    expect(await verdictOf(rule)).toMatch(expected);
  });

  test('waits for a backlog that takes longer than settleMs', async () => {
    const backlog = ['a', 'b', 'c'].map(place);
    expect(await verdictOf(({ ms }) => ms > 2500, { settleMs: 1000 }, backlog)).toMatch(PASS);
  });

  test('is violated even if another one cannot be evaluated', async () => {
    const rules = { broken: () => fail(), paid: () => false };
    expect(await verdictOf(() => true, { rules })).toMatch(/^rule:paid/);
  });

  test('passes only after an operation was acknowledged', async () => {
    expect(await verdictOf(() => true, { perform: () => fail() })).toMatch(
      /^unknown.*no acknowledged write: Error: no response/,
    );
    const { operations } = await observe([place('lost')]);
    expect(operations.map(({ status }) => status)).toEqual(['unknown', 'acknowledged']);
  });

  test('sees the outcome of each operation, and a client for each node', async () => {
    const options = { nodes: 2, connect: ({ id }: Input) => id };
    const { operations, acknowledged, nodes } = await observe(
      ['a', 'lost', 'aborted'].map(place),
      options,
    );
    expect(operations.map(({ startMs, endMs }) => [startMs, endMs])).toEqual([
      [0, 10],
      [10, undefined],
      [20, 30],
    ]);
    expect(operations).toMatchObject([
      {
        kind: 'place',
        args: { cart: 'a' },
        status: 'acknowledged',
        result: { order: { id: 'id-a' } },
      },
      { kind: 'place', args: { cart: 'lost' }, status: 'unknown', error: 'Error: no response' },
      { kind: 'place', args: { cart: 'aborted' }, status: 'failed', error: 'Aborted' },
    ]);
    expect(acknowledged('place')).toEqual(operations.slice(0, 1));
    expect(nodes.map(({ client }) => client)).toEqual([0, 1]);
  });

  test.each([['linearizable'], ['eventual']])(
    'is checked together with the guarantee %s',
    async (guarantee) => {
      const verdictWith = (holds: boolean, list: string[]) =>
        verdictOf(
          () => holds,
          {
            model: models.setall,
            guarantees: [guarantee],
            operations: { add: { element: fresh() }, read: {} },
            perform: (_: unknown, { kind }: Input) => (kind === 'read' ? list : null),
          },
          [{ kind: 'add', element: 'a' }],
        );
      expect(await verdictWith(true, ['a'])).toMatch(/^(linearizable|holds)/);
      expect(await verdictWith(false, ['a'])).toMatch(/^rule:paid/);
      expect(await verdictWith(true, [])).toMatch(/^(lost|stale)/);
    },
  );

  test('highlights the operations that its message names', async () => {
    const scenario = scenarioWith([place('b'), place('bb'), cancel()]);
    const record = await executeOnce(
      define(() => assert.fail('id-bb is unpaid')),
      'sim',
      scenario,
    );
    expect(record.judgement.core).toEqual([1, 2]);
  });

  test('stays violated when the history is rechecked', async () => {
    const { judgement } = await executeOnce(
      define(() => false),
      'sim',
      scenarioWith([place('a')]),
    );
    expect(keyValueChecks([], judgement).complaint?.anomaly).toBe('rule:paid');
  });

  test('sees new processes and unchanged keys in each live run', async () => {
    const system = define(({ context }) => assert.deepEqual(Object(context).sent, ['k']), {
      operations: { put: { key: fresh() } },
      perform: ({ context }: Input, { key }: Input) => void Object(context).sent.push(key),
      settleMs: 1,
    });
    const scenario = scenarioWith([{ kind: 'put', key: 'k' }]);
    const { complaint, undecided } = await withSystem(system, 'live', (running) =>
      running.execute(scenario).then(() => running.execute(scenario)),
    );
    expect(complaint ?? undecided).toBeUndefined();
  });

  test('is tried by checkSystem', async () => {
    await checkSystem(define(() => true));
    await expect(checkSystem(define(() => false))).rejects.toThrow('"paid" is violated');
    await expect(checkSystem(define(() => fail()))).rejects.toThrow('could not be evaluated');
  });

  test('does not stand in for the model of a guarantee', async () => {
    await expect(
      testSystem(
        define(() => true),
        { guarantees: ['sequential'] },
      ),
    ).rejects.toThrow('needs a `model`');
  });
});

describe('a workflow step', () => {
  test('selects among the acknowledged results that have its field', async () => {
    const steps = [...['a', 'b', 'lost', 'empty'].map(place), ...[-1, -2, -3, 0].map(cancel)];
    const { acknowledged } = await observe(steps);
    expect(acknowledged('cancel').map(({ args }) => args['id'])).toEqual([
      'id-b',
      'id-a',
      'id-a',
      'id-a',
    ]);
  });

  test('waits for the result of another client', async () => {
    const clients = [place('a'), cancel()].flatMap((step) => scenarioWith([step]).clients);
    const { operations } = await observe([], {}, { clients });
    expect(operations[1]).toMatchObject({ args: { id: 'id-a' }, status: 'acknowledged' });
  });

  test('does not count as a broken adapter on real processes if it is not sent', async () => {
    const scenario = scenarioWith([place('empty'), cancel()]);
    const { judgement } = await executeOnce(
      define(() => true, { settleMs: 1 }),
      'live',
      scenario,
    );
    expect(judgement.explanation).toMatch(PASS);
  });

  test('is not sent without a result, and the history says why', async () => {
    const { history, operations } = await observe([cancel(), place('empty'), cancel()]);
    expect(operations.map(({ kind }) => kind)).toEqual(['place']);
    expect(history.flatMap(({ note }) => note ?? [])).toEqual([
      'not sent, because no place operation had succeeded',
      'not sent, because place returned {}, which has no `order.id`',
    ]);
    // Saved trace hashes cover this JSON.
    expect(JSON.stringify(history)).not.toContain('isSkipped');
  });
});

describe('a client that retries', () => {
  test('keeps its idempotency keys unique while a workflow is shrunk', async () => {
    const system = define(({ acknowledged }) => acknowledged('pay').length === 0, {
      operations: { open: { key: fresh() }, pay: { key: fresh(), account: resultOf('open') } },
      perform: () => 'id',
    });
    const pay = { kind: 'pay', key: 'c', account: { $result: 'open', path: '', nth: -1 } };
    const original = scenarioWith([{ kind: 'open', key: 'a' }, { kind: 'open', key: 'b' }, pay]);
    const { scenario } = await withSystem(system, 'sim', async (running) =>
      shrink({
        ...(await loadShrinkOptions(system)),
        scenario: original,
        signature: 'rule:paid',
        execute: (candidate, options) => running.execute(candidate, options),
      }),
    );
    expect(operationsIn(scenario)).toMatchObject([{ kind: 'open' }, pay]);
  });

  test.each([
    ['lost ok', 2, 'acknowledged', 2],
    ['lost', { place: 2 }, 'unknown', 3],
    ['lost ok', { cancel: 2 }, 'unknown', 1],
    ['lost aborted', 1, 'unknown', 2],
    ['aborted ok', 2, 'failed', 1],
  ])('records "%s" with the retries %j as %s', async (cart, retries, status, attempts) => {
    const { operations, context } = await observe([place('a'), place(cart)], { retries });
    expect(operations.slice(1)).toMatchObject([{ status }]);
    expect(context).toMatchObject({ sent: ['a', ...Array<string>(attempts).fill(cart)] });
  });

  test('notes its attempts in the history, also if the last one is refused', async () => {
    const { history } = await observe([place('lost ok'), place('lost refused')], { retries: 1 });
    const note = 'sent 2 times, first with Error: no response';
    expect([history[1], history[3]]).toMatchObject([
      { type: 'ok', note },
      { type: 'info', note },
    ]);
  });
});
