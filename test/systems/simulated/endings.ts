// Runs programs that end in different ways, as real processes and in the simulator.

import { spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { Disk } from '../../../src/systems/simulated/fs/disk.ts';
import { Learned } from '../../../src/systems/simulated/learned.ts';
import { ModuleLoader } from '../../../src/systems/simulated/loader/modules.ts';
import { SimulatedProcess } from '../../../src/systems/simulated/process.ts';
import { createGlobals } from '../../../src/systems/simulated/runtime/globals.ts';
import { simulate } from '../../../src/systems/simulated/simulate.ts';

export const LISTENERS = `
  const log = (...args) => console.log(args.map((arg) => arg?.code ?? arg?.message ?? arg).join());
  const on = (...events) => events.forEach((event) =>
    process.on(event, (first, origin) => log(event, first, typeof origin === 'string' ? origin : '')));
  const later = (action = () => log('alive')) => setTimeout(action, 5);
  const fail = () => { throw new Error('fatal'); };
  on('beforeExit', 'exit')`;

const PAUSE = 'await new Promise(later)';

export const ENDINGS: Readonly<Record<string, string>> = {
  'its last timer': 'later(); setTimeout(fail, 5000).unref(); process.exitCode = 3',
  'closing its last port':
    "const { port1 } = new MessageChannel(); port1.on('message', log); later(() => port1.close()).unref()",
  'more work in beforeExit': "process.once('beforeExit', () => later())",
  // The code that `exit` listeners see depends on the version of Node.js.
  'a top-level await that never settles': 'console.log = () => {}; await new Promise(() => {})',
  'a rejected top-level await': `on('unhandledRejection'); setInterval(() => {}, 1000); ${PAUSE}; fail()`,
  'a rejected top-level await in an import': "import './failing.mjs'",
  'handling a rejected top-level await': `on('unhandledRejection', 'uncaughtException'); ${PAUSE}; later(); fail()`,
  'handling an error of an ES module': "on('unhandledRejection', 'uncaughtException'); fail()",
  'handling an error of a CommonJS module':
    "require('fs'); on('uncaughtException'); later(); fail()",
  'handling a failed dynamic import': "on('unhandledRejection'); import('./failing.mjs')",
  'an uncaught exception': "on('uncaughtExceptionMonitor'); later(fail)",
  'a rejection without an error': "on('uncaughtException'); Promise.reject('text')",
  'an error in its exception handler': "process.on('uncaughtException', fail); later(fail)",
  'an error in its rejection handler':
    "on('uncaughtException'); process.on('unhandledRejection', fail); Promise.reject(1)",
  'process.exit in a try block': 'later(); try { process.exit(258) } finally { log("finally") }',
  'a new code from an exit listener':
    "process.on('exit', () => (process.exitCode = 4)); process.exit(2)",
  'process.exit in an exit listener': "process.on('exit', () => process.exit(5)); on('exit')",
  'a signal without a listener':
    "later(); process.kill(process.pid, 'SIGWINCH'); log('ignored'); process.kill(process.pid)",
  'handling a signal': "on('SIGINT'); later(() => later()); process.kill(process.pid, 2)",
  SIGKILL: "later(); process.kill(process.pid, 'SIGKILL')",
};

interface Ending {
  readonly output: string;
  readonly code: number | string;
}

export function endReally(file: string): Ending {
  const { stdout, stderr, status, signal } = spawnSync(process.execPath, [file], {
    encoding: 'utf8',
  });
  const code = signal === null ? Number(status) : 128 + constants.signals[signal];
  return { output: stdout, code: stderr.includes('Error: fatal') ? 'uncaught' : code };
}

export async function endSimulated(file: string): Promise<Ending> {
  let [output, code] = ['', 'running' as Ending['code']];
  const options = { seed: 1, learned: new Learned(), cwd: '.', stepsMax: 1000, journal: null };
  await simulate({ ...options, audits: false, onUncaught: () => undefined }, (environment) => {
    const machine = { id: 0, name: 'n0', disk: new Disk(), skews: new Set<never>(), starts: 0 };
    environment.machines.push(machine);
    const owner = new SimulatedProcess(environment, machine);
    const onExit = (result: Ending['code']): void => {
      if (!owner.isDead) code = result;
      owner.kill();
    };
    owner.print = (_, text) => void (output += owner.isDead ? '' : text);
    const onFatal = (error: unknown): void =>
      onExit(/fatal/.test(String(error)) ? 'uncaught' : String(error));
    const globals = createGlobals(owner, { argv: [], env: environment.variables, onExit, onFatal });
    owner.after(0, () => new ModuleLoader(owner, globals, file).start());
    return new Promise((resume) => setTimeout(resume, 10_000));
  });
  return { output, code };
}
