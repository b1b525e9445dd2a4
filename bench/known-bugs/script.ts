// Runs one test script in a child process, with a scratch service and a CPU budget.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KnownBug, Outcome } from './cases.ts';
import { Descendants } from './descendants.ts';
import { PATH } from './programs.ts';
import { openService } from './services.ts';

const TIMEOUT_MS = 3_600_000;
const SAMPLE_MS = 500;
const CLEANUP_MS = 10_000;

export interface Script {
  readonly file: string;
  readonly argument: string;
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly service: KnownBug['kind'];
  readonly log: string;
  /** The CPU seconds after which the script is asked to stop searching, or null for no limit. */
  readonly budget: number | null;
}

/** The work of a campaign, up to and including its first failing case. */
export interface Effort {
  readonly cases: number;
  readonly steps: number;
  /** The steps of each family of the plan, if the build names them. */
  readonly families?: Readonly<Record<string, number>>;
  /** The family of the failing case. */
  readonly finder?: string | undefined;
}

/** A script announces a failure before it confirms and shrinks it, and may then refute it. */
export type Message = 'failure' | 'refuted' | Pick<Execution, 'outcome' | 'effort'>;

/** The CPU times include the script's descendants and its service. */
export interface Execution {
  outcome: Outcome;
  effort?: Effort | undefined;
  seconds: number;
  failureSeconds: number | null;
}

/** linlab's watchdogs get time to remove their directories first. */
async function killLeftovers(find: () => number[]): Promise<void> {
  for (let ms = 0; ms < CLEANUP_MS && find().length > 0; ms += SAMPLE_MS) await sleep(SAMPLE_MS);
  for (const pid of find()) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // The process has just exited.
    }
  }
}

export async function runScript(script: Script): Promise<Execution> {
  const service = await openService(script.service);
  const descendants = new Descendants();
  const child = fork(script.file, [script.argument], {
    cwd: script.cwd,
    env: { PATH, SERVICE: service?.url, ...script.env },
    execArgv: [],
    silent: true,
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  let output = '';
  const execution: Execution = {
    outcome: { name: 'Error', message: 'The test exited without a result.' },
    seconds: 0,
    failureSeconds: null,
  };
  const measure = (): number => (execution.seconds = descendants.cpuSeconds());
  const timer = setInterval(() => {
    if (measure() >= (script.budget ?? Infinity)) child.send('stop', () => {});
  }, SAMPLE_MS);
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (text) => (output += text));
  child.on('message', (message: Message) => {
    const seconds = measure();
    if (typeof message === 'string') {
      execution.failureSeconds = message === 'failure' ? seconds : null;
      return;
    }
    Object.assign(execution, message);
    clearInterval(timer);
    child.removeAllListeners('message').send('exit', () => {});
  });
  const closed = once(child, 'close');
  await once(child, 'exit').finally(() => clearInterval(timer));
  await killLeftovers(() => descendants.remainsOf(child.pid));
  await Promise.all([closed, service?.stop()]);
  if (child.killed)
    execution.outcome = { name: 'Timeout', message: `No result after ${TIMEOUT_MS} ms.` };
  writeFileSync(script.log, `${execution.outcome?.message ?? 'Passed.'}\n${output}`);
  return execution;
}
