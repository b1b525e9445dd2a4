// The context that every `kvpaxos` command receives, and the flags and helpers for connecting to a
// running cluster.

import { Option } from 'commander';
import { CliError } from '../../runner/errors.ts';
import type { ClusterConnection } from '../../kvpaxos/runtime/client/cluster.ts';
import { checkSecretKey } from '../../kvpaxos/runtime/client/endpoints.ts';
import { KvError } from '../../kvpaxos/runtime/client/kv-error.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { readText } from '../../runner/files.ts';
import { parseSeconds } from '../arguments/flags.ts';
import type { Io } from '../io/io.ts';

export interface StoreContext {
  readonly io: Io;
  readonly setExitCode: (code: ExitCode) => void;
}

/** The default client port of the first replica of `kvpaxos dev`. */
export const DEV_PORT = 7400;
/** The offset from a replica's client port to its peer port. */
export const PEER_PORT_OFFSET = 100;
export const devEndpoint = (port: number): string => `tcp://127.0.0.1:${String(port)}`;
const DEV_ENDPOINTS = [0, 1, 2].map((id) => devEndpoint(DEV_PORT + id));

export interface ConnectionFlags {
  readonly endpoints?: string;
  readonly key?: string;
  readonly timeout: number;
  readonly json?: boolean;
  /** Set by the short commands that must work while clients fill the replicas. */
  readonly isOperator?: boolean;
}

export const endpointsFlag = (): Option =>
  new Option(
    '--endpoints <list>',
    'client endpoints, comma-separated (default: KVPAXOS_ENDPOINTS, then the endpoints in the key file, then those of kvpaxos dev)',
  );

export const keyFlag = (): Option =>
  new Option(
    '--key <file>',
    'client key file from kvpaxos keygen, for an encrypted cluster (default: KVPAXOS_KEY)',
  );

interface ClientKey {
  /** The file, or the flag or variable that names none. */
  readonly source: string;
  readonly secret?: string;
  /** The replicas' endpoints with their public keys, comma-separated. Empty if there are none. */
  readonly endpoints: string;
}

/**
 * Loads the file named by `--key` or `KVPAXOS_KEY`, or returns null if neither is set. Throws
 * CliError if the file has no secret key.
 */
async function loadClientKey(io: Io, { key }: ConnectionFlags): Promise<ClientKey | null> {
  const file = key ?? io.env['KVPAXOS_KEY'];
  if (file === undefined) return null;
  if (file === '') return { source: key === undefined ? 'KVPAXOS_KEY' : '--key', endpoints: '' };
  const text = await readText(io, file);
  const [, secret] = /^\s*secret:\s*([0-9a-f]{64})\s*$/m.exec(text) ?? [];
  if (secret === undefined) {
    throw new CliError(
      'input',
      `${file} has no secret key. Create a key file with kvpaxos keygen --out`,
      file,
    );
  }
  return { source: file, secret, endpoints: /^\s*endpoints:\s*(\S+)\s*$/m.exec(text)?.[1] ?? '' };
}

export const timeoutFlag = (): Option =>
  new Option('--timeout <seconds>', 'seconds to wait for a response')
    .argParser(parseSeconds)
    .default(10);

/** Only a command that names no cluster at all goes to `kvpaxos dev`. An empty setting is an error. */
function resolveEndpoints(
  io: Io,
  { endpoints }: ConnectionFlags,
  key: ClientKey | null,
): readonly string[] {
  const sources = [
    ['--endpoints', endpoints],
    ['KVPAXOS_ENDPOINTS', io.env['KVPAXOS_ENDPOINTS']],
    [key?.source, key?.endpoints],
  ];
  const [source = '', setting] = sources.find(([, value]) => value !== undefined) ?? [];
  if (setting === undefined) return DEV_ENDPOINTS;
  const list = setting.split(',').map((text) => text.trim());
  const nonEmpty = list.filter((text) => text !== '');
  for (const text of nonEmpty) {
    if (/^tcp:\/\/[^\s#]+:\d+(#[0-9a-f]{64})?$/.test(text)) continue;
    throw new CliError(
      'arguments',
      `invalid endpoint '${text}' in ${source}. Expected tcp://HOST:PORT, such as ${devEndpoint(DEV_PORT)}`,
      source,
    );
  }
  if (nonEmpty.length === 0) {
    const text = `${source} gives no endpoint, so it is unclear which cluster to use. Set it, omit it or pass --endpoints tcp://HOST:PORT`;
    throw new CliError('arguments', text, source);
  }
  try {
    checkSecretKey(key?.secret, nonEmpty);
  } catch (error) {
    throw error instanceof KvError ? new CliError('arguments', error.message, source) : error;
  }
  return nonEmpty;
}

/** Connects to the cluster that the flags specify, calls `work`, and closes the connection. */
export async function withCluster<T>(
  { io }: StoreContext,
  flags: ConnectionFlags,
  work: (connection: ClusterConnection, timeoutMs: number) => Promise<T>,
): Promise<T> {
  const timeoutMs = flags.timeout * 1000;
  const key = await loadClientKey(io, flags);
  const endpoints = resolveEndpoints(io, flags, key);
  // Imported on demand, because help and usage errors do not need the socket library.
  const { findCluster } = await import('../../kvpaxos/runtime/client/cluster.ts');
  const connection = await findCluster(endpoints, timeoutMs, key?.secret, flags.isOperator).catch(
    (error: unknown) => {
      if (!(error instanceof KvError)) throw error;
      throw new CliError('unreachable', error.message, '--endpoints', STORE_EXIT.internal);
    },
  );
  try {
    return await work(connection, timeoutMs);
  } finally {
    connection.close();
  }
}
