// Tests the linlab tarball when npm installs it as the only dependency of a project.

import { cpSync, existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { VERSION } from '../../src/runner/version.ts';
import { PAGE_ENTRIES, pageScript } from '../../src/report/bundle.ts';
import { publishedSchemas } from '../../src/builtin/published-schemas.ts';
import { freePort } from '../cli/queue/redis.ts';
import {
  expectModulesToLoad,
  expectTypesToCheck,
  LINLAB,
  Project,
  specifiersOf,
} from '../support/project.ts';
import { SEED } from '../support/seed.ts';
import { CHECKOUT, tarballs } from '../support/tarballs.ts';
import { sampleOf } from '../support/runs.ts';

const INSTALLED = 'node_modules/linlab';
const FOR_CONTRIBUTORS = /\b(test|bench|tools|internals)\/|^CONTRIBUTING/;
const project = new Project('module');
const installed = (file: string): string => project.path(join(INSTALLED, file));

const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    statSync(join(folder, file)).isFile(),
  );

/** Returns the path and text of each page of the user manual. */
const manual = (): [string, string][] =>
  filesIn(installed('.'))
    .filter((file) => file.endsWith('.md') && !/changelog|src\//i.test(file))
    .map((file) => [file, project.read(join(INSTALLED, file))]);

beforeAll(async () => {
  await project.install((await tarballs()).linlab);
  for (const folder of ['examples', 'scenarios']) {
    cpSync(installed(folder), project.path(folder), { recursive: true });
  }
});

describe('the package', () => {
  it.each(['docs/internals', 'CONTRIBUTING.md'])('leaves out %s', (path) => {
    expect(existsSync(installed(path))).toBe(false);
  });

  it("is built without writing declarations among the checker's sources", () => {
    const files = filesIn(join(CHECKOUT, 'checker/src'));
    expect(files.filter((file) => file.endsWith('.d.ts'))).toEqual([]);
  });

  it('contains each module of linlab and the checker once', () => {
    // esbuild marks the code of each module with a comment.
    const modules = filesIn(installed('.'))
      .filter((file) => /dist\/.*js$/.test(file))
      .flatMap((file) => {
        const markers = new Set(project.read(join(INSTALLED, file)).match(/^\/\/ src\/.*\.ts$/gm));
        return [...markers].map((marker) => `${file.split('/')[0]} ${marker}`);
      });
    expect(modules.length).toBeGreaterThan(500);
    expect(modules.filter((module, index) => modules.indexOf(module) !== index)).toEqual([]);
    expect(filesIn(installed('checker/dist')).filter((file) => file.endsWith('.cjs'))).toEqual([]);
  });

  it('contains every file that the manual links to, except those for contributors', () => {
    const targets = manual()
      .flatMap(([page, text]) =>
        [...text.matchAll(/\]\(([\w./-]+\.\w+)[#)]/g)].map(([, link = '']) =>
          join(dirname(page), link),
        ),
      )
      .filter((file) => existsSync(join(CHECKOUT, file)) && !FOR_CONTRIBUTORS.test(file));
    expect(targets).toContain('checker/MODELS.md');
    expect(targets.filter((file) => !existsSync(installed(file)))).toEqual([]);
  });

  it('contains the scripts that linlab loads into other processes', () => {
    const scripts = filesIn(join(CHECKOUT, 'src')).filter(
      (file) => !/\.([cm]?ts|json|pyc|tsbuildinfo)$/.test(file),
    );
    expect(filesIn(installed('src'))).toEqual(expect.arrayContaining(scripts));
  });

  it('contains the main module of every process that linlab starts', () => {
    const mains = filesIn(join(CHECKOUT, 'src')).filter((file) => file.endsWith('-main.ts'));
    const built = mains.map((file) => file.replace(/\.ts$/, '.js'));
    expect(filesIn(installed('dist'))).toEqual(expect.arrayContaining(built));
  });

  it('contains the schemas and the page scripts', async () => {
    for (const [name, text] of publishedSchemas()) {
      expect(project.read(`${INSTALLED}/dist/schemas/${name}`)).toBe(text);
    }
    await project.run(`node -e "require('linlab/schemas/trace.schema.json')"`);
    for (const page of ['report', 'serve'] as const) {
      expect(project.read(`${INSTALLED}/dist/${PAGE_ENTRIES[page]}.js`)).toBe(
        await pageScript(page),
      );
    }
  });

  it('has no line of code that Vitest would parse as an inline source map', async () => {
    await project.run(`grep -rl '^//# sourceMappingURL=data' ${INSTALLED}/dist`, 1);
  });

  it.each(['porcupine-ts', 'bullmq', 'ioredis', 'tsx'])('does not install %s', (name) => {
    expect(existsSync(project.path(`node_modules/${name}`))).toBe(false);
  });
});

describe('the library', () => {
  it('loads with import and require', () => expectModulesToLoad(project, specifiersOf(LINLAB)));

  it('checks a history and renders its page', async () => {
    project.copyFixture('library.ts');
    const output = await project.run('esbuild library.ts | node --input-type=module');
    expect(output).toBe('violation violation <!doctype html>\n');
  });

  it.each(['linlab', 'linlab/porcupine/race'])(
    'importing %s replaces Date.now with a wrapper',
    async (name) => {
      const script = `const { now } = Date; import('${name}').then(() => console.log(Date.now === now))`;
      expect(await project.run(`node -e "${script}"`)).toBe('false\n');
    },
  );

  it('ships type declarations that compile for every entry point', async () => {
    project.copyFixture('library.ts');
    project.write(
      'all.ts',
      specifiersOf(LINLAB)
        .map((name) => `import '${name}';`)
        .join('\n'),
    );
    project.write(
      'opaque.ts',
      `import type { SystemUnderTest } from 'linlab';
export const members: Record<keyof SystemUnderTest & string, 0> = { name: 0, start: 0 };
// @ts-expect-error Only linlab can create a system.
export const own = ({ name, start }: SystemUnderTest): SystemUnderTest => ({ name, start });`,
    );
    await expectTypesToCheck(project, 'all.ts', 'opaque.ts', 'library.ts', 'examples/cache.ts');
  });
});

describe('the programs', () => {
  it.each(['linlab', 'kvpaxos', 'porcupine-ts'])('%s prints its version', async (program) => {
    expect(await project.run(`${program} --version`)).toContain(VERSION);
  });

  it('porcupine-ts checks a file and compressed standard input', async () => {
    const examples = `${INSTALLED}/checker/examples`;
    await project.run(
      `porcupine-ts check ${examples}/stale-read.edn --model cas-register --html stale.html`,
      1,
    );
    expect(project.read('stale.html')).toContain('stale read');
    const output = await project.run(
      `gzip -c ${examples}/queue.jsonl | porcupine-ts check - --json`,
    );
    expect(output).toContain('"linearizable"');
  });

  it('linlab runs a campaign over ZeroMQ, watches it and serves it', async () => {
    await project.run('linlab run --host zeromq --cases 3 --seed 24 --workers 1 --out served/out');
    expect(project.read('served/out/report.html')).toContain(await pageScript('report'));
    expect(await project.run('linlab watch served/out')).toContain('3 linearizable');
    const output = project.start('linlab serve served --no-token --port 0 --json 2>/dev/null');
    await expect.poll(output).toContain('}');
    const { url } = JSON.parse(output()) as { url: string };
    expect(await (await fetch(`${url}campaign?name=out`)).text()).toContain('Open the report');
  });

  it.each(sampleOf(['zeromq', 'live']))(
    'linlab runs a user-defined kvpaxos variant on the %s host',
    { tags: 'sampled' },
    async (host) => {
      const operations = [
        { afterMs: 0, operation: { kind: 'put', key: 'x', value: '1' } },
        { afterMs: 0, operation: { kind: 'get', key: 'x' } },
      ];
      project.write('one.json', {
        format: 'linlab/scenario@1',
        replicas: 1,
        clients: [{ operations }],
      });
      const output = await project.run(
        `linlab replay one.json --system examples/my-system.ts --host ${host}`,
      );
      expect(output).toContain('linearizable');
    },
  );

  it('a replay loads fewer than 100 files of the package', async () => {
    const replay = 'linlab replay scenarios/crafted/paxos-basic.yaml --host sim';
    await project.run(`NODE_V8_COVERAGE=coverage ${replay}`);
    const files = readdirSync(project.path('coverage')).flatMap(
      (name) => project.read(join('coverage', name)).match(/node_modules\/linlab\/[^"]+/g) ?? [],
    );
    expect(files.length).toBeGreaterThan(10);
    expect(files.length).toBeLessThan(100);
  });

  it('linlab lists a mutant and shrinks its scenario', { tags: 'search' }, async () => {
    expect(await project.run('linlab systems --json')).toContain('"kvpaxos:no-dedup"');
    const output = await project.run(
      'linlab shrink scenarios/mutants/no-dedup.json --out small.json --json',
      1,
    );
    expect(output).toContain('"linlab/shrink@1"');
  });

  it('linlab finds the race condition in the `linlab init` template, using two workers', async () => {
    await project.run('linlab init object');
    const flags = `--cases 5000 --findings 1 --seed ${SEED} --workers 2 --no-shrink`;
    await project.run(`linlab run --system ./cache.ts ${flags}`, 1);
  });

  it('linlab runs a Maelstrom node with the clock script that the package ships', async () => {
    await project.run('linlab init maelstrom');
    const system = 'maelstrom -w lin-kv --bin ./maelstrom-node.mjs --node-count 3';
    const output = await project.run(
      `linlab run --system '${system}' --cases 3 --seed 1 --workers 1`,
    );
    expect(output).toContain('3 linearizable');
  });

  it('linlab names the packages that a Redis backend needs', async () => {
    const backend = `redis://127.0.0.1:${await freePort()}`;
    const output = await project.run(`linlab run --host sim --cases 3 --backend ${backend}`, 254);
    expect(output).toContain('npm install bullmq ioredis');
  });
});
