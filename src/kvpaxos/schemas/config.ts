// Reads and writes the configuration file of a kvpaxos replica, in YAML or JSON.

import * as z from 'zod';
import type { InputProblem } from '../../base/input-error.ts';
import { InputError } from '../../base/input-error.ts';
import type { ReplicaConfig } from '../runtime/config.ts';
import { parseWithSchema, VERBATIM_MESSAGE } from '../../lab/scenario/read.ts';
import { REPLICAS_MAX } from '../../lab/scenario/cluster-size.ts';
import { count } from '../../lab/scenario/schema-parts.ts';
import { assertSameType } from '../../lab/scenario/schema.ts';
import { firstConfiguration, validateConfiguration } from '../protocol/configuration.ts';
import { replicaId } from '../protocol/ids.ts';

const ENDPOINT = /^tcp:\/\/[^\s:*]+:\d{1,5}$|^tcp:\/\/\[[0-9a-fA-F:]+\]:\d{1,5}$/;
const LISTEN = /^tcp:\/\/(\*|[^\s:*]+|\[[0-9a-fA-F:]+\]):(\*|\d{1,5})$/;

const endpoint = (description: string): z.ZodString =>
  z
    .string()
    .regex(ENDPOINT, { error: 'an endpoint, such as tcp://10.0.0.1:7400' })
    .describe(description);
const listen = (description: string): z.ZodString =>
  z
    .string()
    .regex(LISTEN, { error: 'an endpoint to listen on, such as tcp://*:7400' })
    .describe(description);
const replica = (description: string): z.ZodNumber => {
  const error = `a replica ID from 0 to ${String(REPLICAS_MAX - 1)}`;
  return z
    .int({ error })
    .min(0, { error })
    .max(REPLICAS_MAX - 1, { error })
    .describe(description);
};
const positive = (description: string): z.ZodNumber => {
  const error = 'a whole number of at least 1';
  return z.int({ error }).min(1, { error }).describe(description);
};
const optionalSetting = (description: string) => z.exactOptional(positive(description));

const key = (description: string): z.ZodString =>
  z
    .string()
    .regex(/^[0-9a-f]{64}$/, {
      error: 'a key of 64 hexadecimal digits (generate one with kvpaxos keygen)',
    })
    .describe(description);

const settings = z
  .strictObject({
    electionMs: optionalSetting(
      'A follower starts an election after this many milliseconds, plus jitter, without contact from a leader. Default: 300.',
    ),
    electionJitterMs: optionalSetting(
      'Range of the random jitter added to each election timeout, in milliseconds. Default: 300.',
    ),
    heartbeatMs: optionalSetting(
      'Maximum interval between leader heartbeats, in milliseconds. Default: 60.',
    ),
    reads: z
      .exactOptional(z.enum(['log', 'index', 'lease']))
      .describe(
        'How linearizable reads are served. Use lease only on machines that are never suspended, because suspension stops their clocks. Default: index.',
      ),
    leaseMs: optionalSetting(
      'Milliseconds for which an acceptor promises not to support another leader. Used only with reads: lease. Default: 240.',
    ),
    clockDriftPerMille: z
      .exactOptional(count('Maximum clock drift in either direction, in thousandths.'))
      .describe('Maximum clock drift in either direction, in thousandths. Default: 50.'),
    snapshotEverySlots: optionalSetting(
      'Number of applied log slots between snapshots. It grows in proportion to a store above 20 MiB. Default: 20000.',
    ),
    keepSlots: optionalSetting(
      'Number of decided slots to keep before a snapshot, for lagging replicas. Default: 5000.',
    ),
    chunkEntries: optionalSetting('Number of store entries in each snapshot chunk. Default: 256.'),
    sessionTtlMs: optionalSetting(
      'Milliseconds of inactivity after which a session expires. Default: 60000.',
    ),
    sessionsMax: optionalSetting(
      'Maximum number of sessions. Above this limit, the least recently active session expires. Default: 10000.',
    ),
    pipelineMax: optionalSetting(
      'Maximum number of unacknowledged requests per session. Default: 64.',
    ),
    pendingMax: optionalSetting(
      'Maximum number of pending requests. Above this limit, clients must retry. Default: 4096.',
    ),
    keyUnitsMax: optionalSetting('Maximum key length in UTF-16 code units. Default: 65536.'),
    valueUnitsMax: optionalSetting('Maximum value length in UTF-16 code units. Default: 1048576.'),
    clockSkewMs: optionalSetting(
      'Largest clock error, in milliseconds, at which a new leader still trusts its clock to expire keys. Default: 5000.',
    ),
    quotaBytes: optionalSetting(
      'Size of the store in bytes above which writes that add data are refused. Default: as much as the heap and the disk can hold.',
    ),
  })
  .describe(
    'Protocol settings. One that affects results or safety changes once every voter has the same value.',
  );

const addressSchema = z.strictObject({
  id: replica('Permanent ID of the replica.'),
  peer: endpoint('Endpoint that other replicas connect to.'),
  client: endpoint('Endpoint that clients connect to.'),
  key: z
    .exactOptional(key('Public key of the replica.'))
    .describe('Public key of the replica. Required if `keys` is set.'),
});

const configFieldsSchema = z.strictObject({
  format: z.literal('kvpaxos/config@1'),
  cluster: z
    .string()
    .regex(/^(?!0{16})[0-9a-f]{16}$/, { error: 'sixteen hexadecimal digits, not all 0' })
    .describe('Unique cluster ID, which must be the same on every replica.'),
  replica: replica('ID of the replica that this file configures.'),
  dir: z
    .string()
    .min(1, { error: 'a directory path' })
    .describe('Data directory, relative to the directory of this file.'),
  replicas: z
    .array(addressSchema)
    .min(1, { error: 'at least one replica' })
    .describe('All current and potential voters, numbered from 0.'),
  voters: z
    .array(replica('Replica ID.'))
    .min(1, { error: 'at least one replica' })
    .describe('Initial voters. Use kvpaxos member to change the membership later.'),
  quorums: z
    .exactOptional(
      z.strictObject({
        phase1: positive('Number of promises required before proposing.'),
        phase2: positive('Number of acceptances required to choose a value.'),
      }),
    )
    .describe('Initial quorum sizes. Default: majorities.'),
  listen: z
    .exactOptional(
      z.strictObject({
        peer: listen('Endpoint to bind for other replicas.'),
        client: listen('Endpoint to bind for clients.'),
      }),
    )
    .describe("Endpoints to bind. Default: this replica's endpoints in `replicas`."),
  keys: z
    .exactOptional(
      z.strictObject({
        secret: key("This replica's secret key. Keep it private."),
        clients: z
          .array(key('A public key.'))
          .describe(
            'Public keys of the admin clients, which may read, write, and change the voters or the leader.',
          ),
        readWrite: z
          .exactOptional(z.array(key('A public key.')))
          .describe('Public keys of the clients that may only read and write data. Default: none.'),
        readOnly: z
          .exactOptional(z.array(key('A public key.')))
          .describe('Public keys of the clients that may only read data. Default: none.'),
      }),
    )
    .describe(
      'Enables encryption and accepts connections only from known keys. Set this on all replicas or on none.',
    ),
  trustedNetwork: z
    .exactOptional(z.boolean())
    .describe(
      'Lets a replica without keys listen beyond loopback. Anyone who can reach its ports can then read and write all data. Default: false.',
    ),
  settings: z.exactOptional(settings),
});

type Context = z.core.$RefinementCtx<z.output<typeof configFieldsSchema>>;

function addProblem(context: Context, path: PropertyKey[], message: string): void {
  context.addIssue({ code: 'custom', path, message, params: VERBATIM_MESSAGE });
}

/** Checks that no key has two roles. */
function checkRoles({ keys, replicas }: ConfigFile, context: Context): void {
  const lists = new Map<string | undefined, string>(replicas.map(({ key }) => [key, 'replicas']));
  for (const list of ['clients', 'readWrite', 'readOnly'] as const) {
    const name = `keys.${list}`;
    for (const [index, publicKey] of (keys?.[list] ?? []).entries()) {
      const other = lists.get(publicKey) ?? name;
      lists.set(publicKey, name);
      // A replica's key is an admin key, so it may also be in `keys.clients`.
      if (other === name || list === 'clients') continue;
      const message = `this key is also listed in "${other}"; a key has one role, so list it only once`;
      addProblem(context, ['keys', list, index], message);
    }
  }
}

/** Checks the constraints that involve several fields. */
function checkConsistency(config: z.output<typeof configFieldsSchema>, context: Context): void {
  const { replicas, voters, quorums } = config;
  const ids = replicas.map(({ id }) => id);
  for (const [index, id] of ids.entries()) {
    if (id === index) continue;
    addProblem(
      context,
      ['replicas', index, 'id'],
      `replica IDs must be consecutive from 0; expected ${String(index)}, got ${String(id)}`,
    );
    return;
  }
  if (!ids.includes(config.replica)) {
    addProblem(
      context,
      ['replica'],
      `replica ${String(config.replica)} is not listed in "replicas"`,
    );
  }
  for (const [index, voter] of voters.entries()) {
    if (ids.includes(voter)) continue;
    addProblem(context, ['voters', index], `replica ${String(voter)} is not listed in "replicas"`);
  }
  const missingKeyIndex = replicas.findIndex((address) => address.key === undefined);
  if (config.keys !== undefined && missingKeyIndex !== -1) {
    addProblem(
      context,
      ['replicas', missingKeyIndex],
      '"key" is missing; every replica needs a public key when "keys" is set',
    );
  }
  if (config.keys === undefined && replicas.some((address) => address.key !== undefined)) {
    addProblem(
      context,
      ['replicas'],
      'replicas have public keys, but "keys" is missing; set "keys.secret" and "keys.clients"',
    );
  }
  const problem = validateConfiguration(firstConfiguration(voters.map(replicaId), quorums));
  if (problem === null) return;
  const rule = 'phase1 + phase2 must exceed the number of voters, and neither may exceed it alone';
  if (quorums === undefined)
    addProblem(
      context,
      ['voters'],
      `${problem}; list at least one voter, and each voter only once`,
    );
  else addProblem(context, ['quorums'], `${problem}; ${rule}`);
}

export const kvpaxosConfigSchema = configFieldsSchema
  .superRefine(checkConsistency)
  .superRefine(checkRoles)
  .meta({ title: 'kvpaxos replica configuration' });

type ConfigFile = z.output<typeof configFieldsSchema>;

assertSameType<Omit<ConfigFile, 'format'>, ReplicaConfig>(true);

/** A mistyped secret key is still nearly the key, and errors end up in logs. */
function withoutKeys(problem: InputProblem): InputProblem {
  return { ...problem, text: problem.text.replace(/\w*[0-9a-f]{20}[^\s";]*/gi, 'KEY') };
}

/** Parses a replica's configuration file. Throws `InputError` if it is invalid. */
export function parseConfig(text: string, fileName: string): ReplicaConfig {
  try {
    const { format: _, ...config } = parseWithSchema(kvpaxosConfigSchema, text, fileName);
    return config;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const [first, ...others] = error.problems.map(withoutKeys);
    throw first === undefined ? error : new InputError(error.file, [first, ...others]);
  }
}

/** Serializes a replica's configuration as YAML. */
export function formatConfig(config: ReplicaConfig): string {
  const { replicas, settings: customSettings, ...rest } = config;
  const lines = ['format: kvpaxos/config@1'];
  for (const [key, value] of Object.entries(rest)) lines.push(`${key}: ${JSON.stringify(value)}`);
  lines.push('replicas:', ...replicas.map((address) => `  - ${JSON.stringify(address)}`));
  if (customSettings !== undefined) lines.push(`settings: ${JSON.stringify(customSettings)}`);
  return `${lines.join('\n')}\n`;
}
