// Checks that the programs and commands in the manual of 0.8.0 work with the current packages.

import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runInProcess } from '../support/checker-cli.ts';
import { TEMPLATES } from '../../src/cli/arguments/templates.ts';
import { createCliHarness } from '../cli/cli-harness.ts';
import { createStoreCli } from '../cli/store/cli-harness.ts';
import { installOffline } from '../support/offline-install.ts';
import { Project } from '../support/project.ts';
import { CHECKOUT } from '../support/tarballs.ts';
import { missing } from '../support/prerequisites.ts';
import { LOADED_SYSTEMS, RACE_EXAMPLES, RUNS, UPGRADE_STEPS } from './guide-runs.ts';
import { commandsOf, filesOf, flagsOf, optionsOf } from './manual.ts';
import { newFolder, reassignPorts, unpack } from './releases.ts';

const manual = unpack('0.8.0', 'guides', newFolder());
for (const { step, file, from, to } of UPGRADE_STEPS) {
  const text = readFileSync(join(manual, file), 'utf8');
  if (!text.includes(from)) throw new Error(`${step}: ${file} does not contain ${from}`);
  writeFileSync(join(manual, file), text.split(from).join(to));
}
const pages = new Map(
  readdirSync(manual, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.md'))
    .map((path) => [path, readFileSync(join(manual, path), 'utf8')]),
);
const pageFiles = [...pages].flatMap(([page, markdown]) =>
  [...filesOf(markdown)].map(([name, text]) => ({ page, path: join(page, name), text })),
);
const UNLISTED_FLAGS = new Set([
  // These belong to Node.js, pnpm, a server or a benchmark.
  '--allow-build',
  '--hasty',
  '--heap-growing-percent',
  '--inspect-brk',
  '--max-old-space-size',
  '--rounds',
  // The help hides these, so the run of the Maelstrom template passes them.
  '--log-net-recv',
  '--log-net-send',
]);

const cli = createCliHarness();
afterAll(cli.clear);

describe('the commands in the manual of 0.8.0', () => {
  const store = createStoreCli();
  afterAll(store.cleanUp);
  const commands = [...pages.values()].flatMap(commandsOf);

  async function flagsInHelp(program: string, words: readonly string[]): Promise<string[]> {
    const args = [...words.slice(0, words[0] === 'member' ? 2 : 1), '--help'];
    const { stdout } = await (program === 'porcupine-ts'
      ? runInProcess(args)
      : (program === 'linlab' ? cli : store).run(...args));
    // An unknown subcommand prints the help of its program. An alias follows its command's name.
    expect(stdout).toMatch(new RegExp(`${program} (\\w+\\|)?${words[0] ?? ''}`));
    return stdout.match(/(?<![\w-])--?[a-z][\w-]*/g) ?? [];
  }

  it('have subcommands, flags and templates that still exist', async () => {
    const unseen = new Set([...pages.values()].flatMap(flagsOf));
    expect(commands.length).toBeGreaterThan(200);
    for (const { program, words, flags } of commands) {
      const known = await flagsInHelp(program, words);
      const unknown = flags.filter((flag) => !known.includes(flag));
      expect.soft(unknown, `${program} ${words.join(' ')}`).toEqual([]);
      if (program === 'linlab' && words[0] === 'init' && /^[a-z]/.test(words[1] ?? ''))
        expect(Object.keys(TEMPLATES)).toContain(words[1]);
      for (const flag of known) unseen.delete(flag);
    }
    expect([...unseen].filter((flag) => !UNLISTED_FLAGS.has(flag))).toEqual([]);
  });
});

describe.skipIf(missing('shell'))('the programs in the manual of 0.8.0', () => {
  const project = new Project('module');

  // Each page gets a directory with its own name, which has the page's files and the examples.
  beforeAll(async () => {
    await installOffline(project);
    for (const name of ['@types', 'node-zookeeper-client', 'vitest']) {
      const path = join('node_modules', name);
      if (!existsSync(project.path(path))) symlinkSync(join(CHECKOUT, path), project.path(path));
    }
    cpSync(join(manual, 'checker/examples/races'), project.path('races'), { recursive: true });
    for (const folder of new Set(['examples', ...pageFiles.map(({ page }) => page)])) {
      cpSync(join(manual, 'examples'), project.path(folder), { recursive: true });
      symlinkSync(project.path('node_modules'), project.path(join(folder, 'node_modules')));
    }
    for (const { path, text } of pageFiles) project.write(path, text);
    cpSync(unpack('0.8.0', 'emitted', manual), project.path('examples'), { recursive: true });
    await reassignPorts([project.path('docs/kvpaxos/usage.md/embedded.mjs')]);
  });

  it('type-check, and so do the names of the options in partial examples', async () => {
    const options = new Set([...pages.values()].flatMap(optionsOf));
    expect(options.size).toBeGreaterThan(20);
    project.write(
      'options.ts',
      `import type { defineSystem } from 'linlab';
      import type { race } from 'linlab/porcupine/race';
      type Keys<T> = T extends unknown ? keyof T : never;
      type WithNode<T> = T | (T extends { node?: infer N } ? NonNullable<N> : never);
      type Options<F> = F extends { (a: infer A): unknown; (b: infer B): unknown; (c: infer C): unknown }
        ? Keys<WithNode<A | B | C>> : never;
      export const shown: (Options<typeof defineSystem> | Options<typeof race>)[] = ${JSON.stringify([...options])};`,
    );
    // The example of services.md imports its reader's application.
    project.write('checker/docs/src/db.ts', 'export declare const pool: any;');
    project.write('checker/docs/src/seats.ts', 'export declare const book: any, cancel: any;');
    const common = { module: 'preserve', target: 'es2023', types: ['node'], skipLibCheck: true };
    const paths = pageFiles.map(({ path }) => path);
    project.write('tsconfig.json', {
      compilerOptions: { ...common, strict: true, allowImportingTsExtensions: true },
      include: [
        'options.ts',
        'examples/*.ts',
        'races',
        ...paths.filter((path) => path.endsWith('.ts')),
      ],
    });
    await project.run(`node '${CHECKOUT}/node_modules/typescript-7/bin/tsc' --noEmit`);
  });

  for (const { page = 'examples', command, code, output, needs = [] } of RUNS) {
    it.skipIf(missing(...needs))(`${page}: ${command}`, async () => {
      expect(await project.run(`cd ${page} && ${command}`, code)).toContain(output);
    });
  }

  it('print the values that their comments show', async () => {
    const examples = pageFiles.filter(
      ({ path, text }) => /example-\d+\.mjs$/.test(path) && text.includes('console.log'),
    );
    const imports = examples.map(({ path }) => `await import('./${path}');`);
    project.write('print.mjs', imports.join('\n'));
    const shown = examples.flatMap(
      ({ text }) => text.match(/(?<=^console.log.*; \/\/ ).*/gm) ?? [],
    );
    expect(shown.length).toBeGreaterThan(10);
    expect((await project.run('node print.mjs 2> race.log')).trim().split('\n')).toEqual(shown);
  });

  it('find the race in each faulty class, pass its fix, and load the other templates', async () => {
    project.write(
      'races.mts',
      `import { rejects } from 'node:assert/strict';
      for (const [name, [faulty, fixed]] of Object.entries(${JSON.stringify(RACE_EXAMPLES)})) {
        const example = await import('./races/' + name + '.ts');
        await rejects(example.raceOf(example[faulty], { seed: 1, keep: false }), { name: 'RaceError' }, name);
        await example.raceOf(example[fixed], { seed: 1, keep: false, runs: 50 });
      }
      for (const file of ${JSON.stringify(LOADED_SYSTEMS)}) await import('./examples/' + file);
      console.log('done');`,
    );
    expect(await project.run('tsx races.mts')).toContain('done');
  });

  it('use a running store', async () => {
    const page = 'docs/kvpaxos/usage.md';
    const output = project.start('kvpaxos dev --dir store --port 0 --json');
    await expect.poll(output, { timeout: 60_000 }).toContain('"client"');
    const endpoint = /"client":"([^"]+)"/.exec(output())?.[1] ?? '';
    for (const [name, expected] of Object.entries({
      'jobs.mjs': 'alice got the job\nbob lost to alice\njob/7 taken\n',
      'expiry.mjs': 'online/alice yes\nonline/alice expired\n',
    })) {
      const path = join(page, name);
      project.write(path, project.read(path).replace(/tcp:\/\/[\d.:]+/, endpoint));
      expect(await project.run(`node ${path}`)).toBe(expected);
    }
  });
});
