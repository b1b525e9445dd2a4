#!/usr/bin/env node
/**
 * The entry point of the `porcupine-ts` executable. It connects the CLI to the process's streams
 * and signals.
 */

import { EXIT } from './exit-codes.ts';
import type { Io } from './io.ts';
import { main } from './main.ts';

const io: Io = {
  stdout: process.stdout,
  stderr: process.stderr,
  flush: () => new Promise((resolve) => process.stdout.write('', resolve)),
  readStdin: () => process.stdin,
  env: process.env,
  onInterrupt(listener) {
    process.on('SIGINT', listener);
    process.on('SIGTERM', listener);
    return () => {
      process.off('SIGINT', listener);
      process.off('SIGTERM', listener);
    };
  },
};

// A consumer such as `head` may close the pipe early, which is not an error. The command keeps
// running so that its exit code still reflects the verdict.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') process.exit(EXIT.internal);
});

// The code stays if the command ends without a result.
process.exitCode = EXIT.internal;
void main(process.argv.slice(2), io).then((code) => (process.exitCode = code));
