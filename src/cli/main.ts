// The linlab CLI as a function from arguments to an exit code, so that tests can run commands
// in-process.

import type { Command } from 'commander';
import { addCampaignCommands } from './arguments/campaigns.ts';
import { addHistoryCommands } from './arguments/histories.ts';
import { addToolCommands } from './arguments/tools.ts';
import { addReportCommands } from './arguments/reports.ts';
import { addScenarioCommands } from './arguments/scenarios.ts';
import { rootCommand, runCommandLine, printFailure } from './io/command-line.ts';
import type { Context } from './io/context.ts';
import type { ExitCode } from '../runner/exit-codes.ts';
import { EXIT } from '../runner/exit-codes.ts';
import { exitCodes } from './arguments/help.ts';
import type { Io } from './io/io.ts';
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
  const program = rootCommand(io, 'linlab');
  program
    .description(
      'Property-based linearizability testing for distributed systems: injects faults, checks histories and shrinks failures.',
    )
    .version(VERSION)
    .addHelpText('afterAll', EXIT_CODES);
  addCampaignCommands(program, context);
  addScenarioCommands(program, context);
  addReportCommands(program, context);
  addHistoryCommands(program, context);
  addToolCommands(program, context);
  return program;
}

/** Runs a command and returns its exit code. `argv` excludes the program name. Never rejects. */
export async function program(argv: readonly string[], given: Io): Promise<ExitCode> {
  const io: Io = { ...given, masksSecrets: true };
  return runCommandLine(argv, io, newProgram, (error, json) =>
    printFailure(io, 'linlab', error, json),
  );
}
