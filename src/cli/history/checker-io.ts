// Connects the checker's `check` command to linlab's streams, signals and JSON formats.

import type * as checker from 'linlab/porcupine/internal/check';
import { maskSecrets } from 'linlab/porcupine/internal/text';
import type { Io, OutputStream } from '../io/io.ts';
import { printJson } from '../io/io.ts';
import { linearizabilityOutput } from './history-check.ts';

function toLinlabJson(output: checker.JsonOutput, conflict: readonly number[]): object {
  if (output.format === 'porcupine-ts/error@1') {
    const code = output.code === 'format' ? 'input' : output.code;
    return { ...output, format: 'linlab/error@1', code, where: output.where || null };
  }
  const { file, verdict, cause, anomaly, explanation, evidence, notes, warnings } = output;
  const { model: spec, operations, guarantee } = output;
  const summary =
    spec === undefined || operations === undefined
      ? {
          format: 'linlab/check@1',
          verdict,
          anomaly,
          conflict,
          explanation: 'the check stopped early',
        }
      : linearizabilityOutput({ spec, verdict, operations, conflict }, anomaly, [
          explanation ?? '',
        ]);
  return {
    ...summary,
    ...(guarantee && { guarantee, anomaly }),
    ...(cause !== null && { cause }),
    ...(evidence && { evidence }),
    ...(notes.length > 0 && { notes }),
    warnings,
    file,
  };
}

const masked = (stream: OutputStream): checker.Io['stdout'] => ({
  isTTY: stream.isTTY === true,
  write: (text) => stream.write(maskSecrets(text)),
});

async function* readStdin(io: Io): AsyncGenerator<Uint8Array> {
  yield* io.streamStdin?.() ?? [await io.readStdin()];
}

export function checkerIo(io: Io): checker.Io {
  let interrupt: AbortSignal | undefined;
  return {
    stdout: masked(io.stdout),
    stderr: masked(io.stderr),
    readStdin: () => readStdin(io),
    env: io.env,
    onInterrupt(listener) {
      const signal = (interrupt ??= io.listenForInterrupt('stopping the check'));
      if (signal.aborted) listener();
      signal.addEventListener('abort', listener);
      return () => signal.removeEventListener('abort', listener);
    },
    host: {
      name: 'linlab',
      printJson: (output, conflict) => printJson(io, toLinlabJson(output, conflict)),
    },
  };
}
