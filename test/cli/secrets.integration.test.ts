// Plants made-up secrets in systems that fail, and searches every output for them.
// @module-tag own-process

import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { inflateRawSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { testSystem, ViolationError } from '../../src/index.ts';
import { maskNodeFile, maskSecrets, withoutSecrets } from '../../src/lab/run/secrets.ts';
import { Program } from '../../src/systems/real/program.ts';
import type { CliHarness } from './cli-harness.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';
import { system as vault, vaultThat } from './fixtures/leaky-vault.ts';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));

const TOKEN = 'planted-Env7/Hq2+Lx';
/** Every secret starts with the same word, which the Basic header has in Base64. */
const PLANTED = new RegExp(`planted|Hq2|${btoa('app:planted-')}`);

let cli: CliHarness;

beforeEach(() => {
  cli = createCliHarness();
  vi.stubEnv('STORE_TOKEN', TOKEN);
  vi.stubEnv('OTHER_TOKEN', 'planted-Oth5Jd8Wq');
});
afterEach(() => {
  cli.clear();
  vi.unstubAllEnvs();
});

const savedFiles = (): string[] =>
  readdirSync(cli.folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));

const filesWithSecrets = (): string[] =>
  savedFiles().filter((file) => PLANTED.test(readFileSync(file, 'utf8')));

const fileIn = (folder: string): string =>
  savedFiles().find((file) => file.startsWith(join(cli.folder, 'out', folder))) ?? '';

it('keeps the secrets of servers out of every output of a campaign and of its replay', async () => {
  const system = ['--system', fixture('leaky-system.ts')];
  const limits = '--host sim --seed 1 --cases 20 --findings 1 --no-shrink'.split(' ');
  const interrupt = { listenForInterrupt: () => AbortSignal.abort() };
  const cut = await cli.runWith(
    interrupt,
    'run',
    ...system,
    ...limits,
    '--workers',
    '1',
    '--out',
    'out',
  );
  expect(cut.code, cut.stderr).toBe(130);
  expect(cli.read('out/progress.json')).not.toMatch(PLANTED);
  // Only the worker starts nodes, so this process has to learn their secrets from it.
  const run = await cli.run('run', '--resume', 'out', '--workers', '2');
  expect(run.code, run.stderr).toBe(1);
  expect(filesWithSecrets()).toEqual([]);
  const record = readFileSync(fileIn('runs'), 'utf8');
  expect(record).toContain('connecting to postgres://app:***@db.invalid/shop as ***');
  expect(record).toContain('signing with ***.');
  expect(record).toContain('paying with *** and ***.');
  expect(record).toContain('?t=*** Basic ***');
  expect(fileIn('nodes')).not.toBe('');

  const outputs = ['--json', '--report', 'replay.html', '--emit-test', 'replay.test.ts'];
  const replay = await cli.run('replay', fileIn('findings'), ...system, ...outputs);
  expect(parseJsonOutput(replay)).toMatchObject({ verdict: 'violation' });
  expect(inspect([run, replay], { maxStringLength: null })).not.toMatch(PLANTED);
  expect(filesWithSecrets()).toEqual([]);
});

it('saves secrets in operations as placeholders, which a replay and a recheck understand', async () => {
  const options = { seed: 1, cases: 20, out: join(cli.folder, 'out') };
  const error = await testSystem(vault, options).catch((each: unknown) => each);
  expect(error).toBeInstanceOf(ViolationError);
  expect(inspect(error)).not.toMatch(PLANTED);
  const replay = fileIn('findings');
  expect(readFileSync(replay, 'utf8')).toContain('***STORE_TOKEN***');
  await expect(testSystem(vault, { replay })).rejects.toThrow(ViolationError);
  const system = ['--system', fixture('leaky-vault.ts')];
  const printed = await cli.run('replay', replay, ...system, '--emit-test', 'vault.test.ts');
  expect(printed.stdout).toContain('***');
  expect(printed.stdout).not.toMatch(PLANTED);
  expect(cli.read('vault.test.ts')).toContain('set these environment variables');
  expect(filesWithSecrets()).toEqual([]);

  // One mask for both tokens would make the wrong result look right.
  vi.unstubAllEnvs();
  const recheck = await cli.run('recheck', fileIn('runs'), '--json');
  expect(parseJsonOutput(recheck)).toMatchObject({ verdict: 'violation' });
  await expect(testSystem(vault, { replay })).rejects.toThrow(/no verdict.*Set STORE_TOKEN/);
});

it('masks the pages of checked histories', async () => {
  const lines = (events: object[]): string => events.map((each) => JSON.stringify(each)).join('\n');
  const calls = (f: string, ...values: unknown[]) =>
    values.map((value, nth) => ({ process: 0, type: nth % 2 ? 'ok' : 'invoke', f, value }));
  const append = [['append', TOKEN, 1]];
  cli.write('kv.jsonl', lines([...calls('write', TOKEN, TOKEN), ...calls('read', null, 'other')]));
  cli.write(
    'txn.jsonl',
    lines(calls('txn', append, append, [['r', TOKEN, null]], [['r', TOKEN, [2]]])),
  );
  const kv = await cli.run(
    'check',
    'kv.jsonl',
    '--model',
    'register',
    '--html',
    join(cli.folder, 'kv.html'),
  );
  const txn = await cli.run(
    'check',
    'txn.jsonl',
    '--isolation',
    'serializable',
    '--html',
    join(cli.folder, 'txn.html'),
  );
  expect([kv.code, txn.code], kv.stderr + txn.stderr).toEqual([1, 1]);
  const [, data = ''] = /id="history">([^<]*)/.exec(cli.read('kv.html')) ?? [];
  const timeline = inflateRawSync(Buffer.from(data, 'base64')).toString();
  for (const text of [cli.read('txn.html'), timeline]) expect(text).toContain('***');
  expect(cli.read('kv.html') + cli.read('txn.html') + timeline).not.toMatch(PLANTED);
});

it('masks the error of a system that cannot start', async () => {
  const broken = vaultThat(() => {
    throw new Error(`cannot log in with ${TOKEN}`);
  });
  const options = { cases: 1, out: join(cli.folder, 'out') };
  const error = await testSystem(broken, options).catch((each: unknown) => each);
  expect(inspect(error)).toContain('cannot log in with ***');
  expect(inspect(error)).not.toMatch(PLANTED);
  expect(filesWithSecrets()).toEqual([]);
});

it('masks the secrets in the .env files that a real process may load', async () => {
  for (const name of ['app/src', 'app/.env', 'other'])
    mkdirSync(join(cli.folder, name), { recursive: true });
  const files = ['.env', 'app/.env.local', 'app/src/.env', 'app/settings', 'other/.env'];
  const values = files.map((_, index) => `v${String(index)}-Fz`.repeat(2));
  for (const [index, file] of files.entries())
    cli.write(file, `export DB_PASS="${values[index] ?? ''}"\n`);
  const program = new Program({
    command: () => 'cd app && true --env-file=settings src/main.py',
    commandPrefix: [],
    cwd: cli.folder,
    environment: () => ({}),
    onChange: () => undefined,
  });
  program.start();
  await vi.waitUntil(() => program.ending, { timeout: 20_000 });
  expect(values.map(maskSecrets)).toEqual(['***', '***', '***', '***', values[4]]);
});

it('overwrites the credentials in a text file of a node, and keeps its offsets', () => {
  const log = (secret: string): Buffer =>
    Buffer.from(`é→ {"password":"${secret}","url":"/é?api_key=${secret}","x-api-key":"${secret}"}`);
  const { length: size } = log('k9Xw2mPq');
  const masked = maskNodeFile({
    path: 'n0/app.log',
    size,
    base64: log('k9Xw2mPq').toString('base64'),
  });
  expect(Buffer.from(masked.base64, 'base64').toString()).toBe(log('********').toString());
});

it('keeps the bytes of a binary data file, which may have a checksum', () => {
  const file = { path: 'n0/wal', size: 64, base64: btoa(`\0${TOKEN}`) };
  expect(maskNodeFile(file)).toEqual(file);
});

it('keeps a verdict or a kind of fault that equals a secret', () => {
  vi.stubEnv('FIRST_PASSWORD', 'linearizable');
  vi.stubEnv('SECOND_PASSWORD', 'power-loss');
  const tags = { verdict: 'linearizable', scenario: { faults: [{ kind: 'power-loss' }] } };
  expect(withoutSecrets({ ...tags, log: 'power-loss' })).toEqual({ ...tags, log: '***' });
});
