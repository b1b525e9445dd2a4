// Tests `linlab doctor` with satisfied and with missing requirements.

// @module-tag own-process

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import type { DoctorOutput } from '../../src/cli/commands/doctor.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const runDoctor = async (overrides: { readonly cwd?: string } = {}) => {
  const result = await cli.runWith(overrides, 'doctor', '--json');
  return { code: result.code, output: parseJsonOutput(result) as unknown as DoctorOutput };
};

it('doctor finds all requirements on the test machine and leaves no files behind', async () => {
  const { code, output } = await runDoctor();
  expect(code).toBe(0);
  const needed = output.probes.filter(({ needed }) => needed);
  expect(needed.map(({ name, found }) => [name, found])).toEqual(
    ['node', 'folder', 'signals', 'loopback', 'zeromq'].map((name) => [name, true]),
  );
  expect(readdirSync(cli.folder)).toEqual([]);
});

it('doctor exits with code 255 when the working directory does not exist', async () => {
  const { code, output } = await runDoctor({ cwd: join(cli.folder, 'gone') });
  expect([code, output.ok]).toEqual([255, false]);
  expect(output.probes.filter(({ needed, found }) => needed && !found)).toMatchObject([
    { name: 'folder', text: expect.stringContaining('ENOENT') as string },
  ]);
});

it('doctor prints one line per probe, with advice for programs missing from the PATH', async () => {
  vi.stubEnv('PATH', cli.folder);
  const { output } = await runDoctor();
  const { code, stdout } = await cli.run('doctor');
  vi.unstubAllEnvs();
  expect(code).toBe(0);
  const lines = stdout.split('\n');
  output.probes.forEach(({ name }, index) => expect(lines[index]).toMatch(`${name} `));
  expect(lines).toContainEqual(expect.stringMatching(/^– etcd .* is not on the PATH .*: install/));
  expect(lines.at(-2)).toBe('all requirements of linlab are satisfied');
});
