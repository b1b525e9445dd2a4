// Tests that `kvpaxos import` gives each line the effect and the error of a put, although it sends commits.

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { ReplicaConfig, RunningReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { freePort } from '../queue/redis.ts';
import type { CliResult } from '../cli-harness.ts';
import { createStoreCli } from './cli-harness.ts';

interface Line {
  readonly key: string;
  readonly value: string;
  readonly expiresAt?: string;
}

interface Store {
  readonly replica: RunningReplica;
  readonly importLines: (lines: readonly Line[]) => Promise<CliResult>;
  readonly exportValues: () => Promise<Map<string, string>>;
}

async function startStore(settings: ReplicaConfig['settings'] = {}): Promise<Store> {
  const cli = createStoreCli();
  const endpoint = async (): Promise<string> => `tcp://127.0.0.1:${String(await freePort())}`;
  const replica = await startReplica({
    cluster: '00000000000000ab',
    replica: 0,
    dir: join(cli.directory, 'r0'),
    voters: [0],
    replicas: [{ id: 0, peer: await endpoint(), client: await endpoint() }],
    settings,
  });
  onTestFinished(() => replica.stop().then(cli.cleanUp));
  const flags = ['--endpoints', replica.client, '--timeout', '60'];
  return {
    replica,
    importLines(lines) {
      const input = Buffer.from(lines.map((line) => JSON.stringify(line)).join('\n'));
      return cli.runWith({ readStdin: () => Promise.resolve(input) }, 'import', '-', ...flags);
    },
    async exportValues() {
      const { stdout } = await cli.run('export', ...flags);
      const lines = stdout.trimEnd().split('\n');
      return valuesOf(lines.map((text) => JSON.parse(text) as Line));
    },
  };
}

const valuesOf = (lines: readonly Line[]): Map<string, string> =>
  new Map(lines.map(({ key, value }) => [key, value]));

const numbered = (count: number, keys = count): Line[] =>
  Array.from({ length: count }, (_, nth) => ({
    key: `k${String(nth % keys)}`,
    value: String(nth),
  }));

it('import writes thousands of lines in a few slots, and the last line of a key wins', async () => {
  const { replica, importLines, exportValues } = await startStore();
  const kept = [
    { key: 'k1', value: 'replaced', expiresAt: '2999-01-01T00:00:00Z' },
    { key: '__proto__', value: 'ordinary' },
    ...numbered(3500, 700),
    { key: 'k2', value: 'last', expiresAt: '2999-01-01T00:00:00Z' },
  ];
  const gone = { key: 'gone', value: '1' };
  const expired = { ...gone, expiresAt: '2020-01-01T00:00:00Z' };
  const { stdout } = await importLines([...kept, gone, ...kept.slice(1, 2), expired]);
  expect(stdout).toBe('3,505 lines imported; skipped 1 expired line\n');
  expect(await exportValues()).toStrictEqual(valuesOf(kept));
  expect(replica.status().appliedUpTo).toBeLessThan(1000);
});

it('import keeps each commit within lowered limits, and names the line that exceeds them', async () => {
  const { importLines, exportValues } = await startStore({ keyUnitsMax: 8, valueUnitsMax: 40 });
  const lines = numbered(30);
  const { code, stderr } = await importLines([...lines, { key: 'nine-long', value: '' }]);
  expect(code).toBe(1);
  expect(stderr).toContain('-:31: the key is longer than 8 code units; the import is incomplete');
  expect(await exportValues()).toStrictEqual(valuesOf(lines));
});

it('import names the first line that a full store has not taken', async () => {
  const { importLines, exportValues } = await startStore({ quotaBytes: 400_000 });
  const lines = numbered(2000);
  const { code, stderr } = await importLines(lines);
  const [, line] = /-:(\d+): the write would exceed the storage quota/.exec(stderr) ?? [];
  expect(code).toBe(1);
  expect(await exportValues()).toStrictEqual(valuesOf(lines.slice(0, Number(line) - 1)));
});
