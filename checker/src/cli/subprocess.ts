/**
 * Runs tasks in a child process, so that exhausted memory cannot end the command. A worker thread is
 * not enough, because V8 aborts its whole process if a large allocation exceeds the heap limit.
 */

import type { ThreadMessage, ThreadTask } from './check-thread.ts';
import type { Io } from './io.ts';
import type { LoadedHistory } from './load.ts';

/** Starting a process costs more than a task on input of up to this size. */
const INLINE_BYTES = 2 ** 20;

export const isSmall = ({ files }: LoadedHistory): boolean =>
  files.reduce((sum, { content }) => sum + content.size, 0) <= INLINE_BYTES;

export const MEMORY_HINT = 'Raise the limit with NODE_OPTIONS=--max-old-space-size=MB.';

/** The signal and the exit code of an abort depend on the platform, but its message does not. */
const OUT_OF_MEMORY = /out.of.memory|invalid (?:size|table size)|allocation failed/i;

type Result = Extract<ThreadMessage, { kind: 'result' | 'error' }>;
type Update = Exclude<ThreadMessage, Result>;

/** The process ran out of memory or was killed before it had a result. */
export interface Lost {
  readonly kind: 'lost';
  readonly cause: 'memory' | 'aborted';
}

export interface Subprocess {
  /** Runs one task at a time. */
  run(task: ThreadTask, onUpdate: (update: Update) => void): Promise<Result | Lost>;
  /** Asks the current check for a partial result. */
  interrupt(): void;
  kill(): void;
  close(): Promise<unknown>;
}

/** The child runs the sources even if its parent is a bundle of them, as in tests. */
async function findTsx(): Promise<string> {
  const { createRequire } = await import('node:module');
  const { pathToFileURL } = await import('node:url');
  return pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href;
}

export async function startSubprocess(io: Io): Promise<Subprocess> {
  const { fork } = await import('node:child_process');
  const { fileURLToPath } = await import('node:url');
  const isSource = import.meta.url.endsWith('.ts');
  const file = new URL(`../cli/check-process.${isSource ? 'ts' : 'js'}`, import.meta.url);
  const child = fork(fileURLToPath(file), {
    serialization: 'advanced',
    execArgv: [...process.execArgv, ...(isSource ? ['--import', await findTsx()] : [])],
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  let stderr = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  child.on('error', ({ message }) => (stderr += message));
  const closed = new Promise((resolve) => child.on('close', resolve));
  // Sending fails only if the process has ended, which `run` reports.
  const send = (message: ThreadTask | 'interrupt' | 'exit'): void =>
    void (child.connected && child.send(message, () => undefined));
  const explainExit = (): Lost => {
    const { killed, signalCode: signal, exitCode } = child;
    if (killed || signal === 'SIGINT' || signal === 'SIGTERM')
      return { kind: 'lost', cause: 'aborted' };
    // The operating system sends SIGKILL when the machine or the container has no memory left.
    if (signal === 'SIGKILL' || OUT_OF_MEMORY.test(stderr))
      return { kind: 'lost', cause: 'memory' };
    throw new Error(`the child process ended with ${signal ?? exitCode}: ${stderr}`);
  };
  return {
    run: (task, onUpdate) =>
      new Promise((resolve, reject) => {
        child
          .removeAllListeners('message')
          .on('message', (message: ThreadMessage) =>
            message.kind === 'result' || message.kind === 'error'
              ? resolve(message)
              : onUpdate(message),
          );
        closed.then(explainExit).then(resolve, reject);
        send(task);
      }),
    interrupt: () => send('interrupt'),
    kill: () => void child.kill('SIGKILL'),
    async close() {
      send('exit');
      if ((await closed) === 0 && stderr !== '') io.stderr.write(stderr);
    },
  };
}
