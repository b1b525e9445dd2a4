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
      if ((await redis.get('id')) === null) await redis.set('id', await post(path, headersOf?.(n)));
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
});
