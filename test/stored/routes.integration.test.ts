// Every released route of `linlab serve` works on the campaigns of each release.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCliHarness } from '../cli/cli-harness.ts';
import type { TestServer } from '../cli/serve/test-server.ts';
import { postForm, startTestServer, fetchCsrfToken } from '../cli/serve/test-server.ts';
import { RELEASES, unpack } from './releases.ts';

const FINDING = 'findings/01-invariant-chosen-once.json';

describe.each(RELEASES)('linlab serve with campaigns of %s', (release) => {
  const cli = createCliHarness();
  let server: TestServer;

  beforeAll(async () => {
    for (const name of ['campaign', 'part-1', 'part-2']) unpack(release, name, cli.folder);
    server = await startTestServer(cli, '.');
  });
  afterAll(async () => {
    await server.stop();
    cli.clear();
  });

  async function expectContentType(path: string, type: string): Promise<void> {
    const response = await fetch(new URL(path, server.url));
    await response.body?.cancel();
    expect(response.status, path).toBe(200);
    expect(response.headers.get('content-type'), path).toContain(type);
  }

  /** Submits a form and returns the target of the redirect. */
  async function submit(path: string, fields: Record<string, string>): Promise<URL> {
    const csrfToken = await fetchCsrfToken(`${server.url}campaign/delete?name=campaign`);
    const { status, head } = await postForm(server.port, path, { ...fields, word: csrfToken });
    expect(status, path).toBe(303);
    return new URL(/^location: (\S+)/im.exec(head)?.[1] ?? '', server.url);
  }

  it.each([
    ['/', 'text/html'],
    ['/events', 'text/event-stream'],
    ['/campaign?name=campaign', 'text/html'],
    ['/campaign/events?name=campaign', 'text/event-stream'],
    [`/campaign/file?name=campaign&file=${FINDING}`, 'application/json'],
    ['/campaign/zip?name=campaign', 'application/zip'],
    ['/campaign/delete?name=campaign', 'text/html'],
    ['/compare?name=campaign&name=part-1', 'text/html'],
    ['/compare/report?name=campaign&name=part-1', 'text/html'],
  ])('responds to GET %s with %s', expectContentType);

  it('replays a finding', async () => {
    const { search, searchParams } = await submit('/replay', {
      campaign: 'campaign',
      file: FINDING,
      host: 'sim',
    });
    await expectContentType(`/replay${search}`, 'text/html');
    // The event stream ends when the replay does.
    const events = await fetch(`${server.url}replay/events${search}`);
    expect(await events.text()).toContain('data:');
    await expectContentType(`/replay/report${search}`, 'text/html');
    await submit('/replay/cancel', Object.fromEntries(searchParams));
  });

  it('deletes a campaign', async () => {
    await submit('/campaign/delete', { name: 'part-2' });
    expect(existsSync(join(cli.folder, 'part-2/campaign.json'))).toBe(false);
  });
});
