// Opens the input of `check` and `recheck`. A large history is checked in a child process, because
// V8 aborts a process that runs out of memory.

import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Content } from 'linlab/porcupine/internal/text';
import { openContent, textChunks } from 'linlab/porcupine/internal/text';
import { Child } from '../../platform/child.ts';
import { CliError } from '../../runner/errors.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { fileError } from '../../runner/files.ts';
import { ownProgram } from '../../runner/workers/own-program.ts';
import type { Io } from '../io/io.ts';
import { colorsFor } from '../io/io.ts';

export interface HistoryTask<Flags> {
  readonly command: 'check' | 'recheck';
  readonly flags: Flags;
  readonly name: string;
  readonly content: Content;
}

/** Starting a process costs more than checking input of up to this size. */
const INLINE_BYTES = 2 ** 20;

/** The signal and the exit code of an abort depend on the platform, but its message does not. */
const OUT_OF_MEMORY = /fatal.*(?:out of memory|invalid size|allocation failed)/i;

/** Yields the text of the history. Throws CliError. */
export function* readChunks({ name, content }: HistoryTask<unknown>): Generator<string> {
  try {
    yield* textChunks(content);
  } catch (error) {
    throw fileError('read', name, error);
  }
}

async function checkInChild(io: Io, task: HistoryTask<unknown>): Promise<ExitCode> {
  const { flags, file } = ownProgram('check-main');
  const heapFlags = process.execArgv.filter((flag) => /^--max[-_]/.test(flag));
  const child = new Child(process.execPath, [...flags, ...heapFlags, file], {
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    serialization: 'advanced',
    env: {
      ...process.env,
      FORCE_COLOR: colorsFor(io, io.stdout).isColorSupported ? '1' : undefined,
    },
  });
  io.listenForInterrupt('stopping the check').addEventListener('abort', () => void child.kill());
  child.process.send(task);
  const [stdout] = await Promise.all([
    child.process.stdout ? text(child.process.stdout) : '',
    child.ended,
  ]);
  const { exitCode, signalCode } = child.process;
  if (child.isKilled || signalCode === 'SIGINT' || signalCode === 'SIGTERM') {
    // The check may have announced a violation already.
    io.stderr.write(child.output);
    return EXIT.interrupted;
  }
  const code = Object.values(EXIT).find((each) => each === exitCode);
  // A crash of Node.js has the exit code of a violation, but prints no verdict.
  if (code !== undefined && (stdout !== '' || code >= EXIT.refused)) {
    io.stdout.write(stdout);
    io.stderr.write(child.output);
    return code;
  }
  // The operating system sends SIGKILL when the machine or the container has no memory left.
  if (signalCode !== 'SIGKILL' && !OUT_OF_MEMORY.test(child.output))
    throw new Error(`the check exited ${String(child.exit)}; ${child.lastLines()}`);
  const message = `${task.name}: the check ran out of memory. Raise the limit with NODE_OPTIONS=--max-old-space-size=MB.`;
  throw new CliError('memory', message, task.name, EXIT.unknown);
}

/** Runs `check` on a file, or on standard input for `-`. `command` names `check` to the child process. */
export async function checkInput<Flags>(
  io: Io,
  file: string,
  request: Pick<HistoryTask<Flags>, 'command' | 'flags'>,
  check: (io: Io, task: HistoryTask<Flags>) => ExitCode,
): Promise<ExitCode> {
  const name = file === '-' ? 'standard input' : file;
  const input =
    file === '-' ? (io.streamStdin?.() ?? [await io.readStdin()]) : resolve(io.cwd, file);
  const content = await openContent(input).catch((error: unknown) => {
    throw fileError('read', name, error);
  });
  return (content.size <= INLINE_BYTES ? check : checkInChild)(io, { ...request, name, content });
}
