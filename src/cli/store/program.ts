// The `kvpaxos` command line as a function from arguments to an exit code, so that tests can run it
// repeatedly in one process.

import type { Command } from 'commander';
import { CliError } from '../../runner/errors.ts';
import { KvError } from '../../kvpaxos/runtime/client/kv-error.ts';
import { PROTOCOL_VERSION } from '../../kvpaxos/protocol/version.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { exitCodes } from '../arguments/help.ts';
import { rootCommand, printFailure, runCommandLine } from '../io/command-line.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, printJson, printStderr } from '../io/io.ts';
import { VERSION } from '../../runner/version.ts';
import type { StoreContext } from './context.ts';
import { addBackup } from './backup.ts';
import { addCommit } from './commit.ts';
import { addDev } from './dev.ts';
import { addImport } from './import.ts';
import { addInspect } from './inspect.ts';
import { addKeygen } from './keygen.ts';
import { addKeys } from './keys.ts';
import { addMaelstrom } from './maelstrom.ts';
import { addOperations } from './operations.ts';
import { addRestore } from './restore.ts';
import { addServe } from './serve.ts';
import { addStatus } from './status.ts';
import { addVerify } from './verify.ts';
import { addWatch } from './watch.ts';
import { FilesError } from '../../kvpaxos/runtime/files/error.ts';
import { failureMessage } from '../../kvpaxos/runtime/client/failure-message.ts';

const EXIT_CODES = exitCodes({
  [STORE_EXIT.success]: 'success',
  [STORE_EXIT.failure]:
    'definite failure: absent key, value mismatch, no leader or damaged directory',
  [STORE_EXIT.unknown]: 'outcome unknown: the operation may have taken effect',
  [STORE_EXIT.interrupted]: 'interrupted',
  [STORE_EXIT.refused]: 'bad arguments or input',
  [STORE_EXIT.internal]: 'the program or its environment failed',
});

export function newStoreProgram(context: StoreContext): Command {
  const { io } = context;
  const program = rootCommand(io, 'kvpaxos')
    .description('A replicated key-value store built on Multi-Paxos.')
    .version(`${VERSION} (protocol ${String(PROTOCOL_VERSION)})`)
    .addHelpText('afterAll', EXIT_CODES);
  program.commandsGroup('Run replicas:');
  addDev(program, context);
  addServe(program, context);
  addMaelstrom(program, context);
  program.commandsGroup('Read and write:');
  addOperations(program, context);
  addCommit(program, context);
  addKeys(program, context);
  addWatch(program, context);
  addImport(program, context);
  program.commandsGroup('Operate a cluster:');
  addStatus(program, context);
  addKeygen(program, context);
  addBackup(program, context);
  program.commandsGroup('Data directories:');
  addVerify(program, context);
  addInspect(program, context);
  addRestore(program, context);
  program.commandsGroup('Help:').helpCommand(true);
  return program;
}

/**
 * Prints the error of an operation. The returned exit code distinguishes a definite failure from an
 * unknown outcome.
 */
function reportOperationError(io: Io, { code, message }: KvError, json: boolean): ExitCode {
  if (json) {
    printJson(io, { format: 'linlab/error@1', code, message, where: null });
  } else {
    const outcome = code === 'fail' ? 'operation failed' : 'outcome unknown';
    printStderr(io, `${colorsFor(io, io.stderr).red('kvpaxos:')} ${outcome}: ${message}`);
    if (code === 'fail' && message === failureMessage('never sent'))
      printStderr(
        io,
        'Nothing was written. Run kvpaxos status to see whether the cluster has a leader.',
      );
  }
  return code === 'fail' ? STORE_EXIT.failure : STORE_EXIT.unknown;
}

function reportFailure(io: Io, error: unknown, json: boolean): ExitCode {
  if (error instanceof KvError) return reportOperationError(io, error, json);
  return printFailure(
    io,
    'kvpaxos',
    error instanceof FilesError ? directoryError(error) : error,
    json,
  );
}

/**
 * Node.js replaces bytes that are not UTF-8 with U+FFFD, and a launcher such as npx passes the result
 * on. That character is therefore the only trace of them.
 */
function requireUtf8(argv: readonly string[]): void {
  const index = argv.findIndex((argument) => argument.includes('\uFFFD'));
  if (index === -1) return;
  const text = `argument ${String(index + 1)} is not valid UTF-8, or contains the replacement character U+FFFD. Convert it to UTF-8. To store U+FFFD itself, use standard input, kvpaxos import or the client library`;
  throw new CliError('arguments', text);
}

/** Runs a command line (without the program name) and returns its exit code. Never rejects. */
export async function runStoreProgram(argv: readonly string[], io: Io): Promise<ExitCode> {
  const build = (context: StoreContext): Command =>
    newStoreProgram(context).hook('preAction', () => requireUtf8(argv));
  return runCommandLine(argv, io, build, (error, json) => reportFailure(io, error, json));
}

/** A wrong data directory is a usage error, and a disk failure is an internal error. */
function directoryError({ code, path, message }: FilesError): CliError {
  const isDiskFailure = code === 'no-space' || code === 'io';
  return new CliError(
    code,
    message,
    path,
    isDiskFailure ? STORE_EXIT.internal : STORE_EXIT.refused,
  );
}
