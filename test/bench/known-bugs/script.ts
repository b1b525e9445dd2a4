// Runs one test script in a child process, with a scratch service.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { KnownBug, Outcome } from './cases.ts';
import { cpuSecondsOf } from './cpu.ts';
import { openService } from './services.ts';

const TIMEOUT_MS = 1_800_000;

interface Script {
  readonly file: string;
  readonly argument: string;
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly service: KnownBug['kind'];
  readonly log: string;
  /** The CPU seconds after which the script is asked to stop. Without it, no CPU time is measured. */
  readonly budget?: number;
}

export async function runScript(script: Script): Promise<{ outcome: Outcome; cpuSeconds: number }> {
  const { cwd, budget } = script;
  const service = await openService(script.service);
  const child = fork(script.file, [script.argument], {
    cwd,
    env: { PATH: process.env['PATH'], SERVICE: service?.url, ...script.env },
    execArgv: [],
    silent: true,
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  let output = '';
  let cpuSeconds = 0;
  let outcome: Outcome = { name: 'Error', message: 'The test exited without a result.' };
  function measure(): void {
    if (budget === undefined || child.pid === undefined) return;
    cpuSeconds = Math.max(cpuSeconds, cpuSecondsOf(child.pid));
    if (cpuSeconds >= budget) child.send('stop', () => {});
  }
  const timer = setInterval(measure, 1000);
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (text) => (output += text));
  child.once('message', (message: { outcome: Outcome }) => {
    outcome = message.outcome;
    measure();
    child.send('exit', () => {});
  });
  await once(child, 'close').finally(() => {
    clearInterval(timer);
    return service?.stop();
  });
  if (child.killed) outcome = { name: 'Timeout', message: `No result after ${TIMEOUT_MS} ms.` };
  writeFileSync(script.log, `${outcome?.message ?? 'Passed.'}\n${output}`);
  return { outcome, cpuSeconds };
}
