// The linlab CLI as a function from arguments to an exit code, so that tests can run commands
// in-process.

import { Command, CommanderError } from 'commander';
import { addCampaignCommands } from './arguments/campaigns.ts';
import { addHistoryCommands } from './arguments/histories.ts';
import { addToolCommands } from './arguments/tools.ts';
import { addReportCommands } from './arguments/reports.ts';
import { addScenarioCommands } from './arguments/scenarios.ts';
import type { Context } from './io/context.ts';
import { failureOf } from './io/errors.ts';
import type { ExitCode } from '../runner/exit-codes.ts';
import { EXIT } from '../runner/exit-codes.ts';
import { exitCodes } from './arguments/help.ts';
import type { Io } from './io/io.ts';
import { colorsFor, sanitizeOutput, printJson, printStderr } from './io/io.ts';
import { VERSION } from '../runner/version.ts';

const EXIT_CODES = exitCodes({
  [EXIT.linearizable]: 'success: linearizable, or all requested guarantees hold',
  [EXIT.violation]: 'violation',
  [EXIT.unknown]: 'unknown: a case has no verdict, or a campaign is inconclusive',
  [EXIT.interrupted]: 'interrupted',
  [EXIT.refused]: 'bad arguments or input',
  [EXIT.internal]: 'internal error',
});

/** Builds the Commander program with all subcommands. */
export function newProgram(context: Context): Command {
  const { io } = context;
  const program = new Command('linlab');
  program
    .description(
      'Property-based linearizability testing for distributed systems: injects faults, checks histories and shrinks failures.',
    )
    .version(VERSION)
    .addHelpText('afterAll', EXIT_CODES)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => io.stdout.write(sanitizeOutput(text)),
      // Suppress Commander's error output, because `reportFailure` prints all errors.
      writeErr: () => undefined,
      outputError: () => undefined,
      getOutHasColors: () => colorsFor(io, io.stdout).isColorSupported,
    });
  addCampaignCommands(program, context);
  addScenarioCommands(program, context);
  addReportCommands(program, context);
  addHistoryCommands(program, context);
  addToolCommands(program, context);
  return program;
}

/** Prints an error as JSON or text and returns the exit code. */
export function reportFailure(io: Io, error: unknown, json: boolean): ExitCode {
  const { output, exitCode, stack } = failureOf(error);
  if (json) printJson(io, output);
  else {
    const colors = colorsFor(io, io.stderr);
    const message = exitCode === EXIT.internal && stack !== null ? (stack ?? '') : output.message;
    printStderr(io, `${colors.red('linlab:')} ${message}`);
  }
  return exitCode;
}

/** Runs a command and returns its exit code. `argv` excludes the program name. Never rejects. */
export async function program(argv: readonly string[], io: Io): Promise<ExitCode> {
  let code: ExitCode = EXIT.linearizable;
  const context: Context = { io, setExitCode: (exitCode) => void (code = exitCode) };
  const rootCommand = newProgram(context);
  try {
    if (argv.length === 0) {
      printStderr(io, rootCommand.helpInformation());
      return EXIT.refused;
    }
    await rootCommand.parseAsync(argv, { from: 'user' });
    return code;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return EXIT.linearizable;
    return reportFailure(io, error, argv.includes('--json'));
  }
}
