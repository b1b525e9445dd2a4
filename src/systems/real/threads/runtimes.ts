// Asks a process of each supported runtime for its stacks. The server needs no change to its code.

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { delimiter } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Child } from '../../../platform/child.ts';
import { hasProc } from '../../../platform/host.ts';
import type { Capture } from './capture.ts';
import { waitsForLock } from './groups.ts';
import type { RuntimeName } from './processes.ts';
import type { Stack } from './stacks.ts';
import { parseGo, parseJava, parseNode, parsePython } from './stacks.ts';

/** The scripts are not built, so they stay in the source directory. */
const SCRIPTS = fileURLToPath(new URL('../../../../src/systems/real/threads/', import.meta.url));

/** Returns the variables that every real node needs, because any command may start Python. */
export const dumpEnvironment = (): NodeJS.ProcessEnv =>
  hasProc
    ? { PYTHONPATH: [`${SCRIPTS}python`, process.env['PYTHONPATH'] || []].flat().join(delimiter) }
    : {};

export interface DumpTools {
  /** Runs a program in the node's network. */
  readonly commandPrefix: readonly string[];
  /** Sends the request that has failed again, and resolves once it has had time to block. */
  readonly repeatRequest: () => Promise<void>;
  readonly timeout: AbortSignal;
}

export interface Runtime extends Pick<Capture, 'signal' | 'descriptor' | 'isComplete'> {
  readonly title: string;
  /** Turns the response to the signal into the dump. Default: the response is the dump. */
  readonly fetch?: (response: string, tools: DumpTools) => Promise<string>;
  readonly parse: (dump: string) => Stack[];
  /** Whether a complete dump shows every wait for a mutex. Default: `false`. */
  readonly showsLocks?: true;
  /** Completes the phrase "gave no dump". */
  readonly advice: string;
}

/** Returns whether a dump shows that no thread of its process waits for a mutex. */
export function rulesOutLockWaits(
  { showsLocks, isComplete, parse }: Runtime,
  dump: string,
): boolean {
  const stacks = showsLocks && isComplete(dump) ? parse(dump) : [];
  return stacks.length > 0 && !stacks.some((stack) => waitsForLock(stack));
}

const INSPECTOR_URL = /^Debugger listening on (ws:\/\/127\.0\.0\.1:\d+\/[\w-]+)$/m;

async function inspectNode(response: string, tools: DumpTools): Promise<string> {
  const url = INSPECTOR_URL.exec(response)?.[1];
  if (url === undefined) return response;
  const script = `${SCRIPTS}inspect-node.cjs`;
  const [file = '', ...args] = [...tools.commandPrefix, process.execPath, script, url];
  let dump = '';
  const child = new Child(file, args, {
    env: { ...process.env, NODE_OPTIONS: '' },
    logsStdout: true,
    onOutput: (text) => void (dump += text),
  });
  const { stdin, stdout } = child.process;
  stdout?.once('data', () => void tools.repeatRequest().then(() => stdin?.end()));
  if (!tools.timeout.aborted) await Promise.race([child.ended, once(tools.timeout, 'abort')]);
  await child.kill();
  return dump;
}

/** Linux writes no core file with a limit of one byte, and it then starts no program for one either. */
export function preventCoreFile(pid: number): void {
  spawnSync('prlimit', ['--pid', String(pid), '--core=1:'], { stdio: 'ignore' });
}

export const RUNTIMES: Readonly<Record<RuntimeName, Runtime>> = {
  go: {
    title: 'Go',
    // Go treats this signal like SIGQUIT, which many servers catch to shut down.
    signal: constants.signals.SIGTRAP,
    descriptor: 2,
    // The registers follow the last goroutine.
    isComplete: (text) => /^(?:rip|pc) +0x/m.test(text),
    parse: parseGo,
    showsLocks: true,
    advice:
      'It must keep its stderr, run without `GOTRACEBACK=none`, and name the signals that it passes to `signal.Notify`',
  },
  java: {
    title: 'Java',
    signal: constants.signals.SIGQUIT,
    descriptor: 1,
    isComplete: (text) => /^JNI global ref/m.test(text),
    parse: parseJava,
    showsLocks: true,
    advice: 'It must keep its stdout, and run without `-Xrs`',
  },
  node: {
    title: 'Node.js',
    signal: constants.signals.SIGUSR1,
    descriptor: 2,
    isComplete: (text) => INSPECTOR_URL.test(text) || /^Starting inspector .* failed/m.test(text),
    fetch: inspectNode,
    parse: parseNode,
    advice:
      'It may be blocked in a synchronous call such as `execSync`. Otherwise, it must keep its stderr and leave SIGUSR1 to the inspector',
  },
  python: {
    title: 'Python',
    // This is `DUMP_SIGNAL` in sitecustomize.py.
    signal: 61,
    descriptor: 2,
    isComplete: (text) => text.includes('linlab: end of the dump'),
    parse: parsePython,
    advice:
      'It must keep its stderr and the inherited path, as in `PYTHONPATH=$PYTHONPATH:src`, and run without `-E`, `-I` or `-S`',
  },
};
