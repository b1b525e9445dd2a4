/** Tests results that depend on chance. Scripted values stand in for unlucky random ones. */

// @module-tag sampled

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { race } from '../../../src/race/index.ts';
import { deepOnly, runs } from '../../../../test/support/runs.ts';
import { messageOf } from '../message-of.ts';
import { PASSED, SEARCH, sleep } from './search.ts';

const directory = mkdtempSync(join(tmpdir(), 'race-generated-'));
const file = join(directory, 'counter');
afterAll(() => rmSync(directory, { recursive: true }));

/** Tests a method that receives the number of the execution, and a number that is unique to the call. */
function search(op: (execution: number, call: number) => unknown) {
  let [execution, call] = [0, 0];
  return messageOf(
    race({
      ...SEARCH,
      clients: runs(3, 2),
      services: [directory],
      reset: () => (execution++, writeFileSync(file, '0')),
      object: () => ({ op: () => readFile(file).then(() => op(execution, call++)) }),
      calls: { op: [] },
      constantResults: true,
    }),
  );
}

async function increment() {
  const count = Number(await readFile(file, 'utf8')) + 1;
  await writeFile(file, String(count));
  return count;
}

/** Returns a unique token of 8 characters, which contains a letter only in every third execution. */
const token = (execution: number, call: number) =>
  `${execution % 3 === 1 ? 'c' : '7'}${1_000_000 + call}`;

describe('the confirmation of a failure', () => {
  /** Replays two overlapping calls. `op` receives the number of the execution. */
  function confirm(op: (execution: number) => unknown) {
    let executions = 0;
    return messageOf(
      race({
        services: [directory],
        reset: () => (executions++, writeFileSync(file, '0')),
        object: () => ({ op: () => readFile(file).then(() => op(executions)) }),
        calls: { op: [] },
        replay: '[["op"]] [["op"]] @ A1 B1',
      }),
    );
  }

  let active = 0;
  async function isOverlapped() {
    active++;
    await sleep(1);
    return active-- > 1;
  }

  it('reports a value that no sequential execution has', async () => {
    expect(await confirm(isOverlapped)).toMatch(/^not linearizable/);
  });

  it.each<[string, (execution: number) => number]>([
    ['differs between attempts', (execution) => execution],
    ['is the same in every attempt', () => 1],
  ])('finds a rare variation if the wrong value %s', async (_, valueOf) => {
    const message = await confirm(async (execution) => ({
      ms: (await isOverlapped()) || execution === 25 ? valueOf(execution) : 0,
    }));
    expect(message).not.toMatch(/^not linearizable/);
  });
});

describe('race with results that depend on chance', () => {
  it.each(['id', 'code'])('passes tokens in `%s` that sometimes have only digits', async (name) => {
    expect(await search((...counts) => ({ [name]: token(...counts) }))).toBe(PASSED);
  });

  it.each(['id', 'code'])('passes codes in `%s` that sometimes start with a zero', async (name) => {
    const code = (execution: number, call: number) => token(execution, call).replace('c', '0');
    expect(await search((...counts) => ({ [name]: code(...counts) }))).toBe(PASSED);
  });

  it('finds a lost update next to such a token', async () => {
    expect(await search(async (...counts) => [token(...counts), await increment()])).toMatch(
      /^not linearizable[^]*Expected \["\w{8}",2\], but got \["\w{8}",1\]/,
    );
  });

  it('names a counter in a string that `reset` does not restore', async () => {
    expect(await search((_, call) => ({ total: String(10_000_000 + call) }))).toMatch(
      /op\.total is '\d+' in one execution.*`reset` restores/,
    );
  });

  it.each([...deepOnly(3, 4, 5, 6, 7), 8])(
    'names a field, and reports no race, if the field differs in 1 of %i executions',
    async (period) => {
      for (let phase = 0; phase < runs(period, 3); phase++)
        expect(await search((execution) => ({ isSampled: execution % period === phase }))).toMatch(
          /op\.isSampled is \w+ in one execution|^race: .*inconclusive/,
        );
    },
  );
});
