// Tests the HTTP endpoints of `kvpaxos serve --metrics` and the logging options.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { formatConfig } from '../../../src/kvpaxos/schemas/config.ts';
import { freePort } from '../queue/redis.ts';
import { createStoreCli } from './cli-harness.ts';

interface LogEntry {
  readonly level: string;
  readonly message: string;
}

const cli = createStoreCli();
afterAll(() => cli.cleanUp());

it('serve exposes /metrics and /health until it stops, and logs the leader as JSON', async () => {
  const [peer, client, http] = [await freePort(), await freePort(), await freePort()];
  const address = {
    peer: `tcp://127.0.0.1:${String(peer)}`,
    client: `tcp://127.0.0.1:${String(client)}`,
  };
  const replicas = [{ id: 0, ...address }];
  const config = { cluster: '00000000000000ab', replica: 0, dir: 'r0', voters: [0], replicas };
  writeFileSync(join(cli.directory, 'r0.yaml'), formatConfig(config));
  const stop = new AbortController();
  const serving = cli.runWith(
    { listenForInterrupt: () => stop.signal },
    ...['serve', '--config', 'r0.yaml', '--bootstrap', '--metrics', String(http)],
    ...['--log-format', 'json'],
  );
  const httpGet = async (path: string): Promise<readonly [number, string]> => {
    const response = await fetch(`http://127.0.0.1:${String(http)}${path}`);
    return [response.status, await response.text()];
  };
  // If the server exits early, the failed assertion shows its stderr.
  let stderrAtExit: string | null = null;
  void serving.then(({ stderr }) => (stderrAtExit = stderr));
  await expect
    .poll(() => httpGet('/health').catch(() => stderrAtExit))
    .toEqual([200, 'leader; replica 0 leads\n']);
  const [code, text] = await httpGet('/metrics');
  expect(code).toBe(200);
  // Every metric must have the HELP and TYPE lines of the Prometheus text format.
  for (const sample of text.matchAll(/^(\w+)\{replica="0"\} \d+$/gm)) {
    expect(text).toMatch(
      new RegExp(`# HELP ${String(sample[1])} .+\n# TYPE ${String(sample[1])} (gauge|counter)\n`),
    );
  }
  expect(text).toContain('\nkvpaxos_leads{replica="0"} 1\n');
  expect(text).toContain('\nkvpaxos_store_bytes{replica="0"} 0\n');
  for (const name of ['quota', 'heap_used', 'heap_limit', 'disk_used', 'disk_free'])
    expect(text).toMatch(new RegExp(`^kvpaxos_${name}_bytes\\S+ [1-9]\\d+$`, 'm'));
  expect((await httpGet('/other'))[0]).toBe(404);
  stop.abort('SIGTERM');
  const { code: exitCode, stderr } = await serving;
  expect(exitCode).toBe(0);
  const logEntries = stderr
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as LogEntry);
  expect(logEntries).toContainEqual({
    time: expect.stringMatching(/^\d{4}-.*Z$/) as string,
    level: 'info',
    replica: 0,
    message: 'replica 0 is the leader (ballot 1.0)',
  });
  expect(logEntries.map(({ level }) => level)).not.toContain('debug');
  await expect(httpGet('/health')).rejects.toThrow();
});

it('serve rejects a --metrics value that is not a port', async () => {
  const { code, stderr } = await cli.run('serve', '--config', 'r0.yaml', '--metrics', 'here');
  expect([code, stderr]).toEqual([254, expect.stringContaining('HOST:PORT')]);
});

it('serve rejects an unknown --log-level', async () => {
  const argv = ['serve', '--config', 'r0.yaml', '--log-level'];
  expect((await cli.run(...argv, 'loud')).stderr).toContain(
    'Expected one of error, warn, info, debug.',
  );
});
