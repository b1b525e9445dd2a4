// Compares what `linlab serve` does with a campaign against the files that are on disk.

import { cpSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { unzipSync } from 'fflate';
import { expect } from 'vitest';
import type { CliHarness } from '../cli-harness.ts';
import { fetchCsrfToken, postForm, startTestServer } from './test-server.ts';

/** Returns the content of each file below `folder`, by its path with forward slashes. */
export function filesIn(folder: string): Record<string, string> {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  const nameOf = (path: string): string => relative(folder, path).split(sep).join('/');
  return Object.fromEntries(paths.map((path) => [nameOf(path), readFileSync(path, 'latin1')]));
}

/**
 * Serves a copy of the campaign in `out`. Expects that it is listed once, that every link of its
 * report works, that the zip has every file, and that Delete leaves none. `foreign` has the paths
 * of the user's files, which neither may touch. Returns the paths of the others.
 */
export async function expectServedWhole(
  cli: CliHarness,
  out: string,
  foreign: readonly string[] = [],
): Promise<string[]> {
  const root = mkdtempSync(join(cli.folder, 'served-'));
  cpSync(join(cli.folder, out), join(root, 'copy'), { recursive: true });
  const files = filesIn(root);
  const kept = foreign.map((name) => `copy/${name}`);
  for (const name of kept) delete files[name];
  const { url, port, stop } = await startTestServer(cli, root);
  try {
    const list = await (await fetch(url)).text();
    expect(list.match(/id="campaign-[^"]+"/g)).toEqual(['id="campaign-copy"']);

    const report = `${url}files/@copy/report.html`;
    const links = (await (await fetch(report)).text()).match(/(?<=<a [^>]*href=")\w[^":]*(?=")/g);
    for (const link of new Set(links))
      expect((await fetch(new URL(link, report))).status, link).toBe(200);
    if (Object.keys(files).some((name) => /^copy\/nodes\/\d/.test(name)))
      expect(links).toContainEqual(expect.stringMatching(/^nodes\/.*\.log$/));

    const zip = await (await fetch(`${url}campaign/zip?name=copy`)).arrayBuffer();
    const zipped = Object.entries(unzipSync(new Uint8Array(zip))).filter(
      ([name]) => !name.endsWith('/'),
    );
    expect(zipped.map(([name]) => name).sort()).toEqual(Object.keys(files).sort());
    for (const [name, bytes] of zipped)
      expect(Buffer.from(bytes).toString('latin1') === files[name], name).toBe(true);

    const word = await fetchCsrfToken(`${url}campaign/delete?name=copy`);
    await postForm(port, '/campaign/delete', { word, name: 'copy' });
    expect(Object.keys(filesIn(root)).sort()).toEqual(kept.sort());
    expect(readdirSync(root)).toEqual(kept.length === 0 ? [] : ['copy']);
  } finally {
    await stop();
  }
  return Object.keys(files).map((name) => name.slice('copy/'.length));
}
