// Makes the same calls in a real process and in the simulator, and compares every outcome.

import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runs } from '../../../checker/test/trust/runs.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { ENDINGS, LISTENERS, endReally, endSimulated } from './endings.ts';
import { programWith } from './programs.ts';
import { SEQUENCES, interpreter } from './sequences.ts';
import { scenarioWith } from './systems.ts';

let real: RunningSystem;
let simulated: RunningSystem;
beforeAll(async () => {
  [real, simulated] = [await interpreter.start('live'), await interpreter.start('sim')];
}, 60_000);
afterAll(() => Promise.all([real.stop(), simulated.stop()]));

async function run(
  host: RunningSystem,
  api: string,
  inputs: readonly unknown[],
): Promise<unknown[]> {
  const operations = inputs.map((input) => ({ kind: 'run', body: JSON.stringify({ api, input }) }));
  const { history, failures } = await host.execute(scenarioWith(operations));
  expect(failures).toEqual([]);
  const outputs = history.filter(({ type }) => type !== 'invoke').map(({ output }) => output);
  expect(outputs).toEqual(inputs.map(() => expect.any(Array)));
  return outputs;
}

async function expectSame(api: string, inputs: readonly unknown[]): Promise<void> {
  // The simulator goes first, so that a call which it refuses never reaches the real network.
  const [actual, expected] = [await run(simulated, api, inputs), await run(real, api, inputs)];
  for (const [at, input] of inputs.entries())
    expect(actual[at], JSON.stringify(input)).toEqual(expected[at]);
}

/** The members that the simulator refuses. Every other member must behave as the real one does. */
const REFUSED: Readonly<Record<string, RegExp | null>> = {
  fs: /^(?:cp|glob|openAsBlob)/,
  'fs.promises': /^(?:cp|glob)/,
  FileHandle: null,
  dns: /^(?:resolve|reverse|lookupService|setServers)/,
  'dns.promises': /^(?:resolve|reverse|lookupService|setServers)/,
  net: null,
  'net.Socket': null,
  http: /Proxy/,
  'http.Server': null,
  'dgram.Socket': /Membership|Multicast/,
  Response: /^textStream/,
  'fetch options': null,
  'zeromq.Socket': /^(?:join|leave|unbindSync)/,
  'zeromq options': /^(?:plain|curve|vmci|socks|tcpAccept|probe|conflate|manual|welcome|interface)/,
};

it.each(Object.entries(REFUSED))(
  'each member of %s is faithful or refused by name',
  async (subject, refused) => {
    const [[[, all]]] = (await run(real, 'members', [{ subject }])) as [[[null, string[]]]];
    expect(all.length).toBeGreaterThan(4);
    await expectSame('members', [{ subject, names: all.filter((name) => !refused?.test(name)) }]);
    for (const name of all.filter((member) => refused?.test(member))) {
      const outcome = run(simulated, 'members', [{ subject, names: [name] }]);
      // The real functions would ask a name server.
      if (/^resolve4?$/.test(name))
        expect(JSON.stringify(await outcome)).toContain('["127.0.0.1"]');
      else await expect(outcome, name).rejects.toThrow(`${name}, which linlab cannot simulate`);
    }
  },
  180_000,
);

it.each(Object.entries(SEQUENCES))(
  'generated calls of %s have the real outcomes',
  (title, sequence) =>
    expectSame(title.split(' ')[0] ?? '', fc.sample(sequence, { seed: 1, numRuns: runs(400) })),
  600_000,
);

it('a socket receives only the traffic for the address that it is bound to', () => {
  const hasIpv6 = Object.values(networkInterfaces())
    .flat()
    .some((entry) => entry?.address === '::1');
  const ips = ['0.0.0.0', '127.0.0.1', '127.0.0.2', ...(hasIpv6 ? ['::', '::1'] : [])];
  const routes = ips.flatMap((bound) =>
    ips.map((target) => ({ bound, target, source: bound === target ? '127.0.0.3' : null })),
  );
  return expectSame(
    'addresses',
    ['tcp', 'udp'].flatMap((protocol) => routes.map((route) => ({ protocol, ...route }))),
  );
});

it('a ZAP handler sees a connection before its first message', () => expectSame('zap', [{}]));

// A small sample of the generated calls misses these.
it.each([
  [
    'fs',
    [
      ['umask', '077'],
      ['writeFile', '@b', ''],
      ['mkdir', '@c'],
    ].map((call) => ['sync', call]),
  ],
  [
    'net',
    {
      options: { pauseOnConnect: true },
      steps: [
        [0, ['write', 'a']],
        [1, ['destroy']],
      ],
    },
  ],
])('a rare sequence of %s has the real outcomes', (api, input) => expectSame(api, [input]));

it.each(Object.entries(ENDINGS))(
  'a process ends as a real one does after %s',
  async (_, source) => {
    const { cwd, write } = programWith('');
    const name = /\brequire\(/.test(source) ? 'main.cjs' : 'main.mjs';
    write('failing.mjs', 'await 0; throw new Error("fatal")');
    write(name, `${LISTENERS};${source}`);
    expect(await endSimulated(join(cwd, name))).toEqual(endReally(join(cwd, name)));
  },
);
