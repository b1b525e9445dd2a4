// One rule, written in the ways that people write it, against a server that loses its orders in a crash.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { models } from 'linlab/porcupine';
import { describe, expect, test } from 'vitest';
import type { Progress, SettledSystem } from '../../../src/index.ts';
import { checkRun, defineSystem, fresh, resultOf, runCampaign } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { scenarioWith } from '../simulated/systems.ts';
import { wrapping } from './wrapper.ts';
import { sampleOf } from '../../support/runs.ts';

interface Order {
  readonly id: string;
  readonly charges: number;
  readonly touches: number;
}
type Read = (id: string) => Promise<Order>;
type Rule = (ids: string[], read: Read, system: SettledSystem) => unknown;

const get = async (url: string): Promise<Order> => (await fetch(url)).json() as Promise<Order>;
const sleep = (ms: number): Promise<void> => new Promise((resume) => setTimeout(resume, ms));

const define = (rule: Rule, { chargeMs = 0, sweepMs = 0, pollMs = 0, ...options }: Settings = {}) =>
  defineSystem({
    name: 'charges',
    node: {
      entry: new URL('fixtures/charges.mjs', import.meta.url),
      args: ({ port }) => [port, chargeMs, sweepMs, pollMs],
    },
    operations: { place: { cart: fresh() }, touch: { id: resultOf('place', 'id') } },
    async perform({ url }, operation) {
      if (operation.kind === 'touch') return get(`${url}/touch/${String(operation.id)}`);
      if (operation.cart === 'unsent') throw new Error('no response');
      return get(`${url}/place`);
    },
    settleMs: 1000,
    rules: {
      charged: wrapping(rule, (system) =>
        rule(
          system.acknowledged('place').map(({ result }) => result.id),
          (id) => get(`${system.nodes[0].url}/read/${id}`),
          system,
        ),
      ),
    },
    ...(options as object),
  });

type Settings = Partial<Record<'chargeMs' | 'sweepMs' | 'pollMs', number>> &
  Record<string, unknown>;

const place = (cart = 'a', afterMs = 0) => ({ kind: 'place', cart, afterMs });
const CRASH = {
  faults: [{ kind: 'crash', target: 0, atMs: 300, forMs: 10 }],
  backgroundMs: 0,
} as const;
const CALM = scenarioWith([place()]);
const LOSS = scenarioWith([place()], CRASH);
/** The crash comes before the order, so nothing is lost. */
const HARMLESS_CRASH = scenarioWith([place('a', 500)], CRASH);

const execute = (
  rule: Rule,
  scenario: Scenario,
  settings?: Settings,
  host: 'sim' | 'live' = 'sim',
) =>
  withSystem(define(rule, settings), host, (running) =>
    running.execute(scenario, { stepsMax: 20_000 }),
  );

async function verdictOf(...args: Parameters<typeof execute>): Promise<string> {
  const { verdict, explanation } = checkRun(await execute(...args));
  return `${verdict}: ${explanation}`;
}

const PASS = /^linearizable/;
const CONTROLLED = /^violation.*holds in the same case without faults/;

const each =
  (check: (order: Order, id: string) => unknown): Rule =>
  async (ids, read) => {
    for (const id of ids) await check(await read(id), id);
    return true;
  };
const asserts = each((order) => assert.equal(order?.charges, 1));
const throws = each((order) => {
  if (order?.charges !== 1) throw new Error('not charged');
});

describe('a rule that throws', () => {
  test.each<[string, Rule]>(
    sampleOf([
      ['an Error', throws],
      ['a TypeError on a missing row', each(({ charges }) => assert.equal(charges, 1))],
      [
        'a new message at each call',
        each((order) => order?.charges === 1 || Promise.reject(new Error(String(Date.now())))),
      ],
      [
        'nothing, but polls forever',
        async ([id = ''], read) => {
          while ((await read(id))?.charges !== 1) await sleep(2000);
          return true;
        },
      ],
      [
        'while it has started another request',
        async ([id = ''], read) => {
          const [first, second] = [read(id), sleep(50).then(() => read(id))];
          assert.equal((await first)?.charges, 1);
          assert.equal((await second).charges, 1);
        },
      ],
    ]),
  )('%s is violated only by the loss', { tags: 'sampled' }, async (_, rule) => {
    expect(await verdictOf(rule, LOSS, { chargeMs: 200 })).toMatch(CONTROLLED);
    expect(await verdictOf(rule, HARMLESS_CRASH, { chargeMs: 200 })).toMatch(PASS);
  });

  test('is violated on real processes', async () => {
    expect(await verdictOf(throws, LOSS, { settleMs: 100 }, 'live')).toMatch(CONTROLLED);
  });

  test('gets a control run in which references select the same results', async () => {
    const touch = { kind: 'touch', id: { $result: 'place', path: 'id', nth: -1 } };
    const clients = [[place(), touch], [place('b', 0.5)]].flatMap(
      (steps) => scenarioWith(steps).clients,
    );
    const touched: number[][] = [];
    const rule: Rule = async (ids, read, { acknowledged }) => {
      touched.push(acknowledged('touch').map(({ args }) => ids.indexOf(String(args['id']))));
      await throws(ids, read, undefined as never);
    };
    expect(await verdictOf(rule, scenarioWith([], { ...CRASH, clients }))).toMatch(CONTROLLED);
    expect(new Set(touched.map(String))).toEqual(new Set(['0']));
  });

  test.each<[string, Rule, RegExp]>([
    [
      'reads the result of an unknown operation',
      (_, read, { operations }) =>
        Promise.all(operations.map(({ result }) => read(result.id).then(Boolean))),
      /^unknown.*TypeError.*styles.integration.test.ts:\d+.*Only an acknowledged/,
    ],
    [
      'expects an unknown operation to take effect',
      (_, __, { operations, context }) => {
        if (Object(context).placed < operations.length) throw new Error('an order is missing');
      },
      /^unknown.*must allow both outcomes/,
    ],
  ])('has no verdict if it %s', async (_, rule, expected) => {
    const settings = {
      setup: () => ({ placed: 0 }),
      // The second order is lost on its way only if it overlaps the first one.
      async perform({
        url,
        context,
      }: {
        url: string;
        context: { placed: number; isBusy?: boolean };
      }) {
        if (context.isBusy) throw new Error('no response');
        context.isBusy = true;
        const order = await get(`${url}/place`);
        Object.assign(context, { placed: context.placed + 1, isBusy: false });
        return order;
      },
    };
    const clients = [...CALM.clients, ...CALM.clients];
    expect(await verdictOf(rule, scenarioWith([], { clients }), settings)).toMatch(expected);
  });

  test.each(['sim', 'live'] as const)(
    'has no verdict on %s if its own connection is stale',
    async (host) => {
      const setup = async ([{ port }]: [{ port: number }]): Promise<Socket> => {
        const socket = connect(port, '127.0.0.1').on('error', () => undefined);
        await once(socket, 'connect');
        return socket.resume().unref();
      };
      const rule: Rule = async (_, __, { context }) => {
        const socket = context as Socket;
        await new Promise((resolve, reject) =>
          socket.once('data', resolve).write('GET /read HTTP/1.1\r\nHost: n0\r\n\r\n', (error) => {
            if (!error) return;
            socket.off('data', resolve);
            reject(error);
          }),
        );
      };
      const verdict = await verdictOf(
        rule,
        scenarioWith([place('a', 1000)], CRASH),
        { setup, settleMs: 50 },
        host,
      );
      expect(verdict).toMatch(/^unknown.*its own connection/);
    },
  );
});

describe('a forgotten await', () => {
  const forEach: Rule = (ids, read) =>
    // oxlint-disable-next-line typescript/no-misused-promises
    ids.forEach(async (id) => assert.equal((await read(id))?.charges, 1));
  const NAMED = /^unknown.*nothing awaits the promise from [^ ]*styles.integration.test.ts:\d+/;

  test.each<[string, Rule]>([
    ['in forEach', forEach],
    ['before a helper', (...args) => void asserts(...args)],
    ['before a request', (_, __, { nodes }) => assert.ok(fetch(nodes[0].url))],
    ['before a field', ([id = ''], read) => assert.equal(Object(read(id)).charges, 1)],
    [
      'before a matcher',
      ([id = ''], read) => void read(id).then((order) => expect(order).toBeTruthy()),
    ],
  ])('%s is named on broken and on correct code', async (_, rule) => {
    expect(await verdictOf(rule, LOSS)).toMatch(NAMED);
    expect(await verdictOf(rule, CALM)).toMatch(NAMED);
  });

  test('is named in a branch that only settled data reaches', async () => {
    const rule: Rule = async (ids, read, system) =>
      (await read(ids[0] ?? '')).charges === 1 && forEach(ids, read, system);
    expect(await verdictOf(rule, CALM, { chargeMs: 200 })).toMatch(NAMED);
  });

  test('is named if its check fails without a request', async () => {
    const rule: Rule = () => void (async () => assert.fail(await Promise.resolve('lost')))();
    expect(await verdictOf(rule, CALM)).toMatch(NAMED);
  });

  test('is named on real processes, however short the wait is', async () => {
    expect(await verdictOf(forEach, CALM, { settleMs: 1 }, 'live')).toMatch(NAMED);
  });

  test.each<[string, Rule]>([
    [
      'races a request against a timeout',
      (...args) => Promise.race([asserts(...args), sleep(200).then(() => assert.fail('timeout'))]),
    ],
    ['leaves a cleanup running', async (...args) => void [await asserts(...args), sleep(10)]],
    ['builds a query that it never sends', () => Boolean(new Promise(() => undefined))],
    ['ignores the body of a response', async (_, __, { nodes }) => (await fetch(nodes[0].url)).ok],
  ])('is not reported for a rule that %s', async (_, rule) => {
    expect(await verdictOf(rule, CALM)).toMatch(PASS);
  });
});

test('a list with both true and undefined is not a pass', async () => {
  expect(await verdictOf(() => [true, undefined], CALM)).toMatch(
    /^unknown.*both true and undefined/,
  );
});

describe('the final wait', () => {
  test.each([asserts, throws])(
    'outlasts a backlog of many orders with one message (%#)',
    async (check) => {
      const rule: Rule = (ids, ...rest) => check(ids.slice(-1), ...rest);
      const backlog = scenarioWith(Array.from({ length: 30 }, () => place()));
      expect(await verdictOf(rule, backlog, { chargeMs: 900 })).toMatch(PASS);
    },
  );

  test.each([
    ['a timeout', { chargeMs: 30_000 }, CALM],
    ['a later period of an interval', { sweepMs: 30_000 }, scenarioWith([place('a', 31_000)])],
  ])('outlasts %s that is longer than settleMs', async (_, settings, scenario) => {
    expect(await verdictOf(asserts, scenario, settings)).toMatch(PASS);
  });

  test('outlasts a longer timer before it reports a lost item', async () => {
    const settings = {
      chargeMs: 30_000,
      rules: undefined,
      model: models.setall,
      guarantees: ['at-least-once'],
      operations: { add: { element: fresh() }, read: {} },
      setup: () => ({}),
      async perform(
        { url, context }: { url: string; context: { id: string } },
        { kind }: { kind: string },
      ) {
        if (kind === 'add') return void Object.assign(context, await get(`${url}/place`));
        return (await get(`${url}/read/${context.id}`)).charges === 1 ? ['a'] : [];
      },
    };
    const scenario = scenarioWith([{ kind: 'add', element: 'a' }]);
    expect(await verdictOf(asserts, scenario, settings)).toMatch(/^holds/);
  });

  test('ignores the backlog in an impatient run, and marks the violation as a guess', async () => {
    const outcome = await withSystem(define(asserts), 'sim', (running) =>
      running.execute(scenarioWith([place(), place(), place()], CRASH), {
        purpose: { kind: 'guess' },
      }),
    );
    expect(outcome).toMatchObject({ mayCatchUp: true, complaint: { anomaly: 'rule:charged' } });
    expect(outcome.waitedMs).toBeLessThan(2000);
  });

  test('keeps the trace of a violation that a longer timer does not repair', async () => {
    const outcome = await execute(asserts, LOSS, { sweepMs: 30_000 });
    expect(outcome.complaint?.sentence).toMatch(/waited for the timer at .*charges.mjs:\d+/);
    expect(outcome.waitedMs).toBeLessThan(2000);
  });

  test.each<[string, Rule, Settings]>([
    ['a timer', asserts, { sweepMs: 3_600_000 }],
    ['a changing message', () => assert.fail(String(Math.floor(Date.now() / 900))), {}],
  ])('reports a violation if %s prolongs it to the step limit', async (_, rule, settings) => {
    expect(await verdictOf(rule, LOSS, { ...settings, pollMs: 1 })).toMatch(/^violation/);
  });

  test.each([
    [
      { pollMs: 200, settleMs: undefined, sweepMs: 20_000 },
      [/final wait took 20 min.*`settleMs: 40000`/],
    ],
    [{ settleMs: undefined }, []],
    [{ pollMs: 200, settleMs: 1_200_000 }, []],
  ])(
    'gets one hint if it dominates a campaign without settleMs (%j)',
    async (settings, expected) => {
      const hints: string[] = [];
      const onProgress = ({ hint }: Progress): void => void (hint && hints.push(hint));
      await runCampaign({
        system: define(() => true, { ...settings, faults: ['pause'] }),
        seed: 1,
        casesMax: 2,
        onProgress,
      });
      expect(hints).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
    },
  );
});
