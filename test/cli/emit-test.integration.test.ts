// Runs the tests that --emit-test generates and checks that they fail only while the bug exists.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { createCliHarness } from './cli-harness.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const cli = createCliHarness();
/** This directory is inside the package so that the generated tests can import `linlab` by name. */
const outputDirectory = mkdtempSync(join(import.meta.dirname, 'emitted-'));
afterAll(() => {
  cli.clear();
  rmSync(outputDirectory, { recursive: true, force: true });
});

interface Result {
  readonly name: string;
  readonly status: 'passed' | 'failed';
  readonly assertionResults: readonly { title: string; failureMessages: readonly string[] }[];
}

/** Runs Vitest on the files and returns a function that looks up each file's result. */
function runVitest(...files: string[]): (file: string) => Result | undefined {
  const argv = ['run', '--project', 'unit-shared', '--reporter=json', ...files];
  const program = join(ROOT, 'node_modules/vitest/vitest.mjs');
  const { stdout } = spawnSync(process.execPath, [program, ...argv], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  const { testResults } = JSON.parse(stdout.slice(stdout.indexOf('{'))) as {
    testResults: readonly Result[];
  };
  return (file) => testResults.find(({ name }) => name === file);
}

const SHRUNK_SCENARIO = join(ROOT, 'scenarios/mutants/no-dedup.json');

const MUTANT_TEST = join(outputDirectory, 'mutant.test.ts');
const CUSTOM_SYSTEM_TEST = join(outputDirectory, 'mine.test.ts');
const SHIFTED_SCHEDULE_TEST = join(outputDirectory, 'shifted.test.ts');
const BUSY_MACHINE_TEST = join(outputDirectory, 'busy.test.ts');

describe('replay --emit-test', () => {
  it('generates a test for a mutant and for a user-defined system', async () => {
    const mutant = await cli.run(
      'replay',
      SHRUNK_SCENARIO,
      '--host',
      'sim',
      '--emit-test',
      MUTANT_TEST,
    );
    expect(mutant.code).toBe(1);
    expect(mutant.stderr).toContain('fails until the bug is fixed');
    const module = join(outputDirectory, 'system.ts');
    writeFileSync(
      module,
      `import { kvpaxos } from 'linlab';
export const system = kvpaxos({ name: 'mine', description: 'sound', expected: 'linearizable' });
`,
    );
    const argv = [
      'replay',
      SHRUNK_SCENARIO,
      '--host',
      'sim',
      '--system',
      module,
      '--emit-test',
      CUSTOM_SYSTEM_TEST,
    ];
    expect((await cli.run(...argv, '--budget', '20')).code).toBe(0);
    expect(readFileSync(CUSTOM_SYSTEM_TEST, 'utf8')).toContain(
      'import { system } from "./system.ts";',
    );
  });

  it('generates a test for a live system whose run is undecided because of machine load', async () => {
    const module = join(outputDirectory, 'busy.ts');
    writeFileSync(
      module,
      `import { kvpaxos } from 'linlab';
const store = kvpaxos({ name: 'busy', description: 'busy', expected: 'linearizable' });
const simulator = await store.start('sim');
const execute = async (scenario) => ({ ...(await simulator.execute(scenario)), traceHash: null, undecided: 'it answered late' });
export const system = { ...store, code: null, hosts: ['live'], start: async () => ({ execute, stop: async () => {} }) };
`,
    );
    const argv = ['replay', SHRUNK_SCENARIO, '--system', module, '--emit-test', BUSY_MACHINE_TEST];
    expect((await cli.run(...argv, '--exact')).code).toBe(2);
  });

  it('generates a test for a race condition in a counter', async () => {
    const module = join(outputDirectory, 'counter.ts');
    const source = (version: string): string =>
      `import { counter } from '../fixtures/racy-counter.ts';\nexport const system = counter('${version}');`;
    const clients = ['count', 'countAndLog'].map((kind) => ({
      operations: [{ operation: { kind } }],
    }));
    cli.write(
      'race.json',
      JSON.stringify({ format: 'linlab/system-scenario@1', replicas: 1, clients }),
    );
    writeFileSync(module, source('found'));
    const result = await cli.run(
      'replay',
      'race.json',
      '--system',
      module,
      '--emit-test',
      SHIFTED_SCHEDULE_TEST,
    );
    expect(result.code).toBe(1);
    writeFileSync(module, source('shifted'));
  });

  it('generated tests fail while the bug exists, even after a schedule change, and pass otherwise', () => {
    const resultOf = runVitest(
      MUTANT_TEST,
      CUSTOM_SYSTEM_TEST,
      BUSY_MACHINE_TEST,
      SHIFTED_SCHEDULE_TEST,
    );
    expect(resultOf(SHIFTED_SCHEDULE_TEST)?.assertionResults[0]?.failureMessages.join()).toContain(
      'a nearby schedule fails',
    );
    expect(resultOf(BUSY_MACHINE_TEST)?.status).toBe('passed');
    expect(resultOf(CUSTOM_SYSTEM_TEST)?.status).toBe('passed');
    expect(resultOf(MUTANT_TEST)?.status).toBe('failed');
    const [test] = resultOf(MUTANT_TEST)?.assertionResults ?? [];
    expect(test?.title).toBe('kvpaxos:no-dedup: duplicated-append');
    expect(test?.failureMessages.join()).toContain('append');
  });
});
