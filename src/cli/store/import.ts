// `kvpaxos import` writes the keys, values and expiry times of a JSON Lines file. It validates every
// line before the first write.

import type { Command } from 'commander';
import { CliError } from '../../runner/errors.ts';
import type { KvClient } from '../../kvpaxos/runtime/client/connect.ts';
import { KvError } from '../../kvpaxos/runtime/client/kv-error.ts';
import { readText } from '../../runner/files.ts';
import { jsonFlag } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import { print, printJson } from '../io/io.ts';
import { pluralize, formatPercent } from '../../base/numbers.ts';
import type { ConnectionFlags, StoreContext } from './context.ts';
import { endpointsFlag, keyFlag, timeoutFlag, withCluster } from './context.ts';
import { createProgressLine } from './progress.ts';

interface Put {
  readonly line: number;
  readonly key: string;
  readonly value: string;
  /** Milliseconds since 1970, or undefined if the key never expires. */
  readonly expiresAtMs?: number;
}

/**
 * The number of concurrent puts. It exceeds a session's limit on in-flight requests, so the session
 * always has a put ready to send.
 */
const CONCURRENCY = 128;

const EXPECTED = 'expected {"key": "…", "value": "…"}';

/** The time zone is required, because the file may come from a machine in another one. */
const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

/** Parses one line. Returns an error message if the line is invalid. */
function parsePut(text: string, line: number): Put | string {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    return `invalid JSON: ${error instanceof Error ? error.message : String(error)}; ${EXPECTED}`;
  }
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return EXPECTED;
  const { key, value, expiresAt, ...extraFields } = json as Partial<Record<string, unknown>>;
  const [unknownField] = Object.keys(extraFields);
  if (unknownField !== undefined)
    return `unknown field ${JSON.stringify(unknownField)}; ${EXPECTED}`;
  if (typeof key !== 'string') return `"key" must be a string; ${EXPECTED}`;
  if (typeof value !== 'string') return `"value" must be a string; ${EXPECTED}`;
  if (expiresAt === undefined) return { line, key, value };
  const expiresAtMs =
    typeof expiresAt === 'string' && TIME.test(expiresAt) ? Date.parse(expiresAt) : NaN;
  return Number.isNaN(expiresAtMs)
    ? `"expiresAt" must be a time such as "2030-01-31T12:00:00Z", but is ${JSON.stringify(expiresAt)}`
    : { line, key, value, expiresAtMs };
}

/** Parses all non-empty lines. Throws a CliError that names the first invalid line. */
function parsePuts(text: string, file: string): Put[] {
  const puts: Put[] = [];
  let line = 0;
  for (let offset = 0; offset < text.length;) {
    const end = text.indexOf('\n', offset);
    const lineText = text.slice(offset, end === -1 ? text.length : end).trim();
    offset = end === -1 ? text.length : end + 1;
    line++;
    if (lineText === '') continue;
    const put = parsePut(lineText, line);
    if (typeof put !== 'string') {
      puts.push(put);
      continue;
    }
    const location = `${file}:${String(line)}`;
    throw new CliError('input', `${location}: ${put}; nothing was imported`, location);
  }
  return puts;
}

/**
 * Applies the puts in order, so the last line wins if a key appears more than once. A key that has
 * expired is not written. Returns the number of such lines.
 */
async function putAll(
  client: KvClient,
  puts: readonly Put[],
  file: string,
  onDone: (count: number) => void,
): Promise<number> {
  const expiring = puts.filter(({ expiresAtMs }) => expiresAtMs !== undefined);
  // An earlier line must not take the place of one that has expired.
  const lastExpiringLines = new Map(expiring.map(({ key, line }) => [key, line]));
  let expiredCount = 0;
  let nextIndex = 0;
  let doneCount = 0;
  const putOne = async ({ line, key, value, expiresAtMs }: Put): Promise<void> => {
    try {
      const ttlMs = (expiresAtMs ?? Infinity) - Date.now();
      const isSuperseded = line < (lastExpiringLines.get(key) ?? 0);
      if (ttlMs <= 0) expiredCount++;
      else if (!isSuperseded) await client.put(key, value, ttlMs === Infinity ? {} : { ttlMs });
      onDone(++doneCount);
    } catch (error) {
      if (!(error instanceof KvError)) throw error;
      nextIndex = puts.length;
      const advice = 'the import is incomplete, and it is safe to import the whole file again';
      throw new KvError(error.code, `${file}:${String(line)}: ${error.message}; ${advice}`);
    }
  };
  const putNext = async (): Promise<void> => {
    for (let put = puts[nextIndex++]; put !== undefined; put = puts[nextIndex++]) await putOne(put);
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, putNext));
  return expiredCount;
}

async function importAll(
  context: StoreContext,
  file: string,
  flags: ConnectionFlags,
): Promise<void> {
  const { io } = context;
  const puts = parsePuts(await readText(io, file), file);
  const { createClient } = await import('../../kvpaxos/runtime/client/methods.ts');
  const progress = await createProgressLine(io);
  const expired = await withCluster(context, flags, async (connection, timeoutMs) => {
    const client = createClient(connection, timeoutMs);
    try {
      return await putAll(client, puts, file, (count) =>
        progress.update(() => `${formatPercent(count / puts.length)}, ${pluralize(count, 'key')}`),
      );
    } finally {
      await client.close();
      progress.end();
    }
  });
  const lines = puts.length - expired;
  if (flags.json === true) {
    printJson(io, { format: 'kvpaxos/result@1', outcome: 'ok', lines, expired });
  } else {
    const skipped = expired === 0 ? '' : `; skipped ${pluralize(expired, 'expired line')}`;
    print(io, `${pluralize(lines, 'line')} imported${skipped}`);
  }
}

export function addImport(program: Command, context: StoreContext): void {
  program
    .command('import <file>')
    .description(
      'import keys, values and expiry times from a JSON Lines file, as written by export; - reads standard input',
    )
    .addOption(endpointsFlag())
    .addOption(keyFlag())
    .addOption(timeoutFlag())
    .addOption(jsonFlag())
    .addHelpText('after', examples('kvpaxos import all.jsonl'))
    .action((file: string, flags: ConnectionFlags) => importAll(context, file, flags));
}
