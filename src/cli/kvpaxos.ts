#!/usr/bin/env node
// The `kvpaxos` executable.

import { closeSync, fstatSync } from 'node:fs';
import { isatty } from 'node:tty';
import { EXIT } from '../runner/exit-codes.ts';
import type { Io } from './io/io.ts';
import { processIo } from './io/process-io.ts';
import { runStoreProgram } from './store/program.ts';

/** EPIPE is not a failure: a reader such as `head` may close the pipe early. */
function exitOnOutputError(error: NodeJS.ErrnoException): never {
  process.exit(error.code === 'EPIPE' ? EXIT.linearizable : EXIT.internal);
}

/**
 * Node.js aborts at exit if it cannot restore the settings of a terminal, but skips a closed
 * descriptor. A terminal that has hung up is still a device, but no longer a TTY.
 */
function closeLostTerminals(): void {
  for (const fd of [0, 1, 2]) if (fstatSync(fd).isCharacterDevice() && !isatty(fd)) closeSync(fd);
}

const ignore = (): void => undefined;

process.stdout.on('error', exitOnOutputError);

const io: Io = {
  ...processIo('kvpaxos'),
  ignoreOutputErrors() {
    process.stdout.off('error', exitOnOutputError);
    process.stdout.on('error', ignore);
    process.stderr.on('error', ignore);
    process.on('exit', closeLostTerminals);
  },
  ignoreHangup: () => void process.on('SIGHUP', ignore),
};

// This exit code applies if the event loop empties before the command's promise settles.
process.exitCode = EXIT.internal;
void runStoreProgram(process.argv.slice(2), io).then((code) => (process.exitCode = code));
