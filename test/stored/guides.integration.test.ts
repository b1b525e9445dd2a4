// Checks that the programs and commands in the released manual work with the current packages. It
// replays the findings that the release saved, and leaves the searches to guide-searches.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runInProcess } from '../support/checker-cli.ts';
import { TEMPLATES } from '../../src/cli/arguments/templates.ts';
import { createCliHarness } from '../cli/cli-harness.ts';
import { createStoreCli } from '../cli/store/cli-harness.ts';
import { sampleOf } from '../support/runs.ts';
import { CHECKOUT } from '../support/tarballs.ts';
import { missing } from '../support/prerequisites.ts';
import { createGuideProject, editProgram, unpackManual } from './guide-project.ts';
import {
  CAMPAIGN_PROGRAMS,
  FAULTY_SYSTEMS,
  LOADED_SYSTEMS,
  RACE_EXAMPLES,
  RACE_PROGRAMS,
  RELEASE,
  RUNS,
} from './guide-runs.ts';
import { commandsOf, flagsOf, optionsOf, pageFilesOf, readPages } from './manual.ts';
import { reassignPorts, releasesWith, unpack } from './releases.ts';

const manual = unpackManual();
const pages = readPages(manual);
const pageFiles = pageFilesOf(pages);
const UNLISTED_FLAGS = new Set([
  // These belong to Node.js, pnpm, a server or a benchmark.
  '--allow-build',
  '--data',
  '--env-file',
  '--hasty',
  '--heap-growing-percent',
  '--http',
  '--id',
  '--inspect-brk',
  '--listen',
  '--max-old-space-size',
  '--password',
  '--peers',
  '--rounds',
  // The help hides these, so the run of the Maelstrom template passes them.
  '--log-net-recv',
  '--log-net-send',
]);

const cli = createCliHarness();
afterAll(cli.clear);

describe(`the commands in the manual of ${RELEASE}`, () => {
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

describe.skipIf(missing('shell'))(`the programs in the manual of ${RELEASE}`, () => {
  const project = createGuideProject(manual);
  beforeAll(() => reassignPorts([project.path('docs/kvpaxos/usage.md/embedded.mjs')]));

  it('type-check, and so do the names of the options in partial examples', async () => {
    const options = new Set([...pages.values()].flatMap(optionsOf));
    // The liveness guide shows this method of its reader's object.
    options.delete('put');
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

  for (const { page = 'examples', command, code, output, needs = [] } of sampleOf(RUNS)) {
    it.skipIf(missing(...needs))(`${page}: ${command}`, { tags: 'sampled' }, async () => {
      expect(await project.run(`cd ${page} && ${command}`, code)).toContain(output);
    });
  }

  for (const { page, file, isRealTime, needs = [] } of FAULTY_SYSTEMS) {
    it.skipIf(missing(...needs))(`${page}: the saved finding of ${file} still fails`, async () => {
      const path = `findings/${page}/${file}.json`;
      const { expected } = JSON.parse(project.read(path)) as { expected?: { signature: string } };
      const flags = isRealTime ? '--budget 3m' : '--host sim --exact';
      const command = `linlab replay '${project.path(path)}' --system ${file} ${flags} --json`;
      const output = await project.run(`cd ${page} && ${command}`, 1);
      expect(output).toContain(JSON.stringify(isRealTime ? 'violation' : expected?.signature));
    });
  }

  for (const { page, file, command, code, output } of RACE_PROGRAMS) {
    it(`${page}: the saved race of ${file} still fails`, async () => {
      const replay = project.read(`findings/${page}/${file}.txt`);
      editProgram(project, join(page, file), /\brace\(\{/, `race({ replay: ${replay},`);
      expect(await project.run(`cd ${page} && ${command}`, code)).toContain(output);
    });
  }

  for (const { page, file, command, code, output, gateOptions } of CAMPAIGN_PROGRAMS) {
    it(`${page}: ${file} works with ${gateOptions}`, async () => {
      editProgram(project, join(page, file), /cases: \d+/g, gateOptions);
      expect(await project.run(`cd ${page} && ${command}`, code)).toContain(output);
    });
  }

  it('give the tests that each release emitted their results', async () => {
    const releases = releasesWith('emitted');
    for (const release of releases) {
      const folder = unpack(release, 'emitted', project.path(release));
      for (const name of readdirSync(folder))
        project.write(
          `examples/emitted-${release}-${name}`,
          readFileSync(join(folder, name), 'utf8'),
        );
    }
    await project.run(
      'cd examples && vitest run emitted- --reporter json --outputFile tests.json',
      1,
    );
    const { testResults } = JSON.parse(project.read('examples/tests.json')) as {
      testResults: { name: string; assertionResults: unknown[] }[];
    };
    const resultsOf = (file: string) =>
      testResults.find(({ name }) => name.endsWith(file))?.assertionResults;
    for (const release of releases) {
      expect(resultsOf(`${release}-passing.test.ts`), release).toMatchObject([
        { status: 'passed' },
      ]);
      expect(resultsOf(`${release}-failing.test.ts`), release).toMatchObject([
        { failureMessages: [expect.stringMatching(/expected 'violation' to be 'linearizable'/)] },
      ]);
    }
  });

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

  it('fail the saved race of each faulty class, pass it with the fix, and load the other templates', async () => {
    project.write(
      'races.mts',
      `import { rejects } from 'node:assert/strict';
      import { readFileSync } from 'node:fs';
      for (const [name, [faulty, fixed]] of Object.entries(${JSON.stringify(RACE_EXAMPLES)})) {
        const example = await import('./races/' + name + '.ts');
        const { replay } = JSON.parse(readFileSync('findings/races/' + name + '.json', 'utf8'));
        await rejects(example.raceOf(example[faulty], { replay }), /not linearizable/, name);
        await example.raceOf(example[fixed], { replay });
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
