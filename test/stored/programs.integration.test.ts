// Runs programs written for the API of past releases against the current code.

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { parseScenario, CORRECT_STORE } from 'linlab';
import { expect, it, onTestFinished } from 'vitest';
import { parseCampaign } from '../../src/schemas/output.ts';
import { createCliHarness } from '../cli/cli-harness.ts';
import { freePort } from '../cli/queue/redis.ts';
import { check, convert, placeOfError } from './0.1.0/programs/check.ts';
import { ask } from './0.1.0/programs/client.ts';
import { firstFailure, run, search } from './0.1.0/programs/lab.ts';
import { expectLinearizable } from './0.1.0/programs/matcher.ts';
import { useEmbeddedStore } from './0.2.0/programs/replica.ts';
import { observed } from './0.2.0/programs/wrapper.ts';
import { newFolder, releasePath } from './releases.ts';

const folder = newFolder();

it('the released API checks and explains a history', async () => {
  expect(await check()).toStrictEqual([
    'in the order 0, 1',
    'and that order holds',
    'violation',
    'true',
    'holds',
    'violation',
  ]);
});

it('the released API parses, converts and renders a history', async () => {
  const text = `{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
`;
  const { written, page } = await convert(text);
  expect(written).toMatch(/^\{"format":"lin-hist\/1","model":"cas","ops":1,/);
  expect(page).toMatch(/^<!doctype html>/);
  expect(placeOfError(`${text}{:process`)).toMatch(/^FormatError: mine\.edn:3:/);
});

it('the released matcher accepts a linearizable history and rejects a violation', () => {
  const get = { kind: 'get', key: 'x' } as const;
  const invocation = { process: 0, type: 'invoke', time: 0, input: get } as const;
  const response = (output: string | null) =>
    ({ process: 0, type: 'ok', time: 1, output }) as const;
  expectLinearizable([invocation, response(null)]);
  expect(() => expectLinearizable([invocation, response('from nowhere')])).toThrow('x');
});

it('the released API runs, narrates, saves and renders a scenario', async () => {
  const { verdict, story, page } = await run();
  expect(verdict).toBe('linearizable');
  expect(story).toContain('r0');
  expect(page).toMatch(/^<!doctype html>/);
});

it('the released API finds and shrinks a failure of a custom protocol rule', async () => {
  const failure = await firstFailure(100);
  expect(parseScenario(failure ?? '', 'failure.json').replicas).toBe(3);
});

it('the released API runs a campaign and counts its cases', async () => {
  const { cases, findings } = await search(CORRECT_STORE);
  expect([cases, findings]).toStrictEqual([10, []]);
});

it('a client request fails when the endpoint is not a kvpaxos replica', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await ask(`tcp://127.0.0.1:${String(port)}`)).toBe('fail');
});

it('an embedded replica serves commits, watches and listings', async () => {
  const endpoint = async (): Promise<string> => `tcp://127.0.0.1:${String(await freePort())}`;
  expect(await useEmbeddedStore(folder, await endpoint(), await endpoint())).toMatchObject({
    state: { kind: 'state', entries: new Map([['job/1', 'open']]) },
    commits: [{ done: true }, { done: false, values: { 'job/1': 'taken' } }],
    change: { changes: [['job/1', 'taken']] },
    entries: [['job/1', 'taken']],
    role: 'leader',
  });
});

// User code must not receive operation kinds that were added after the release. A type cast could
// hide one from the compiler, so this test checks at run time.
it('a system that wraps kvpaxos receives only single-key operations', async () => {
  const kinds = new Set<string>();
  const system = observed(({ kind }) => kinds.add(kind));
  await search(system, 60);
  expect([...kinds].sort()).toStrictEqual(['append', 'cas', 'delete', 'get', 'put']);
});

it('linlab run generates commits for kvpaxos, but not for a system that wraps it', async () => {
  const cli = createCliHarness();
  onTestFinished(cli.clear);
  const run = async (system: string): Promise<string[]> => {
    const flags = ['--host', 'sim', '--cases', '20', '--seed', '1', '--json'];
    const { code, stdout, stderr } = await cli.run('run', '--system', system, ...flags);
    expect(code, stderr).toBe(0);
    return Object.keys(parseCampaign(stdout, 'stdout').service?.operations ?? {});
  };
  expect(await run('kvpaxos')).toContain('commit');
  expect(await run(releasePath('0.1.0', 'programs/wrapping-system.ts'))).not.toContain('commit');
});
