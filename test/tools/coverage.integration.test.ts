// Tests the tool that measures the store's branch coverage.

// @module-tag search

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ROOT, spawnProgram } from '../cli/child-processes.ts';
import { createCliHarness, parseJsonOutput } from '../cli/cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

describe('npm run tool -- coverage', () => {
  let output: string;
  beforeAll(async () => {
    const tool = spawnProgram('npm', '--prefix', ROOT, 'run', 'tool', '--', 'coverage', '10', '7');
    expect(await tool.ended, tool.stderr()).toBe(0);
    output = tool.stdout();
  });

  it('runs the same cases as linlab run', async () => {
    const run = await cli.run('run', '--host', 'sim', '--cases', '10', '--seed', '7', '--json');
    expect(output).toContain(
      `(${String(parseJsonOutput(run)['virtualSeconds'])} s of virtual time)`,
    );
  });

  it('lists every branch that the total does not count as reached', () => {
    const [, reached = 0, branches = 0] = (/^total +(\d+) +(\d+)/m.exec(output) ?? []).map(Number);
    expect(reached).toBeGreaterThan(branches / 4);
    expect(output.match(/^src\/.*:\d+ /gm)).toHaveLength(branches - reached);
    expect(output).toMatch(/^protocol\/codec +\d+/m);
    expect(output).toMatch(/runtime: [1-9]\d+ of \d+ lines/);
    expect(output).not.toMatch(/invariants|simulated\.ts/);
  });

  it('gives the line of an implicit else in a file that the simulator never loads', () => {
    const path = 'src/kvpaxos/storage/inspect.ts';
    const lines = readFileSync(join(ROOT, path), 'utf8').split('\n');
    const line = lines.findIndex((text) => text.includes('if (')) + 1;
    expect(output).toContain(`${path}:${String(line)} else`);
  });
});
