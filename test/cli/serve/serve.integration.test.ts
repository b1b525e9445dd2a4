// Tests the responses and request validation of `linlab serve` over real sockets.

import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseCampaign } from '../../../src/schemas/output.ts';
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

let server: TestServer;

const urlOf = (path: string): string => server.url + path.replace(/^\//, '');
const reportsPath = (...path: string[]): string => join(cli.folder, 'reports', ...path);

/** Submits a form with same-origin headers, which `overrides` can replace. */
const post = (
  path: string,
  fields: Readonly<Record<string, string>>,
  overrides: Readonly<Record<string, string>> = {},
): Promise<RawResponse> => postForm(server.port, path, fields, overrides);

function copyCampaign(name: string): string {
  cpSync(reportsPath('no-dedup'), reportsPath(name), { recursive: true });
  return name;
}

beforeAll(async () => {
  const sim = ['--host', 'sim', '--seed', '2', '--workers', '1'];
  await addFailedCampaign(cli);
  await cli.run('run', ...sim, '--cases', '5', '--out', 'reports/demo/sound');
  server = await startTestServer(cli, 'reports');
});
afterAll(async () => {
  await server.stop();
  cli.clear();
});

describe('campaign list', () => {
  const campaignNames = async (query: string): Promise<string[]> => {
    const page = await (await fetch(urlOf(`/${query}`))).text();
    return [...page.matchAll(/id="campaign-([^"]+)"/g)].map(([, name = '']) => name);
  };

  it('includes campaigns in nested directories, newest first', async () => {
    expect(await campaignNames('')).toEqual(['demo/sound', 'no-dedup']);
  });

  it.each([
    ['?text=DEDUP', ['no-dedup']],
    ['?text=duplicated+seed', ['no-dedup']],
    ['?text=nothing+like+it', []],
    ['?verdict=violation', ['no-dedup']],
    ['?verdict=violation&system=kvpaxos', []],
    ['?system=kvpaxos', ['demo/sound']],
  ])('the filter %s selects %j', async (query, expected) => {
    expect(await campaignNames(query)).toEqual(expected);
  });

  it('lists a campaign with an invalid campaign.json as unreadable', async () => {
    mkdirSync(reportsPath('broken'));
    writeFileSync(reportsPath('broken/campaign.json'), '{"format":"linlab/campaign@1"}');
    expect(await campaignNames('?verdict=unreadable')).toEqual(['broken']);
    const page = await (await fetch(urlOf('/campaign?name=broken'))).text();
    expect(page).toContain('cannot be read');
  });

  it('escapes HTML in campaign names', async () => {
    const name = copyCampaign('<img src=x onerror=alert(1)>');
    const page = await (await fetch(urlOf(`/campaign?name=${encodeURIComponent(name)}`))).text();
    expect(page).not.toContain('<img');
    expect(await (await fetch(urlOf('/'))).text()).not.toContain('<img');
  });
});

describe('campaign data', () => {
  it('escapes HTML from campaign.json on every page', async () => {
    const markup = '"><img src=x onerror=alert(1)>';
    const path = reportsPath(copyCampaign('evil'), 'campaign.json');
    const campaign = parseCampaign(readFileSync(path, 'utf8'), path);
    const [finding] = campaign.findings;
    const unsafeFinding = {
      ...finding,
      signature: markup,
      anomaly: markup,
      scenario: `findings/${markup}.json`,
    };
    const changed = {
      system: markup,
      commits: [markup],
      inconclusive: [{ reason: markup, remedy: markup, mayBeChance: false }],
      findings: [unsafeFinding],
    };
    writeFileSync(path, JSON.stringify({ ...campaign, ...changed }));
    const pages = ['/', '/?text=%22%3E%3Cimg', '/campaign?name=evil', '/campaign/delete?name=evil'];
    for (const page of pages) {
      const text = await (await fetch(urlOf(page))).text();
      expect([page, text.includes('<img')]).toEqual([page, false]);
      expect([page, text.includes('evil')]).toEqual([page, true]);
    }
    const html = await (await fetch(urlOf('/campaign?name=evil'))).text();
    expect(html.match(/&lt;img/g)?.length).toBeGreaterThan(4);
  });
});

describe('campaign files', () => {
  const HEADERS = [
    'cache-control: no-store',
    'cross-origin-opener-policy: same-origin',
    'cross-origin-resource-policy: same-origin',
    'x-content-type-options: nosniff',
    'x-frame-options: DENY',
  ];

  it('serves a report unchanged in a sandboxed origin', async () => {
    const response = await fetch(urlOf('/files/@no-dedup/report.html'));
    expect(await response.text()).toBe(readFileSync(reportsPath('no-dedup/report.html'), 'utf8'));
    const policy = response.headers.get('content-security-policy') ?? '';
    const parts = policy.split('; ');
    expect(parts).toContain('sandbox allow-scripts allow-downloads');
    expect(parts).toContain("default-src 'none'");
    expect(policy).not.toContain('allow-same-origin');
    expect(policy).not.toContain('connect-src');
    expect(response.headers.get('referrer-policy')).toBe('no-referrer');
  });

  it.each(['/', '/campaign?name=no-dedup', '/files/@no-dedup/report.html', '/x'])(
    'sets the security headers for %s',
    async (path) => {
      const { headers } = await fetch(urlOf(path));
      for (const header of HEADERS) {
        const [name = '', value] = header.split(': ');
        expect([name, headers.get(name)]).toEqual([name, value]);
      }
      const policy = headers.get('content-security-policy') ?? '';
      expect(policy).toContain("default-src 'none'");
      expect(policy).toContain("frame-ancestors 'none'");
      const isOwn = !path.includes('file');
      expect(policy.includes('unsafe')).toBe(!isOwn);
    },
  );

  it('serves XML as plain text', async () => {
    const response = await fetch(urlOf('/files/@no-dedup/junit.xml'));
    expect(response.headers.get('content-type')).toBe('text/plain; charset=utf-8');
  });

  it('returns 404 for files that linlab did not write', async () => {
    copyCampaign('with-others');
    writeFileSync(reportsPath('with-others/diary.txt'), 'mine');
    writeFileSync(reportsPath('with-others/findings/.hidden.json'), '{}');
    for (const file of ['diary.txt', 'findings/.hidden.json', 'findings', '']) {
      expect((await fetch(urlOf(`/files/@with-others/${file}`))).status).toBe(404);
    }
  });
});

describe('zip download', () => {
  it("contains exactly the campaign's files", async () => {
    const response = await fetch(urlOf('/campaign/zip?name=no-dedup'));
    expect(response.headers.get('content-disposition')).toBe('attachment; filename="no-dedup.zip"');
    const files = unzipSync(new Uint8Array(await response.arrayBuffer()));
    const filesOnDisk = readdirSync(reportsPath('no-dedup'), {
      recursive: true,
      withFileTypes: true,
    })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name).slice(reportsPath().length + 1));
    expect(
      Object.keys(files)
        .filter((name) => !name.endsWith('/'))
        .sort(),
    ).toEqual(filesOnDisk.sort());
    for (const name of filesOnDisk) {
      expect(Buffer.from(files[name] ?? []).equals(readFileSync(reportsPath(name)))).toBe(true);
    }
  });
});

describe('modification times outside the range of the zip format', () => {
  it.each([0, 4_200_000_000])(
    'the zip download includes a file modified %d s after 1970',
    async (seconds) => {
      utimesSync(reportsPath('no-dedup', 'campaign.json'), seconds, seconds);
      const response = await fetch(urlOf('/campaign/zip?name=no-dedup'));
      const files = unzipSync(new Uint8Array(await response.arrayBuffer()));
      expect(Object.keys(files)).toContain('no-dedup/campaign.json');
    },
  );
});

describe('path traversal', () => {
  const host = (): Record<string, string> => ({ Host: `127.0.0.1:${String(server.port)}` });
  const SECRET = 'secret outside the served directory';

  beforeAll(() => {
    writeFileSync(join(cli.folder, 'campaign.json'), SECRET);
    mkdirSync(join(cli.folder, 'outside/findings'), { recursive: true });
    cpSync(reportsPath('no-dedup/campaign.json'), join(cli.folder, 'outside/campaign.json'));
    writeFileSync(join(cli.folder, 'outside/findings/secret.json'), SECRET);
    copyCampaign('linked');
    symlinkSync(join(cli.folder, 'outside'), reportsPath('link'));
    symlinkSync(join(cli.folder, 'campaign.json'), reportsPath('linked/again.txt.json'));
    symlinkSync(join(cli.folder, 'campaign.json'), reportsPath('linked/broken.json'));
    symlinkSync(join(cli.folder, 'outside/findings'), reportsPath('linked/broken'));
  });

  it.each([
    '/../campaign.json',
    '/..%2fcampaign.json',
    '/%2e%2e/campaign.json',
    '/..\\campaign.json',
    '/files/@../campaign.json',
    '/files/@./../campaign.json',
    '/files/@no-dedup/../../campaign.json',
    '/files/@no-dedup%2F..%2F../campaign.json',
    '/files/@no-dedup/../../campaign.json',
    '/files/@no-dedup/..%2F..%2Fcampaign.json',
    '/files/@no-dedup/%252e%252e%252f%252e%252e%252fcampaign.json',
    '/files/@no-dedup/..%c0%af..%c0%afcampaign.json',
    '/files/@no-dedup/..%5C..%5Ccampaign.json',
    '/files/@no-dedup/campaign.json%00.html',
    '/files/@no-dedup%00/campaign.json',
    '/files/@no-dedup/ABSOLUTE_DIR/campaign.json',
    '/files/@ABSOLUTE_DIR/outside/findings/secret.json',
    '/files/@no-dedup/%zz',
    '/files/@link/campaign.json',
    '/files/@link/findings/secret.json',
    '/files/@linked/broken.json',
    '/files/@linked/broken/secret.json',
    '/campaign?name=link',
    '/campaign/zip?name=..',
  ])('rejects the path %s', async (path) => {
    const response = await request(
      server.port,
      `GET ${path.replace('ABSOLUTE_DIR', encodeURI(cli.folder))}`,
      host(),
    );
    expect([400, 404]).toContain(response.status);
    expect(response.body).not.toContain(SECRET);
  });

  it('omits symbolic links from the zip download', async () => {
    const response = await fetch(urlOf('/campaign/zip?name=linked'));
    const campaignNames = Object.keys(unzipSync(new Uint8Array(await response.arrayBuffer())));
    expect(
      campaignNames.filter((name) => name.includes('broken') || name.includes('again.txt.json')),
    ).toEqual([]);
    expect(campaignNames).toContain('linked/campaign.json');
  });
});

describe('request validation', () => {
  it.each([
    ['evil.example', 421],
    ['127.0.0.1', 421],
    ['127.0.0.1.evil.example:PORT', 421],
    ['localhost:PORT', 200],
    ['LOCALHOST:PORT', 200],
    ['[::1]:PORT', 200],
  ])('responds to the Host header %s with status %i', async (name, status) => {
    const host = name.replace('PORT', String(server.port));
    const paths = ['/', '/events-are-not-here', '/campaign/zip?name=no-dedup'];
    const [page, , zip] = await Promise.all(
      paths.map((path) => request(server.port, `GET ${path}`, { Host: host })),
    );
    expect([page?.status, zip?.status]).toEqual([status, status]);
    if (status !== 200) expect(page?.body).not.toContain('no-dedup');
  });

  it.each(['HEAD', 'PUT', 'DELETE', 'OPTIONS', 'TRACE'])(
    'rejects the method %s with status 405',
    async (method) => {
      const host = { Host: `127.0.0.1:${String(server.port)}` };
      const response = await request(server.port, `${method} /campaign?name=no-dedup`, host);
      expect(response.status).toBe(405);
      expect(existsSync(reportsPath('no-dedup/campaign.json'))).toBe(true);
    },
  );

  it('rejects a request without a Host header or with a foreign absolute URL', async () => {
    const withoutHost = await sendRaw(server.port, 'GET / HTTP/1.0\r\n\r\n');
    expect([400, 421]).toContain(withoutHost.status);
    const line = 'GET http://evil.example/campaign?name=no-dedup';
    const response = await request(server.port, line, { Host: 'evil.example' });
    expect([400, 421]).toContain(response.status);
  });
});

describe('deleting a campaign', () => {
  it("shows a confirmation page and then deletes only the campaign's own files", async () => {
    const name = copyCampaign('to-delete');
    writeFileSync(reportsPath(name, 'diary.txt'), 'mine');
    const confirmationPage = await (await fetch(urlOf(`/campaign/delete?name=${name}`))).text();
    expect(confirmationPage).toContain('Delete to-delete?');
    expect(existsSync(reportsPath(name, 'campaign.json'))).toBe(true);
    const csrfToken = await fetchCsrfToken(urlOf(`/campaign/delete?name=${name}`));
    const response = await post('/campaign/delete', { word: csrfToken, name });
    expect([response.status, /location: (.*)\r/i.exec(response.head)?.[1]]).toEqual([303, '/']);
    expect(readdirSync(reportsPath(name))).toEqual(['diary.txt']);
  });

  it('removes the directory if it contains no other files', async () => {
    const name = copyCampaign('to-delete-whole');
    const csrfToken = await fetchCsrfToken(urlOf(`/campaign/delete?name=${name}`));
    await post('/campaign/delete', { word: csrfToken, name });
    expect(existsSync(reportsPath(name))).toBe(false);
  });

  it('does not follow symbolic links', async () => {
    const name = copyCampaign('links-out');
    symlinkSync(join(cli.folder, 'outside/findings'), reportsPath(name, 'broken'));
    const csrfToken = await fetchCsrfToken(urlOf(`/campaign/delete?name=${name}`));
    await post('/campaign/delete', { word: csrfToken, name });
    expect(existsSync(join(cli.folder, 'outside/findings/secret.json'))).toBe(true);
    expect(existsSync(reportsPath(name, 'campaign.json'))).toBe(false);
  });

  it.each<[string, Record<string, string>, Record<string, string>, number]>([
    ['without the CSRF token', { word: '' }, {}, 403],
    ['with a wrong CSRF token', { word: 'A'.repeat(32) }, {}, 403],
    ['from another site', {}, { Origin: 'http://evil.example' }, 403],
    ['from another port', {}, { Origin: 'http://127.0.0.1:1' }, 403],
    ['from a sandboxed report', {}, { Origin: 'null' }, 403],
    ['from another hostname of the server', {}, { Origin: 'http://localhost:PORT' }, 403],
    ['as JSON', {}, { 'Content-Type': 'application/json' }, 403],
    ['for another host', {}, { Host: 'evil.example', Origin: 'http://evil.example' }, 421],
  ])('rejects delete and replay forms sent %s', async (_name, fields, overrides, status) => {
    const csrfToken = await fetchCsrfToken(urlOf('/campaign?name=no-dedup'));
    const headerEntries = Object.entries(overrides).map(([name, value]) => [
      name,
      value.replace('PORT', String(server.port)),
    ]);
    const form = { word: csrfToken, name: 'no-dedup', ...fields };
    const headers = Object.fromEntries(headerEntries) as Record<string, string>;
    expect((await post('/campaign/delete', form, headers)).status).toBe(status);
    const replay = { ...form, campaign: 'no-dedup', file: FINDING_FILE };
    expect((await post('/replay', replay, headers)).status).toBe(status);
    expect(existsSync(reportsPath('no-dedup/campaign.json'))).toBe(true);
  });

  it('does not act on a POST without an Origin header or on a GET', async () => {
    const host = { Host: `127.0.0.1:${String(server.port)}` };
    const type = { 'Content-Type': 'application/x-www-form-urlencoded' };
    const csrfToken = await fetchCsrfToken(urlOf('/campaign?name=no-dedup'));
    const body = new URLSearchParams({ word: csrfToken, name: 'no-dedup' }).toString();
    const line = 'POST /campaign/delete';
    expect((await request(server.port, line, { ...host, ...type }, body)).status).toBe(403);
    await fetch(urlOf(`/campaign/delete?name=no-dedup&word=${csrfToken}`));
    expect(
      (await fetch(urlOf(`/replay?campaign=no-dedup&file=${FINDING_FILE}&word=${csrfToken}`)))
        .status,
    ).toBe(404);
    expect(existsSync(reportsPath('no-dedup/campaign.json'))).toBe(true);
  });

  it('rejects an oversized form with status 413', async () => {
    const csrfToken = await fetchCsrfToken(urlOf('/campaign?name=no-dedup'));
    const response = await post('/campaign/delete', { word: csrfToken, name: 'x'.repeat(20_000) });
    expect(response.status).toBe(413);
  });

  it('does not delete a running campaign', async () => {
    const argv = ['run', '--host', 'sim', '--cases', '100000', '--workers', '1', '--seed', '2'];
    const campaign = spawnLinlab(cli.folder, ...argv, '--out', 'reports/runs');
    await until(() => existsSync(reportsPath('runs/live.json')) || !campaign.isRunning());
    const csrfToken = await fetchCsrfToken(urlOf('/campaign?name=no-dedup'));
    expect((await post('/campaign/delete', { word: csrfToken, name: 'runs' })).status).toBe(409);
    expect(existsSync(reportsPath('runs/live.json'))).toBe(true);
    campaign.kill('SIGKILL');
    await campaign.ended;
    expect((await post('/campaign/delete', { word: csrfToken, name: 'runs' })).status).toBe(303);
    expect(existsSync(reportsPath('runs'))).toBe(false);
  });
});
