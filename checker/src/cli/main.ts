/** Parses the command line, runs the selected command and reports errors. */

import { readFileSync } from 'node:fs';
import { Command, CommanderError } from 'commander';
import { OUTPUT_FORMATS } from '../internal/formats.ts';
import { checkArgumentsOf } from './arguments.ts';
import { checkCommand } from './check.ts';
import { convertCommand } from './convert.ts';
import { Refusal, toErrorOutput } from './errors.ts';
import { EXIT } from './exit-codes.ts';
import type { ExitCode } from './exit-codes.ts';
import { addCheckFlags, addFlags, addReadFlags } from './flags.ts';
import type { Io } from './io.ts';
import { resolveInputs } from './load.ts';
import { printModels } from './models.ts';
import { pageCommand } from './page.ts';
import { printError } from './reporter.ts';

const EXIT_CODES = `
Exit codes (with several files, the most severe one):
  0    linearizable
  1    not linearizable
  2    unknown
  130  interrupted
  254  invalid arguments or input
  255  internal error`;

function readVersion(): string {
  const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(manifest) as { readonly version: string }).version;
}

/** Builds the Commander program. A command passes its result to `setExitCode`. */
export function newProgram(io: Io, setExitCode: (code: ExitCode) => void): Command {
  const program = new Command('porcupine-ts')
    .description(
      'Check histories of concurrent operations for linearizability, and explain violations.',
    )
    .version(readVersion(), '-v, --version')
    .option('--json', 'print exactly one JSON object per history, including for errors')
    .addHelpText('afterAll', EXIT_CODES)
    .configureHelp({ showGlobalOptions: true })
    // `main` prints the errors.
    .configureOutput({ writeOut: (text) => void io.stdout.write(text), writeErr: () => undefined })
    .exitOverride();

  const check = addCheckFlags(program.command('check').description('check histories'));
  check.action(async (files: string[]) => {
    const args = checkArgumentsOf(check.optsWithGlobals());
    setExitCode(await checkCommand(io, args, resolveInputs(io, files)));
  });

  const convert = addFlags(addReadFlags(program.command('convert')), [
    ['--to <name>', 'output format, which is required', OUTPUT_FORMATS],
    ['--out <file>', 'output file; no existing file is changed (default: standard output)'],
  ]);
  convert
    .description('convert a history to another format')
    .argument('<files...>', 'one history, given as for check')
    .action((files: string[]) => convertCommand(io, files, convert.optsWithGlobals()));

  const page = addFlags(program.command('page'), [
    ['--out <file>', "output file; replaces only a page (default: the input's name with .html)"],
  ]);
  page
    .description('render a failed race test as an HTML page')
    .argument('<file>', 'a file from race-failures/')
    .action((file: string) => pageCommand(io, file, page.optsWithGlobals()));

  program
    .command('models')
    .description('list the built-in models and their operations')
    .action(() => printModels(io, program.opts()['json'] === true));
  return program;
}

/** The first quoted word in Commander's message is the offending argument. */
function toRefusal({ code, message }: CommanderError): Refusal {
  if (code === 'commander.help')
    return new Refusal(
      'arguments',
      'missing command; expected one of check, convert, page, models',
      '',
    );
  const text = message.replace(/^error: /, '').replaceAll('\n', ' ');
  return new Refusal('arguments', text, /'(?:--\S+, )?([^' ]+)/.exec(text)?.[1] ?? '');
}

/** Runs the CLI and returns its exit code. Never throws. */
export async function main(argv: readonly string[], io: Io): Promise<ExitCode> {
  let exitCode: ExitCode = EXIT.linearizable;
  try {
    await newProgram(io, (code) => void (exitCode = code)).parseAsync(argv, { from: 'user' });
    return exitCode;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return exitCode;
    const cause = error instanceof CommanderError ? toRefusal(error) : error;
    return printError(io, toErrorOutput(cause), argv.includes('--json'));
  }
}
