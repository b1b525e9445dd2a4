/** Tests web applications: Express through supertest and `fetch`, HTTP services, and password hashing. */

// @module-tag sampled

import { spawn } from 'node:child_process';
import { scrypt, subtle } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import express from 'express';
import { Redis } from 'ioredis';
import request from 'supertest';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import type { RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { runs } from '../../../../test/support/runs.ts';
import { messageOf } from '../message-of.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, SEARCH, SMALL, directed, faultAt, key } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startRedis } from '../../../../test/support/database-servers.ts';

type Service = { op(id: string): unknown };

const BOTH_CHECK = '[["op","a"]] [["op","a"]] @ A1 B1 A1:redis.exists= B1:redis.exists=';

const bcrypt = createRequire(import.meta.url)('bcrypt');

const search = (op: Service['op'], options: Partial<RaceOptions<Service>>) =>
  messageOf(
    race({
      ...SEARCH,
      clients: runs(3, 2),
      object: () => ({ op }),
      calls: { op: [key] },
      ...options,
    }),
  );

async function listen(app: express.Express) {
  const server = app.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

useFewSamples();

describe.skipIf(missing('redis'))('race with a web application', () => {
  let server: TestServer;
  let redis: Redis;
  let options: Partial<RaceOptions<Service>>;
  beforeAll(async () => {
    server = await startRedis();
    redis = new Redis(server.url, {
      autoResendUnfulfilledCommands: false,
      commandTimeout: 60_000,
    }).on('error', () => {});
    options = { services: [server.url], reset: () => redis.flushdb() };
  });
  afterAll(() => (redis.disconnect(), server.stop()));

  const createApp = (hash: (password: string) => Promise<unknown>) =>
    express()
      .use(express.json())
      .post('/:form', async ({ body, params }, response) => {
        const isFree = (await redis.exists(body.name)) === 0;
        const digest = String(await hash('secret'));
        const isCreated =
          isFree &&
          (await (params.form === 'racy'
            ? redis.set(body.name, digest)
            : redis.setnx(body.name, digest)));
        response.status(isCreated ? 201 : 409).json({ name: body.name });
      });

  it.each([
    ['bcrypt', (password: string) => bcrypt.hash(password, 4)],
    [
      'scrypt',
      (password: string) =>
        promisify<string, string, number, object, Buffer>(scrypt)(password, 'salt', 8, { N: 256 }),
    ],
    ['gzip', promisify(gzip)],
  ])('finds a double signup through supertest and %s, and passes its fix', async (_, hash) => {
    const app = createApp(hash);
    const message = await search((name) => request(app).post('/racy').send({ name }), {
      ...options,
      ...directed(BOTH_CHECK, SMALL),
    });
    expect(message).toMatch(/Expected \{"status":409.*, but got \{"status":201[^]*EXISTS a/);
    expect(
      await search((name) => request(app).post('/fixed').send({ name }), {
        ...options,
        ...directed(BOTH_CHECK, { clients: 2 }),
      }),
    ).toBe(PASSED);
  });

  it.each([
    ['bcrypt', () => bcrypt.hash('secret', 6)],
    ['WebCrypto', () => subtle.digest('SHA-512', new Uint8Array(2 ** 21))],
  ])('waits for every stage of %s before it starts another call', async (_, hash) => {
    let [running, runningMax] = [0, 0];
    const op = async (id: string) => {
      await redis.exists(id);
      runningMax = Math.max(runningMax, ++running);
      await hash();
      running--;
      return redis.incr(id);
    };
    expect([await search(op, { ...options, replay: BOTH_CHECK }), runningMax]).toEqual([PASSED, 1]);
  });

  it('calls a server that was listening before the race', async () => {
    const url = await listen(createApp((password) => bcrypt.hash(password, 4)));
    const post = (form: string) => (name: string) =>
      fetch(`${url}/${form}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ name }),
      });
    expect(await search(post('racy'), { ...options, ...directed(BOTH_CHECK, SMALL) })).toMatch(
      /^not linearizable/,
    );
    expect(
      await search(post('fixed'), { ...options, ...directed(BOTH_CHECK, { clients: 2 }) }),
    ).toBe(PASSED);
    expect(
      await search(post('fixed'), {
        ...options,
        services: [url, server.url],
        ...directed(BOTH_CHECK),
      }),
    ).toBe(PASSED);
  });

  it('treats status 500 as an unknown outcome after a fault, and as no evidence otherwise', async () => {
    const app = express()
      .set('env', 'test')
      .post('/:id', async ({ params }, response) => response.json(await redis.incr(params.id)));
    const op = (id: string) => request(app).post(`/${id}`);
    const services = [{ url: server.url, fails: true }];
    expect(await search(op, { ...options, services, ...faultAt('redis.incr?/lost') })).toBe(PASSED);
    const reset = () => redis.mset('a', 'text', 'b', 'text');
    expect(await search(op, { ...options, ...SMALL, reset })).toMatch(
      /^race: inconclusive.*op returns HTTP status 500/,
    );
  });
});

describe('race with an HTTP service', () => {
  const STORE = `const values = new Map();
    const server = require('node:http').createServer(async (request, response) => {
      const body = (await request.toArray()).join('');
      if (request.method === 'DELETE') values.clear();
      if (request.method === 'PUT') values.set(request.url, body);
      if (request.method === 'POST') values.set(request.url, Number(values.get(request.url) ?? 0) + 1);
      response.write(String(values.get(request.url) ?? 0));
      response.end();
    }).listen(0, '127.0.0.1', () => console.log(String(server.address().port)));`;
  let url = '';
  beforeAll(async () => {
    const child = spawn(process.execPath, ['-e', STORE]);
    url = `http://127.0.0.1:${parseInt(String(await once(child.stdout, 'data')))}`;
    return () => void child.kill();
  });
  const send = async (method: string, id: string, init: RequestInit = {}) =>
    Number(await (await fetch(`${url}/${id}`, { method, ...init })).text());
  const reset = () => send('DELETE', '');

  it('finds a lost update through fetch, and passes its fix', async () => {
    const op = async (id: string) => send('PUT', id, { body: String((await send('GET', id)) + 1) });
    expect(await search(op, { ...SMALL, services: [url], reset })).toMatch(
      /Expected 2, but got 1[^]*GET \/a[^]*⇒ 200 0[^]*PUT \/a 1/,
    );
    expect(await search((id) => send('POST', id), { services: [url], reset })).toBe(PASSED);
  });

  it('finds a request without a timeout, and a retry that is not idempotent', async () => {
    const options = { services: [{ url, fails: ['unanswered'] as const }], reset };
    const post = (id: string) => send('POST', id, { signal: AbortSignal.timeout(30_000) });
    expect(await search((id) => send('POST', id), options)).toContain(
      'should return but never does',
    );
    const lost = { ...options, ...faultAt('http.post=/lost') };
    expect(await search(post, lost)).toBe(PASSED);
    expect(await search((id) => post(id).catch(() => post(id)), lost)).toMatch(/^not linearizable/);
  });

  it('refuses a service that is not listed', async () => {
    expect(await search((id) => send('POST', id), { services: [], reset })).toContain(
      `connects to the unlisted service at ${new URL(url).host}`,
    );
  });
});
