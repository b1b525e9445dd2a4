// Checks that every kind of response from `linlab serve`, including errors, has headers that
// prevent cross-site framing, caching, MIME sniffing and unwanted scripts.

import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { memoize } from '../../report/memoize.ts';
import type { Io } from '../../../src/cli/io/io.ts';
import { allowedHostHeaders } from '../../../src/cli/serve/guard.ts';
import { listen } from '../../../src/cli/serve/listen.ts';
import { Replays } from '../../../src/cli/serve/replays.ts';
import { createCliHarness } from '../cli-harness.ts';
import { spawnLinlab, until } from '../child-processes.ts';
import type { RawResponse, TestServer } from './test-server.ts';
import {
  addFailedCampaign,
  postForm,
  sendRaw,
  request,
  startTestServer,
  fetchCsrfToken,
} from './test-server.ts';

const cli = createCliHarness();
const FINDING_FILE = 'findings/01-duplicated-append.json';
const HANGING_SYSTEM = resolve(import.meta.dirname, '../fixtures/never-ends.ts');

let server: TestServer;
let csrfToken: string;

const reportsPath = (...path: string[]): string => join(cli.folder, 'reports', ...path);
const host = (): Record<string, string> => ({ Host: `127.0.0.1:${String(server.port)}` });
const get = (path: string, headers = host()): Promise<RawResponse> =>
  request(server.port, `GET ${path}`, headers);
const post = (path: string, fields: Readonly<Record<string, string>>): Promise<RawResponse> =>
  postForm(server.port, path, { word: csrfToken, ...fields });

const locationOf = ({ head }: RawResponse): string => /^location: (.*)$/im.exec(head)?.[1] ?? '';

async function startReplay(campaign: string): Promise<string> {
  const response = await post('/replay', { campaign, file: FINDING_FILE });
  return locationOf(response);
}

const sharedReplay = memoize(() => startReplay('no-dedup'));

async function replayReport(query: string): Promise<RawResponse> {
  const report = (await sharedReplay()).replace('/replay?', '/replay/report?');
  await until(async () => (await get(report)).status === 200);
  return get(report + query);
}

/** Starts replays until the server rejects one, and returns that response. */
async function exceedReplayLimit(): Promise<RawResponse> {
  const locations: string[] = [];
  let response = await post('/replay', { campaign: 'endless', file: FINDING_FILE });
  for (
    ;
    response.status === 303;
    response = await post('/replay', { campaign: 'endless', file: FINDING_FILE })
  ) {
    locations.push(locationOf(response));
  }
  for (const location of locations)
    await post('/replay/cancel', { id: location.replace('/replay?id=', '') });
  return response;
}

async function deleteRunningCampaign(): Promise<RawResponse> {
  const argv = ['run', '--host', 'sim', '--cases', '100000', '--workers', '1', '--seed', '2'];
  const campaign = spawnLinlab(cli.folder, ...argv, '--out', 'reports/runs');
  await until(() => existsSync(reportsPath('runs/live.json')) || !campaign.isRunning());
  const response = await get('/campaign/delete?name=runs');
  campaign.kill('SIGKILL');
  await campaign.ended;
  return response;
}

/** Starts a temporary server with the given arguments, sends one request and stops the server. */
async function withTemporaryServer(
  send: (other: TestServer) => Promise<RawResponse>,
  ...argv: string[]
): Promise<RawResponse> {
  const other = await startTestServer(cli, ...argv);
  return send(other).finally(other.stop);
}

function withoutToken(): Promise<RawResponse> {
  const send = ({ port }: TestServer): Promise<RawResponse> =>
    request(port, 'GET /', { Host: `127.0.0.1:${String(port)}` });
  return withTemporaryServer(send, 'reports', '--token');
}

/** Returns the response of a server whose request handler throws. */
async function triggerServerError(): Promise<RawResponse> {
  let stderrText = '';
  const io: Io = {
    stdout: cli.sink(() => undefined),
    stderr: cli.sink((text) => (stderrText += text)),

    readStdin: () => Promise.resolve(new Uint8Array()),
    env: {},
    cwd: cli.folder,
    command: 'linlab',
    listenForInterrupt: () => new AbortController().signal,
  };
  class FailingReplays extends Replays {
    override get(): never {
      throw new Error('never');
    }
  }
  const other = await listen('127.0.0.1', 0, (port) => ({
    io,
    root: cli.folder,
    displayRoot: '.',
    replays: new FailingReplays(io),
    userSystem: null,
    guard: {
      hosts: allowedHostHeaders('127.0.0.1', port, []),
      csrfToken: 'x',
      token: null,
    },
    stopped: new AbortController().signal,
  }));
  const headers = { Host: `127.0.0.1:${String(other.port)}` };
  const response = await request(other.port, 'GET /replay?id=1', headers).finally(other.close);
  expect(stderrText).toContain('linlab serve: Error: never');
  expect(response.body).not.toContain('never');
  return response;
}

beforeAll(async () => {
  await addFailedCampaign(cli);
  cpSync(reportsPath('no-dedup'), reportsPath('endless'), { recursive: true });
  const text = readFileSync(reportsPath('endless', FINDING_FILE), 'utf8');
  writeFileSync(
    reportsPath('endless', FINDING_FILE),
    text.replace('kvpaxos:no-dedup', 'never-ends'),
  );
  server = await startTestServer(cli, 'reports', '--system', HANGING_SYSTEM);
  csrfToken = await fetchCsrfToken(`${server.url}campaign?name=no-dedup`);
});
afterAll(async () => {
  await server.stop();
  cli.clear();
});

interface ResponseCase {
  readonly status: number;
  readonly send: () => Promise<RawResponse>;
  /** Set if the server's own pages may embed this response in a frame. */
  readonly framed?: true;
}

const RESPONSE_CASES: Readonly<Record<string, ResponseCase>> = {
  'the campaign list': { status: 200, send: () => get('/') },
  'a campaign': { status: 200, send: () => get('/campaign?name=no-dedup') },
  'the delete confirmation': {
    status: 200,
    send: () => get('/campaign/delete?name=no-dedup'),
  },
  'a report': { status: 200, send: () => get('/files/@no-dedup/report.html') },
  'a scenario': {
    status: 200,
    send: () => get(`/files/@no-dedup/${FINDING_FILE}`),
  },
  'a zip file': { status: 200, send: () => get('/campaign/zip?name=no-dedup') },
  'an event stream': { status: 200, send: () => get('/campaign/events?name=no-dedup') },
  'a replay': { status: 200, send: async () => get(await sharedReplay()) },
  'the report of a replay': { status: 200, send: () => replayReport('') },
  'the report of a replay in a frame': {
    status: 200,
    send: () => replayReport('&framed=1'),
    framed: true,
  },
  'a redirect': {
    status: 303,
    send: () => post('/replay', { campaign: 'no-dedup', file: FINDING_FILE }),
  },
  'a form without the CSRF token': { status: 403, send: () => post('/replay', { word: '' }) },
  'an unknown path': { status: 404, send: () => get('/not-here') },
  'an unknown campaign': { status: 404, send: () => get('/campaign/zip?name=none') },
  'a DELETE request': { status: 405, send: () => request(server.port, 'DELETE /', host()) },
  'a TRACE request': { status: 405, send: () => request(server.port, 'TRACE /', host()) },
  'deleting a running campaign': { status: 409, send: deleteRunningCampaign },
  'replaying a file that is not a scenario': {
    status: 409,
    send: () => post('/replay', { campaign: 'no-dedup', file: 'campaign.json' }),
  },
  'a form that is too long': {
    status: 413,
    send: () => post('/replay', { x: 'x'.repeat(20_000) }),
  },
  'a foreign Host header': { status: 421, send: () => get('/', { Host: 'evil.example' }) },
  'too many replays': { status: 429, send: exceedReplayLimit },
  'a missing access token': { status: 401, send: withoutToken },
  'a missing Host header': {
    status: 400,
    send: () => sendRaw(server.port, 'GET / HTTP/1.1\r\nConnection: close\r\n\r\n'),
  },
  'an HTTP/1.0 request without a Host header': {
    status: 400,
    send: () => sendRaw(server.port, 'GET / HTTP/1.0\r\n\r\n'),
  },
  'a request that is not HTTP': {
    status: 400,
    send: () => sendRaw(server.port, 'HELO there\r\n\r\n'),
  },
  'a malformed Host header': { status: 400, send: () => get('/', { Host: 'a b/' }) },
  'headers that are too long': {
    status: 431,
    send: () => get('/', { ...host(), X: 'x'.repeat(20_000) }),
  },
  'a CONNECT request': {
    status: 405,
    send: () => request(server.port, 'CONNECT evil.example:80', host()),
  },
  'an unsupported Expect header': {
    status: 417,
    send: () => get('/', { ...host(), Expect: 'the best' }),
  },
  'an internal server error': { status: 500, send: triggerServerError },
};

describe('security headers', () => {
  it.each(Object.entries(RESPONSE_CASES))(
    'sets the security headers for %s',
    async (_name, { status, send, framed }) => {
      const response = await send();
      expect(response.status).toBe(status);
      const headers = new Map(
        response.head
          .split('\r\n')
          .slice(1)
          .map((line) => [line.split(': ')[0]?.toLowerCase() ?? '', line.replace(/^.*?: /, '')]),
      );
      expect(headers.get('cache-control')).toBe('no-store');
      expect(headers.get('x-content-type-options')).toBe('nosniff');
      expect(headers.get('cross-origin-opener-policy')).toBe('same-origin');
      expect(headers.get('cross-origin-resource-policy')).toBe('same-origin');
      expect(headers.get('referrer-policy')).toMatch(/^(no-referrer|same-origin)$/);
      expect(headers.get('x-frame-options')).toBe(framed === true ? 'SAMEORIGIN' : 'DENY');
      const policy = headers.get('content-security-policy')?.split('; ');
      expect(policy).toEqual(expect.arrayContaining(["default-src 'none'"]));
      expect(policy).toContain(`frame-ancestors ${framed === true ? "'self'" : "'none'"}`);
    },
  );
});
