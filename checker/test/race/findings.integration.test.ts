/** Tests a search that has several findings, and the file that accepts them. */

// @module-tag own-process

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseRaceFile } from '../../src/page/race-file.ts';
import { renderRace } from '../../src/page/race-page.ts';
import type { RaceError, Slow } from '../../src/race/index.ts';
import { race } from '../../src/race/index.ts';
import { createProgressPrinter } from '../../src/race/report/progress.ts';
import { Counter } from './counter.ts';

function createShop(slow: Slow, { isRedeemFixed = false, hasUniqueIndex = true } = {}) {
  const table = (name: string) => slow(new Counter(), { name });
  const [users, vouchers, stock] = [table('users'), table('vouchers'), table('stock')];
  return {
    async register() {
      if ((await users.get()) > 0) throw new Error('name is taken');
      if ((await users.increment()) > 1 && hasUniqueIndex) throw new Error('duplicate key');
      return true;
    },
    redeem: async () =>
      (await vouchers.get()) === 0 && ((await vouchers.increment()) === 1 || !isRedeemFixed),
    async restock() {
      const count = (await stock.get()) + 1;
      await stock.set(count);
      return count;
    },
    deliver: () => stock.increment(),
  };
}

let [keep, printed] = ['', ''];

const search = (options: object = {}, version = {}) =>
  race({
    name: 'shop',
    keep,
    seed: 1,
    runs: 30,
    object: (slow) => createShop(slow, version),
    calls: { register: [], redeem: [], restock: [], deliver: [] },
    ...options,
  });

const errorOf = (result: Promise<unknown>) =>
  result.then(
    () => expect.unreachable(),
    (error: RaceError) => error,
  );

const harmsOf = async (result: Promise<unknown>) =>
  (await errorOf(result)).findings.map(({ harm, methods }) => `${harm} ${methods.at(-1)}`).sort();

function accept(harms = '1', options = {}) {
  vi.stubEnv('RACE_ACCEPT', harms);
  return search(options).finally(() => vi.unstubAllEnvs());
}

beforeEach(() => {
  [keep, printed] = [mkdtempSync(join(tmpdir(), 'race-findings-')), ''];
  vi.spyOn(process.stderr, 'write').mockImplementation((text) =>
    Boolean((printed += String(text))),
  );
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(keep, { recursive: true });
});

const ALL = ['rejection register', 'result redeem', 'result restock'];

describe('a search with several bugs', () => {
  it.each([1, 2])('reports each once with seed %i', async (seed) => {
    expect(await harmsOf(search({ seed }))).toEqual(ALL);
  });

  it('lists them worst first, details only the worst, and gives each a replay', async () => {
    const { message, replay, findings } = await errorOf(search());
    expect(message).toMatch(
      /^1\. wrong result .*\n2\. wrong result .*\n3\. different rejection in register \+ register: register\(\) throws Error: duplicate key.*\n\n/,
    );
    expect(message.match(/not linearizable/g)).toHaveLength(1);
    expect(replay).toBe(findings[0]?.replay);
    vi.spyOn(console, 'warn').mockReturnValue();
    for (const { harm, methods, ...finding } of findings)
      expect((await errorOf(search({ replay: finding.replay }))).findings).toMatchObject([
        { harm, methods },
      ]);
  });

  it('saves all of them for the page and for the next execution', async () => {
    await errorOf(search());
    const page = renderRace(parseRaceFile(readFileSync(join(keep, 'shop.json'), 'utf8'), 'shop'));
    expect(page.match(/href="#finding-\d"|class="scene"/g)).toHaveLength(6);
    expect(await harmsOf(search({ runs: 0 }))).toEqual(ALL);
  });

  it('keeps its findings if an error ends it', async () => {
    let resets = 0;
    const { message } = await errorOf(
      search({
        runs: 10_000,
        reset: () => ++resets > 600 && Promise.reject(new Error('disk full')),
      }),
    );
    expect(message).toMatch(/not linearizable[^]*The search ended early: .*disk full/);
  });

  it('points to `reset` only if a failure needs no concurrency', async () => {
    let total = 0;
    const leaky = {
      object: () => ({ add: async () => ++total }),
      calls: { add: [] },
      invariant: () => total < 2,
      keep: false,
    };
    expect((await errorOf(search(leaky))).message).toContain(
      'needs no concurrency. Check that `reset`',
    );
    expect((await errorOf(search())).message).not.toContain('`reset`');
  });
});

describe('accepted findings', () => {
  it('pass with other seeds, in a summary of two lines', { tags: 'search' }, async () => {
    await accept();
    for (let seed = 2; seed < 4; seed++) {
      printed = '';
      await search({ seed });
      expect(printed).toMatch(/^race "shop": .*\n.*\d accepted findings.*\n$/);
    }
  });

  it('can be limited to one harm', async () => {
    expect(await harmsOf(accept('rejection'))).toEqual(ALL.slice(1));
    expect(await harmsOf(search({ seed: 2 }))).toEqual(ALL.slice(1));
    await expect(accept('harmless')).rejects.toThrow('RACE_ACCEPT must be 1, 0 or');
  });

  it('do not hide a more harmful finding of the same methods', async () => {
    await accept();
    expect(await harmsOf(search({}, { hasUniqueIndex: false }))).toEqual(['result register']);
  });

  it('are named once they are fixed or their method is gone, however short the search is', async () => {
    await accept();
    await search({ runs: 0 }, { isRedeemFixed: true });
    expect(printed).toContain('No longer found: wrong result in redeem + redeem. ');
    await search({ calls: { redeem: [], restock: [], deliver: [] } });
    expect(printed).toContain('No longer found: different rejection in register + register. ');
  });

  it('need the option `accepted` if the test saves no failures', async () => {
    const warn = vi.spyOn(console, 'warn').mockReturnValue();
    expect(await harmsOf(accept('1', { keep: false }))).toEqual(ALL);
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('Set `accepted`'));
    const options = { keep: false, accepted: join(keep, 'known', 'races.json') };
    await accept('1', options);
    await expect(search(options)).resolves.toHaveProperty('runs');
  });

  it.each([
    ['<<<<<<<', 'is not a readable JSON file'],
    ['null', 'is not in the porcupine-ts/race-accepted@1 format'],
    [
      '{"format":"porcupine-ts/race-accepted@1","findings":[{"harm":"data","trigger":"overlap","methods":[]}]}',
      'finding 1: "methods" must list at least one method',
    ],
  ])('are refused in the form %s', async (text, message) => {
    writeFileSync(join(keep, 'shop.accepted.json'), text);
    await expect(search()).rejects.toThrow(message);
  });
});

it('a long search prints its progress at growing intervals', () => {
  let seconds = 0;
  const context = {
    test: { object: () => ({}), calls: {}, runs: 300 },
    name: null,
    seed: 1,
    services: [],
  };
  const printer = createProgressPrinter(context, () => seconds * 1000);
  const plan = { finishedPairs: [], unfinishedPairs: [['a', 'b']] };
  for (; seconds < 80; seconds++)
    printer.onRun({ progress: { runs: seconds, runsMax: 300, plan } } as never);
  expect(printed.trim().split('\n')).toEqual(
    [5, 10, 20, 40, 70].map((at) => `race: ${at} of 300 runs after ${at} s, 0 of 1 pair finished`),
  );
});
