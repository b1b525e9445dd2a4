#!/usr/bin/env node
// The program `linlab`: gives the command line the real streams, signals and folder.

import { bytesOfStream } from 'linlab/porcupine/text';
import { EXIT } from './exit-codes.ts';
import type { Io } from './io.ts';
import { tell } from './io.ts';
import { program, reportFailure } from './main.ts';
import { recordUncaughtError } from './uncaught.ts';

/** Time for pending cleanup after a command, before open handles are abandoned. */
const EXIT_GRACE_MS = 250;

/** Asks the command to stop at the first signal, and does not ask at the second. */
function listenForInterrupt(said = 'finishing the case under way'): AbortSignal {
  const asked = new AbortController();
  const onSignal = (): void => {
    if (asked.signal.aborted) process.exit(EXIT.interrupted);
    // Whoever draws takes the drawing away first: it would take these lines with it later.
    asked.abort();
    process.stderr.write(`\n${said}; once more ends at once\n`);
  };
  process.on('SIGINT', onSignal);
  process.on('SIGTERM', onSignal);
  return asked.signal;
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

// Whoever reads may have read enough, like `head`.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  process.exit(error.code === 'EPIPE' ? process.exitCode : EXIT.internal);
});

const argv = process.argv.slice(2);

process.on('uncaughtException', (error) => {
  if (recordUncaughtError(error, (text) => tell(io, text))) return;
  reportFailure(io, error, argv.includes('--json'));
  process.exit(EXIT.internal);
});

process.exitCode = await program(argv, io);

// An adapter may still hold a connection or a timer. Exiting discards buffered output, so wait
// until the reader of a pipe has taken all of it.
for (const stream of [process.stdout, process.stderr]) {
  if (stream.writableLength > 0) await new Promise((flushed) => stream.write('', flushed));
}
setTimeout(() => process.exit(), EXIT_GRACE_MS).unref();
