// `kvpaxos get`, `put`, `append`, `delete` and `cas` each run one client operation, and report its
// outcome as text or JSON and through the exit code.

import type { Command } from 'commander';
import { Option } from 'commander';
import { TextError } from 'linlab/porcupine/internal/text';
import { CliError } from '../../runner/errors.ts';
import type { KvClient, PutOptions, ReadMode } from '../../kvpaxos/runtime/client/connect.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { jsonFlag, parseSeconds } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import { printData, printJson, printStderr } from '../io/io.ts';
import type { ConnectionFlags, StoreContext } from './context.ts';
import { endpointsFlag, keyFlag, timeoutFlag, withCluster } from './context.ts';

/** The result of a completed operation. */
export interface OperationResult {
  /** The returned value: null for an absent key, and undefined if the operation returns nothing. */
  readonly value?: string | boolean | null;
  /** The current values of the compared keys, if a commit's comparison failed. */
  readonly values?: Readonly<Record<string, string | null>>;
  /** The text to print on stdout, or null to print nothing. */
  readonly text: string | null;
  /** A status message to print on stderr when `text` is null. */
  readonly remark?: string;
  readonly exitCode: ExitCode;
}

const EMPTY_RESULT: OperationResult = { text: null, exitCode: STORE_EXIT.success };

export async function runOperation(
  context: StoreContext,
  flags: ConnectionFlags,
  work: (client: KvClient) => Promise<OperationResult>,
): Promise<void> {
  const { createClient } = await import('../../kvpaxos/runtime/client/methods.ts');
  const { value, values, text, remark, exitCode } = await withCluster(
    context,
    flags,
    async (connection, timeoutMs) => {
      const client = createClient(connection, timeoutMs);
      try {
        return await work(client);
      } finally {
        await client.close();
      }
    },
  );
  if (flags.json === true) {
    const result = {
      ...(value === undefined ? {} : { value }),
      ...(values === undefined ? {} : { values }),
    };
    printJson(context.io, { format: 'kvpaxos/result@1', outcome: 'ok', ...result });
  } else if (text !== null) {
    printData(context.io, `${text}\n`);
  } else if (remark !== undefined) {
    printStderr(context.io, remark);
  }
  context.setExitCode(exitCode);
}

/**
 * Returns the argument, or the untrimmed contents of standard input if the argument is `-`. Throws
 * CliError if the input is not UTF-8 text.
 */
async function readValue({ io }: StoreContext, argument: string): Promise<string> {
  if (argument !== '-') return argument;
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(await io.readStdin());
  } catch (error) {
    const reason = error instanceof TextError ? error.message : 'values must be valid UTF-8 text';
    throw new CliError('input', `cannot use standard input as a value: ${reason}`, '-');
  }
}

interface GetFlags extends ConnectionFlags {
  readonly read: ReadMode;
}

async function get(client: KvClient, key: string, read: ReadMode): Promise<OperationResult> {
  const value = await client.get(key, { read });
  return value === null
    ? { value, text: null, remark: `${key} is absent`, exitCode: STORE_EXIT.failure }
    : { value, text: value, exitCode: STORE_EXIT.success };
}

interface CasFlags extends ConnectionFlags, TtlFlags {
  readonly absent?: boolean;
}

/**
 * Returns the expected and new values for `cas`. Throws CliError for a wrong number of arguments.
 */
function parseCasValues(
  values: readonly string[],
  absent: boolean,
): { from: string | null; to: string } {
  const [first, second] = values;
  if (absent && first !== undefined && values.length === 1) return { from: null, to: first };
  if (!absent && first !== undefined && second !== undefined && values.length === 2) {
    return { from: first, to: second };
  }
  const usage = absent ? 'kvpaxos cas --absent KEY TO' : 'kvpaxos cas KEY FROM TO';
  throw new CliError('arguments', `wrong number of values; usage: ${usage}`, 'cas');
}

async function cas(
  client: KvClient,
  key: string,
  from: string | null,
  to: string,
  options: PutOptions,
): Promise<OperationResult> {
  const value = await client.cas(key, from, to, options);
  return value
    ? { value, text: null, remark: 'swapped', exitCode: STORE_EXIT.success }
    : {
        value,
        text: null,
        remark: 'not swapped: the current value differs from the expected value',
        exitCode: STORE_EXIT.failure,
      };
}

export interface TtlFlags {
  readonly ttl?: number;
}

export const ttlFlag = (): Option =>
  new Option(
    '--ttl <seconds>',
    'expire the written keys after this many seconds (default: never)',
  ).argParser(parseSeconds);

export const ttlOptions = ({ ttl }: TtlFlags): PutOptions =>
  ttl === undefined ? {} : { ttlMs: Math.max(1, Math.round(ttl * 1000)) };

export function addClientCommand(program: Command, usage: string, description: string): Command {
  return program
    .command(usage)
    .description(description)
    .addOption(endpointsFlag())
    .addOption(keyFlag())
    .addOption(timeoutFlag())
    .addOption(jsonFlag());
}

export function addOperations(program: Command, context: StoreContext): void {
  const readFlag = new Option(
    '--read <mode>',
    "read mode: 'leader' and 'here' (served by the contacted replica) are linearizable; 'stale' may return outdated data",
  )
    .choices(['leader', 'here', 'stale'])
    .default('leader');
  addClientCommand(program, 'get <key>', 'print the value of a key; exit code 1 if it is absent')
    .addOption(readFlag)
    .addHelpText('after', examples('kvpaxos get greeting', 'kvpaxos get greeting --read stale'))
    .action((key: string, flags: GetFlags) =>
      runOperation(context, flags, (client) => get(client, key, flags.read)),
    );
  addClientCommand(
    program,
    'put <key> <value>',
    'set a key to a value; - reads it from standard input',
  )
    .addOption(ttlFlag())
    .addHelpText('after', examples('kvpaxos put greeting hello', 'kvpaxos put lock me --ttl 30'))
    .action(async (key: string, argument: string, flags: ConnectionFlags & TtlFlags) => {
      const value = await readValue(context, argument);
      await runOperation(context, flags, (client) =>
        client.put(key, value, ttlOptions(flags)).then(() => EMPTY_RESULT),
      );
    });
  addClientCommand(
    program,
    'append <key> <value>',
    "append text to a key's value; - reads the text from standard input",
  )
    .addHelpText('after', examples('kvpaxos append greeting hello'))
    .action(async (key: string, argument: string, flags: ConnectionFlags) => {
      const value = await readValue(context, argument);
      await runOperation(context, flags, (client) =>
        client.append(key, value).then(() => EMPTY_RESULT),
      );
    });
  addClientCommand(program, 'delete <key>', 'remove a key')
    .addHelpText('after', examples('kvpaxos delete greeting'))
    .action((key: string, flags: ConnectionFlags) =>
      runOperation(context, flags, (client) => client.delete(key).then(() => EMPTY_RESULT)),
    );
  addClientCommand(
    program,
    'cas <key> <values...>',
    'compare-and-swap (KEY FROM TO): set KEY to TO if its value is FROM; otherwise exit with code 1',
  )
    .option('--absent', 'set the key only if it is absent (arguments: KEY TO)')
    .addOption(ttlFlag())
    .addHelpText(
      'after',
      examples('kvpaxos cas greeting hello goodbye', 'kvpaxos cas --absent greeting hello'),
    )
    .action((key: string, values: string[], flags: CasFlags) => {
      const { from, to } = parseCasValues(values, flags.absent === true);
      return runOperation(context, flags, (client) =>
        cas(client, key, from, to, ttlOptions(flags)),
      );
    });
}
