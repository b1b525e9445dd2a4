// End-to-end tests of `kvpaxos dev` and the client commands, against one shared cluster of three
// replica processes.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { HOSTILE_TEXT, findControlSequences, READABLE } from '../../support/hostile-text.ts';
import { Dealer } from 'zeromq';
import type { KvClient } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { connect, KvError } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { formatConfig } from '../../../src/kvpaxos/schemas/config.ts';
import type { ReplicaConfig } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { acceptsConnections } from '../../../src/platform/ports.ts';
import { parseJsonOutput } from '../cli-harness.ts';
import { freePort } from '../queue/redis.ts';
import { waitUntil } from '../../kvpaxos/runtime/cluster-harness.ts';
import type { DevCluster } from './cli-harness.ts';
import { createStoreCli, startDevCluster } from './cli-harness.ts';

const cli = createStoreCli();
let dev: DevCluster;

async function start(): Promise<void> {
  dev = await startDevCluster(
    cli,
    '--dir',
    'data',
    ...(cli.env['KVPAXOS_ENDPOINTS'] === undefined ? ['--port', '0'] : []),
  );
  cli.env['KVPAXOS_ENDPOINTS'] = dev.endpoints.join(',');
}

beforeAll(start, 120_000);
afterAll(async () => {
  await dev.stop('SIGTERM');
  cli.cleanUp();
}, 120_000);

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

async function fetchStatuses(): Promise<
  readonly {
    readonly status: {
      readonly pid: number;
      readonly role: string;
      readonly counters: { readonly badFrames: number };
    } | null;
  }[]
> {
  return parseJsonOutput(await cli.run('status', '--json'))['replicas'] as never;
}

it('kvpaxos dev reserves a block of ports below the ephemeral port range', async () => {
  const ports = dev.endpoints.map((endpoint) => Number(new URL(endpoint).port));
  // Linux allocates ephemeral ports from 32768 upward (see ip_local_port_range in ip(7)). Other
  // systems start higher.
  expect(Math.max(...ports)).toBeLessThan(32_768);
  // A listener on the first port of the block keeps other clusters from claiming the block, even
  // while no replica is listening.
  expect(await acceptsConnections(Math.min(...ports) - 1)).toBe(true);
});

describe('kvpaxos client commands', () => {
  it('get reflects preceding put, append and delete commands', async () => {
    expect(await cli.run('put', 'greeting', 'hello')).toStrictEqual({
      code: 0,
      stdout: '',
      stderr: '',
    });
    expect(await cli.run('append', 'greeting', ' world')).toMatchObject({ code: 0 });
    expect(await cli.run('get', 'greeting')).toStrictEqual({
      code: 0,
      stdout: 'hello world\n',
      stderr: '',
    });
    expect(await cli.run('get', 'greeting', '--read', 'here')).toMatchObject({ code: 0 });
    // Poll, because a stale read may reach a follower that has not applied the write yet.
    await expect
      .poll(() => cli.run('get', 'greeting', '--read', 'stale'), { timeout: 20_000 })
      .toMatchObject({ code: 0 });
    expect(await cli.run('delete', 'greeting')).toMatchObject({ code: 0 });
    expect(await cli.run('get', 'greeting')).toStrictEqual({
      code: 1,
      stdout: '',
      stderr: 'greeting is absent\n',
    });
  });

  it('put reads the value from standard input when the argument is -', async () => {
    const text = 'line\n\u{1f600} "quoted"\n';
    const io = { readStdin: () => Promise.resolve(Buffer.from(text)) };
    expect(await cli.runWith(io, 'put', 'text', '-')).toMatchObject({ code: 0 });
    expect(await cli.run('get', 'text')).toMatchObject({ stdout: `${text}\n` });
  });

  it('get prints the raw value to a pipe but escapes control characters on a terminal', async () => {
    await cli.runWith(
      { readStdin: () => Promise.resolve(new TextEncoder().encode(HOSTILE_TEXT)) },
      'put',
      'nasty',
      '-',
    );
    expect(await cli.run('get', 'nasty')).toMatchObject({ stdout: `${HOSTILE_TEXT}\n` });
    const chunks: string[] = [];
    const write = (text: string): unknown => chunks.push(text);
    await cli.runWith({ stdout: { isTTY: true, write } as never }, 'get', 'nasty');
    expect(chunks.join('')).toContain(READABLE);
    expect(findControlSequences(chunks.join(''))).toEqual([]);
  });

  it('cas writes only if the key has the expected value', async () => {
    expect(await cli.run('cas', '--absent', 'lock', 'me')).toMatchObject({ code: 0 });
    expect(await cli.run('cas', '--absent', 'lock', 'you')).toMatchObject({ code: 1 });
    expect(await cli.run('cas', 'lock', 'me', 'you', '--json')).toMatchObject({ code: 0 });
    const rejection = await cli.run('cas', 'lock', 'me', 'us', '--json');
    expect(rejection.code).toBe(1);
    expect(parseJsonOutput(rejection)).toStrictEqual({
      format: 'kvpaxos/result@1',
      outcome: 'ok',
      value: false,
    });
    expect(await cli.run('get', 'lock')).toMatchObject({ stdout: 'you\n' });
  });

  it('status shows the leader, and transfer moves leadership to another replica', async () => {
    const { code, stdout } = await cli.run('status');
    expect(code).toBe(0);
    expect(stdout).toMatch(/^cluster [0-9a-f]{16}, led by replica \d\nvoters: 0, 1, 2 /);
    const before = parseJsonOutput(await cli.run('status', '--json'))['leader'] as number;
    const to = (before + 1) % 3;
    expect(await cli.run('transfer', String(to))).toMatchObject({ code: 0 });
    await waitUntil('the target replica is the leader', async () => {
      return parseJsonOutput(await cli.run('status', '--json'))['leader'] === to;
    });
  });

  it('member remove demotes a follower to a learner, and member add makes it a voter again', async () => {
    const { leader } = parseJsonOutput(await cli.run('status', '--json')) as { leader: number };
    const id = String((leader + 1) % 3);
    expect(await cli.run('member', 'remove', id)).toMatchObject({ code: 0 });
    await waitUntil('the replica is no longer a voter', async () => {
      const { stdout } = await cli.run('status');
      return stdout.includes('quorums 2 and 2') && stdout.includes('learner');
    });
    await waitUntil(
      'the replica is a voter again',
      async () => (await cli.run('member', 'add', id)).code === 0,
    );
    await waitUntil('all replicas are voters', async () =>
      (await cli.run('status')).stdout.includes('voters: 0, 1, 2 '),
    );
  });

  it('member remove on the leader succeeds and ends its leadership', async () => {
    const { leader } = parseJsonOutput(await cli.run('status', '--json')) as { leader: number };
    expect(await cli.run('member', 'remove', String(leader))).toMatchObject({ code: 0 });
    const after = parseJsonOutput(await cli.run('status', '--json')) as { leader: number };
    expect(after.leader).not.toBe(leader);
    await waitUntil('the former leader is a voter again', async () => {
      return (await cli.run('member', 'add', String(leader))).code === 0;
    });
    await waitUntil('all replicas are voters', async () =>
      (await cli.run('status')).stdout.includes('voters: 0, 1, 2 '),
    );
  });

  it('an oversized key or an invalid membership change exits with code 1', async () => {
    const rejection = await cli.run('put', 'k'.repeat(70_000), 'v', '--json');
    expect(rejection.code).toBe(1);
    expect(parseJsonOutput(rejection)).toMatchObject({
      code: 'fail',
      message: expect.stringContaining('the key or value is too long') as string,
    });
    expect(await cli.run('member', 'add', '7')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('no recent message from replica 7') as string,
    });
    expect(await cli.run('member', 'replace', '1', '1')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('it rejoins automatically') as string,
    });
  });
});

describe('kvpaxos multi-key commands', () => {
  // These values are easily mangled by files, shells and terminals. One contains a lone UTF-16
  // surrogate.
  const VALUES = ['', 'a\r\nb', '\0\u0007\u001b[31m', '\u{1f600}', 'half \ud83d', ' x ', '"\\'];
  const lines = VALUES.map((value, index) =>
    JSON.stringify({ key: `any/${String(index)}`, value }),
  );

  it('import accepts a BOM, CRLF and blank lines, and export returns the values unchanged', async () => {
    writeFileSync(join(cli.directory, 'in.jsonl'), `\ufeff${lines.join('\r\n\r\n')}\r\n`);
    expect(await cli.run('import', 'in.jsonl')).toMatchObject({
      code: 0,
      stdout: '7 lines imported\n',
    });
    const { code, stdout, stderr } = await cli.run('export', 'any/');
    expect(code).toBe(0);
    expect(stdout.trimEnd().split('\n').sort()).toStrictEqual(lines);
    expect(stderr).toMatch(/^7 keys, as of slot \d+ of replica \d\n$/);
  });

  it('export and import keep expiry times, and an expired key does not come back', async () => {
    const exportLease = async (): Promise<[string, number]> => {
      const { stdout } = await cli.run('export', 'lease/');
      return [stdout, Date.parse((JSON.parse(stdout) as { expiresAt: string }).expiresAt)];
    };
    const MINUTE = 60_000;
    const dueMs = Date.now() + 600 * MINUTE;
    await cli.run('put', 'lease/held', 'me', '--ttl', '36000');
    const [exported, exportedMs] = await exportLease();
    expect(Math.abs(exportedMs - dueMs)).toBeLessThan(10 * MINUTE);
    await cli.run('delete', 'lease/held');
    const over = { key: 'lease/over', value: 'me' };
    const others = [over, { ...over, expiresAt: '2020-01-01T00:00:00+01:00' }];
    const text = exported + others.map((line) => JSON.stringify(line)).join('\n');
    writeFileSync(join(cli.directory, 'leases.jsonl'), text);
    expect((await cli.run('import', 'leases.jsonl')).stdout).toContain('skipped 1 expired line');
    const [imported, importedMs] = await exportLease();
    expect(JSON.parse(imported)).toMatchObject({ key: 'lease/held', value: 'me' });
    expect(Math.abs(importedMs - dueMs)).toBeLessThan(10 * MINUTE);
  });

  it.each([
    ['{"key": "any/x"', 'invalid JSON'],
    ['{"key": "any/x"}', '"value" must be a string; expected {"key": "…", "value": "…"}'],
    ['{"key": "any/x", "value": "1", "ttl": 5}', 'unknown field "ttl"'],
    [
      '{"key": "any/x", "value": "1", "expiresAt": "2030-01-31T12:00:00"}',
      '"expiresAt" must be a time',
    ],
  ])('import writes nothing when line 3 is invalid: %s', async (invalidLine, message) => {
    const input = Buffer.from(`{"key": "any/new", "value": "1"}\n\n${invalidLine}\n`);
    const io = { readStdin: () => Promise.resolve(input) };
    const { code, stderr } = await cli.runWith(io, 'import', '-');
    expect(code).toBe(254);
    expect(stderr).toContain(`-:3: ${message}`);
    expect(await cli.run('get', 'any/new')).toMatchObject({ code: 1 });
  });

  it('keys prints a sorted list that includes the latest write, through any replica', async () => {
    for (const [index, endpoint] of dev.endpoints.entries()) {
      await cli.run('put', `list/${String(index)}`, 'x');
      const { stdout } = await cli.run('keys', 'list/', '--endpoints', endpoint);
      expect(stdout).toBe(['list/0\n', 'list/1\n', 'list/2\n'].slice(0, index + 1).join(''));
    }
    const firstPage = await cli.run('keys', '--from', 'list/1', '--to', 'list/9', '--limit', '1');
    expect(firstPage.stdout).toBe('list/1\n');
    expect(firstPage.stderr).toMatch(
      /^1 of 2 keys, as of slot \d+ of replica \d; the next key is list\/2\n$/,
    );
    const all = parseJsonOutput(await cli.run('keys', 'list/', '--json', '--read', 'stale'));
    expect(all).toMatchObject({ format: 'kvpaxos/keys@1', next: null });
  });

  it('commit changes several keys atomically, and watch reports the resulting state', async () => {
    const moveFlags = ['--absent', 'step/2', '--set', 'step/2=x', '--delete', 'step/1'];
    await cli.run('put', 'step/1', 'x', '--ttl', '1000');
    const commit = ['commit', '--if', 'step/1=x', ...moveFlags];
    expect(await cli.run(...commit)).toMatchObject({ code: 0, stdout: '' });
    const secondCommit = await cli.run(...commit);
    expect(secondCommit).toMatchObject({ code: 1, stdout: '{"step/1":null,"step/2":"x"}\n' });
    const first = await cli.run('watch', 'step/', '--limit', '1');
    expect(JSON.parse(first.stdout)).toMatchObject({ state: { 'step/2': 'x' } });
  });

  it('backup copies a running cluster, verify checks the copy, and restore starts a new cluster from it', async () => {
    expect(await cli.run('backup', 'monday')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^monday has \d+ keys, as of .*; backup verified\n/) as string,
    });
    expect(await cli.run('backup', 'monday')).toMatchObject({ code: 254 });
    expect(await cli.run('backup', 'monday', '--replace')).toMatchObject({ code: 0 });
    expect(await cli.run('backup', 'data/r0', '--replace')).toMatchObject({ code: 254 });
    expect((await cli.run('verify', 'monday')).stdout).toMatch(
      /^monday is intact: \d+ keys, a backup of cluster [0-9a-f]{16}\n$/,
    );
    expect(await cli.run('verify', 'data/r0')).toMatchObject({ code: 2 });
    const { cluster } = parseJsonOutput(await cli.run('status', '--json')) as { cluster: string };
    const port = async (): Promise<string> => `tcp://127.0.0.1:${String(await freePort())}`;
    const config: ReplicaConfig = {
      cluster,
      replica: 0,
      dir: 'monday',
      voters: [0],
      replicas: [{ id: 0, peer: await port(), client: await port() }],
    };
    writeFileSync(join(cli.directory, 'same.yaml'), formatConfig(config));
    expect(await cli.run('serve', '--config', 'same.yaml')).toMatchObject({
      code: 254,
      stderr: expect.stringContaining('is a backup of cluster') as string,
    });
    const newConfig = { ...config, cluster: '00000000000000cd', dir: 'tuesday' };
    writeFileSync(join(cli.directory, 'new.yaml'), formatConfig(newConfig));
    expect(await cli.run('restore', 'monday', '--config', 'new.yaml')).toMatchObject({ code: 0 });
    const replica = await startReplica({ ...newConfig, dir: join(cli.directory, 'tuesday') });
    const exported = await cli.run('export', 'any/', '--endpoints', replica.client);
    expect(exported.stdout.trimEnd().split('\n').sort()).toStrictEqual(lines);
    await replica.stop();
    const file = join(cli.directory, 'monday/snapshot-00000002');
    const bytes = readFileSync(file);
    writeFileSync(file, bytes.fill(7, 20));
    expect(await cli.run('verify', 'monday', '--details')).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(
        /^monday is DAMAGED: it contains no intact state.*\n {2}snapshot 2 /,
      ) as string,
    });
  });
});

describe('the client library', () => {
  it('applies concurrent appends in call order, and rejects calls after close()', async () => {
    const client = await connect({ endpoints: dev.endpoints.slice(0, 1), timeoutMs: 20_000 });
    const numbers = Array.from({ length: 200 }, (_, number) => number);
    await Promise.all(numbers.map((number) => client.append('order', `${String(number)},`)));
    expect(await client.get('order')).toBe(numbers.map((number) => `${String(number)},`).join(''));
    expect(await client.cas('order', 'no', 'yes')).toBe(false);
    expect(await client.get('order', { read: 'here' })).toContain('199,');
    const found: string[] = [];
    for await (const [key, value] of client.entries({ from: 'order', to: 'order ' })) {
      found.push(key, value.slice(-4));
    }
    expect(found).toStrictEqual(['order', '199,']);
    await client.close();
    await expect(client.put('a', 'b')).rejects.toThrow(KvError);
  });
});

describe('many clients in one process', () => {
  it('400 clients can connect, although that exceeds the default ZeroMQ socket limit', async () => {
    const clients: KvClient[] = [];
    while (clients.length < 400) {
      const batch = Array.from({ length: 20 }, () => connect({ endpoints: dev.endpoints }));
      clients.push(...(await Promise.all(batch)));
    }
    await clients.at(-1)?.put('by', 'the last');
    expect(await clients[0]?.get('by')).toBe('the last');
    await Promise.all(clients.map((client) => client.close()));
  }, 120_000);
});

describe('malformed frames', () => {
  it('a replica drops, counts and logs malformed frames, and keeps serving requests', async () => {
    const rawSocket = new Dealer({ linger: 0 });
    rawSocket.connect(dev.endpoints[0] ?? '');
    await rawSocket.send('what is this?');
    await rawSocket.send(Buffer.alloc(300, 7));
    await waitUntil(
      'both malformed frames are counted',
      async () => ((await fetchStatuses())[0]?.status?.counters.badFrames ?? 0) >= 2,
    );
    rawSocket.close();
    // The log line travels through a separate pipe, so it can arrive after the counter has changed.
    await waitUntil('the dropped frame is logged', () => {
      return dev.stderr().includes('replica 0: dropped a frame of 13 bytes from a client: ');
    });
    expect(await cli.run('put', 'still', 'here')).toMatchObject({ code: 0 });
  });
});

describe('replica supervision', () => {
  it('kvpaxos dev restarts a killed replica, and the data remains readable', async () => {
    await cli.run('put', 'kept', 'yes');
    const [victim = -1] = dev.pids;
    process.kill(victim, 'SIGKILL');
    expect(await cli.run('get', 'kept')).toMatchObject({ stdout: 'yes\n' });
    await waitUntil('the replica has restarted', async () => {
      const pid = (await fetchStatuses())[0]?.status?.pid;
      return pid !== undefined && pid !== victim;
    });
    expect(dev.stderr()).toContain(
      `replica 0 (process ${String(victim)}) exited on signal SIGKILL; restarting`,
    );
  });
});

describe('kvpaxos dev shutdown', () => {
  it('Ctrl-C stops all replicas, and the data persists across a restart', async () => {
    await cli.run('put', 'stays', 'yes');
    const pids = (await fetchStatuses()).map(({ status }) => status?.pid ?? -1);
    expect(await dev.stop('SIGINT')).toBe(130);
    expect(pids.filter(isAlive)).toStrictEqual([]);
    await start();
    expect(await cli.run('get', 'stays')).toMatchObject({ stdout: 'yes\n' });
    expect(await cli.run('get', 'kept')).toMatchObject({ stdout: 'yes\n' });
  }, 120_000);

  it('the replicas exit when kvpaxos dev is killed with SIGKILL', async () => {
    const pids = (await fetchStatuses()).map(({ status }) => status?.pid ?? -1);
    expect(pids).not.toContain(-1);
    await dev.stop('SIGKILL');
    await waitUntil('all replicas have exited', () => pids.every((pid) => !isAlive(pid)));
    await start();
    expect(await cli.run('get', 'stays')).toMatchObject({ stdout: 'yes\n' });
  }, 120_000);

  it('inspect reports an undamaged data directory after a clean shutdown', async () => {
    expect(await dev.stop('SIGTERM')).toBe(0);
    const { code, stdout } = await cli.run('inspect', 'data/r0');
    expect(code).toBe(0);
    expect(stdout).toContain('identity of replica 0, generation 0');
    expect(parseJsonOutput(await cli.run('inspect', 'data/r0', '--json'))).toMatchObject({
      replica: 0,
      life: 0,
      isDoubtful: false,
      isDamaged: false,
    });
    await start();
  }, 120_000);
});
