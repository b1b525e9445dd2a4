// Creates a user's project in a temporary directory, where imports cannot resolve to this
// repository.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { lazyJitOptions } from './v8-flags.ts';
import { CHECKOUT } from './tarballs.ts';

export const NEWEST_NODE = process.env['LINLAB_NEWEST_NODE'] ?? '';

interface Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, unknown>>;
  readonly bin: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies: Readonly<Record<string, string>>;
}

const manifestIn = (folder: string): Manifest =>
  JSON.parse(readFileSync(join(CHECKOUT, folder, 'package.json'), 'utf8')) as Manifest;

export const LINLAB = manifestIn('.');
export const CHECKER = manifestIn('checker');

/** Lists the specifiers of a package's modules, except the one that only loads inside vitest. */
export const specifiersOf = ({ name, exports }: Manifest): string[] =>
  Object.keys(exports)
    .filter((path) => !/json|vitest/.test(path))
    .map((path) => name + path.slice(1));

/**
 * Environment variables of the surrounding test run that must not leak into the project's programs.
 */
const OUTER_VARIABLES =
  /^(VITEST|TEST_SCALE$|LINLAB_|NODE_(OPTIONS|PATH)$|FORCE_COLOR$|npm_config_local_prefix$)/;

/**
 * A temporary npm project that exists while the enclosing suite runs. The constructor registers
 * `beforeAll` and `afterAll` hooks, so call it outside of a test.
 */
export class Project {
  #folder = '';
  readonly #node: string;

  constructor(type: 'module' | 'commonjs', node = process.execPath, name = 'linlab-consumer') {
    this.#node = node;
    beforeAll(() => {
      this.#folder = mkdtempSync(join(tmpdir(), `${name}-`));
      this.write('package.json', { private: true, type });
    });
    afterAll(() => rmSync(this.#folder, { recursive: true, force: true }));
  }

  path(file: string): string {
    return join(this.#folder, file);
  }

  read(file: string): string {
    return readFileSync(this.path(file), 'utf8');
  }

  write(file: string, content: string | object): void {
    mkdirSync(dirname(this.path(file)), { recursive: true });
    writeFileSync(this.path(file), typeof content === 'string' ? content : JSON.stringify(content));
  }

  copyFixture(name: string): void {
    cpSync(join(CHECKOUT, 'test/package/fixtures', name), this.path(name));
  }

  async install(...packages: string[]): Promise<void> {
    await this.run(`npm install --prefer-offline --no-audit --no-fund '${packages.join("' '")}'`);
  }

  /** Runs a shell command, checks its exit code, and returns the output of both streams. */
  async run(command: string, expectedCode = 0): Promise<string> {
    const { closed, output } = this.#spawn(command);
    const [code] = await closed;
    expect(code, `${command}\n${output()}`).toBe(expectedCode);
    return output();
  }

  /** Runs a program until the current test ends. The returned function reads its output so far. */
  start(command: string): () => string {
    const { child, closed, output } = this.#spawn(`exec ${command}`);
    onTestFinished(async () => {
      child.kill();
      await closed;
    });
    return output;
  }

  /** The environment of a user's shell, with the project's programs first on the PATH. */
  environment(): NodeJS.ProcessEnv {
    const inherited = Object.entries(process.env).filter(([name]) => !OUTER_VARIABLES.test(name));
    const outerPath = (process.env['PATH'] ?? '')
      .split(delimiter)
      .filter((folder) => !folder.startsWith(CHECKOUT));
    const PATH = [this.path('node_modules/.bin'), dirname(this.#node), ...outerPath].join(
      delimiter,
    );
    return {
      ...Object.fromEntries(inherited),
      PATH,
      NO_COLOR: '1',
      NODE_OPTIONS: lazyJitOptions(),
    };
  }

  #spawn(command: string) {
    const child = spawn(command, {
      shell: true,
      cwd: this.#folder,
      env: this.environment(),
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => (output += text));
    }
    return { child, closed: once(child, 'close'), output: (): string => output };
  }
}

/** Checks that each module loads, and that `require` and `import` find the same exports. */
export async function expectModulesToLoad(project: Project, specifiers: string[]): Promise<void> {
  project.write(
    'load.cjs',
    `const assert = require('node:assert/strict');
    for (const name of ${JSON.stringify(specifiers)}) {
      const required = require(name);
      import(name).then((imported) => {
        assert.deepEqual(Object.keys(required).sort(), Object.keys(imported));
        // Where Node can require an ES module, both must share one instance.
        if (process.features.require_module) assert.equal(required, imported);
      });
    }`,
  );
  await project.run('node load.cjs');
  if (process.features.require_module)
    await project.run('node --no-experimental-require-module load.cjs');
}

/** Type-checks files of the project, and the declarations that they import. */
export async function expectTypesToCheck(project: Project, ...files: string[]): Promise<void> {
  const compilerOptions = {
    strict: true,
    module: 'nodenext',
    target: 'es2023',
    noEmit: true,
    types: [],
    skipDefaultLibCheck: true,
  };
  project.write('tsconfig.json', { compilerOptions, files });
  await project.run(`node '${CHECKOUT}/node_modules/typescript-7/bin/tsc' -p .`);
}

/** Runs `toBeLinearizable` from both packages under the project's vitest. */
export async function expectMatcherToWork(project: Project): Promise<void> {
  for (const [index, name] of ['porcupine-ts', 'linlab/porcupine'].entries()) {
    project.write(
      `matcher-${index}.spec.js`,
      `import { expect, it } from 'vitest';
      import { kvModel } from '${name}';
      import '${name}/vitest';
      const read = { process: 0, input: { kind: 'get', key: 'x' }, output: 'a', call: 1, return: 2 };
      it('rejects an unwritten value', () => expect([read]).not.toBeLinearizable(kvModel));`,
    );
  }
  expect(await project.run('vitest run --testTimeout 0 matcher')).toContain('2 passed');
}

/**
 * The source of a test file for the counter fixtures that works with any test runner. Its `broken`
 * test is expected to fail.
 */
export const COUNTER_TESTS = `
  import { testBroken, testCorrect } from './counters.js';
  it('broken', testBroken);
  it('correct', testCorrect);
`;
