// Connects a command line to the process's streams, signals and working directory.

import { bytesOfStream } from 'linlab/porcupine/internal/text';
import { EXIT } from '../../runner/exit-codes.ts';
import type { Io } from './io.ts';

/** `onInterrupt` runs after the first SIGINT or SIGTERM. The second exits immediately. */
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
      const onSignal = (signal: NodeJS.Signals): void => {
        if (controller.signal.aborted) process.exit(EXIT.interrupted);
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
