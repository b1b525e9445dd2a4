#!/usr/bin/env node
// The `kvpaxos` executable.

import { EXIT } from '../runner/exit-codes.ts';
import { processIo } from './io/process-io.ts';
import { runStoreProgram } from './store/program.ts';

const io = processIo('kvpaxos');

// EPIPE is not a failure: a reader such as `head` may close the pipe early.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  process.exit(error.code === 'EPIPE' ? EXIT.linearizable : EXIT.internal);
});

// This exit code applies if the event loop empties before the command's promise settles.
process.exitCode = EXIT.internal;
void runStoreProgram(process.argv.slice(2), io).then((code) => (process.exitCode = code));
