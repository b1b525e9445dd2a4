// Makes the same calls in a real process and in the simulator, and compares every outcome.

// @module-tag sampled

import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runs } from '../../support/runs.ts';
import { SEED } from '../../support/seed.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { ENDINGS, LISTENERS } from './endings.ts';
import { programWith } from './programs.ts';
import { PEER_SEQUENCE, SEQUENCES, interpreter } from './sequences.ts';
import { endReally, endSimulated } from './single-process.ts';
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
  const { history, failures } = await host.execute(scenarioWith(operations, { zeromqThreadMs: 1 }));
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

const ANSWERS: Readonly<Record<string, string>> = {
  resolve: '["127.0.0.1"]',
  resolve4: '["127.0.0.1"]',
  resolve6: '["::1"]',
  resolveSrv: 'ENODATA',
  resolveTxt: 'ENODATA',
};

it.each(Object.entries(REFUSED))(
  'each member of %s is faithful or refused by name',
  { tags: 'conformance', timeout: 180_000 },
  async (subject, refused) => {
    const [[[, all]]] = (await run(real, 'members', [{ subject }])) as [[[null, string[]]]];
    expect(all.length).toBeGreaterThan(4);
    await expectSame('members', [{ subject, names: all.filter((name) => !refused?.test(name)) }]);
    for (const name of all.filter((member) => refused?.test(member))) {
      const outcome = run(simulated, 'members', [{ subject, names: [name] }]);
      // The real functions would ask a name server.
      if (name in ANSWERS) expect(JSON.stringify(await outcome)).toContain(ANSWERS[name]);
      else await expect(outcome, name).rejects.toThrow(`${name}, which linlab cannot simulate`);
    }
  },
);

it.each(Object.entries(SEQUENCES))(
  'generated calls of %s have the real outcomes',
  (title, sequence) =>
    expectSame(title.split(' ')[0] ?? '', fc.sample(sequence, { seed: SEED, numRuns: runs(400) })),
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

/** On a loaded machine, the real I/O thread can miss a short pause, so a difference gets longer ones. */
async function expectSameWithPeers(all: readonly unknown[], settleMs = 40): Promise<void> {
  const input = [{ sequences: all, settleMs }];
  const [actual] = (await run(simulated, 'peers', input)) as [unknown[]];
  const [expected] = (await run(real, 'peers', input)) as [unknown[]];
  const differing = all.filter((_, at) => !isDeepStrictEqual(actual[at], expected[at]));
  if (settleMs >= 1000) expect(actual, JSON.stringify(all)).toEqual(expected);
  else if (differing.length > 0) await expectSameWithPeers(differing, 5 * settleMs);
}

/** A step such as `1 send` names a socket and a call. `restart` closes a socket, or opens it again. */
const peers = (types: string, options: object, steps: string): unknown => ({
  sockets: types.split(' ').map((type) => [type, { routingId: 'a', ...options }]),
  steps: steps.split(/,\s+/).map((step) => step.split(' ')),
});

const BACKLOG = '1 send, 1 send, 1 send, 0 receive';
const RESTART = '1 restart, 1 restart, 1 send';
const DRAIN = '0 receive, 0 receive, 0 receive, 0 receive, 1 send, 0 receive';

it(
  'ZeroMQ peers that restart or share an ID have the real outcomes',
  () =>
    expectSameWithPeers([
      peers('Router Dealer', {}, `${BACKLOG}, ${RESTART}, ${DRAIN}`),
      peers('Router Dealer', {}, `${BACKLOG}, 1 restart, ${DRAIN}, 1 restart, 1 send, 0 receive`),
      peers('Router Dealer', { handover: true }, `${BACKLOG}, ${RESTART}, 0 writable, ${DRAIN}`),
      peers(
        'Router Dealer Dealer',
        { handover: true },
        `2 send, 1 send, ${DRAIN}, 2 send, ${DRAIN}`,
      ),
      peers('Router Dealer', { immediate: true }, '0 send, 0 restart, 1 readable, 1 receive'),
      peers('Router Dealer', { sendHighWaterMark: 3 }, `1 send, 0 restart, ${BACKLOG}`),
      peers(
        'Pair Pair Pair',
        {},
        '0 readable, 1 restart, 0 readable, 2 send, 0 receive, 0 receive',
      ),
      peers('Subscriber Publisher', {}, '0 subscribe, 1 send, 0 receive, 1 send, 0 receive'),
      peers('Publisher Subscriber', {}, '1 subscribe, 0 restart, 0 restart, 0 send, 1 receive'),
    ]),
  120_000,
);

it('generated calls of ZeroMQ peers that restart have the real outcomes', async () => {
  for (let seed = SEED; seed < SEED + runs(20, 1); seed++)
    await expectSameWithPeers(fc.sample(PEER_SEQUENCE, { seed, numRuns: 30 }));
}, 600_000);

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
  { tags: 'conformance' },
  async (_, source) => {
    const { cwd, write } = programWith('');
    const name = /\brequire\(/.test(source) ? 'main.cjs' : 'main.mjs';
    write('failing.mjs', 'await 0; throw new Error("fatal")');
    write(name, `${LISTENERS};${source}`);
    const launch = { file: join(cwd, name) };
    expect(await endSimulated(launch)).toEqual(endReally(launch));
  },
);
