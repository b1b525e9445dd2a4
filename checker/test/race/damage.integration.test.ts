/** Tests how findings are identified, ranked and saved, and that no check hides another. */

// @module-tag own-process

import { existsSync, mkdtempSync, readFileSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ILLEGAL } from '../../src/index.ts';
import type { RaceError, Slow } from '../../src/race/index.ts';
import { race } from '../../src/race/index.ts';
import { Counter, racyIncrement } from './counter.ts';

let keep = '';
beforeEach(() => {
  keep = mkdtempSync(join(tmpdir(), 'race-damage-'));
  vi.spyOn(console, 'warn').mockReturnValue();
});
afterEach(() => {
  vi.restoreAllMocks().unstubAllEnvs();
  rmSync(keep, { recursive: true });
});

type Op = (db: Counter, name: string) => Promise<unknown>;

const search = (op: Op, options: object = {}) =>
  race({
    keep,
    seed: 1,
    runs: 20,
    object(slow: Slow) {
      const db = slow(new Counter());
      return { op: (name: string) => op(db, name), read: () => db.get(), ping() {} };
    },
    calls: { op: [fc.constantFrom('ann', 'bob')] },
    ...options,
  });

const findingsOf = (...args: Parameters<typeof search>) =>
  search(...args).then(
    () => [],
    (error: RaceError) =>
      error.findings?.map(({ harm, damage }) => `${harm}: ${damage?.join()}`) ?? error,
  );

function accept(...args: Parameters<typeof search>) {
  vi.stubEnv('RACE_ACCEPT', '1');
  return search(...args).finally(() => vi.unstubAllEnvs());
}

const register =
  (checks: boolean): Op =>
  async (db, name) => {
    const before = await db.get();
    if (checks && before > 0) throw new Error('taken');
    if ((await db.increment()) > before + 1) throw new Error(`conflict ${before} for ${name}`);
  };

describe('a lost update that one check finds', () => {
  type Calls = { method: string }[];
  const counted = async ({ read }: { read(): Promise<number> }, calls: Calls) =>
    (await read()) === calls.filter(({ method }) => method === 'op').length;
  const step = (n: number, [method]: string[], output: unknown) =>
    method === 'ping' ? n : output === (method === 'op' ? n + 1 : n) ? output : ILLEGAL;
  const STRICT = {
    results: {},
    then: { then: { read: [] } },
    invariant: { invariant: counted },
    reference: {
      reference() {
        let n = 0;
        return { op: () => ++n, read: () => n, ping() {} };
      },
    },
    model: { model: { name: 'counter', init: () => 0, step } },
  };
  const ADDED = {
    then: { then: { ping: [] } },
    invariant: { invariant: () => true },
    reference: STRICT.reference,
    model: STRICT.model,
    method: { calls: { op: [fc.constant('ann')], ping: [] } },
  };

  for (const [first, check] of Object.entries(STRICT))
    it.each(Object.entries(ADDED).filter(([name]) => name !== first))(
      `is not hidden from ${first} by %s`,
      async (_, added) => {
        const harm = first === 'invariant' ? first : 'result';
        const options = { ...check, ...added, keep: false };
        await expect(search(racyIncrement, options)).rejects.toHaveProperty(
          'findings.0.harm',
          harm,
        );
      },
    );
});

it.each<[string, Op, string]>([
  ['the number 401', async (db) => 400 + (await racyIncrement(db)), 'result: result of op'],
  [
    'a field named status',
    async (db) => ({ status: 400 + (await racyIncrement(db)) }),
    'result: result of op.status',
  ],
  ['a valid call that fails', register(false), 'result: Error: conflict * for *'],
  ['a rejection in other words', register(true), 'rejection: Error: conflict * for *'],
])('ranks and names %s', async (_, op, finding) => {
  expect(await findingsOf(op)).toEqual([finding]);
});

describe('an accepted finding does not hide', () => {
  it('another field of the same result', async () => {
    const op = (copies: boolean) => async (db: Counter) => {
      const views = await racyIncrement(db);
      return { views, ticket: copies ? views : 0 };
    };
    await accept(op(false));
    expect(await findingsOf(op(false), { seed: 2 })).toEqual([]);
    expect(await findingsOf(op(true))).toEqual(['result: result of op.ticket']);
  });

  it('another error of the same calls', async () => {
    await accept(register(false));
    const op: Op = (db, name) =>
      register(false)(db, name).catch(() => Promise.reject(new Error('corrupt')));
    expect(await findingsOf(op)).toEqual(['result: Error: corrupt']);
  });

  it('the same damage from another method', async () => {
    const beside = (rival: (db: Counter) => Promise<unknown>) => ({
      object(slow: Slow) {
        const db = slow(new Counter());
        return { op: () => racyIncrement(db), rival: () => rival(db), read: () => db.get() };
      },
      calls: { op: [], rival: [] },
      async invariant({ read }: { read(): Promise<number> }, { length }: unknown[]) {
        expect(await read()).toBe(length);
      },
    });
    const atomic = beside((db) => db.increment());
    await accept(racyIncrement, atomic);
    expect(await findingsOf(racyIncrement, { ...atomic, seed: 2 })).toEqual([]);
    expect(await findingsOf(racyIncrement, beside(racyIncrement))).toHaveLength(1);
  });

  it('another assertion with the same message', async () => {
    const checking = (isFirst: boolean) => ({
      async invariant({ read }: { read(): Promise<number> }, { length }: unknown[]) {
        if (isFirst) expect(await read()).toBe(length);
        else expect(length).toBe(await read());
      },
    });
    await accept(racyIncrement, checking(true));
    expect(await findingsOf(racyIncrement, { ...checking(true), seed: 2 })).toEqual([]);
    expect(await findingsOf(racyIncrement, checking(false))).toEqual([
      expect.stringContaining('at else expect(length)'),
    ]);
  });
});

describe('a finding', () => {
  it('is printed and saved before the search ends, also after a milder one', async () => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const file = join(keep, 'stopped.json');
    const saved = new Set<string>();
    const reset = () =>
      existsSync(file) && saved.add(JSON.parse(readFileSync(file, 'utf8')).summary);
    const object = (slow: Slow) => {
      const [users, stock] = [slow(new Counter()), slow(new Counter())];
      return { join: () => register(true)(users, 'ann'), restock: () => racyIncrement(stock) };
    };
    await findingsOf(racyIncrement, {
      name: 'stopped',
      reset,
      object,
      calls: { join: [], restock: [] },
    });
    expect([...saved].join()).toMatch(/^different rejection.*,wrong result/);
    expect(write.mock.calls.join()).toMatch(
      /found: wrong result in restock.*\n {2}Saved in .*stopped.json/,
    );
  });

  it("is saved under its test's file, and still read from the place of version 0.5", async () => {
    await findingsOf(racyIncrement);
    const [, file = ''] = readdirSync(keep, { recursive: true, encoding: 'utf8' });
    expect(file).toMatch(/damage-integration-test-ts.a-finding-is-saved/);
    renameSync(join(keep, file), join(keep, basename(file)));
    expect(await findingsOf(racyIncrement, { runs: 0 })).toEqual(['result: result of op']);
  });

  it('leaves the test undecided once its method is gone', async () => {
    await findingsOf(racyIncrement);
    await expect(search(racyIncrement, { calls: { read: [] } })).rejects.toMatchObject({
      name: 'InconclusiveError',
      unchecked: [{ code: 'outdated-failure' }],
    });
  });
});
