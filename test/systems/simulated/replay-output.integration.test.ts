// `replay` shows the logs and the WebSocket messages of simulated nodes.

import { afterAll, expect, it } from 'vitest';
import { StreamDescriber } from '../../../src/systems/simulated/net/describe-message.ts';
import { createCliHarness } from '../../cli/cli-harness.ts';
import { scenarioWith } from './systems.ts';
import { Decoder } from '../../../src/systems/simulated/decoder.ts';

const cli = createCliHarness();
afterAll(cli.clear);

function replay(path: string, ...flags: string[]) {
  cli.write('case.json', JSON.stringify(scenarioWith([{ kind: 'call', path }], { replicas: 2 })));
  return cli.run(
    'replay',
    'case.json',
    '--system',
    `${import.meta.dirname}/fixtures/websocket-system.ts`,
    ...flags,
  );
}

it('--logs prints more lines of a passing run than its record keeps', async () => {
  const { code, stdout, stderr } = await replay('log', '--logs');
  expect([code, stderr]).toEqual([0, '']);
  expect(stdout.match(/(?<= ms {2}n0 {2}line )\d+/g)?.map(Number)).toEqual([...Array(150).keys()]);
  expect(stdout).toContain('0.0 ms  n0  started');
  expect((await replay('log')).stdout).not.toContain('line 149');
});

it('a passing run lists no messages without --logs', async () => {
  expect((await replay('talk')).stdout).not.toContain('n0 → n1');
});

it('--logs keeps the output of --json parseable', async () => {
  const { stdout, stderr } = await replay('log', '--logs', '--json');
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'linearizable' });
  expect(stderr).toContain('n0  line 149');
});

it('masked, fragmented and compressed WebSocket messages are decoded', async () => {
  const { stdout } = await replay('talk', '--logs');
  const messages = (control: string) => [
    'vote {"type":"vote","term":1}',
    `WebSocket ${control} between`,
    'WebSocket fragmented',
    'chat 42["chat","é"]',
    'WebSocket 300 bytes',
    'WebSocket 70000 bytes',
    'WebSocket close 1000 done',
  ];
  expect(stdout.match(/(?<=n0 → n1 {2})(?!WebSocket fragment ).*(?= {2}\()/g)).toEqual(
    messages('ping'),
  );
  expect(stdout.match(/(?<=n1 → n0 {2}).*(?= {2}\()/g)).toEqual(messages('pong'));
});

const HANDSHAKE = 'GET / HTTP/1.1\r\nUpgrade: websocket\r\n\r\n';

it.each([
  [
    'a split header and frame',
    [HANDSHAKE.slice(0, 20), `${HANDSHAKE.slice(20)}\x81`, '\x02h', 'i'],
    ['WebSocket', 'hi'],
  ],
  [
    'two frames in one write',
    [HANDSHAKE, '\x81\x01a\x89\x01b'],
    ['WebSocket, WebSocket ping', 'a b'],
  ],
  ['a rejected handshake', [HANDSHAKE, 'GET /poll HTTP/1.1\r\n\r\n'], ['GET /poll', '']],
  [
    'invalid compressed data',
    [HANDSHAKE, '\xC1\x01\xFF'],
    ['WebSocket', 'a message that linlab could not decompress'],
  ],
])('the description of a stream handles %s', (_, writes, expected) => {
  const describer = new StreamDescriber();
  expect(
    writes.map((text) => describer.add(Buffer.from(text, 'latin1'))).at(-1)?.(new Decoder()),
  ).toEqual(expected);
});
