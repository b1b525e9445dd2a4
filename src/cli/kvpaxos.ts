#!/usr/bin/env node
// The `kvpaxos` executable. Connects the CLI to the process's streams, signals and working
// directory.

import { bytesOfStream } from 'linlab/porcupine/text';
import { EXIT } from '../runner/exit-codes.ts';
import type { Io } from './io/io.ts';
import { runStoreProgram } from './store/program.ts';

/** Requests a graceful stop on the first SIGINT or SIGTERM, and exits immediately on the second. */
function listenForInterrupt(): AbortSignal {
  const controller = new AbortController();
  const onSignal = (signal: NodeJS.Signals): void => {
    if (controller.signal.aborted) process.exit(EXIT.interrupted);
    controller.abort(signal);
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
  command: import.meta.url.endsWith('.ts') ? 'npm run -s kvpaxos --' : 'npx kvpaxos',
  listenForInterrupt,
};

// EPIPE is not a failure: a reader such as `head` may close the pipe early.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  process.exit(error.code === 'EPIPE' ? EXIT.linearizable : EXIT.internal);
});

// This exit code applies if the event loop empties before the command's promise settles.
process.exitCode = EXIT.internal;
void runStoreProgram(process.argv.slice(2), io).then((code) => (process.exitCode = code));
