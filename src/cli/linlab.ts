#!/usr/bin/env node
// The `linlab` executable.

import { claimProcess, exitProcess } from '../lab/run/exit-guard.ts';
import { EXIT } from '../runner/exit-codes.ts';
import { printFailure } from './io/command-line.ts';
import { printStderr } from './io/io.ts';
import { processIo } from './io/process-io.ts';
import { program } from './main.ts';
import { recordUncaughtError } from '../runner/load/uncaught.ts';

/**
 * How long the process waits for cleanup after a command. It then exits even if sockets or timers
 * are still open.
 */
const EXIT_GRACE_MS = 250;

const io = processIo('linlab', (message = 'stopping') =>
  process.stderr.write(`\n${message}; press Ctrl-C again to exit immediately\n`),
);

// EPIPE is not a failure: a reader such as `head` may close the pipe early.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  exitProcess(error.code === 'EPIPE' ? process.exitCode : EXIT.internal);
});

claimProcess();

const argv = process.argv.slice(2);

process.on('uncaughtException', (error) => {
  if (recordUncaughtError(error, (text) => printStderr(io, text))) return;
  printFailure(io, 'linlab', error, argv.includes('--json'));
  exitProcess(EXIT.internal);
});

process.exitCode = await program(argv, io);

// Force an exit, because an adapter may still hold a connection or a timer. Exiting discards
// buffered output, so flush both streams first.
for (const stream of [process.stdout, process.stderr]) {
  if (stream.writableLength > 0) await new Promise((flushed) => stream.write('', flushed));
}
setTimeout(() => exitProcess(), EXIT_GRACE_MS).unref();
