// Reads the input of linlab's own checks. A large history is checked in a child process, because
// V8 aborts a process that runs out of memory.

import { text } from 'node:stream/consumers';
import type { LoadedFile } from 'linlab/porcupine/internal/check';
import type { CheckFlags } from 'linlab/porcupine/internal/flags';
import { textChunks } from 'linlab/porcupine/internal/text';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { Child } from '../../platform/child.ts';
import { CliError } from '../../runner/errors.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { fileError } from '../../runner/files.ts';
import { ownProgram } from '../../runner/workers/own-program.ts';
import type { Io } from '../io/io.ts';
import { colorsFor } from '../io/io.ts';

export interface HistoryFlags extends CheckFlags {
  readonly guarantee?: readonly Guarantee[];
  readonly clients?: number;
}

export interface HistoryTask extends LoadedFile {
  readonly flags: HistoryFlags;
}

/** Starting a process costs more than checking input of up to this size. */
const INLINE_BYTES = 2 ** 20;

/** The signal and the exit code of an abort depend on the platform, but its message does not. */
const OUT_OF_MEMORY = /fatal.*(?:out of memory|invalid size|allocation failed)/i;

/** Yields the text of the history. Throws CliError. */
export function* readChunks({ name, content }: LoadedFile): Generator<string> {
  try {
    yield* textChunks(content);
  } catch (error) {
    throw fileError('read', name, error);
  }
}

async function checkInChild(io: Io, task: HistoryTask): Promise<ExitCode> {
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

/** Runs `check` in this process if the input is small. A child process always runs `checkHistory`. */
export async function checkInput(
  io: Io,
  task: HistoryTask,
  check: (io: Io, task: HistoryTask) => ExitCode,
): Promise<ExitCode> {
  return (task.content.size <= INLINE_BYTES ? check : checkInChild)(io, task);
}
