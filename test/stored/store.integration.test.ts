// Checks that kvpaxos serves the data directories of each release after a full restart, and imports
// its export.

import { existsSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { createStoreCli, startDevCluster } from '../cli/store/cli-harness.ts';
import { parseExpiries, parseExport, storedEntries } from './keys.ts';
import { releasePath, RELEASES, unpackStore } from './releases.ts';

describe.each(RELEASES)('kvpaxos data written by release %s', (release) => {
  const store = createStoreCli();
  afterAll(store.cleanUp);
  const kvpaxos = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await store.run(...args, '--timeout', '60');
    expect(code, `${args.join(' ')}: ${stderr}`).toBe(0);
    return stdout;
  };

  it('has no damage, serves all keys, and accepts writes, commits and an import', async () => {
    for (const config of await unpackStore(release, store.directory)) {
      const directory = `store/${basename(config, '.yaml')}`;
      const { code, stdout } = await store.run('inspect', directory, '--json');
      expect([directory, code]).toStrictEqual([directory, 0]);
      expect(JSON.parse(stdout)).toMatchObject({
        isDamaged: false,
        isDoubtful: false,
        findings: [],
        snapshot: { slot: expect.any(Number) },
      });
    }

    const dev = await startDevCluster(store, '--dir', 'store');
    onTestFinished(async () => void (await dev.stop('SIGTERM')));
    store.env['KVPAXOS_ENDPOINTS'] = dev.endpoints.join(',');
    // Data directories of 0.1.0 do not record which replica they belong to, which causes a warning.
    expect(dev.stderr().includes('r0 had no recorded owner')).toBe(release === '0.1.0');
    const entries = storedEntries(release);
    expect(parseExport(await kvpaxos('export'))).toStrictEqual(entries);

    await kvpaxos('put', 'new', '1', '--ttl', '3600');
    await kvpaxos('append', 'new', '2');
    await kvpaxos('commit', '--if', 'new=12', 'key-1=value 1', '--set', 'new=3', 'key-2=both');
    const written = { ...entries, new: '3', 'key-2': 'both' };
    expect(parseExport(await kvpaxos('export'))).toStrictEqual(written);

    const exported = releasePath(release, 'files/export.jsonl');
    if (!existsSync(exported)) return;
    for (const key of Object.keys(written)) await kvpaxos('delete', key);
    await kvpaxos('import', exported);
    const imported = await kvpaxos('export');
    expect(parseExport(imported)).toStrictEqual(entries);
    // Exports have expiry times since 0.9.0. An import sends each as a TTL, so its delay adds to it.
    const [before, after] = [
      parseExpiries(readFileSync(exported, 'utf8')),
      parseExpiries(imported),
    ];
    expect([...after.keys()]).toStrictEqual([...before.keys()]);
    for (const [key, atMs] of before)
      expect(Math.abs((after.get(key) ?? 0) - atMs), key).toBeLessThan(120_000);
  });
});
