/** Tests the differences that `race` cannot judge: repeated requests, refusals, and changes behind `reset`. */

// @module-tag sampled
// @module-tag own-process

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import type { InconclusiveError } from '../../../src/race/index.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, directed } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startRedis } from '../../../../test/support/database-servers.ts';
import type { Options } from './verdicts.ts';
import { WRONG_DATA, raceOn, search, useService } from './verdicts.ts';
import { sampleOf } from '../../../../test/support/runs.ts';

const BOTH_READ = '[["op",1]] [["op",2]] @ A1 B1 A1:redis.get= B1:redis.get=';

useFewSamples();

describe.skipIf(missing('redis'))('open questions', () => {
  let server: TestServer;
  let redis: Redis;
  let url = '';
  let status = (): number => 200;
  const provider = createServer((_, response) => response.writeHead(status()).end(randomUUID()));

  beforeAll(async () => {
    server = await startRedis();
    redis = new Redis(server.url);
    await once(provider.listen(0, '127.0.0.1'), 'listening');
    url = `http://127.0.0.1:${(provider.address() as AddressInfo).port}`;
    const reset = () => redis.flushdb();
    useService({ services: [server.url], reset, compareData: true });
  });
  beforeEach(() => {
    status = () => 200;
  });
  afterAll(() => (provider.close().closeAllConnections(), redis.disconnect(), server.stop()));

  const questionsOf = (...args: Parameters<typeof raceOn>) =>
    raceOn(...args).then(
      () => [],
      (error: InconclusiveError) =>
        error.unchecked.flatMap(({ code, effect }) => (effect === 'question' ? code : [])),
    );
  const BY_DEFAULT = { compareData: undefined as never };
  const mayRefuse = (result: unknown) => result === 'busy';

  describe('a refused call that changes data', () => {
    const order = async (n: number) => {
      await redis.decr(`stock:${n}`);
      await redis.incr('orders');
      if (n === 1) return 'ok';
      await redis.decr('orders');
      return 'busy';
    };
    const options = { ...BY_DEFAULT, mayRefuse, replay: '[["op",1]] [["op",2]] @ A1 B1' };

    it('is undecided, and each line of the message decides it', async () => {
      const message = await search(order, options);
      expect(message).toMatch(/^race: inconclusive: a refused.*`compareData: true`/);
      expect(message).toContain("`ignore: ['stock:*']`");
      expect(await search(order, { ...options, compareData: true })).toMatch(WRONG_DATA);
      expect(await search(order, { ...options, ignore: ['stock:*'] })).toBe(PASSED);
    });

    it('is listed with the other questions of its run, and one line answers them all', async () => {
      const op = async (n: number) => (await fetch(`${url}/quote`, { method: 'POST' }), order(n));
      const both = { ...options, services: [server.url, url], ignore: ['log'] };
      expect(await questionsOf(op, both)).toEqual(['refused-writes', 'repeated-requests']);
      expect(await search(op, both)).toContain("`ignore: ['log', 'stock:*', 'POST /quote']`");
      expect(await search(op, { ...both, ignore: ['stock:*', 'POST /quote'] })).toBe(PASSED);
    });

    it('is listed beside a failure', async () => {
      const op = async (n: number) => {
        if (n === 2) return redis.incr('refusals').then(() => 'busy');
        return redis.set('n', Number(await redis.get('n')) + 1);
      };
      const message = await search(op, { ...BY_DEFAULT, mayRefuse });
      expect(message).toMatch(/^not linearizable[^]*\nUndecided: a refused.*'refusals'/);
    });
  });

  describe('a repeated POST', () => {
    const post = async (path: string, init: RequestInit = {}) =>
      (await fetch(url + path, { method: 'POST', ...init })).text();
    const postOnce = (path: string, initOf?: (n: number) => RequestInit) => async (n: number) => {
      if ((await redis.get('id')) !== null) return;
      await post(path, initOf?.(n));
      await redis.set('id', 'sent');
    };
    const withProvider = (writes: string[], more?: Options): Options => ({
      services: [server.url, { url, writes }],
      replay: BOTH_READ,
      ...more,
    });
    const CHARGES = ['POST /orders/*/charge'];

    it('fails the test if the service lists it in `writes`', async () => {
      expect(await search(postOnce('/orders/7/charge?a=1'), withProvider(CHARGES))).toMatch(
        /^not linearizable: .*two requests to `POST \/orders\/\*\/charge`, expected one/,
      );
    });

    it.each(
      sampleOf([
        ['counts once with one idempotency key', () => 'order:1', PASSED],
        ['counts twice with two idempotency keys', (n: number) => `order:${n}`, 'two requests'],
      ]),
    )('%s', async (_, keyOf, expected) => {
      const pay = postOnce('/orders/7/charge', (n) => ({
        headers: { 'Idempotency-Key': keyOf(n) },
      }));
      expect(await search(pay, withProvider(CHARGES))).toContain(expected);
    });

    describe('whose entry in `writes` names a key in the body', () => {
      const json = (ref?: string) => JSON.stringify({ order: { ref } });
      const header = (key: string) => ({ 'Idempotency-Key': key });
      const TWICE = 'two requests to `POST /pay`, expected one';

      it.each<[string, (n: number) => RequestInit, string]>([
        ['counts once with one key in JSON', () => ({ body: json('a') }), PASSED],
        [
          'counts once with one key in a form',
          () => ({ body: new URLSearchParams({ 'order[ref]': 'a' }) }),
          PASSED,
        ],
        [
          'counts once although the headers differ',
          (n) => ({ body: json('a'), headers: header(`${n}`) }),
          PASSED,
        ],
        ['counts twice with two keys', (n) => ({ body: json(`${n}`) }), TWICE],
        [
          'counts twice without the field, although the headers agree',
          () => ({ body: json(), headers: header('a') }),
          TWICE,
        ],
      ])('%s', async (_, initOf, expected) => {
        const options = withProvider(['POST /pay key=order.ref']);
        expect(await search(postOnce('/pay', initOf), options)).toContain(expected);
      });
    });

    it('shows how to name a key in the body if it fails the test', async () => {
      expect(await search(postOnce('/pay'), withProvider(['POST /pay']))).toContain(
        "as in 'POST /pay key=idempotency_key'",
      );
    });

    it('does not count if the service rejects it', async () => {
      let count = 0;
      status = () => (count++ === 0 ? 200 : 409);
      const reset = () => ((count = 0), redis.flushdb());
      const options = withProvider(CHARGES, { reset });
      expect(await search(postOnce('/orders/7/charge'), options)).toBe(PASSED);
    });

    it('is undecided if it is not listed, and the message gives both lines', async () => {
      const message = await search(postOnce('/token'), withProvider(['PUT /mail key=id']));
      expect(message).toMatch(
        /^race: inconclusive[^]*two requests to `POST \/token`, expected one/,
      );
      expect(message).toContain(
        "services[1] as `{ url, writes: ['PUT /mail key=id', 'POST /token'] }`",
      );
      expect(message).toContain("`ignore: ['POST /token']`");
      expect(message).not.toMatch(/wrong|not linearizable/);
    });

    it('is undecided after a lost response, and fails once it is listed', async () => {
      const op = () =>
        post('/pay')
          .catch(() => post('/pay'))
          .then(() => redis.set('id', 'sent'));
      const faulty = (writes: string[]): Options => ({
        ...BY_DEFAULT,
        services: [server.url, { url, writes, fails: ['lost'] }],
        clients: 1,
      });
      expect(await questionsOf(op, faulty([]))).toEqual(['repeated-requests']);
      expect(await search(op, faulty(['POST /pay']))).toMatch(WRONG_DATA);
    });

    it.each([
      ['every call sends it', async () => void (await redis.set('id', await post('/token'))), []],
      ['`ignore` lists it', postOnce('/token'), ['POST /token']],
      ['`ignore` lists its service', postOnce('/token'), ['http']],
    ])('raises no question if %s', async (_, op, ignore) => {
      expect(await search(op, withProvider([], { ignore }))).toBe(PASSED);
    });

    describe('that is not listed, from a method with constant results', () => {
      const codesOf = async (op: () => Promise<unknown>, more?: Options) => {
        const write = async () => void (await op(), await redis.set('id', 'sent'));
        return questionsOf(write, { services: [server.url, url], ...more });
      };
      const put = () => post('/mail', { method: 'PUT' });

      it('raises no question if its number is compared', async () => {
        expect(await codesOf(() => post('/mail'))).toEqual([]);
      });

      it('is unjudged if it is a PUT, until `ignore` lists it', { tags: 'search' }, async () => {
        expect(await codesOf(put)).toEqual(['unjudged-writes']);
        expect(await codesOf(put, { ignore: ['PUT /mail'] })).toEqual([]);
      });
    });

    describe('whose response is stored', () => {
      const chargeOnce = async () => {
        if ((await redis.get('id')) !== null) return;
        const id = await post('/v1/orders/7/charge');
        await redis.mset({ id, state: 'paid' });
      };
      const NAME = 'POST /v1/orders/*/charge';

      it('is undecided, and the message gives the entry that fails the test', async () => {
        expect(await search(chargeOnce, withProvider([]))).toContain(`writes: ['${NAME}']`);
        expect(await search(chargeOnce, withProvider([NAME]))).toMatch(WRONG_DATA);
      });

      it('fails once it is listed, even if the test has its own check and no `compareData`', async () => {
        const own = { ...BY_DEFAULT, invariant: () => true };
        expect(await search(chargeOnce, withProvider([NAME], own))).toMatch(WRONG_DATA);
      });

      it('is undecided if workers repeat it', async () => {
        const work = async () => {
          while ((await redis.get('due')) === null) await new Promise((go) => setTimeout(go, 50));
          await chargeOnce();
        };
        const object = () => {
          void work();
          void work();
          return { op: () => redis.set('due', 1), read() {} };
        };
        const options = { object, services: [server.url, url], runs: 40 };
        expect(await search(() => {}, options)).toContain(`writes: ['${NAME}']`);
      });

      it('is shown in a folded diagram', async () => {
        const op = async () => {
          for (const key of 'abcdef') await redis.get(key);
          await chargeOnce();
        };
        const services = [server.url, { url, writes: [NAME] }];
        expect(await search(op, { services })).toMatch(
          /│ POST \/v1\/orders[^]*│ POST \/v1\/orders[^]*the folded requests/,
        );
      });
    });

    it.each(['POST /pay key=', 'POST /pay ref', 'POST /pay key=a key=b'])(
      'is refused in `writes` as %j',
      async (entry) => {
        expect(await search(postOnce('/pay'), withProvider([entry]))).toContain(
          "write 'POST /charges key=order.id'",
        );
      },
    );

    it('is refused in `writes` without its method, and for a database', async () => {
      const op = postOnce('/token');
      expect(await search(op, withProvider(['/charges']))).toContain("as in ['POST /charges']");
      const services = [{ url: server.url, writes: CHARGES }];
      expect(await search(op, { services })).toContain('is not an HTTP service');
    });
  });

  describe.each([
    ['an incomplete `reset`', () => redis.setnx('stock', 100_000)],
    ['a random fixture', () => redis.set('stock', 1_000 + Math.floor(Math.random() * 1e6))],
  ])('a number behind %s', (_, reset) => {
    const options: Options = { reset, replay: BOTH_READ };
    const update = (next: (stock: number, n: number) => number) => async (n: number) =>
      void (await redis.set('stock', next(Number(await redis.get('stock')), n)));
    const subtract = update((stock, n) => stock - n);
    beforeEach(() => redis.flushdb());

    it('is inconclusive and names `reset` after a lost update', async () => {
      expect(await search(subtract, options)).toMatch(
        /^race: inconclusive: `reset` leaves different values in stock[^]*changes by -[12], expected -3/,
      );
    });

    it('is also inconclusive without `compareData`', async () => {
      expect(await questionsOf(subtract, { ...options, ...BY_DEFAULT })).toContain(
        'unrestored-data',
      );
    });

    it.each([
      ['raises no question if calls add a fixed amount', (n: number) => n, []],
      [
        'is unjudged if calls add a random amount',
        () => Math.ceil(Math.random() * 1e6),
        ['unjudged-writes'],
      ],
    ])('%s', async (_name, amountOf, expected) => {
      const op = async (n: number) => {
        await redis.get('stock');
        await redis.multi().incrby('stock', amountOf(n)).incr('updates').exec();
      };
      const restore = async () => (await reset(), redis.del('updates'));
      expect(await questionsOf(op, { reset: restore })).toEqual(expected);
    });

    it.each([
      [
        'add to it',
        async (n: number) => void (await redis.get('stock'), await redis.decrby('stock', n)),
      ],
      ['overwrite it', update((_stock, n) => n)],
      ['overwrite it with a random number', update(() => Math.floor(Math.random() * 1e6))],
    ])('gives no such code if the calls correctly %s', async (_name, op) => {
      expect(await questionsOf(op, { ...options, ...BY_DEFAULT })).not.toContain('unrestored-data');
    });
  });

  describe('another kind of field that `reset` leaves different', () => {
    type Step = (value: ReturnType<typeof JSON.parse>, n: number) => unknown;
    const random = (max: number) => Math.floor(Math.random() * max);
    const forgetful = (value: unknown) => () =>
      redis.multi().del('updates').setnx('doc', JSON.stringify({ value })).exec();
    const randomly = (draw: () => unknown) => () =>
      redis.mset('updates', 0, 'doc', JSON.stringify({ value: draw() }));
    const update = (next: Step) => async (n: number) => {
      const { value } = JSON.parse(String(await redis.get('doc')));
      await redis.set('doc', JSON.stringify({ value: next(value, n) }));
      await redis.incr('updates');
    };
    const updateInTurn = (next: Step) => {
      let turn: Promise<unknown> = Promise.resolve();
      return (n: number) => (turn = turn.then(() => update(next)(n)));
    };
    const DAY_MS = 86_400_000;
    const FIELDS: [string, () => unknown, Step, string][] = [
      ['list', forgetful([]), (list, n) => [...list, `tag ${n}`], '1 item, expected 2 items'],
      ['text', forgetful('log'), (text) => `${text}.ok`, '3 characters, expected 6 characters'],
      [
        'random text',
        randomly(randomUUID),
        (text) => `ok${text}`,
        '2 characters, expected 4 characters',
      ],
      [
        'date',
        forgetful('2040-01-01T00:00:00Z'),
        (date) => new Date(Date.parse(date) + DAY_MS),
        '1 day, expected 2 days',
      ],
      [
        'price',
        randomly(() => 1e6 + random(1e6)),
        (price) => Math.round(price * 0.9),
        'a factor of 0.9, expected a factor of 0.81',
      ],
    ];
    beforeEach(() => redis.flushdb());

    it.each(FIELDS)(
      'is inconclusive after a lost update of a %s',
      async (_, reset, next, change) => {
        const message = await search(update(next), {
          reset,
          replay: BOTH_READ.replace('@', '@ data'),
        });
        expect(message).toMatch(/^race: inconclusive: `reset` leaves different values in doc/);
        expect(message).toContain(`changes by ${change}`);
      },
    );

    it.each<[string, () => unknown, Step, string?]>([
      ...FIELDS,
      ['replaced text', randomly(randomUUID), () => randomUUID().slice(random(3))],
      ['capped list', forgetful([]), (list, n) => [...list, n].slice(-7)],
      ['number with a random step', forgetful(1), (value) => value + 1 + random(3)],
    ])('finds no lost update among correct updates of a %s', async (_, reset, next) => {
      const options = { reset, ...directed('[["op",1]] [["op",2]] @ data A1 B1') };
      expect(await questionsOf(updateInTurn(next), options)).not.toContain('unrestored-data');
    });
  });
});
