// Connects a command line to the process's streams, signals and working directory.

import timers from 'node:timers';
import { bytesOfStream } from 'linlab/porcupine/internal/text';
import { exitProcess } from '../../lab/run/exit-guard.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import type { Io } from './io.ts';

/** Captured before virtual time replaces the timer functions. */
const { setTimeout: setRealTimeout, setImmediate: setRealImmediate } = timers;

/** A terminal signals the whole process group, and `npm` forwards a copy. Signals this close count as one. */
const ECHO_MS = 500;

/** `onInterrupt` runs after the first SIGINT or SIGTERM. A later one exits immediately. */
export function processIo(name: string, onInterrupt?: (message?: string) => void): Io {
  return {
    stdout: process.stdout,
    stderr: process.stderr,
    readStdin: () => bytesOfStream(process.stdin),
    streamStdin: () => process.stdin,
    ...(name === 'linlab' && { masksSecrets: true }),
    env: process.env,
    cwd: process.cwd(),
    command: `npx ${name}`,
    listenForInterrupt(message) {
      const controller = new AbortController();
      let mayBeEcho = true;
      const onSignal = (signal: NodeJS.Signals): void => {
        if (!mayBeEcho) exitProcess(EXIT.interrupted);
        if (controller.signal.aborted) return;
        // The immediate comes after any signal that arrived while the event loop was blocked.
        setRealTimeout(() => setRealImmediate(() => (mayBeEcho = false)), ECHO_MS).unref();
        // Abort first, because the progress display then clears itself, which would erase a message.
        controller.abort(signal);
        onInterrupt?.(message);
      };
      process.on('SIGINT', onSignal);
      process.on('SIGTERM', onSignal);
      return controller.signal;
    },
  };
}
