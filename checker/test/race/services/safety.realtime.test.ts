/** Tests what a race with services refuses, hides and restores, and when it is inconclusive. */

// @module-tag sampled

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { PGlite } from '@electric-sql/pglite';
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { parseRaceFile } from '../../../src/page/race-file.ts';
import { renderRace } from '../../../src/page/race-page.ts';
import type { RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import type { ServerSettings } from '../../../src/race/services/options.ts';
import { parseServices, resolveAddresses } from '../../../src/race/services/options.ts';
import { runs } from '../../../../test/support/runs.ts';
import { messageOf } from '../message-of.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, SEARCH, bothRead, key } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { PASSWORD, startRedis } from '../../../../test/support/database-servers.ts';

type Service = { op(id: string): unknown };

describe('the services option', () => {
  it.each([
    [undefined, 'set that variable'],
    ['mongodb://user:secret@localhost:1,localhost:2/db', 'List only the primary'],
    ['amqp://user:secret@localhost/db', 'starts with one of postgres://'],
    ['postgres://user:se/cret@localhost/db', 'Percent-encode'],
    ['host=localhost password=secret', 'must be a valid URL'],
    ['postgres:///db?host=/var/run/postgresql', 'is a Unix socket'],
    [{ url: 'redis://localhost', fails: ['twice'] }, 'unknown fault twice'],
    [{ url: './data', fails: true }, 'is a directory'],
  ])('rejects %j', (service, reason) => {
    expect(() => parseServices([service])).toThrow(reason);
    expect(() => parseServices([service])).not.toThrow(/cret/);
  });

  // A literal address is classified without any network access.
  it('needs allowRemote for an address that is not a loopback address', async () => {
    const resolve = (service: unknown) =>
      resolveAddresses(parseServices([service])[0] as ServerSettings);
    await expect(resolve('redis://192.0.2.1')).rejects.toThrow('allowRemote: true');
    await expect(resolve({ url: 'redis://192.0.2.1', allowRemote: true })).resolves.toEqual([
      '192.0.2.1',
    ]);
    await expect(resolve('redis://[::1]')).resolves.toEqual(['::1']);
  });
});

useFewSamples();

describe.skipIf(missing('redis'))('race with services', () => {
  let server: TestServer;
  let redis: Redis;
  const reset = () => redis.flushdb();
  const search = (op: Service['op'], options: Partial<RaceOptions<Service>> = {}) =>
    messageOf(
      race({
        ...SEARCH,
        clients: runs(3, 2),
        services: [server.url],
        reset,
        object: () => ({ op }),
        calls: { op: [key] },
        ...options,
      }),
    );
  const increment = async (id: string) => {
    const count = Number(await redis.get(id)) + 1;
    await redis.set(id, count);
    return count;
  };
  beforeAll(async () => {
    server = await startRedis();
    redis = new Redis(server.url);
    await redis.ping();
  });
  afterAll(() => (redis.disconnect(), server.stop()));

  it('keeps the password out of the message, the saved file and the page', async () => {
    const keep = mkdtempSync(join(tmpdir(), 'race-'));
    onTestFinished(() => rmSync(keep, { recursive: true }));
    const op = async (id: string) => {
      await redis.auth(PASSWORD);
      return [
        await increment(id),
        await redis.echo(`<b>${PASSWORD}`),
        `${'.'.repeat(18)}${await redis.echo(server.url)}`,
      ];
    };
    const cutOff = async (id: string) => `${await increment(id)}${'.'.repeat(49)}${PASSWORD}`;
    expect(await search(cutOff, bothRead())).toContain('.***…');
    const message = await search(op, { keep, name: 'secret' });
    const saved = readFileSync(join(keep, 'secret.json'), 'utf8');
    const page = renderRace(parseRaceFile(saved, 'secret.json'));
    expect(page).toContain('ECHO &lt;b&gt;***');
    expect(message + saved + page).not.toMatch(/open(\/|%2F)/);
    expect(await search(increment, { keep, name: 'secret', runs: 0 })).toMatch(/^not linearizable/);
  });

  it('keeps the password out of errors', async () => {
    const failing = () => Promise.reject(new Error(`cannot reach ${server.url} with ${PASSWORD}`));
    expect(await search(increment, { reset: failing })).toMatch(
      /^cannot reach redis:\/\/:\*\*\*@\S+ with \*\*\*$/,
    );
    const message = await search(increment, { services: [server.url.replace('open', 'shut')] });
    expect(message).toMatch(
      /^race: cannot connect to the service redis at 127.0.0.1:\d+: WRONGPASS/,
    );
  });

  it('restores sockets and closes its own connection after a failure', async () => {
    const stateOf = () => [
      net.Socket.prototype._write,
      net.Socket.prototype.connect,
      redis.stream.push,
      redis.stream.emit,
    ];
    const before = stateOf();
    expect(await search(increment)).toMatch(/^not linearizable/);
    expect(await search(() => promisify(execFile)('true'))).toContain('starts a child process');
    expect(stateOf()).toEqual(before);
    await expect
      .poll(async () =>
        String(await redis.client('LIST'))
          .trim()
          .split('\n'),
      )
      .toHaveLength(1);
  });

  it('requires reset', async () => {
    expect(await search(increment, { reset: undefined as never })).toContain(
      '`services` needs `reset`',
    );
  });

  it('does not pass after two runs', async () => {
    expect(await search((id) => redis.incr(id), { runs: 2 })).toContain('2 runs are too few');
  });

  it('is inconclusive if a failure does not recur', async () => {
    let active = 0;
    // Only the first call that overlaps another returns 1.
    const op = () =>
      (++active > 1 ? redis.setnx('once', 1) : redis.del('absent')).finally(() => active--);
    expect(await search(op, { reset() {} })).toMatch(
      /^race: inconclusive: a failure did not recur[^]*`reset` restores/,
    );
  });

  it('is inconclusive if the service does not respond in time', async () => {
    const services = [{ url: server.url, timeoutMs: 300 }];
    const op = (id: string) => redis.call('client', 'pause', 1_000).then(() => redis.incr(id));
    expect(await search(op, { services })).toMatch(
      /^race: inconclusive: the service redis did not respond within 300 ms/,
    );
    expect(await redis.ping()).toBe('PONG');
  });

  it('reports a failure whose shrinking fails', async () => {
    let resets = 0;
    let limit = Infinity;
    const invariant = async (_: Service, calls: readonly unknown[]) => {
      const holds =
        (await redis.mget('a', 'b')).reduce((sum, count) => sum + Number(count), 0) ===
        calls.length;
      // One further run names the damage, and another one confirms it.
      if (!holds) limit = Math.min(limit, resets + 2);
      return holds;
    };
    const fragile = () => (resets++ < limit ? reset() : Promise.reject(new Error('unavailable')));
    expect(await search(increment, { invariant, reset: fragile })).toMatch(
      /^the invariant does not hold/,
    );
  });

  it('rejects an invariant that cannot hold or returns no verdict', async () => {
    expect(await search(increment, { invariant: () => false })).toContain(
      'fails before any call is made',
    );
    expect(await search(increment, { invariant: () => redis.dbsize() })).toContain(
      'must return true, false or nothing, but returned 0',
    );
  });
});

describe('race with an embedded database', () => {
  it('finds a lost update in PGlite, passes a transaction, and restores the object', async () => {
    const db = await PGlite.create();
    await db.exec('create table counter (n int); insert into counter values (0)');
    const increment = async (client: Pick<PGlite, 'query'>, step: number) => {
      const n =
        Number((await client.query<{ n: number }>('select n from counter')).rows[0]?.n) + step;
      await client.query('update counter set n = $1', [n]);
      return n;
    };
    const search = (add: (step: number) => unknown) =>
      messageOf(
        race({
          ...SEARCH,
          services: [db],
          reset: () => db.exec('update counter set n = 0'),
          object: () => ({ add }),
          calls: { add: [fc.constant(1)] },
        }),
      );
    expect(await search((step) => increment(db, step))).toMatch(
      /Expected 2, but got 1[^]*\[4\] .: db.query\(update counter set n = \$1 \[ 1 \]\)\n.*safety.realtime.test.ts/,
    );
    expect(await search((step) => db.transaction((tx) => increment(tx, step)))).toBe(PASSED);
    expect(Object.hasOwn(db, 'query')).toBe(false);
    await db.close();
  });
});
