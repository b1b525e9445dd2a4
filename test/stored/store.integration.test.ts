// Checks that kvpaxos serves reads and writes from data directories written by past releases.

import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { createStoreCli, startDevCluster } from '../cli/store/cli-harness.ts';
import { use } from './0.1.0/programs/client.ts';
import { findBrokenFields, loadReleasedSchemas } from './fields.ts';
import { RELEASES, unpack, unpackStore } from './releases.ts';
import { expectSameResult, readTranscript } from './transcript.ts';

describe.each(RELEASES)('kvpaxos data written by release %s', async (release) => {
  const store = createStoreCli();
  afterAll(store.cleanUp);
  const configs = await unpackStore(release, store.directory);
  const outputs = unpack(release, 'outputs', store.directory);
  const readReleasedOutput = (name: string) =>
    JSON.parse(readFileSync(join(outputs, `kvpaxos-${name}.json`), 'utf8')) as never;
  const replicas = configs.map((file) => basename(file, '.yaml'));

  it("inspect finds no damage in any replica's data directory", async () => {
    for (const name of replicas) {
      const { code, stdout } = await store.run('inspect', `store/${name}`, '--json');
      expect([name, code]).toStrictEqual([name, 0]);
      const inspection = JSON.parse(stdout) as { readonly snapshot: object | null };
      expect(findBrokenFields(readReleasedOutput('inspect'), inspection as never)).toStrictEqual(
        [],
      );
      expect(inspection).toMatchObject({ isDamaged: false, isDoubtful: false, findings: [] });
      expect(inspection.snapshot).not.toBeNull();
    }
  });

  it('serves the stored keys and accepts new writes', async () => {
    const isValid = loadReleasedSchemas(release).get('kvpaxos-config');
    for (const file of configs) expect(isValid?.(parse(readFileSync(file, 'utf8')))).toBe(true);

    const dev = await startDevCluster(store, '--dir', 'store');
    onTestFinished(async () => void (await dev.stop('SIGTERM')));
    store.env['KVPAXOS_ENDPOINTS'] = dev.endpoints.join(',');
    // Data directories of 0.1.0 do not record which replica they belong to, which causes a warning.
    expect(dev.stderr().includes('r0 had no recorded owner')).toBe(release === '0.1.0');
    const get = async (key: string): Promise<string> => (await store.run('get', key)).stdout;
    for (let count = 1; count < 20; count++) {
      expect(await get(`key-${String(count)}`)).toBe(`value ${String(count)}\n`);
    }
    expect((await store.run('get', 'key-20')).code).toBe(1);
    const greeting = await store.run('get', 'greeting', '--json');
    expect(JSON.parse(greeting.stdout)).toStrictEqual(readReleasedOutput('get'));
    const status = await store.run('status', '--json');
    const brokenFields = findBrokenFields(
      readReleasedOutput('status'),
      JSON.parse(status.stdout) as never,
    );
    // The coverage counters in `marks` vary between runs and are not a stable interface. A replica
    // has a `comparison` only after it has compared its state with those of the others.
    expect(
      brokenFields.filter((field) => !/\/marks\/|\/comparison was removed/.test(field)),
    ).toStrictEqual([]);
    for (const recorded of release === '0.1.0' ? [] : readTranscript(outputs)) {
      expectSameResult(recorded, await store.run(...recorded.args));
    }
    expect(await use(dev.endpoints)).toStrictEqual(['hello, world', true, null]);
  });
});
