// Tests the parser, the connection pool and the timeouts of the simulated `fetch`.
// @module-tag conformance

import { describe, expect, it } from 'vitest';
import { bothHosts } from './both-hosts.ts';
import { programWith } from './programs.ts';
import { interpreter } from './sequences.ts';
import { scenarioWith } from './systems.ts';

const head = (...lines: string[]): string =>
  `${['HTTP/1.1 200 OK', ...lines].join('\r\n')}\r\n\r\n`;
const short = (...lines: string[]): string => `${head('content-length: 2', ...lines)}ab`;
const CHUNKED = head('Transfer-Encoding: chunked');
const UNFINISHED = `${head('content-length: 9')}ab`;

const RESPONSES = {
  'pieces that split every line': {
    parts: [
      'HT',
      'TP/1.1 200 OK\r',
      '\ntransfer-enc',
      'oding: chunked\r\n\r\n1',
      '\r\na\r',
      '\n0\r\n\r\n',
    ],
  },
  'chunk extensions and trailers': {
    parts: [`${CHUNKED}A;x=y\r\n0123456789\r\n0\r\nz: 1\r\n\r\n`],
  },
  'repeated, empty and Latin-1 headers': { parts: [short('A: 1', 'a:2', 'b:', 'c: é')] },
  'no status text': { parts: ['HTTP/1.1 200\r\ncontent-length: 0\r\n\r\n'] },
  'early hints': { parts: ['HTTP/1.1 103 Early Hints\r\nlink: </a>\r\n\r\n', short()] },
  'an unrequested 100': { parts: [`HTTP/1.1 100 Continue\r\n\r\n${short()}`] },
  'HTTP/1.0': { parts: ['HTTP/1.0 200 OK\r\ncontent-length: 2\r\n\r\nab'] },
  'a body that ends with the connection': { parts: [`${head()}a`, 'b'], ending: 'end' },
  'a body that is cut short': { parts: [UNFINISHED], ending: 'end' },
  'a reset in the body': { parts: [UNFINISHED], ending: 'resetAndDestroy' },
  'a head that is cut short': { parts: ['HTTP/1.1 200 OK\r\n'], ending: 'end' },
  'a large body': { parts: [head('content-length: 300000'), 300_000], use: 'length' },
  'a canceled body': { parts: [UNFINISHED], use: 'cancel' },
  'another protocol': { parts: ['-ERR unknown command'] },
  'an invalid header': { parts: [head('a(: c')] },
  'an invalid length': { parts: [head('content-length: x')] },
  'an invalid chunk': { parts: [CHUNKED, 'x\r\n'] },
  'too many header bytes': { parts: [short(`a: ${'x'.repeat(17_000)}`)] },
  'invalid compression': { parts: [short('content-encoding: gzip')] },
  'a request to close': { parts: [short('Connection: close')] },
  'a server that closes an idle connection': { parts: [short()], ending: 'end', idleMs: 200 },
  'a keep-alive time within the margin': { parts: [short('keep-alive: timeout=2')] },
  'a keep-alive time that has passed': { parts: [short('keep-alive: timeout=3')], idleMs: 1500 },
  'a DELETE with a body': { parts: [short()], init: { method: 'DELETE', body: 'a' } },
  'an abort before `text`': { parts: [short()], aborts: true },
  'an abort before a read of the stream': { parts: [short()], aborts: true, use: 'read' },
  'an abort within the body': { parts: [UNFINISHED], aborts: true, use: 'read' },
};

describe('the simulated `fetch`', () => {
  const run = bothHosts('responses');

  it.each(Object.entries(RESPONSES))('has the real outcome after %s', async (_, input) => {
    const [simulated, real] = await run([input]);
    expect(simulated).toEqual(real);
  });
});

it('the simulated `fetch` closes a silent connection at the times of undici', async () => {
  const cases = [
    ['', ['UND_ERR_HEADERS_TIMEOUT', 300]],
    [UNFINISHED, ['UND_ERR_BODY_TIMEOUT', 300]],
    [short(), ['ab', 4]],
    [short('Keep-Alive: timeout=72'), ['ab', 70]],
    [short('Keep-Alive: timeout=1000'), ['ab', 600]],
  ] as const;
  const host = await interpreter.start('sim');
  const body = JSON.stringify({ api: 'waits', input: cases.map(([reply]) => reply) });
  const polls = Array.from({ length: 13 }, () => ({ kind: 'run', body }));
  const { history } = await host.execute(scenarioWith(polls));
  await host.stop();
  expect(history.at(-1)?.output).toEqual(cases.map(([, outcome]) => outcome));
});

it('a recording names the line of a `fetch` that opens a connection', async () => {
  const { system } = programWith(
    "const handle = (key) => void (key === 'x' && fetch(`http://127.0.0.1:${process.argv[2]}/y`))",
  );
  const host = await system.start('sim');
  const reads = [0, 50].map((afterMs) => ({ kind: 'get', key: 'x', afterMs }));
  const { recording } = await host.execute(scenarioWith(reads), { recording: true });
  await host.stop();
  const request = recording?.steps.find(({ label }) => label === 'GET /y');
  expect(request?.places[0]).toBe('server.cjs:1');
});
