/** Tests calls that overlap the work which `object` has begun. */

// @module-tag sampled

import pg from 'pg';
import { beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import type { RaceError, RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { messageOf } from '../message-of.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, SEARCH } from './search.ts';
import { startPostgres } from '../../../../test/support/database-servers.ts';

type App = { op(): unknown; started: Promise<unknown> };
type Options = Partial<RaceOptions<App>>;

useFewSamples();

describe.skipIf(missing('postgres'))('the startup of an application', () => {
  let url: string;
  let pool: pg.Pool;
  const sql = async (text: string, ...values: unknown[]) => (await pool.query(text, values)).rows;
  beforeAll(async () => {
    const server = await startPostgres();
    ({ url } = server);
    pool = new pg.Pool({ connectionString: url });
    await sql('create table jobs (id serial, done bool default false, runs int default 0)');
    return () => pool.end().then(() => server.stop());
  });

  const raceOn = (object: () => App, options: Options = {}) =>
    race({
      ...(options.replay === undefined && { ...SEARCH, clients: 2 }),
      services: [url],
      reset: () => sql('delete from jobs'),
      object,
      close: ({ started }) => started,
      calls: { op: [] },
      compareData: true,
      ...options,
    });
  const search = (...args: Parameters<typeof raceOn>) => messageOf(raceOn(...args));
  const withLeftover = { reset: () => sql('delete from jobs; insert into jobs (id) values (0)') };

  /** Runs each new job, and at startup those that are not done. */
  const queue = (condition: string) => (): App => {
    const run = ({ id }: { id: number }) =>
      sql(`update jobs set done = true, runs = runs + 1 where id = $1 and ${condition}`, id);
    return {
      started: sql('select id from jobs where not done').then((jobs) => Promise.all(jobs.map(run))),
      op: async () =>
        void (await run((await sql('insert into jobs default values returning id'))[0])),
    };
  };
  const TWICE = /`jobs.runs` is 2, expected 1/;

  it('fails if its recovery repeats the job of a call, and only a marked replay overlaps it', async () => {
    const error = (await raceOn(queue('true')).catch((thrown: unknown) => thrown)) as RaceError;
    expect(error.message).toMatch(TWICE);
    expect(error.message).toContain('await it in `object`');
    const replay = String(error.findings[0]?.replay);
    expect(await search(queue('true'), { replay })).toMatch(TWICE);
    expect(await search(queue('true'), { replay: replay.replace(' startup', '') })).toBe(PASSED);
  });

  it('passes if two instances claim a leftover job atomically', async () => {
    expect(await search(queue('not done'), { ...withLeftover, instances: 2 })).toBe(PASSED);
  });

  it('fails if two instances both run a leftover job', async () => {
    const object = (): App => ({ ...queue('true')(), op: () => sql('select 1') });
    const options = { ...withLeftover, instances: 2 };
    expect(await search(object, options)).toMatch(TWICE);
    const invariant = async () => (await sql('select from jobs where runs > 1')).length === 0;
    expect(await search(object, { ...options, invariant })).toMatch(/^the invariant does not hold/);
  });

  it('fails if a load overwrites a cached write, which a second write would repair', async () => {
    let cached: number;
    const read = async () => (await sql('select runs from jobs'))[0].runs;
    const object = (): App => ({
      started: read().then((runs) => (cached = runs)),
      op: () => sql('update jobs set runs = 1').then(() => (cached = 1)),
    });
    const invariant = async () => cached === (await read());
    const options = { ...withLeftover, invariant, compareData: false };
    expect(await search(object, options)).toMatch(/^the invariant does not hold/);
  });

  it('fails without `close` if a call uses a value that is still loading', async () => {
    const counter = (waits: boolean) => (): App => {
      let runs = 0;
      const started = sql('select 5 as runs').then(([row]) => (runs = row.runs));
      const op = async () => {
        if (waits) await started;
        await sql('insert into jobs (runs) values ($1)', runs);
      };
      return { started, op };
    };
    const options = { close: undefined as never };
    expect(await search(counter(false), options)).toMatch(/`jobs.runs` is 0, expected 5/);
    expect(await search(counter(true), options)).toBe(PASSED);
  });
});
