/** Tests that a failure with services leads with its cause. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import * as fc from 'fast-check';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { parseRaceFile } from '../../../src/page/race-file.ts';
import { renderRace } from '../../../src/page/race-page.ts';
import { createAbbreviator } from '../../../src/race/report/tokens.ts';
import { foldStatement } from '../../../src/wire/text.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startPostgres } from '../../../../test/support/database-servers.ts';
import { useFewSamples } from './few-samples.ts';
import { inTransaction } from './sql-libraries.ts';
import type { Options, Service } from './verdicts.ts';
import { ONE_CALL, TWO_CALLS, search, useService } from './verdicts.ts';

const NAMES = ['token', 'title', 'description', 'category', 'stock'];
const COLUMNS = NAMES.map((name) => `"item"."${name}" AS "${name}"`).join(', ');

it('folds a column list, but neither an expression nor a condition of any length', () => {
  const condition = `WHERE ${'a = $1 or '.repeat(100)}false ["mug"]`;
  expect(foldStatement(`SELECT ${COLUMNS} FROM item ${condition}`)).toBe(
    `SELECT … FROM item ${condition}`,
  );
  expect(foldStatement(`select ${COLUMNS}, max(a) from item`)).toBe('select …, max(a) from item');
});

it('abbreviates tokens, but no names, and never two tokens alike', () => {
  const [first, second] = ['0', '1'].map((digit) => `3f2a9c1b-77de-${digit}a4c-9e1f-5b6c7d8e9f0a`);
  const names = 'orders_2024_customer_id_fkey findOrCreateUserByEmailAddress';
  expect(createAbbreviator()(`${first} ${second} ${first} ${names}`)).toBe(
    `3f2a…9f0a ${second} 3f2a…9f0a ${names}`,
  );
});

useFewSamples();

describe.skipIf(missing('postgres'))('the report of a failure', () => {
  let server: TestServer;
  let pool: pg.Pool;
  beforeAll(async () => {
    server = await startPostgres();
    pool = new pg.Pool({ connectionString: server.url });
    await pool.query(`create table log (n int); create table settings (n int);
      create table item (sku int, token uuid, title text, description text, category text, stock int);
      insert into item values (1), (2)`);
    const reset = () =>
      pool.query('delete from log; update item set stock = 5, token = gen_random_uuid()');
    useService({ services: [server.url], reset });
  });
  afterAll(() =>
    pool
      .on('error', () => {})
      .end()
      .then(server.stop),
  );

  const causeOf = (message: string) => message.match(/(?<=^ {2}\[\d\] ).*/gm) ?? [];
  const take = async () => {
    await pool.query('select n from settings');
    const { rows } = await pool.query(`SELECT ${COLUMNS} FROM item WHERE sku = $1`, [1]);
    await pool.query('update item set stock = $1 where sku = 1', [rows[0].stock - 1]);
    await pool.query('insert into log values (7)');
    return { status: 200, body: rows };
  };

  it('names the field, the statements and their lines in 40 lines, and saves the rest', async () => {
    const keep = mkdtempSync(join(tmpdir(), 'race-'));
    onTestFinished(() => rmSync(keep, { recursive: true }));
    const again = `${TWO_CALLS} @ A1:pg.update.item?`;
    writeFileSync(
      join(keep, 'take.json'),
      JSON.stringify({ format: 'porcupine-ts/race@1', again }),
    );
    const message = await search(take, { keep, name: 'take', runs: 0 });
    expect(message).toContain('Expected body[0].stock to be 4, but got 5.');
    const [read, write] = [
      'SELECT … FROM item WHERE sku = $1 [1]',
      'update item set stock = $1 where sku = 1 [4]',
    ];
    expect(causeOf(message).map((line) => line.slice(3))).toEqual([read, read, write, write]);
    expect(message).toMatch(/⇒ \{stock: 5, …\} \(at \S*report.realtime.test.ts:\d+/);
    expect(message).not.toContain('values (7)');
    expect(message.split('\n').length).toBeLessThanOrEqual(40);
    const page = renderRace(parseRaceFile(readFileSync(join(keep, 'take.json'), 'utf8'), 'take'));
    expect(page).toMatch(/violation">.*body\[0\].stock.*\n<pre>Likely cause[^]*<svg.*values \(7\)/);
  });

  it('shows only the differing column of a wide row, and every statement in a replay', async () => {
    const replay = `${TWO_CALLS} @ data A1:pg.update.item?`;
    expect(await search(() => take().then(() => {}), { replay })).toMatch(
      /`item.stock` is 4, expected 3[^]*values \(7\)/,
    );
  });

  it('ranks damaged data above a rejection, and reports a shared cause once', async () => {
    const stockOf = async () =>
      (await pool.query('select stock from item where sku = 1')).rows[0].stock as number;
    const add = async (amount: number) => {
      const stock = (await stockOf()) + amount;
      await pool.query('update item set stock = $1 where sku = 1', [stock]);
      return stock;
    };
    const claim = async () => {
      if ((await pool.query('select from log')).rowCount) throw new Error('taken');
      const insert = 'lock log; insert into log select 1 where not exists (select from log)';
      const [, inserted] = [await pool.query(insert)].flat();
      if (inserted?.rowCount === 0) throw new Error('too late');
      return true;
    };
    const object = () => ({ claim, buy: () => add(2), sell: () => add(-1) });
    const message = await search(claim, {
      object,
      calls: { claim: [], buy: [], sell: [] },
      runs: 20,
    } as never);
    expect(message).toMatch(
      /^1\. wrong data in .*: `item.stock` is \d+, expected \d+ \(also in .*\n2\. different rejection in claim \+ claim: .*too late.*\n\n/,
    );
  });

  it('blames the locks for a deadlock, and not the reads before them', async () => {
    const op = (first: number) =>
      inTransaction(pool, async (client) => {
        await client.query('select from item where sku = $1', [first]);
        for (const sku of [first, 3 - first])
          await client.query('update item set title = null where sku = $1', [sku]);
      });
    const message = await search(op, { replay: `${TWO_CALLS} @ A1:pg.update.item?*2` });
    expect(
      causeOf(message)
        .map((line) => line.replace(/update.* /, ''))
        .sort(),
    ).toEqual(['A: [1]', 'A: [2]', 'B: [1]', 'B: [2]']);
  });

  /** Returns the whole message of a saved failure, without paths and line numbers. */
  async function screenOf(op: Service['op'], again: string, options: Options = {}) {
    const keep = mkdtempSync(join(tmpdir(), 'race-'));
    onTestFinished(() => rmSync(keep, { recursive: true }));
    writeFileSync(join(keep, 'op.json'), JSON.stringify({ format: 'porcupine-ts/race@1', again }));
    const message = await search(op, { keep, name: 'op', runs: 0, ...options });
    return message.replaceAll(keep + sep, '').replaceAll(/ \(at .*\)$/gm, '');
  }

  it('abbreviates tokens, and names the saved file in place of a long replay string', async () => {
    const code = 'KEA0hsGSkqyFmA0huWqsc6DMW9Xwo_bih2NlKuTg50R-0hsGSkqyFmA0huW';
    const redeem = async (token: unknown) => {
      await pool.query('select n from settings');
      if ((await pool.query('select from item where title = $1', [token])).rowCount) return;
      await pool.query('update item set title = $1, stock = stock - 1 where sku = 1', [token]);
    };
    const reset = () => pool.query('update item set stock = 5, title = null');
    const again = `[["op","${code}"]] [["op","${code}"]] @ data A1:pg.update.item?`;
    expect(await screenOf(redeem, again, { reset, calls: { op: [fc.constant(code as never)] } }))
      .toMatchInlineSnapshot(`
      "not linearizable: no valid sequential order of these calls writes this data: \`item.stock\` is 3, expected 4.

      Likely cause, in the order of execution:
        [1] A: select from item where title = $1 ["KEA0…0huW"]
            ⇒ no rows
        [2] B: select from item where title = $1 ["KEA0…0huW"]
            ⇒ no rows
        [3] B: update item set title = $1, stock = stock - 1 where sku = 1
              ["KEA0…0huW"]
            ⇒ UPDATE 1
        [4] A: update item set title = $1, stock = stock - 1 where sku = 1
              ["KEA0…0huW"]
            ⇒ UPDATE 1

        A                   B
        op("KEA0…)
        ⋮ select settings
        │ [1] select item
        │                   op("KEA0…)
        │                   ⋮ select settings
        │                   │ [2] select item
        │                   │ [3] update item
        │                   └ undefined
        │ [4] update item
        └ undefined

      If this difference is harmless, list the table, key or field in \`ignore\`.
      A replay shows the folded requests.

      To reproduce, run this test again, or commit the saved failure: op.json
      view: npx porcupine-ts page op.json
      To accept known findings, run once with RACE_ACCEPT=1."
    `);
  });

  it('says that only an order by now() differs, and gives the remedy', async () => {
    await pool.query('create table sales (buyer int, at timestamptz default now())');
    const buy = (buyer: number) =>
      inTransaction(pool, async (client) => {
        const { rows } = await client.query('update item set stock = stock - 1 returning stock');
        await client.query('insert into sales values ($1)', [buyer]);
        return rows[0].stock;
      });
    const again = `${TWO_CALLS} then [["read"]] @ A1:pg.update.item?`;
    const screen = await screenOf(buy, again, {
      reset: () => pool.query('update item set stock = 5; delete from sales'),
      read: async () => (await pool.query('select buyer from sales order by at')).rows,
    });
    expect(screen).toMatchInlineSnapshot(`
      "not linearizable: the final client's read() returns [{"buyer":1},{"buyer":2}], which is impossible in any valid sequential order of these calls. Expected [{"buyer":2},{"buyer":1}], but got [{"buyer":1},{"buyer":2}].

      Likely cause, in the order of execution:
        [1] B: update item set stock = stock - 1 returning stock
            ⇒ {stock: 4}, {stock: 4}
        [2] A: update item set stock = stock - 1 returning stock
            ⇒ {stock: 3}, {stock: 3}

        A                   B                   then
        op(1)
        │ begin
        │                   op(2)
        │                   │ begin
        │                   │ [1] update item
        │                   ⋮ insert sales
        │                   │ commit
        │                   └ 4
        │ [2] update item
        ⋮ insert sales
        │ commit
        └ 3
                                                read()
                                                ⋮ select sales
                                                └ [{"buyer":1},{"buyer":2}]

      Only the order by \`at\` differs. A time such as now() is read before a transaction gets its locks, so it does not follow the order of the commits.
      Sort by a serial column, or store clock_timestamp() under the lock. If the order does not matter, sort the result in the test.
      A replay shows the folded requests.

      To reproduce, add  replay: '[["op",1]] [["op",2]] then [["read"]] @ A1:pg.update.item?'  to this test, or commit the saved failure: op.json
      view: npx porcupine-ts page op.json
      To accept known findings, run once with RACE_ACCEPT=1."
    `);
  });

  it('folds polling', async () => {
    const op = async () => {
      for (let count = 0; count < 30; count++) await pool.query('select n from settings');
    };
    const message = await search(op, {
      replay: ONE_CALL,
      invariant: (_, calls) => calls.length === 0,
    });
    expect(message).toContain('⋮ 28 requests: select settings');
  });
});
