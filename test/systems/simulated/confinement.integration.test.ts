// A simulated test changes nothing outside its own directories, also while real processes confirm a finding.

// @module-tag own-process

import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { describeConfirmed } from '../../../src/cli/output/format.ts';
import { SMOKE_TESTS } from '../../../src/builtin/deployed/smoke-tests.ts';
import { deployedStore } from '../../../src/builtin/deployed/system.ts';
import { checkRun, runCampaign } from '../../../src/index.ts';
import { examineSavedFailure } from '../../../src/lab/replay/examine.ts';
import type { StartRequest } from '../../../src/lab/run/confinement.ts';
import type { SystemUnderTest } from '../../../src/lab/run/system.ts';
import { withAttention } from '../../../src/lab/run/watch.ts';
import { programWith } from './programs.ts';
import { scenarioWith } from './systems.ts';

const CONFINED: StartRequest = { isConfined: true };
const READ = scenarioWith([{ kind: 'get', key: 'x' }]);
const WRONG = "const handle = () => 'wrong'";

const { resolve } = createRequire(import.meta.url);
const load = (name: string): string => `require(${JSON.stringify(resolve(name))})`;
/** Both packages need Node.js 22. */
const SQLITE = isBuiltin('node:sqlite')
  ? [load('better-sqlite3'), "require('node:sqlite').DatabaseSync"]
  : [];

/** Returns a program among a user's files, and a check that they are all as they were. */
function project(source: string, options = {}) {
  const prelude = "const fs = require('fs'), dir = process.argv[3]";
  const { cwd, write, system } = programWith(`${prelude}; ${source}`, {}, options);
  write('db.json', 'my own file');
  write('uploads/a', 'my own upload');
  const list = () =>
    readdirSync(cwd, { recursive: true, encoding: 'utf8' }).map((name) => {
      const stats = statSync(join(cwd, name));
      return [name, stats.mode, stats.isFile() && readFileSync(join(cwd, name), 'utf8')];
    });
  const before = list();
  return { cwd, system, expectIntact: () => expect(list()).toEqual(before) };
}

async function runOnce(system: SystemUnderTest, host: 'sim' | 'live', scenario = READ) {
  const running = await system.start(host, CONFINED);
  return running.execute(scenario).finally(() => running.stop());
}

const findOne = async (system: SystemUnderTest, shrink = false) =>
  (await runCampaign({ system, seed: 1, casesMax: 5, findingsMax: 1, shrink })).findings;

describe('a finding', () => {
  it('is not confirmed if the program deletes a directory, and the output says why', async () => {
    const { cwd, system, expectIntact } = project(
      `${WRONG}; fs.rmSync('uploads', { recursive: true })`,
    );
    const text = (await findOne(system, true)).map(describeConfirmed).join();
    expectIntact();
    expect(text).toContain(`real processes (n0 would change ${cwd}/uploads`);
    expect(text).not.toContain('--host live');
  });

  it('leaves a file alone when it is shrunk later', async () => {
    const { system, expectIntact } = project(`${WRONG}; fs.writeFileSync('db.json', '')`);
    const { findings } = await examineSavedFailure({
      system: withAttention(system, {}),
      host: 'sim',
      scenario: READ,
      guarantees: ['linearizable'],
      signal: new AbortController().signal,
      budget: undefined,
      repeats: { times: 1, runsMax: 10, msMax: Infinity, isForced: false },
    });
    expectIntact();
    expect(findings[0]?.confirmed).toMatchObject({ live: null, liveSkipped: 'outside-files' });
  });

  it(
    'is confirmed if the program changes only `dir` and the temporary directory',
    { tags: 'conformance' },
    async () => {
      const { system } = project(`${WRONG};
      fs.readFileSync('db.json');
      fs.mkdirSync('uploads', { recursive: true });
      fs.rmSync('missing', { force: true });
      fs.writeFileSync('/dev/null', 'a');
      fs.writeFileSync(fs.mkdtempSync(require('os').tmpdir() + '/a') + '/b', 'a');
      fs.promises.writeFile(dir + '/a', 'a').then(() => fs.promises.rename(dir + '/a', dir + '/b'));
      for (const [index, Database] of [${SQLITE.join()}].entries())
        new Database(dir + '/db' + index).exec('create table if not exists t (a)')`);
      expect((await findOne(system))[0]?.confirmed.live).toBe(true);
    },
  );
});

it.each([
  "try { fs.writeFileSync('db.json', '') } catch {}",
  "fs.promises.appendFile('db.json', 'a')",
  "fs.createWriteStream('new.log')",
  "fs.renameSync('db.json', dir + '/db.json')",
  "fs.chmodSync('db.json', 0o400)",
  "fs.symlinkSync(process.cwd(), dir + '/link'); fs.truncateSync(dir + '/link/db.json')",
  `new (require('worker_threads').Worker)("require('fs').unlinkSync('db.json')", { eval: true, env: {} })`,
  "require('net').createServer().listen('new.sock').unref()",
  "require('child_process').execFileSync(process.execPath, ['-e', 'fs.rmSync(`db.json`)'])",
  `new (${load('classic-level-2')}.ClassicLevel)('uploads').open()`,
  `const socket = new (${load('zeromq')}.Pull)(); socket.bind('ipc://db.json').then(() => socket.close())`,
  ...SQLITE.flatMap((name) => [
    `new (${name})('new.db').exec('create table t (a)')`,
    `new (${name})(':memory:').exec("vacuum into '" + process.cwd() + "/' || 'new.db'")`,
  ]),
])(
  '%s changes nothing in the simulator, and stops a confined process',
  { tags: 'conformance' },
  async (source) => {
    // Without a server, the process ends once the call has had its effect.
    const { system, expectIntact } = project(`${source}; return`);
    await expect(runOnce(system, 'sim')).rejects.toThrow(/exited|cannot simulate/);
    expectIntact();
    await expect(runOnce(system, 'live')).rejects.toThrow(/^n0 would /);
    expectIntact();
  },
);

it('the deployed store runs as confined processes', async () => {
  const outcome = await runOnce(deployedStore(), 'live', SMOKE_TESTS.at(-1)?.scenario);
  expect(checkRun(outcome).verdict).toBe('linearizable');
  expect(outcome.history.map(({ type }) => type)).toContain('ok');
});

it('a confined process keeps its guard if the definition sets NODE_OPTIONS', async () => {
  const { system } = programWith("require('fs').writeFileSync('a', '')", {
    NODE_OPTIONS: '--no-warnings',
  });
  await expect(runOnce(system, 'live')).rejects.toThrow('would change');
});

it(
  'a confined process cannot connect to a server outside its cluster',
  { tags: 'conformance' },
  async () => {
    const onConnection = vi.fn((socket) => socket.destroy());
    const server = createServer(onConnection).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const { system } = project(`const handle = () => code; let code = 'none';
    require('net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1')
      .on('error', (error) => (code = error.code))`);
    const { history } = await runOnce(system, 'live');
    expect(history[1]?.output).toBe('ECONNREFUSED');
    expect(onConnection).not.toHaveBeenCalled();
  },
);

describe('the adapter', () => {
  it('is stopped before it changes a file during a confirmation', async () => {
    const { cwd, system, expectIntact } = project('', {
      setup: () => writeFileSync(join(cwd, 'db.json'), ''),
    });
    await expect(runOnce(system, 'live')).rejects.toThrow(`adapter would change ${cwd}/db.json`);
    expectIntact();
  });

  if (SQLITE.length > 0)
    it(
      'cannot use a native library to change a file during a simulated run',
      { tags: 'conformance' },
      async () => {
        const Database = createRequire(import.meta.url)('better-sqlite3') as new (
          path: string,
        ) => object;
        new Database(':memory:');
        const { cwd, system, expectIntact } = project('', {
          setup: () => new Database(join(cwd, 'new.db')),
        });
        await expect(runOnce(system, 'sim')).rejects.toThrow(`would change ${cwd}/new.db`);
        expectIntact();
      },
    );

  it.each(['sim', 'live'] as const)(
    'changes no file after its run on %s has ended',
    async (host) => {
      let resume = (): void => undefined;
      const resumed = new Promise<void>((done) => (resume = done));
      const attempts: Promise<void>[] = [];
      const writeLater = async (): Promise<void> => {
        await resumed;
        writeFileSync(join(cwd, 'db.json'), '');
      };
      const { cwd, system, expectIntact } = project("const handle = () => ''", {
        timeoutMs: 200,
        state: () => attempts[attempts.push(writeLater()) - 1],
        invariants: { holds: () => true },
      });
      await runOnce(system, host);
      resume();
      await expect(Promise.any(attempts)).rejects.toHaveProperty(
        'errors.0.code',
        'ERR_ACCESS_DENIED',
      );
      expectIntact();
    },
  );
});
