#!/usr/bin/env node
// The `linlab` executable. Connects the CLI to the process's streams, signals and working
// directory.

import { bytesOfStream } from 'linlab/porcupine/text';
import { EXIT } from '../runner/exit-codes.ts';
import type { Io } from './io/io.ts';
import { printStderr } from './io/io.ts';
import { program, reportFailure } from './main.ts';
import { recordUncaughtError } from '../runner/load/uncaught.ts';

/**
 * How long the process waits for cleanup after a command. It then exits even if sockets or timers
 * are still open.
 */
const EXIT_GRACE_MS = 250;

/** Requests a graceful stop on the first SIGINT or SIGTERM, and exits immediately on the second. */
function listenForInterrupt(message = 'finishing the current case'): AbortSignal {
  const controller = new AbortController();
  const onSignal = (): void => {
    if (controller.signal.aborted) process.exit(EXIT.interrupted);
    // Abort first so that the progress display clears itself. Clearing later would erase the
    // message below.
    controller.abort();
    process.stderr.write(`\n${message}; press Ctrl-C again to exit immediately\n`);
  };
  process.on('SIGINT', onSignal);
  process.on('SIGTERM', onSignal);
  return controller.signal;
}

const io: Io = {
  stdout: process.stdout,
  stderr: process.stderr,
  readStdin: () => bytesOfStream(process.stdin),
  env: process.env,
  cwd: process.cwd(),
  command: import.meta.url.endsWith('.ts') ? 'npm run -s linlab --' : 'npx linlab',
  listenForInterrupt,
};

// EPIPE is not a failure: a reader such as `head` may close the pipe early.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  process.exit(error.code === 'EPIPE' ? process.exitCode : EXIT.internal);
});

const argv = process.argv.slice(2);

process.on('uncaughtException', (error) => {
  if (recordUncaughtError(error, (text) => printStderr(io, text))) return;
  reportFailure(io, error, argv.includes('--json'));
  process.exit(EXIT.internal);
});

process.exitCode = await program(argv, io);

// Force an exit, because an adapter may still hold a connection or a timer. Exiting discards
// buffered output, so flush both streams first.
for (const stream of [process.stdout, process.stderr]) {
  if (stream.writableLength > 0) await new Promise((flushed) => stream.write('', flushed));
}
setTimeout(() => process.exit(), EXIT_GRACE_MS).unref();
