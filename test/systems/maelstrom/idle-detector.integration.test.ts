// A process is idle only if none of its threads is runnable. A thread that was just woken and is
// waiting for a CPU counts as runnable.

// @module-tag sampled

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { runs } from '../../support/runs.ts';
import { IdleDetector, canDetectIdle } from '../../../src/systems/maelstrom/idle-detector.ts';
import { missing } from '../../support/prerequisites.ts';

/** A script with two threads that alternate, so that one of them is always runnable. */
const ALTERNATING_THREADS = `
  const { Worker, isMainThread, workerData } = require('node:worker_threads');
  const turn = isMainThread ? new Int32Array(new SharedArrayBuffer(4)) : workerData;
  const threadIndex = isMainThread ? 0 : 1;
  const work = () => {
    for (;;) {
      while (Atomics.load(turn, 0) !== threadIndex) Atomics.wait(turn, 0, 1 - threadIndex);
      for (const startMs = performance.now(); performance.now() - startMs < 0.1; );
      Atomics.store(turn, 0, 1 - threadIndex);
      Atomics.notify(turn, 0);
    }
  };
  if (!isMainThread) work();
  const other = new Worker(process.argv[1], { eval: true, workerData: turn });
  other.once('online', () => {
    console.log('started');
    work();
  });
`;

it.skipIf(missing('proc', 'util-linux') || !canDetectIdle)(
  'does not report a process as idle while its threads keep waking each other',
  async () => {
    // Pin everything to one CPU, so that a woken thread has to wait for it.
    const start = (...script: string[]) =>
      spawn('taskset', ['-c', '0', process.execPath, '-e', ...script], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
    const busyProcess = start('for (;;);');
    const child = start(ALTERNATING_THREADS, ALTERNATING_THREADS);
    const detector = new IdleDetector(child.pid as number);
    try {
      await once(child.stdout, 'data');
      let idleCount = 0;
      for (let nth = 0; nth < runs(300_000); nth++) if (detector.idleForMs(0) !== null) idleCount++;
      expect(idleCount).toBe(0);
    } finally {
      detector.close();
      child.kill('SIGKILL');
      busyProcess.kill('SIGKILL');
    }
  },
);

/**
 * A script that runs a task for each input line: inline, on a thread or in a child process. It
 * appends a dot to a file when the task is done.
 */
const TASK_RUNNER = `
  const done = () => require('node:fs').appendFileSync(process.argv[1], '.');
  const tasks = {
    inline: done,
    thread: () => require('node:crypto').pbkdf2('a', 'b', 20_000, 8, 'sha256', done),
    process: () => require('node:child_process').spawn('dd', ['if=/dev/zero', 'of=/dev/null', 'count=20000'], { stdio: 'ignore' }).on('exit', done),
  };
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => tasks[line]());
`;

it.skipIf(missing('proc', 'util-linux') || !canDetectIdle)(
  'does not report a process as idle until its worker threads and child processes finish',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'linlab-test-'));
    const outputFile = join(folder, 'output');
    const child = spawn(process.execPath, ['-e', TASK_RUNNER, outputFile], { stdio: 'pipe' });
    const pid = child.pid as number;
    const detector = new IdleDetector(pid);
    const isIdle = (): boolean => {
      try {
        return detector.idleForMs(pid) !== null;
      } catch (error) {
        // A child process may exit while the detector is inspecting it.
        if (child.exitCode !== null) throw error;
        return false;
      }
    };
    try {
      // The first thread task starts the thread pool. The second wakes an existing thread.
      const tasks = [
        'inline',
        'inline',
        'thread',
        'inline',
        'thread',
        'inline',
        'process',
        'inline',
      ];
      for (const [nth, task] of tasks.entries()) {
        await new Promise((resolve) => child.stdin.write(`${task}\n`, resolve));
        while (!isIdle()) await setImmediate();
        expect(readFileSync(outputFile, 'utf8').length, task).toBe(nth + 1);
      }
    } finally {
      detector.close();
      child.kill('SIGKILL');
      rmSync(folder, { recursive: true });
    }
  },
);

it.skipIf(missing('proc', 'util-linux') || !canDetectIdle)(
  'does not report a process as idle while it is starting its threads',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'linlab-test-'));
    const busyProcess = spawn(process.execPath, ['-e', 'for (;;);']);
    try {
      for (let nth = 0; nth < runs(100); nth++) {
        const outputFile = join(folder, String(nth));
        const child = spawn(process.execPath, ['-e', TASK_RUNNER, outputFile]);
        const detector = new IdleDetector(child.pid as number);
        await new Promise((resolve) => child.stdin.write('inline\n', resolve));
        while (detector.idleForMs(0) === null) await setImmediate();
        const hasFinished = existsSync(outputFile);
        detector.close();
        child.kill('SIGKILL');
        expect(hasFinished).toBe(true);
      }
    } finally {
      busyProcess.kill('SIGKILL');
      rmSync(folder, { recursive: true });
    }
  },
);
