// Checks that timers and clocks in Node.js and Python behave the same in real time and under the
// virtual clock of a Maelstrom node.
// @module-tag conformance

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { describeLog } from '../../../src/systems/maelstrom/node-log.ts';
import { createPipeSource } from '../../../src/systems/maelstrom/output-pipe.ts';
import { Program, yieldToEventLoop } from '../../../src/systems/maelstrom/program.ts';
import { missing } from '../../support/prerequisites.ts';

const fixtures = join(import.meta.dirname, 'fixtures');
const folder = mkdtempSync(join(tmpdir(), 'linlab-clocks-'));
const outfile = join(folder, 'probes.mjs');

beforeAll(async () => {
  const entryPoints = [join(fixtures, 'run-probes.ts')];
  await build({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' });
});
afterAll(() => rmSync(folder, { recursive: true }));

const openPipe = createPipeSource(folder);

describe.each([
  { name: 'Node', file: process.execPath, args: [outfile], skip: false },
  { name: 'Python', file: 'python3', args: [join(fixtures, 'probes.py')], skip: missing('python') },
])('timer and clock behavior in $name', ({ name, file, args, skip }) => {
  it.skipIf(skip)('all clock probes pass in real time', async () => {
    const child = spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    onTestFinished(() => void child.kill());
    const [failed] = await Promise.race([once(child.stdout, 'data'), once(child, 'close')]);
    expect(String(failed).trim()).toBe('[]');
  });

  it.skipIf(skip)('all clock probes pass under the virtual clock of a Maelstrom node', async () => {
    const program = new Program({ file, args }, join(folder, name), 1, openPipe(), () => undefined);
    onTestFinished(() => program.kill());
    let lines: string[] = [];
    while (lines.length === 0 && program.exitReason === null) {
      await program.settle();
      lines = program.takeLines();
      const { alarmMs } = program;
      if (alarmMs < Infinity) program.wake(alarmMs);
      else await yieldToEventLoop();
    }
    expect(lines, describeLog(program.logPath)).toEqual(['[]']);
  });
});
