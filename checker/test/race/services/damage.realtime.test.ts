/** Tests that no default, added check or accepted finding hides wrong data. */

// @module-tag own-process

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import type { RaceError } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { useFewSamples } from './few-samples.ts';
import { startPostgres } from '../../../../test/support/database-servers.ts';

const pausedAt = (request: string, then = '') =>
  `[["op"]] [["op"]] ${then}@ data A1 B1 A1:pg.${request}?`;

useFewSamples();

describe.skipIf(missing('postgres'))('wrong data in PostgreSQL', () => {
  let pool: pg.Pool;
  let url: string;
  let directory: string;
  const rows = async (text: string, ...values: unknown[]) => (await pool.query(text, values)).rows;
  beforeAll(async () => {
    const server = await startPostgres();
    ({ url } = server);
    directory = mkdtempSync(join(tmpdir(), 'race-damage-'));
    pool = new pg.Pool({ connectionString: url });
    await pool.query(`create table stats as select 0 n; create table charges (cents int);
      create table large as select generate_series(1, 5001) n;
      create table wallet as select 0 n; create table audit (port int, pid int default pg_backend_pid());
      create function note() returns trigger language plpgsql
        as 'begin insert into audit values (inet_client_port()); return null; end';
      create trigger note after update on wallet for each row execute function note()`);
    return () =>
      pool
        .end()
        .then(server.stop)
        .then(() => rmSync(directory, { recursive: true }));
  });
  afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

  const count = async () =>
    void (await rows('update stats set n = $1', (await rows('table stats'))[0].n + 1));
  const charge = async () => {
    if ((await rows('table charges')).length > 0) return;
    await rows('insert into charges values (100)');
    await rows('update stats set n = n');
  };
  const other = () => rows('update wallet set n = n + 1 returning n');
  const raceOn = (op: () => unknown, options: object) =>
    race({
      services: [url],
      reset: () =>
        pool.query(
          'update stats set n = 0; update wallet set n = 0; delete from charges; delete from audit',
        ),
      object: () => ({ op, other, ping() {} }),
      calls: { op: [] },
      keep: false,
      ...options,
    });
  const damageOf = (...args: Parameters<typeof raceOn>) =>
    raceOn(...args).then(
      () => [],
      (error: RaceError) => error.findings?.flatMap(({ damage }) => damage) ?? error,
    );

  it('fails beside an unrelated trigger and an unrelated method', async () => {
    const options = { calls: { op: [], other: [] }, seed: 1, runs: 20, clients: 2 };
    expect(await damageOf(charge, options)).toEqual(['charges (extra rows)']);
  });

  it.each(
    Object.entries({
      then: { then: { ping: [] } },
      invariant: { invariant: () => true },
      reference: { reference: () => ({ op() {} }) },
      model: { model: { name: 'any', init: () => 0, step: () => 0 } },
    }),
  )('fails beside `%s`', async (name, check) => {
    const replay = pausedAt('update.stats', name === 'then' ? 'then [["ping"]] ' : '');
    expect(await damageOf(count, { ...check, replay })).toEqual(['stats.n']);
  });

  it('fails although `then` reads another column of the table', async () => {
    const op = async () => {
      await count();
      await rows('insert into charges values (1)');
    };
    const ping = () => rows('select count(*) from stats, charges');
    const options = { object: () => ({ op, ping }), then: { ping: [] }, seed: 1, runs: 20 };
    expect(await damageOf(op, options)).toEqual(['stats.n']);
  });

  it('excludes the port and the session ID that the server stores', async () => {
    const options = { replay: pausedAt('update.wallet'), compareData: true };
    expect(await damageOf(other, options)).toEqual([]);
  });

  it('that cannot be read is undecided beside a method that is checked', async () => {
    const op = () => rows('update large set n = -n').then(() => 'done');
    const options = { calls: { op: [], other: [] }, seed: 1, runs: 20, clients: 2 };
    await expect(raceOn(op, options)).rejects.toThrow(/op to large.*`ignore: \['large']`/);
  });

  it('is accepted by its column, also by an entry of version 0.5', { tags: 'search' }, async () => {
    const accepted = join(directory, 'accepted.json');
    const options = {
      accepted,
      compareData: true,
      seed: 1,
      runs: 8,
      clients: 2,
      allowInconclusive: true,
    };
    vi.stubEnv('RACE_ACCEPT', '1');
    await raceOn(count, options);
    vi.unstubAllEnvs();
    const file = JSON.parse(readFileSync(accepted, 'utf8'));
    expect(file.findings).toMatchObject([{ harm: 'data', damage: ['stats.n'] }]);
    // Every double charge also loses an update of the counter.
    const pay = async () => {
      const [{ n }] = await rows('table stats');
      await charge();
      await rows('update stats set n = $1', n + 1);
    };
    expect(await damageOf(pay, options)).toEqual(['charges (extra rows)']);
    const old = { damage: undefined, interrupted: undefined, replay: pausedAt('update.stats') };
    const findings = [{ ...file.findings[0], ...old }];
    writeFileSync(accepted, JSON.stringify({ ...file, findings }));
    expect(await damageOf(pay, options)).toEqual(['charges (extra rows)']);
  });
});
