import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { durable, placeOf, scenarioWith } from './systems.ts';

const PACKAGE = `const save = (file, depth = 40) => depth ? save(file, depth - 1) : require('fs').mkdirSync(file);
module.exports = { save, saveLater: async (file) => save(await file) };`;

const SERVER = `require('http').createServer(async (_, response) => {
  require('orm').save(process.argv[3] + '/' + Math.random());
  await require('orm').saveLater(process.argv[3] + '/' + Math.random());
  response.end('null');
}).listen(process.argv[2], '127.0.0.1');`;

it.each(['sim', 'live'] as const)(
  "a crash point in a package names the user's line on the host %s",
  async (host) => {
    const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'linlab-sites-')));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    mkdirSync(join(cwd, 'node_modules'));
    writeFileSync(join(cwd, 'node_modules/orm.js'), PACKAGE);
    writeFileSync(join(cwd, 'server.cjs'), SERVER);
    const node = {
      entry: 'server.cjs',
      args: ({ port, dir }: { port: number; dir: string }) => [port, dir],
    };
    const { activity } = await withSystem(
      durable('none', ['crash'], { cwd, node }),
      host,
      (running) => running.execute(scenarioWith([{ kind: 'get', key: 'x' }])),
    );
    expect(
      activity?.calls.filter(({ call }) => call === 'mkdir').map(({ stack }) => stack.slice(2)),
    ).toEqual([
      ['node_modules/orm.js:1', 'server.cjs:2'],
      ['node_modules/orm.js:1', 'server.cjs:3'],
    ]);
  },
);

it('a run that lists no call sites stops at the same crash point', async () => {
  const point = { call: 'open', stack: [placeOf('durable.mjs', 'writeFileSync(target')] } as const;
  await withSystem(durable('overwrite'), 'sim', async (running) => {
    const plain = scenarioWith([{ afterMs: 50, kind: 'append', key: 'x', value: 'a' }]);
    const { activity } = await running.execute(plain);
    const { stack = [] } =
      activity?.calls.findLast((site) => site.stack[0] === point.stack[0]) ?? {};
    const crash = {
      kind: 'crash',
      target: 0,
      atMs: 10,
      forMs: 10,
      point: { ...point, stack },
    } as const;
    const full = await running.execute({ ...plain, faults: [crash] });
    const light = await running.execute({ ...plain, faults: [crash] }, { callSites: false });
    expect(light).toMatchObject({
      traceHash: full.traceHash,
      faultPeriods: [{ point: { stack } }],
    });
    expect((await running.execute(plain, { callSites: false })).activity?.calls).toEqual([]);
  });
});
