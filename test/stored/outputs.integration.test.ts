// Checks that programs written for a past release can read the current files and JSON output.

import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { publishedSchemas } from '../../src/builtin/published-schemas.ts';
import { newRepository } from '../cli/bisect/repository.ts';
import { createCliHarness } from '../cli/cli-harness.ts';
import { findBrokenFields, loadReleasedSchemas } from './fields.ts';
import { newFolder, releasePath, RELEASES, unpack } from './releases.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const MUTANTS = join(ROOT, 'scenarios/mutants');
const cli = createCliHarness();
afterAll(cli.clear);

/** The collected JSON outputs, keyed by file path or command line. */
const collectedOutputs = new Map<string, unknown>();

const collect = (name: string, text: string): void =>
  void collectedOutputs.set(name, JSON.parse(text));
const collectFile = (path: string): void => collect(path, cli.read(path));

async function collectOutput(...argv: string[]): Promise<void> {
  collect(`linlab ${argv.join(' ')}`, (await cli.run(...argv, '--json')).stdout);
}

/** Collects the startup output of `linlab serve` and then stops the server. */
async function collectServeOutput(): Promise<void> {
  const interrupt = new AbortController();
  let text = '';
  const stdout = cli.sink((chunk) => {
    text += chunk;
    interrupt.abort();
  });
  const listenForInterrupt = (): AbortSignal => interrupt.signal;
  await cli.runWith({ stdout, listenForInterrupt }, 'serve', '.', '--port', '0', '--json');
  collect('linlab serve', text);
}

/** Collects the output of `linlab bisect` on a repository whose second commit introduces a bug. */
async function collectBisectOutput(): Promise<void> {
  const { folder, write, commit, clear } = newRepository();
  const systemWith = (rules: string): string => `import { kvpaxos } from 'linlab';
export const system = kvpaxos({ name: 'mine', description: 'mine', expected: 'linearizable',
  rules: { ${rules} }, module: import.meta.url });
`;
  write('.gitignore', 'node_modules\n');
  write('package.json', '{ "name": "mine", "type": "module" }\n');
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(ROOT, join(folder, 'node_modules/linlab'));
  write('mine.ts', systemWith(''));
  const good = commit('sound');
  write('mine.ts', systemWith('isDuplicate: () => false, isNext: () => true'));
  commit('broken');
  const argv = [join(MUTANTS, 'no-dedup.json'), '--system', './mine.ts', '--good', good, '--json'];
  const result = await cli.runWith({ cwd: folder, env: process.env }, 'bisect', ...argv);
  collect('linlab bisect', result.stdout);
  clear();
}

beforeAll(async () => {
  const flags = ['--system', 'kvpaxos:minority-quorum', '--host', 'sim', '--seed', '1'];
  const stderr = cli.sink(() => {
    // live.json exists only while the campaign is running.
    if (readdirSync(join(cli.folder, 'a')).includes('live.json')) collectFile('a/live.json');
  });
  const argv = ['run', ...flags, '--cases', '8', '--workers', '1', '--out', 'a', '--json'];
  collect('linlab run', (await cli.runWith({ stderr }, ...argv)).stdout);
  for (const name of ['campaign', 'counts']) collectFile(`a/${name}.json`);
  for (const folder of ['findings', 'runs']) {
    for (const name of readdirSync(join(cli.folder, 'a', folder)))
      collectFile(`a/${folder}/${name}`);
  }
  await collectOutput('watch', 'a');
  await collectOutput('compare', 'a', 'a');
  await collectOutput('replay', join(MUTANTS, 'local-reads.json'), '--host', 'sim');
  await collectOutput(
    'shrink',
    join(MUTANTS, 'no-dedup.json'),
    '--out',
    'b.json',
    '--budget',
    '20',
  );
  collectFile('b.json');
  await collectOutput('corpus', 'a/findings');
  await collectOutput('run', '--nonsense');
  await collectOutput('zoo', '--mutants', 'local-reads', '--trials', '1', '--cases', '1');
  await collectOutput('zoo', '--twins', '--cases', '1');
  await collectBisectOutput();
  await collectServeOutput();
});

describe.each(RELEASES)('output compatibility with release %s', (release) => {
  const schemas = loadReleasedSchemas(release);

  it('current outputs match the released schemas', () => {
    const seen = new Set<string>();
    for (const [where, output] of collectedOutputs) {
      const { format } = output as { readonly format: string };
      const [, name = ''] = /^linlab\/(.+)@1$/.exec(format) ?? [];
      const isValid = schemas.get(name);
      isValid?.(output);
      expect([where, format, isValid?.errors]).toStrictEqual([where, format, null]);
      seen.add(name);
    }
    // Other test files in this directory cover these schemas.
    const others = [
      'history',
      'isolation',
      'kvpaxos-config',
      'status',
      'trace',
      'system-run',
      'system-scenario',
    ];
    expect([...seen, ...others]).toEqual(expect.arrayContaining([...schemas.names]));
  });

  it('still publishes every released schema', () => {
    const files = schemas.names.map((name) => `${name}.schema.json`);
    expect([...publishedSchemas().keys()]).toEqual(expect.arrayContaining(files));
  });

  it('outputs without a schema keep all released fields', async () => {
    const outputs = unpack(release, 'outputs', newFolder());
    const readReleasedOutput = (name: string) =>
      JSON.parse(readFileSync(join(outputs, `${name}.json`), 'utf8'));
    const history = releasePath(release, 'files/history.json');
    const checkResult = await cli.run('check', history, '--spec', 'register', '--json');
    expect(
      findBrokenFields(readReleasedOutput('check'), JSON.parse(checkResult.stdout)),
    ).toStrictEqual([]);
    const systems = await cli.run('systems', '--json');
    const before = readReleasedOutput('systems').systems as readonly { readonly name: string }[];
    // Skip one system that a past release wrongly listed as correct. It is now listed as a mutant,
    // so its entry has different fields.
    const comparableSystems = before.filter(
      ({ name }) => name !== 'kvpaxos:waits-beyond-its-reign',
    );
    expect(
      findBrokenFields({ systems: comparableSystems }, JSON.parse(systems.stdout)),
    ).toStrictEqual([]);
  });
});
