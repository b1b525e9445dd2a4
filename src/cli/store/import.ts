// `kvpaxos import` writes the keys, values and expiry times of a JSON Lines file. It validates every
// line before the first write.

import type { Command } from 'commander';
import { CliError } from '../../runner/errors.ts';
import type { KvClient } from '../../kvpaxos/runtime/client/connect.ts';
import type { ClusterConnection } from '../../kvpaxos/runtime/client/cluster.ts';
import type { SizeLimits } from '../../kvpaxos/protocol/limits.ts';
import type { ReplicaStatus } from '../../kvpaxos/runtime/status.ts';
import { valuesFrom } from '../../kvpaxos/kv/commit.ts';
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

/** Consecutive lines that one request writes. */
type Batch = [Put, ...Put[]];

/**
 * The number of concurrent requests. It exceeds a session's limit on in-flight requests, so the
 * session always has one ready to send.
 */
const CONCURRENCY = 128;

/**
 * No request starts while this many lines await their result. The client repeats a request that waits
 * in a queue, so a longer queue would overload a slow cluster.
 */
const PENDING_LINES_MAX = 2048;

const BATCH_LINES_MAX = 1024;
const BATCH_UNITS_MAX = 1 << 16;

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

/** Returns the limits of a commit, or null if the cluster's data format may not have commits yet. */
async function findCommitLimits(
  connection: ClusterConnection,
  timeoutMs: number,
): Promise<SizeLimits | null> {
  const answer = await connection.query(connection.hello.replica, 'status', timeoutMs);
  const status = answer as ReplicaStatus | null;
  const settings = status?.configuration?.settings;
  if (settings === undefined) return null;
  // A pending limit may take effect during the import, as in a cluster that has just started.
  const lowest = (name: keyof SizeLimits): number =>
    Math.min(settings[name], status?.pendingSettings[name] ?? Infinity);
  return { keyUnitsMax: lowest('keyUnitsMax'), valueUnitsMax: lowest('valueUnitsMax') };
}

/**
 * Groups consecutive lines into commits. A line with an expiry time stays alone, because a commit has
 * only one TTL. So does a line that exceeds the limits, so that the error names it.
 */
function* batchesOf(puts: readonly Put[], limits: SizeLimits | null): Generator<Batch, void> {
  const { keyUnitsMax = 0, valueUnitsMax = 0 } = limits ?? {};
  const unitsMax = Math.min(BATCH_UNITS_MAX, keyUnitsMax + valueUnitsMax);
  let batch: Batch | null = null;
  let units = 0;
  for (const put of puts) {
    const { key, value, expiresAtMs } = put;
    const mayShare =
      expiresAtMs === undefined && key.length <= keyUnitsMax && value.length <= valueUnitsMax;
    const size = mayShare ? key.length + value.length : Infinity;
    units += size;
    if (batch !== null && batch.length < BATCH_LINES_MAX && units <= unitsMax) {
      batch.push(put);
      continue;
    }
    if (batch !== null) yield batch;
    batch = [put];
    units = size;
  }
  if (batch !== null) yield batch;
}

function rethrowAt(location: string, error: unknown): never {
  if (!(error instanceof KvError)) throw error;
  const advice = 'the import is incomplete, and it is safe to import the whole file again';
  throw new KvError(error.code, `${location}: ${error.message}; ${advice}`);
}

/**
 * Writes the lines in order, so the last line wins if a key appears more than once. A key that has
 * expired is not written. Returns the number of such lines.
 */
async function putAll(
  client: KvClient,
  puts: readonly Put[],
  limits: SizeLimits | null,
  file: string,
  onDone: (count: number) => void,
): Promise<number> {
  const expiring = puts.filter(({ expiresAtMs }) => expiresAtMs !== undefined);
  // An earlier line must not take the place of one that has expired.
  const lastExpiringLines = new Map(expiring.map(({ key, line }) => [key, line]));
  const isCurrent = ({ key, line }: Put): boolean => line >= (lastExpiringLines.get(key) ?? 0);
  let expiredCount = 0;
  let doneCount = 0;
  const write = async (batch: Batch): Promise<void> => {
    const ttlMs = (batch[0].expiresAtMs ?? Infinity) - Date.now();
    const current = batch.filter(isCurrent);
    const [first] = current;
    if (ttlMs <= 0) expiredCount++;
    else if (current.length > 1)
      await client.commit({
        set: valuesFrom(current.map(({ key, value }) => [key, value])),
      });
    else if (first) await client.put(first.key, first.value, ttlMs === Infinity ? {} : { ttlMs });
  };
  const pending: { readonly batch: Batch; readonly result: Promise<void> }[] = [];
  let startedCount = 0;
  const finishOldest = async (): Promise<void> => {
    for (const { batch, result } of pending.splice(0, 1)) {
      await result.catch((error: unknown) => rethrowAt(`${file}:${String(batch[0].line)}`, error));
      onDone((doneCount += batch.length));
    }
  };
  for (const batch of batchesOf(puts, limits)) {
    while (pending.length >= CONCURRENCY || startedCount - doneCount >= PENDING_LINES_MAX)
      await finishOldest();
    const result = write(batch);
    // Only the first failure in the file is reported, when its turn comes.
    result.catch(() => undefined);
    pending.push({ batch, result });
    startedCount += batch.length;
  }
  while (pending.length > 0) await finishOldest();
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
    const limits = await findCommitLimits(connection, timeoutMs);
    const client = createClient(connection, timeoutMs);
    try {
      return await putAll(client, puts, limits, file, (count) =>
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
