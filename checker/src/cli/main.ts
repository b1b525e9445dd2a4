/** Parses the command line, runs the selected command and reports errors. */

import { readFileSync } from 'node:fs';
import { MODEL_NAMES } from '../internal/formats.ts';
import { readArguments } from './arguments.ts';
import type { Arguments } from './arguments.ts';
import { checkCommand } from './check.ts';
import { convertCommand } from './convert.ts';
import { EXIT } from './exit-codes.ts';
import type { ExitCode } from './exit-codes.ts';
import { HELP, MODEL_DESCRIPTIONS } from './help.ts';
import type { Io } from './io.ts';
import { print, warn } from './io.ts';
import { isolationCommand } from './isolation.ts';
import { pageCommand } from './page.ts';
import { toErrorOutput } from './errors.ts';
import { printError } from './reporter.ts';

/** Runs the CLI and returns its exit code. Never throws. */
export async function main(argv: readonly string[], io: Io): Promise<ExitCode> {
  try {
    const args = readArguments(argv);
    warn(io, args.warnings);
    return await run(io, args);
  } catch (error) {
    return printError(io, toErrorOutput(error), argv.includes('--json'));
  }
}

async function run(io: Io, args: Arguments): Promise<ExitCode> {
  switch (args.command) {
    case 'check':
      return args.isolation === null
        ? checkCommand(io, args)
        : isolationCommand(io, args, args.isolation);
    case 'convert':
      return convertCommand(io, args);
    case 'page':
      return pageCommand(io, args);
    case 'models':
      printModels(io, args.isJson);
      return EXIT.linearizable;
    case 'help':
      print(io, HELP.trimEnd());
      return EXIT.linearizable;
    case 'version':
      print(io, readVersion());
      return EXIT.linearizable;
  }
}

function printModels(io: Io, isJson: boolean): void {
  if (isJson) {
    print(io, JSON.stringify({ format: 'porcupine-ts/models@1', models: MODEL_DESCRIPTIONS }));
    return;
  }
  for (const name of MODEL_NAMES) print(io, `${name.padEnd(15)} ${MODEL_DESCRIPTIONS[name]}`);
}

function readVersion(): string {
  const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(manifest) as { readonly version: string }).version;
}
