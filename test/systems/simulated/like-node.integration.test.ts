// Tests the thread pool, sockets, modules and globals of a simulated process with small programs.
// @module-tag conformance

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import timers from 'node:timers';
import { describe, expect, it } from 'vitest';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import type { Sample } from './like-node.ts';
import { PRELUDE, SAMPLES } from './like-node.ts';
import { programWith } from './programs.ts';
import type { Launch } from './single-process.ts';
import { endReally, endSimulated } from './single-process.ts';
import { scenarioWith } from './systems.ts';

function launchOf({ main, files = {}, env = {} }: Sample): Launch {
  const { cwd } = programWith('');
  for (const [name, text] of Object.entries({ ...files, 'main.mjs': PRELUDE + main }))
    writeFileSync(join(cwd, name), text);
  const dir = join(cwd, 'data');
  mkdirSync(dir);
  return { file: join(cwd, 'main.mjs'), args: [dir], env };
}

const outputOf = async (main: string, seed = 1): Promise<string> => {
  const { output, code } = await endSimulated(launchOf({ main }), { seed });
  expect(code).toBe(0);
  return output.trim();
};

it.each(Object.entries(SAMPLES).filter(([, { needs }]) => needs !== false))(
  'as in Node.js, %s',
  async (_, sample) => {
    const launch = launchOf(sample);
    const real = endReally(launch);
    expect(real).toEqual({ code: 0, output: expect.stringMatching(/./) });
    expect(await endSimulated(launch)).toEqual(real);
  },
);

// Node.js 24 has removed both functions.
it.each(['active', '_unrefActive'].filter((name) => name in timers))(
  'the refusal of a timer from timers.%s names that function',
  async (name) => {
    const main = `(await import('node:timers')).${name}({ _idleTimeout: 1, _onTimeout() {} })`;
    const { code } = await endSimulated(launchOf({ main }));
    expect(code).toBe(`n0 uses timers.${name}, which linlab cannot simulate`);
  },
);

describe('on a disk that takes a second for each change', () => {
  /** `seconds` calls a function, and returns how long it took. */
  async function onSlowDisk(main: string): Promise<unknown> {
    const seconds = `const seconds = async (action, start = Date.now()) =>
      (await action(), Math.round((Date.now() - start) / 1000));`;
    const launch = launchOf({ main: seconds + main });
    const { output, code } = await endSimulated(
      { ...launch, args: ['/slow'] },
      { slowDir: '/slow' },
    );
    expect(code).toBe(0);
    return JSON.parse(output);
  }

  it.each([
    [3, 0],
    [4, 1],
  ])('%i syncs delay other work of the pool by %i s', async (syncs, delay) => {
    const main = `
      const server = net.createServer((socket) => socket.end());
      const port = await listen(server);
      const web = http.createServer((_, response) => response.end());
      const webPort = await listen(web);
      const file = await fs.promises.open(dir + '/a', 'w');
      for (let count = 0; count < ${String(syncs)}; count++) file.sync();
      log(...(await Promise.all([
        () => fs.promises.readFile(process.argv[1]),
        () => dns.promises.lookup('localhost'),
        () => once(net.connect(port, 'localhost'), 'close'),
        () => fetch('http://localhost:' + webPort).then((response) => response.text()),
        () => promisify(crypto.scrypt)('a', 'b', 8, { N: 2 }),
        () => crypto.subtle.digest('SHA-256', Buffer.alloc(1)),
        () => promisify(zlib.gzip)('a'),
      ].map((action) => seconds(action)))));
      server.close();
      web.close();`;
    expect(await onSlowDisk(main)).toEqual(Array(7).fill(delay));
  });

  it('a deadline during `open` leaves an empty file', async () => {
    const main = `
      await fs.promises.writeFile(dir + '/a', 'before');
      const options = { flush: true, signal: AbortSignal.timeout(500) };
      log(await outcomeOf(() => fs.promises.writeFile(dir + '/a', 'after', options)), fs.readFileSync(dir + '/a', 'utf8'));`;
    expect(await onSlowDisk(main)).toEqual(['AbortError', '']);
  });

  it('a worker thread that ends gives back its threads of the pool', async () => {
    const main = `
      const worker = new Worker(\`
        const { parentPort, workerData } = require('worker_threads');
        for (let count = 0; count < 9; count++) require('fs').mkdir(workerData + count, () => {});
        parentPort.postMessage(0);\`, { eval: true, workerData: dir + '/' });
      await once(worker, 'message');
      const waiting = seconds(() => fs.promises.stat(dir));
      await worker.terminate();
      log(await waiting);`;
    expect(await onSlowDisk(main)).toEqual([0]);
  });
});

it('random bytes, UUIDs and unset memory depend only on the seed', async () => {
  const main = `log(
    await promisify(crypto.randomBytes)(4), crypto.randomUUIDv7?.(), Buffer.allocUnsafe(3000).toString('hex'),
    Buffer.allocUnsafeSlow(50).toString('hex'))`;
  const first = await outputOf(main);
  expect(await outputOf(main)).toBe(first);
  expect(await outputOf(main, 2)).not.toBe(first);
});

it('two runs that send a form have the same trace', async () => {
  const { system } = programWith(`
    const form = new FormData();
    form.set('file', new Blob(['text']));
    const handle = () => void fetch('http://127.0.0.1:' + process.argv[2], { method: 'POST', body: form });
    const { createServer } = require('http');
    require('http').createServer = (listener) =>
      createServer((request, response) => (request.method === 'POST' ? request.pipe(response) : listener(request, response)))`);
  const scenario = scenarioWith([{ kind: 'get', key: 'x' }]);
  const { failures, undecided } = await withSystem(system, 'sim', (running) =>
    running.execute(scenario),
  );
  expect([failures, undecided]).toEqual([[], undefined]);
});

it('the interfaces include ::1, on which a server can listen', async () => {
  const main =
    "log((await import('node:os')).networkInterfaces().lo.map(({ address }) => address))";
  expect(await outputOf(main)).toBe('[["127.0.0.1","::1"]]');
});

if ('navigator' in globalThis && 'locks' in Reflect.get(globalThis, 'navigator'))
  it('a Web Lock ends with its process', async () => {
    const main = `navigator.locks.request('a', { ifAvailable: true }, (lock) => new Promise(() => log(lock?.name)))`;
    expect([await outputOf(main), await outputOf(main)]).toEqual(['["a"]', '["a"]']);
  });
