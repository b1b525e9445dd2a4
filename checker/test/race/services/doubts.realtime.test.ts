/** Tests the damage that the final data does not show: repeated requests, and changes behind `reset`. */

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { missing } from '../../../../test/setup/prerequisites.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED } from './search.ts';
import type { TestServer } from './servers.ts';
import { startRedis } from './servers.ts';
import type { Options } from './verdicts.ts';
import { raceOn, search, useService } from './verdicts.ts';

const BOTH_READ = '[["op",1]] [["op",2]] @ A1 B1 A1:redis.get= B1:redis.get=';

useFewSamples();

describe.skipIf(missing('redis'))('damage that the final data does not show', () => {
  let server: TestServer;
  let redis: Redis;
  let url = '';
  let status = (): number => 200;
  let body = (): string => randomUUID();
  const provider = createServer((_, response) => response.writeHead(status()).end(body()));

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
    body = () => randomUUID();
    vi.spyOn(console, 'warn').mockReturnValue();
  });
  afterEach(() => void vi.restoreAllMocks());
  afterAll(() => (provider.close().closeAllConnections(), redis.disconnect(), server.stop()));

  const warningsOf = async (...args: Parameters<typeof raceOn>) =>
    (await raceOn(...args)).unchecked?.filter(({ effect }) => effect === 'warning') ?? [];

  describe('a repeated POST', () => {
    const post = async (path: string, headers = {}) =>
      (await fetch(url + path, { method: 'POST', headers })).text();
    const postOnce = (path: string, headersOf?: (n: number) => object) => async (n: number) => {
      if ((await redis.get('id')) !== null) return;
      await post(path, headersOf?.(n));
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

    it.each([
      ['counts once with one idempotency key', () => 'order:1', PASSED],
      ['counts twice with two idempotency keys', (n: number) => `order:${n}`, 'two requests'],
    ])('%s', async (_, keyOf, expected) => {
      const pay = postOnce('/orders/7/charge', (n) => ({ 'Idempotency-Key': keyOf(n) }));
      expect(await search(pay, withProvider(CHARGES))).toContain(expected);
    });

    it('does not count if the service rejects it', async () => {
      let count = 0;
      status = () => (count++ === 0 ? 200 : 409);
      const reset = () => ((count = 0), redis.flushdb());
      const options = withProvider(CHARGES, { reset });
      expect(await search(postOnce('/orders/7/charge'), options)).toBe(PASSED);
    });

    it('passes with a warning that names `writes` if it is not listed', async () => {
      const [warning] = await warningsOf(postOnce('/token'), withProvider(CHARGES));
      expect(warning?.code).toBe('repeated-requests');
      expect(warning?.message).toMatch(/`writes`[^]*two requests to `POST \/token`, expected one/);
    });

    it.each([
      ['every call sends it', async () => void (await redis.set('id', await post('/token'))), []],
      ['`ignore` lists it', postOnce('/token'), ['POST /token']],
      ['`ignore` lists its service', postOnce('/token'), ['http']],
    ])('causes no such warning if %s', async (_, op, ignore) => {
      const codes = (await warningsOf(op, withProvider([], { ignore }))).map(({ code }) => code);
      expect(codes).not.toContain('repeated-requests');
    });

    describe('whose response is stored', () => {
      const once = (keep: (text: string) => Promise<unknown>) => async () => {
        if ((await redis.get('id')) === null) await keep(await post('/v1/things'));
      };
      const store = (text: string) => redis.set('id', text);
      const json = (fields: () => object) => () => JSON.stringify(fields());
      const charge = json(() => ({ id: `ch_${randomUUID()}`, status: 'paid' }));
      const storeId = (text: string) => store(JSON.parse(text).id);
      const quote = json(() => ({ id: randomUUID(), amount: 7.5, address: 'THINGS usa' }));
      const storeBeside = (fields: object) => (text: string) =>
        store(JSON.stringify({ ...fields, id: JSON.parse(text).id }));
      const LOST =
        /^not linearizable: .*two requests to `POST \/v1\/things`, expected one[^]*has lost one/;

      it.each([
        ['is the whole body', randomUUID, store],
        ['is a field of the body', charge, storeId],
        ['becomes a field of a record', charge, storeBeside({ state: 'done', note: null })],
        [
          'loses against the first',
          charge,
          (text: string) => redis.setnx('id', JSON.parse(text).id),
        ],
      ])('fails the test if a lost ID %s', async (_, respond, keep) => {
        body = () => respond();
        expect(await search(once(keep), withProvider([]))).toMatch(LOST);
      });

      it('fails the test if the numbers beside a lost ID were there before, or in the request', async () => {
        const pay = async () => {
          if (await redis.hexists('order', 'charge')) return;
          await redis.hset('order', { charge: await post('/v1/things/500'), cents: 500 });
        };
        const reset = () => redis.multi().flushdb().hset('order', { items: 3 }).exec();
        const replay = BOTH_READ.replaceAll('get', 'hexists');
        expect(await search(pay, withProvider([], { reset, replay }))).toContain('has lost one');
      });

      it('shows the repeated requests in a folded diagram', async () => {
        const keep = async (id: string) => {
          for (const key of 'abcdef') await redis.get(key);
          await store(id);
        };
        const message = await search(once(keep), { services: [server.url, url] });
        expect(message).toMatch(
          /│ POST \/v1\/things[^]*│ POST \/v1\/things[^]*the folded requests/,
        );
      });

      it('fails the test if workers lose an ID', async () => {
        const work = async () => {
          while ((await redis.get('due')) === null) await new Promise((go) => setTimeout(go, 50));
          await once(store)();
        };
        const object = () => (
          void work(),
          void work(),
          { op: () => redis.set('due', 1), read() {} }
        );
        const services = [server.url, url];
        expect(await search(() => {}, { object, services, runs: 40 })).toMatch(LOST);
      });

      const refundIfLate = async (id: string) =>
        (await redis.setnx('id', id)) ||
        (await fetch(`${url}/things/${id}`, { method: 'DELETE' })).text();
      const storeAnd = (request: (token: string) => Promise<Response>) => async (token: string) => {
        await store(token);
        await (await request(token)).text();
      };
      it.each([
        [
          'is a bearer token',
          randomUUID,
          storeAnd((token) => fetch(url, { headers: { authorization: `Bearer ${token}` } })),
        ],
        [
          'is a token for the query',
          () => `${randomUUID()}+/=`,
          storeAnd((token) => fetch(`${url}/?${new URLSearchParams({ token })}`)),
        ],
        [
          'is an OAuth token',
          json(() => ({ access_token: randomUUID() })),
          (text: string) => store(JSON.parse(text).access_token),
        ],
        ['expires', randomUUID, (text: string) => redis.set('id', text, 'EX', 600)],
        ['is cached as a whole', charge, store],
        ['is stored beside a converted price', quote, storeBeside({ cents: 750 })],
        ['is stored beside a verdict', quote, storeBeside({ isValid: true })],
        ['is stored beside a text from the answer', quote, storeBeside({ to: 'things, USA' })],
        ['is a time', json(() => ({ id: new Date(Date.now() + Math.random() * 500) })), storeId],
        ['is a measurement', json(() => ({ id: String(Math.random()) })), storeId],
        ['is the same each time', () => 'ch_1', store],
        ['is sent back for a refund', randomUUID, refundIfLate],
      ])('only causes a warning if the value %s', async (_, respond, keep) => {
        body = () => respond();
        const codes = (await warningsOf(once(keep), withProvider([]))).map(({ code }) => code);
        expect(codes).toContain('repeated-requests');
      });

      it('passes if only another method presents the token', async () => {
        const read = async () =>
          void (await (
            await fetch(url, { headers: { 'x-token': String(await redis.get('id')) } })
          ).text());
        const object = () => ({ op: once(store), read });
        const options = {
          object,
          calls: { op: [], read: [] } as never,
          services: [server.url, url],
        };
        for (const seed of [1, 2, 3])
          expect(await search(() => {}, { ...options, seed })).toBe(PASSED);
      });

      it.each([
        ['`ignore` lists the request', { ignore: ['POST /v1/things'] }],
        ['`ignore` lists its service', { ignore: ['http'] }],
        ['`compareData` is not set', { compareData: undefined as never }],
      ])('passes if %s', async (_, options) => {
        expect(await search(once(store), withProvider([], options))).toBe(PASSED);
      });
    });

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

    it('only causes a warning without `compareData`', async () => {
      const warnings = await warningsOf(subtract, { ...options, compareData: undefined as never });
      expect(warnings.map(({ code }) => code)).toContain('unrestored-data');
    });

    it.each([
      [
        'add to it',
        async (n: number) => void (await redis.get('stock'), await redis.decrby('stock', n)),
      ],
      ['overwrite it', update((_stock, n) => n)],
      ['overwrite it with a random number', update(() => Math.floor(Math.random() * 1e6))],
    ])('gives no such code if the calls correctly %s', async (_name, op) => {
      const codes = (await warningsOf(op, { ...options, compareData: undefined as never })).map(
        ({ code }) => code,
      );
      expect(codes).not.toContain('unrestored-data');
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
      ['list', forgetful([]), (list, n) => [...list, `tag ${n}`], '1 item, expected 2 items.'],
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
    ])('has no such doubt about correct updates of a %s', async (_, reset, next) => {
      expect(await search(updateInTurn(next), { reset })).toBe(PASSED);
    });
  });
});
