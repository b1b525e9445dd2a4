// The order of LevelDB's callbacks, and the writes that it loses after a failed one.

import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import fc from 'fast-check';
import { kvModel } from 'porcupine-ts';
import { describe, expect, it } from 'vitest';
import { checkRun, defineSystem, fresh } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { scenarioWith } from './systems.ts';

type Mode = 'careless' | 'careful';

const key = fc.constant('x');
const cachedStore = (mode: Mode, env: Record<string, string>) =>
  defineSystem({
    name: 'leveldb-cache',
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() } },
    cwd: `${import.meta.dirname}/fixtures`,
    node: {
      entry: 'leveldb-cache.mjs',
      args: ({ port, dir }) => [port, dir, mode],
      env,
      splitsChunks: false,
    },
    perform({ host, port, signal }, operation) {
      const socket = connect({ host, port, signal });
      socket.write(JSON.stringify(operation));
      return json(socket);
    },
  });

async function run(mode: Mode, scenario: Scenario, env = {}) {
  const outcome = await withSystem(cachedStore(mode, env), 'sim', (host) => host.execute(scenario));
  const losses = outcome.faultPeriods?.flatMap((period) => period.losses ?? []);
  return { ...outcome, losses, verdict: checkRun(outcome).verdict };
}

const at = (fromMs: number, operation: object) => ({ afterMs: 0, span: { fromMs }, operation });
const put = (ms: number, key: string, value: string) => at(ms, { kind: 'put', key, value });
const get = (ms: number, key: string) => at(ms, { kind: 'get', key });
const CRASH = { kind: 'crash', target: 0, atMs: 2000, forMs: 100 };
const FULL_DISK = { kind: 'disk-full', target: 0, atMs: 150, forMs: 100 };
const WRITE_ERROR = { ...FULL_DISK, kind: 'io-error', call: 'write' };

const scenarioOf = (clients: object[][], faults: object[], rest = {}): Scenario =>
  scenarioWith([], {
    clients: clients.map((operations) => ({ operations })),
    faults,
    ...rest,
  } as Partial<Scenario>);

/** Writes a key every 100 ms. With `reads`, it also reads each key before and after the crash. */
function writes(count: number, value: string, reads: boolean): object[] {
  const keys = Array.from({ length: count }, (_, nth) => `k${nth}`);
  const puts = keys.map((key, nth) => put(100 * (nth + 1), key, value));
  const gets = [1900, 3000].flatMap((ms) => keys.map((key) => get(ms, key)));
  return reads ? [...puts, ...gets] : puts;
}

const PAIRS = [writes(15, 'a', true), writes(15, 'b', false)];

describe('two overlapping synced writes', () => {
  it('can call back in another order than they were applied', async () => {
    expect(await run('careless', scenarioOf(PAIRS, [CRASH]))).toMatchObject({
      verdict: 'violation',
      losses: [],
    });
  });

  it('keep a cache right if the program runs them in turn', async () => {
    const { verdict } = await run('careful', scenarioOf(PAIRS, [CRASH]));
    expect(verdict).toBe('linearizable');
  });

  it('keep their order in a pool of one thread', async () => {
    const env = { UV_THREADPOOL_SIZE: '1' };
    const { verdict } = await run('careless', scenarioOf(PAIRS, [CRASH]), env);
    expect(verdict).toBe('linearizable');
  });
});

describe('after a failed append', () => {
  it.for([FULL_DISK, WRITE_ERROR])(
    'a later synced write is lost, and the story of $kind has the remedy',
    async (fault) => {
      const scenario = scenarioOf([writes(5, 'a', true)], [fault, CRASH]);
      expect(await run('careless', scenario)).toMatchObject({
        verdict: 'violation',
        losses: [expect.stringMatching(/leveldb#578.*reopen the database/)],
      });
    },
  );

  it.for([
    ['the program reopens the database', 'careful', 5],
    ['the log stays within one block', 'careless', 4],
    ['LevelDB has started its next log', 'careless', 9],
  ] as const)('nothing is lost or blamed if %s', async ([, mode, count]) => {
    const scenario = scenarioOf([writes(count, 'a', true)], [FULL_DISK, CRASH]);
    expect(await run(mode, scenario)).toMatchObject({ verdict: 'linearizable', losses: [] });
  });

  it.for([
    ['careless', [expect.stringContaining('a partial write')]],
    ['careful', []],
  ] as const)(
    'a pass names the untested partial write only if the log is used again: %s',
    async ([mode, gaps]) => {
      const { activity } = await run(mode, scenarioOf([writes(3, 'a', false)], [FULL_DISK]));
      expect(activity?.unobserved).toEqual(gaps);
    },
  );
});
