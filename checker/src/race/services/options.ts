/** Validates the `services` option. No message here repeats a URL, because it may contain a password. */

import { lookup } from 'node:dns/promises';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { assertKnownOptions, optionNames } from '../../internal/index.ts';
import type { DependencyFault } from '../engine/pending-event.ts';
import type { ServiceOptions } from '../types.ts';
import { listMethods, validateOptionTypes, validateFaults } from '../validate.ts';
import { className, isPlain, isReference } from '../engine/values.ts';
import { http, https } from '../../wire/http.ts';
import { mongodb } from '../../wire/mongodb.ts';
import { mysql } from '../../wire/mysql.ts';
import { postgres } from '../../wire/postgres.ts';
import type { Protocol } from '../../wire/protocol.ts';
import { redis } from '../../wire/redis.ts';

interface Settings {
  readonly name: string;
  readonly faults: readonly DependencyFault[];
  /** Whether the fault `unanswered` is enabled. It is injected as the fault `lost` of a response. */
  readonly losesResponses: boolean;
  readonly timeoutMs: number;
}

/** An entry of the `writes` option. */
export interface ListedWrite {
  /** The entry as the test gives it. */
  readonly text: string;
  /** The method and the path, in which `*` matches any text. */
  readonly pattern: string;
  /** The field of the body that holds the idempotency key, if the header does not. */
  readonly keyField: string | undefined;
}

export interface ServerSettings extends Settings {
  readonly kind: 'server';
  readonly url: URL;
  readonly protocol: Protocol;
  readonly host: string;
  readonly port: number;
  readonly allowRemote: boolean;
  readonly writes: readonly ListedWrite[];
}

export interface DirectorySettings extends Settings {
  readonly kind: 'directory';
  readonly path: string;
}

export interface EmbeddedSettings extends Settings {
  readonly kind: 'embedded';
  readonly target: object;
}

export type ServiceSettings = ServerSettings | DirectorySettings | EmbeddedSettings;

const PROTOCOLS: Readonly<Record<string, Protocol>> = {
  'postgres:': postgres,
  'postgresql:': postgres,
  'mysql:': mysql,
  'mariadb:': mysql,
  'mongodb:': mongodb,
  'redis:': redis,
  'rediss:': redis,
  'valkey:': redis,
  'http:': http,
  'https:': https,
};

const SCHEMES = `${Object.keys(PROTOCOLS).join('//, ')}//`;

export const DEFAULT_TIMEOUT_MS = 30_000;

const FAULTS = ['refused', 'lost', 'unanswered'] as const;

const WRITE_ENTRY = /^((?:POST|PUT|PATCH|DELETE) [/*][^\s?]*)(?: key=(\S+))?$/;

const SERVICE_OPTIONS = optionNames<ServiceOptions>({
  url: true,
  name: true,
  fails: true,
  writes: true,
  allowRemote: true,
  timeoutMs: true,
});

const OPTION_TYPES = { name: 'string', allowRemote: 'boolean', timeoutMs: 'number' };

const serviceError = (index: number, reason: string): TypeError =>
  new TypeError(`race: \`services[${index}]\` ${reason}`);

export function parseServices(entries: unknown): readonly ServiceSettings[] {
  if (!Array.isArray(entries))
    throw new TypeError('race: `services` must be a list, such as [process.env.DATABASE_URL]');
  const names = new Set<string>();
  return entries.map((entry: unknown, index) => {
    // An embedded database has methods.
    const hasOptions =
      isReference(entry) && isPlain(entry) && ('url' in entry || listMethods(entry).length === 0);
    const settings = parseService((hasOptions ? entry : { url: entry }) as ServiceOptions, index);
    let { name } = settings;
    for (let count = 2; names.has(name); count++) name = `${settings.name}${count}`;
    names.add(name);
    return { ...settings, name };
  });
}

function parseService(options: ServiceOptions, index: number): ServiceSettings {
  const {
    url: target,
    fails = false,
    allowRemote = false,
    timeoutMs = DEFAULT_TIMEOUT_MS,
  } = options;
  const owner = `race: services[${index}]`;
  validateOptionTypes(options, OPTION_TYPES, owner);
  assertKnownOptions(owner, options, SERVICE_OPTIONS);
  const writes = parseWrites(options, index);
  const listed = validateFaults(fails === true ? ['refused', 'lost'] : fails || [], FAULTS, owner);
  const faults = listed.filter((fault) => fault !== 'unanswered');
  const losesResponses = faults.length < listed.length;
  const settingsWith = (name: string): Settings => ({
    name: (options.name ?? name).replaceAll(/[\s:]+/g, '-'),
    faults,
    losesResponses,
    timeoutMs,
  });
  if (isReference(target) && className(target) !== 'URL') {
    if (losesResponses)
      throw serviceError(
        index,
        'is an embedded database, which does not support the fault `unanswered`',
      );
    return { ...settingsWith('db'), kind: 'embedded', target };
  }
  const text = isReference(target) || typeof target === 'string' ? String(target).trim() : '';
  if (text === '')
    throw serviceError(
      index,
      'must be a URL, a directory or an embedded database, but is empty. If it comes from an environment variable, set that variable.',
    );
  if (text.startsWith('file:') || !/:\/\/|@|password=|:\d+$/i.test(text)) {
    if (listed.length > 0)
      throw serviceError(index, 'is a directory, which does not support `fails`');
    const path = resolve(text.startsWith('file:') ? fileURLToPath(text) : text);
    return { ...settingsWith('fs'), kind: 'directory', path };
  }
  const address = parseAddress(text, index);
  return {
    ...settingsWith(address.protocol.name),
    kind: 'server',
    ...address,
    allowRemote,
    writes,
  };
}

function parseWrites({ url, writes }: ServiceOptions, index: number): ListedWrite[] {
  if (writes === undefined) return [];
  if (!/^\s*https?:/i.test(String(url)))
    throw serviceError(index, 'is not an HTTP service, so it does not support `writes`');
  if (!Array.isArray(writes) || !writes.every((each) => WRITE_ENTRY.test(each)))
    throw serviceError(
      index,
      `has the \`writes\` ${inspect(writes)}. List each as POST, PUT, PATCH or DELETE and a path without a query, as in ['POST /charges']. To name an idempotency key in the body, write 'POST /charges key=order.id'.`,
    );
  return writes.map((text: string) => {
    const [, pattern = '', keyField] = WRITE_ENTRY.exec(text) ?? [];
    return { text, pattern, keyField };
  });
}

function parseAddress(
  text: string,
  index: number,
): Pick<ServerSettings, 'url' | 'protocol' | 'host' | 'port'> {
  if (/^mongodb(\+srv:|:\/\/([^@/]*@)?[^@/?]*,[^@]*$)/.test(text))
    throw serviceError(
      index,
      'names several MongoDB servers. List only the primary, and connect to it with `directConnection=true`.',
    );
  const url = URL.canParse(text) ? new URL(text) : null;
  const protocol = PROTOCOLS[url?.protocol ?? ''];
  if (url !== null && protocol === undefined && url.host !== '')
    throw serviceError(
      index,
      `uses the protocol ${url.protocol}//, which cannot be scheduled. Wrap its client in \`slow(client, { real: true })\`, or list a URL that starts with one of ${SCHEMES}.`,
    );
  if (url === null || protocol === undefined)
    throw serviceError(
      index,
      `must be a valid URL that starts with one of ${SCHEMES}. Percent-encode any special characters in the password.`,
    );
  const host =
    url.searchParams.get('host') ?? (url.hostname.replaceAll(/[[\]]/g, '') || 'localhost');
  if (/^(\/|%2f)/i.test(host) || url.searchParams.has('socketPath'))
    throw serviceError(
      index,
      'is a Unix socket, which cannot be scheduled. Connect to 127.0.0.1 instead.',
    );
  const port = Number(url.searchParams.get('port') ?? (url.port || protocol.defaultPort));
  return { url, protocol, host, port };
}

export const isLoopback = (address: string): boolean =>
  /^(::1?|(::ffff:)?(127(\.\d+){3}|0\.0\.0\.0))$/.test(address);

/** Returns the addresses of a server. Throws if one of them needs `allowRemote`. */
export async function resolveAddresses({
  name,
  host,
  allowRemote,
}: ServerSettings): Promise<string[]> {
  const addresses = (await lookup(host, { all: true })).map(({ address }) => address);
  if (allowRemote || addresses.every(isLoopback)) return addresses;
  throw new TypeError(
    `race: the service ${name} is on ${host}, which is not a loopback address. A race runs \`reset\` and your calls hundreds of times. If that server holds only test data, list it as { url, allowRemote: true }.`,
  );
}
