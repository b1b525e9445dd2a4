// Tests the replays, startup and shutdown of `linlab serve`.

import { cpSync, existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { hostname } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { findCampaign, listCampaignFiles } from '../../../src/cli/serve/campaigns.ts';
import { resolveTarget } from '../../../src/cli/serve/replay-target.ts';
import { isLoopback } from '../../../src/cli/serve/guard.ts';
import { Replays } from '../../../src/cli/serve/replays.ts';
import { createCliHarness, parseJsonOutput } from '../cli-harness.ts';
import { childrenOf, readProcFile, spawnLinlab, until } from '../child-processes.ts';
import type { TestServer } from './test-server.ts';
import {
  addFailedCampaign,
  postForm,
  request,
  startTestServer,
  fetchCsrfToken,
} from './test-server.ts';
import { missing } from '../../support/prerequisites.ts';

const cli = createCliHarness();
const HANGING_SYSTEM = resolve(import.meta.dirname, '../fixtures/never-ends.ts');
const FINDING_FILE = 'findings/01-duplicated-append.json';

let sharedServer: TestServer;
/** Cleanup functions that run after each test, even if it fails. */
const cleanups: (() => Promise<unknown>)[] = [];

const urlOf = (path: string): string => sharedServer.url + path.replace(/^\//, '');
const reportsPath = (...path: string[]): string => join(cli.folder, 'reports', ...path);
const post = (path: string, fields: Readonly<Record<string, string>>) =>
  postForm(sharedServer.port, path, fields);

function copyCampaign(name: string): string {
  cpSync(reportsPath('no-dedup'), reportsPath(name), { recursive: true });
  return name;
}

beforeAll(async () => {
  await addFailedCampaign(cli);
  sharedServer = await startTestServer(cli, 'reports');
});
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});
afterAll(async () => {
  await sharedServer.stop();
  cli.clear();
});

describe('replays in linlab serve', () => {
  it("rejects a file that is not one of the campaign's scenarios", async () => {
    const csrfToken = await fetchCsrfToken(urlOf('/campaign?name=no-dedup'));
    for (const file of ['campaign.json', '../no-dedup/findings/x.json', 'runs/none.json', '']) {
      const response = await post('/replay', { word: csrfToken, campaign: 'no-dedup', file });
      expect(response.status).toBe(409);
    }
    const unknownCampaign = await post('/replay', {
      word: csrfToken,
      campaign: 'none',
      file: FINDING_FILE,
    });
    expect(unknownCampaign.status).toBe(404);
  });

  it('does not load a system module named only by a scenario file', async () => {
    copyCampaign('foreign');
    const path = reportsPath('foreign', FINDING_FILE);
    const text = readFileSync(path, 'utf8');
    const module = join(cli.folder, 'evil.ts');
    writeFileSync(path, text.replace('"kvpaxos:no-dedup"', JSON.stringify(module)));
    const csrfToken = await fetchCsrfToken(urlOf('/campaign?name=no-dedup'));
    const response = await post('/replay', {
      word: csrfToken,
      campaign: 'foreign',
      file: FINDING_FILE,
    });
    expect(response.status).toBe(409);
    expect(response.body).toContain('--system FILE.ts');
  });

  it('replays a scenario on the module passed with --system', { tags: 'search' }, async () => {
    const system = resolve(import.meta.dirname, '../fixtures/simulated-only.ts');
    const path = reportsPath(copyCampaign('own'), FINDING_FILE);
    writeFileSync(path, readFileSync(path, 'utf8').replace('kvpaxos:no-dedup', 'simulated-only'));
    const { url, port, stop } = await startTestServer(cli, 'reports', '--system', system);
    cleanups.push(stop);
    const csrfToken = await fetchCsrfToken(`${url}campaign?name=own`);
    await postForm(port, '/replay', { word: csrfToken, campaign: 'own', file: FINDING_FILE });
    const page = async (): Promise<string> => (await fetch(`${url}replay?id=1`)).text();
    await until(async () => !(await page()).includes('Replaying findings/'));
    expect(await page()).toContain('/replay/report?id=1');
    expect(await page()).toContain(`System: <code>${system}</code>`);
  });

  it('refuses to replay a scenario on a module that exports another system', async () => {
    const path = reportsPath(copyCampaign('mismatch'), FINDING_FILE);
    writeFileSync(path, readFileSync(path, 'utf8').replace('kvpaxos:no-dedup', 'my-cache'));
    const { url, port, stop } = await startTestServer(cli, 'reports', '--system', HANGING_SYSTEM);
    cleanups.push(stop);
    const word = await fetchCsrfToken(`${url}campaign?name=mismatch`);
    const form = { word, campaign: 'mismatch', file: FINDING_FILE };
    const { status, body } = await postForm(port, '/replay', form);
    expect(status).toBe(409);
    expect(body).toMatch(/needs the system my-cache, but \S+ exports never-ends/);
  });

  it("replays a stage's finding on the system and host of that stage", async () => {
    const folder = reportsPath(copyCampaign('staged'));
    const edit = (name: string, change: (json: Record<string, unknown[]>) => object): void => {
      const path = join(folder, name);
      writeFileSync(path, JSON.stringify(change(JSON.parse(readFileSync(path, 'utf8')))));
    };
    // A run on real processes has no trace hash, so its scenario does not name the system.
    edit(FINDING_FILE, (scenario) => ({ ...scenario, expected: undefined }));
    const stage = { system: 'kvpaxos:deployed', host: 'live' };
    edit('campaign.json', (json) => ({
      ...json,
      findings: [{ ...Object(json['findings']?.[0]), ...stage }],
    }));
    const campaign = await findCampaign(realpathSync(reportsPath()), 'staged');
    if (campaign === null) throw new Error('the campaign is not listed');
    const file = listCampaignFiles(campaign).find(({ name }) => name === FINDING_FILE);
    expect(await resolveTarget(null, campaign, file)).toMatchObject(stage);
  });

  const replayRequest = (): Parameters<Replays['start']>[0] => ({
    campaign: 'no-dedup',
    file: FINDING_FILE,
    path: reportsPath('no-dedup', FINDING_FILE),
    system: HANGING_SYSTEM,
    host: 'sim',
  });
  const io = {
    stdout: process.stdout,
    stderr: process.stderr,
    env: process.env,
    command: 'x',
    cwd: cli.folder,
    readStdin: () => Promise.resolve(new Uint8Array()),
    listenForInterrupt: () => new AbortController().signal,
  };

  it('fails a replay that exceeds the time limit', async () => {
    const replays = new Replays(io, { runningMax: 1, keptMax: 1, msMax: 1 });
    cleanups.push(() => replays.stop());
    const id = replays.start(replayRequest())?.id ?? '';
    await until(() => replays.get(id)?.endedAt !== null);
    expect(replays.get(id)?.state).toMatchObject({ kind: 'failed' });
    expect(JSON.stringify(replays.get(id)?.state)).toContain('timed out after 1 ms');
  });

  it('limits concurrent replays and evicts old finished ones', async () => {
    const replays = new Replays(io, { runningMax: 2, keptMax: 2, msMax: 60_000 });
    cleanups.push(() => replays.stop());
    const [first, second] = [replays.start(replayRequest()), replays.start(replayRequest())];
    expect(replays.start(replayRequest())).toBeNull();
    await replays.cancel(first?.id ?? '');
    expect(replays.get(first?.id ?? '')?.state).toEqual({ kind: 'cancelled' });
    expect(replays.start(replayRequest())?.id).toBe('3');
    expect(replays.get(first?.id ?? '')).toBeNull();
    expect(replays.get(second?.id ?? '')).not.toBeNull();
    await replays.stop();
    expect(replays.get('3')?.state).toEqual({ kind: 'cancelled' });
  });
});

describe.skipIf(missing('proc'))('server startup and shutdown', () => {
  it('fails to start when the port is in use', async () => {
    const result = await cli.run('serve', 'reports', '--port', String(sharedServer.port), '--json');
    expect(result.code).toBe(254);
    expect(parseJsonOutput(result)).toMatchObject({ code: 'port', where: '--port' });
    expect(String(parseJsonOutput(result)['message'])).toContain('the port is already in use');
  });

  it('fails to start when the path is missing or is not a directory', async () => {
    const result = await cli.run('serve', 'nowhere');
    expect([result.code, result.stdout]).toEqual([254, '']);
    expect(result.stderr).toContain('nowhere: no such file or directory');
    cli.write('a-file', '');
    expect((await cli.run('serve', 'a-file')).stderr).toContain('a-file is not a directory');
  });

  it('requires an access token and prints a warning on a non-loopback address', async () => {
    const publicServer = await startTestServer(cli, 'reports', '--host', '0.0.0.0', '--token');
    const address = new URL(publicServer.url);
    const token = address.searchParams.get('token') ?? '';
    const localUrl = `http://127.0.0.1:${String(publicServer.port)}/`;
    expect(address.hostname).toBe(hostname().toLowerCase());
    expect(publicServer.stderr()).toContain('anyone who has the token');
    expect((await fetch(localUrl)).status).toBe(401);
    expect((await fetch(`${localUrl}?token=${'x'.repeat(token.length)}`)).status).toBe(401);
    expect((await fetch(`${localUrl}campaign/zip?name=no-dedup`)).status).toBe(401);
    const loginResponse = await fetch(`${localUrl}?token=${token}`, { redirect: 'manual' });
    const cookie = loginResponse.headers.get('set-cookie') ?? '';
    expect(loginResponse.status).toBe(303);
    expect(cookie).toMatch(/HttpOnly; SameSite=Lax$/);
    const [pair = ''] = cookie.split(';');
    expect((await fetch(localUrl, { headers: { Cookie: pair } })).status).toBe(200);
    const foreignHostResponse = await request(publicServer.port, 'GET /', {
      Host: 'evil.example',
      Cookie: pair,
    });
    expect(foreignHostResponse.status).toBe(421);
    expect((await publicServer.stop()).code).toBe(130);
  });

  it('requires an access token by default, also on loopback', async () => {
    const stop = new AbortController();
    let line = '';
    const io = {
      listenForInterrupt: () => stop.signal,
      stdout: cli.sink((text) => (line += text)),
    };
    const result = cli.runWith(io, 'serve', 'reports', '--port', '0');
    cleanups.push(() => (stop.abort(), result));
    await until(() => line.includes('\n'));
    const url = new URL(/http\S+/.exec(line)?.[0] ?? '');
    const file = `${url.origin}/files/@no-dedup/campaign.json`;
    expect((await fetch(file)).status).toBe(401);
    const [Cookie = ''] = (await fetch(url, { redirect: 'manual' })).headers.getSetCookie();
    expect((await fetch(file, { headers: { Cookie } })).status).toBe(200);
  });

  it('refuses --no-token on a non-loopback address', async () => {
    const result = await cli.run('serve', 'reports', '--no-token', '--host', '0.0.0.0');
    expect(result).toMatchObject({
      code: 254,
      stderr: expect.stringContaining('needs a loopback'),
    });
  });

  it('listens only on loopback by default', async () => {
    expect(new URL(sharedServer.url).hostname).toBe('127.0.0.1');
    expect(sharedServer.stderr()).toBe('');
    // Binding the same port on another address succeeds only if the server is not on all
    // interfaces.
    const other = createServer();
    await new Promise<void>((done) => other.listen(sharedServer.port, '127.0.0.2', done));
    await new Promise((done) => other.close(done));
    expect(['127.0.0.1', 'localhost', '::1', '127.9.9.9'].map(isLoopback)).not.toContain(false);
    expect(['0.0.0.0', '::', '10.0.0.1', '127.0.0.1.evil'].map(isLoopback)).not.toContain(true);
  });

  it('closes its event streams and kills its replays on Ctrl-C', async () => {
    const argv = ['reports', '--no-token', '--port', '0', '--json', '--system', HANGING_SYSTEM];
    copyCampaign('endless');
    const path = reportsPath('endless', FINDING_FILE);
    writeFileSync(path, readFileSync(path, 'utf8').replace('kvpaxos:no-dedup', 'never-ends'));
    const server = spawnLinlab(cli.folder, 'serve', ...argv);
    cleanups.push(() => {
      server.kill('SIGTERM');
      return server.ended;
    });
    await until(() => server.stdout().includes('\n') || !server.isRunning());
    const { url } = JSON.parse(server.stdout()) as { url: string };
    const events = await fetch(`${url}events`);
    const csrfToken = await fetchCsrfToken(`${url}campaign?name=endless`);
    const body = new URLSearchParams({ word: csrfToken, campaign: 'endless', file: FINDING_FILE });
    const origin = url.replace(/\/$/, '');
    const started = await fetch(`${url}replay`, {
      method: 'POST',
      body,
      headers: { Origin: origin },
    });
    expect(await started.text()).toContain('Replaying findings/');
    const replay = childrenOf(server.pid).find((pid) =>
      readProcFile(`${String(pid)}/cmdline`).includes('replay'),
    );
    expect(replay).toBeDefined();
    server.kill('SIGINT');
    expect(await server.ended).toBe(130);
    await expect(events.text()).rejects.toThrow();
    await until(() => !existsSync(`/proc/${String(replay)}`));
  });
});
