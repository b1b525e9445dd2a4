// LevelDB in simulated nodes: the comparison with the real addons, and the effects of faults.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { deepOnly, runs } from '../../support/runs.ts';
import { SEED } from '../../support/seed.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { bothHosts } from './both-hosts.ts';
import { programWith } from './programs.ts';
import { durable, scenarioWith } from './systems.ts';

const PACKAGES = [
  'level',
  'leveldown',
  ...deepOnly('leveldown-5', 'classic-level-1', 'classic-level-2'),
];

type Any = fc.Arbitrary<unknown>;
const of = (...values: unknown[]): Any => fc.constantFrom(...values);
const call = (names: string, ...args: Any[]): Any => fc.tuple(of(...names.split(' ')), ...args);
const some = (fields: Record<string, Any>): Any => fc.record(fields, { requiredKeys: [] });

function callsFor(name: string): Any {
  const key = of('a', 'ab', 'b', 'c', 'é', '\uffff', '😀', { hex: '6100' });
  // The log has blocks of 32,768 bytes, and the first size leaves less than a header in one.
  const value = of('', '1', '2', 'é', { hex: 'ff00' }, { size: 32_741 }, { size: 70_000 });
  const [flag, bound] = [fc.boolean(), fc.oneof(key, key, of(''))];
  const encoding = of('utf8', 'buffer', 'view', 'hex');
  const [written, read] = [some({ sync: flag }), some({ asBuffer: flag, valueEncoding: encoding })];
  const ranges =
    name === 'leveldown-5' ? ['gt lte start', 'gte lt end', 'start end'] : ['gt gte lt lte'];
  const range = (fields: Record<string, Any>): Any =>
    fc.oneof(
      ...ranges.map((names) =>
        some({
          ...Object.fromEntries(names.split(' ').map((field) => [field, bound])),
          ...{ reverse: flag, limit: of(-1, 0, 1, 3), ...fields },
        }),
      ),
    );
  const change = fc.record({ type: of('put', 'put', 'del'), key, value });
  const write = fc.oneof(
    call('put chain', key, value, written),
    call('batch', fc.array(change, { maxLength: 6 }), written),
  );
  const formats = {
    keys: flag,
    values: flag,
    keyAsBuffer: flag,
    keyEncoding: of('utf8', 'buffer'),
  };
  return fc.oneof(
    { weight: 6, arbitrary: write },
    { weight: 5, arbitrary: call('next') },
    { weight: 3, arbitrary: call('iterator', range({ ...formats, highWaterMarkBytes: of(1) })) },
    call('get has getSync', key, read),
    call('getMany hasMany', fc.array(key, { maxLength: 3 }), read),
    call('del', key, written),
    call('seek', key),
    call('nextv', of(1, 2, 9)),
    call('clear', range({})),
    call('log log snapshot compact'),
    call('reopen openAgain', some({ errorIfExists: flag, createIfMissing: flag })),
    call('closed', of('destroy', 'repair')),
    call('damage', of('flip', 'zero', 'cut'), of(0, 0.1, 0.5, 0.9)),
  );
}

describe('the real addon and the simulated one', () => {
  const run = bothHosts('leveldb');

  it.each(PACKAGES)(
    'give the same outcomes and log bytes for generated calls of %s',
    async (name) => {
      const steps = fc.array(callsFor(name), { maxLength: 40, size: 'max' });
      const inputs = fc.sample(fc.record({ name: of(name), steps }), {
        seed: SEED,
        numRuns: runs(150),
      });
      const [simulated = [], real = []] = await run(inputs);
      for (const [at, input] of inputs.entries())
        expect(simulated[at], JSON.stringify(input)).toEqual(real[at]);
    },
    600_000,
  );

  it.each(deepOnly(...PACKAGES))(
    'both pass the test suite of the abstract class of %s',
    async (name) => {
      const [simulated, real] = await run([{ name }]);
      expect(simulated).toEqual(real);
      expect(simulated).toEqual([[expect.toSatisfy((count: number) => count > 500), []]]);
    },
    600_000,
  );
});

/** Appends `a` and `b`, and reads the key after the fault. Each append writes two large keys in a batch. */
async function readAfter(fault: object, sync: boolean) {
  const system = durable('none', ['crash', 'power-loss', 'disk-full'], {
    node: {
      entry: 'leveldb-server.mjs',
      args: ({ port, dir }: { port: number; dir: string }) => [port, dir, sync],
    },
  });
  const operations = [
    { kind: 'append', key: 'x', value: 'a' },
    { kind: 'append', key: 'x', value: 'b', afterMs: 200 },
    // By then, `fetch` has closed the idle connection, which a power loss would leave half open.
    { kind: 'get', key: 'x', afterMs: 4000 },
  ];
  const faults = [{ target: 0, atMs: 500, forMs: 100, ...fault } as Fault];
  const { history, failures, faultPeriods } = await withSystem(system, 'sim', (running) =>
    running.execute(scenarioWith(operations, { faults })),
  );
  expect(failures).toEqual([]);
  return { value: history[5]?.output, losses: faultPeriods?.[0]?.losses };
}

const LOSS = { kind: 'power-loss', lost: { sectors: [0, 99] } };
const TORN = { ...LOSS, atMs: 100, point: { call: 'write' }, lost: { sectors: [2, 99] } };

it.each([
  ['a crash keeps a write without sync', { kind: 'crash' }, false, 'ab'],
  ['a power loss keeps a write with sync', LOSS, true, 'ab'],
  ['a torn batch is lost as a whole', TORN, true, 'a'],
  ['a batch that ends in zeros is lost as a whole', { ...TORN, zeros: true }, true, 'a'],
  ['a full disk rejects a write', { kind: 'disk-full', atMs: 100, forMs: 500 }, true, 'a'],
])('%s', async (_, fault, sync, value) => {
  expect(await readAfter(fault, sync)).toMatchObject({ value });
});

it('a power loss destroys a write without sync, and the story names the option', async () => {
  expect(await readAfter(LOSS, false)).toEqual({
    value: null,
    losses: [
      'it loses writes to {dir}/db/000003.log, because no LevelDB write with `sync: true` had followed',
    ],
  });
});

it.each([
  ['compiled', 'index.node', ''],
  ['not compiled', 'index.js', "throw new Error('Could not locate the bindings file. Tried:')"],
])('the error for leveldown 4 names the supported versions, if it is %s', async (_, file, text) => {
  const { system, write } = programWith("const { leveldown: handle } = require('leveldown')");
  write('node_modules/leveldown/package.json', '{ "name": "leveldown", "version": "4.0.2" }');
  write(`node_modules/leveldown/${file}`, text);
  await expect(
    withSystem(system, 'sim', (running) =>
      running.execute(scenarioWith([{ kind: 'get', key: 'x' }])),
    ),
  ).rejects.toThrow(/addon leveldown 4\.0\.2.* only the addons of leveldown 5 and 6\./);
});
