// Runs the command line of `linlab` or `kvpaxos` in this process.

import { Command, CommanderError } from 'commander';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import type { Context } from './context.ts';
import { failureOf } from './errors.ts';
import type { Io } from './io.ts';
import { sanitizeOutput, colorsFor, printJson, printStderr } from './io.ts';

export function rootCommand(io: Io, name: string): Command {
  return new Command(name).exitOverride().configureOutput({
    writeOut: (text) => io.stdout.write(sanitizeOutput(text)),
    // Suppress Commander's error output, because `printFailure` prints all errors.
    writeErr: () => undefined,
    outputError: () => undefined,
    getOutHasColors: () => colorsFor(io, io.stdout).isColorSupported,
  });
}

/** Prints an error as JSON or text and returns the exit code. */
export function printFailure(io: Io, name: string, error: unknown, json: boolean): ExitCode {
  const { output, exitCode, stack } = failureOf(error);
  if (json) printJson(io, output);
  else printStderr(io, `${colorsFor(io, io.stderr).red(`${name}:`)} ${stack ?? output.message}`);
  return exitCode;
}

export async function runCommandLine(
  argv: readonly string[],
  io: Io,
  build: (context: Context) => Command,
  onError: (error: unknown, json: boolean) => ExitCode,
): Promise<ExitCode> {
  let code: ExitCode = EXIT.linearizable;
  const program = build({ io, setExitCode: (exitCode) => void (code = exitCode) });
  try {
    if (argv.length === 0) {
      printStderr(io, program.helpInformation());
      return EXIT.refused;
    }
    await program.parseAsync(argv, { from: 'user' });
    return code;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return EXIT.linearizable;
    return onError(error, argv.includes('--json'));
  }
}
