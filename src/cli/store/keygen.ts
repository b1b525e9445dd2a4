// `kvpaxos keygen` generates a key pair. Given a cluster's configuration files, it also generates a
// key pair for each replica and writes the keys to those files. With `--role`, it can also add a
// client to a cluster that already has keys.

import type { Command } from 'commander';
import { Option } from 'commander';
import { CliError } from '../../runner/errors.ts';
import { newKeyPair } from '../../kvpaxos/runtime/keys.ts';
import type { ClientRole } from '../../kvpaxos/runtime/roles.ts';
import { CLIENT_ROLES } from '../../kvpaxos/runtime/roles.ts';
import { readText } from '../../runner/files.ts';
import { jsonFlag } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import type { Io } from '../io/io.ts';
import { print, printJson } from '../io/io.ts';
import type { StoreContext } from './context.ts';
import type { Member } from './config-keys.ts';
import { createPrivateFile, protectOutputFile, replacePrivateFiles } from './private-files.ts';

interface KeygenFlags {
  readonly out?: string;
  readonly role?: ClientRole;
  readonly json?: boolean;
}

async function loadMembers(io: Io, files: readonly string[]): Promise<Member[]> {
  const { parseConfig } = await import('../../kvpaxos/schemas/config.ts');
  const members: Member[] = [];
  for (const file of files) {
    const text = await readText(io, file);
    members.push({ file, text, config: parseConfig(text, file) });
  }
  return members;
}

/**
 * Throws CliError unless there is exactly one file for each replica of one cluster, and no file has
 * keys yet. With a `role`, all files may have keys instead.
 */
function validateMembers(members: readonly Member[], role: ClientRole | undefined): void {
  const [first] = members;
  for (const { file, config } of members) {
    const fileError = (text: string): CliError =>
      new CliError('arguments', `${file} ${text}`, file);
    if (config.keys !== undefined && role === undefined) {
      throw fileError('already has keys. Pass --role to add a client, or remove all keys first');
    }
    if (config.keys === undefined && members.some((member) => member.config.keys !== undefined))
      throw fileError('has no keys, but another file does. Set keys in all files or in none');
    if (config.cluster !== first?.config.cluster)
      throw fileError('belongs to a different cluster than the first file');
  }
  const replicaIds = new Set(members.map(({ config }) => config.replica));
  const missing = first?.config.replicas.find(({ id }) => !replicaIds.has(id));
  if (missing === undefined && replicaIds.size === members.length) return;
  const text =
    missing === undefined
      ? 'two files configure the same replica. Pass one file per replica'
      : `the configuration of replica ${String(missing.id)} is missing. Pass every replica's file, because all replicas need the new keys`;
  throw new CliError('arguments', text, 'keygen');
}

async function keygen({ io }: StoreContext, files: readonly string[], flags: KeygenFlags) {
  const members = await loadMembers(io, files);
  const { role } = flags;
  if (members.length > 0) validateMembers(members, role);
  else if (role !== undefined) {
    const text =
      "--role needs the configuration files, which store the role. Pass every replica's file";
    throw new CliError('arguments', text, '--role');
  }
  const pair = newKeyPair();
  const { addKeysToConfigs } = await import('./config-keys.ts');
  const { texts, endpoints } = addKeysToConfigs(members, pair, role ?? 'admin');
  const lines = [
    `public: ${pair.public}`,
    `secret: ${pair.secret}`,
    ...(endpoints.length === 0 ? [] : [`endpoints: ${endpoints.join(',')}`]),
  ];
  const { out } = flags;
  // The configurations must not authorize a key that cannot be saved.
  replacePrivateFiles(io, texts, () => {
    if (out === undefined) protectOutputFile(io);
    else createPrivateFile(io, out, `${lines.join('\n')}\n`);
  });
  if (flags.json === true) {
    const secret = out === undefined ? { secret: pair.secret } : {};
    printJson(io, { format: 'kvpaxos/key-pair@1', public: pair.public, ...secret, endpoints });
  } else if (out === undefined) for (const line of lines) print(io, line);
  else print(io, `wrote the key pair to ${out}; public key: ${pair.public}`);
}

export function addKeygen(program: Command, context: StoreContext): void {
  program
    .command('keygen [configs...]')
    .description(
      "generate a key pair; given all of a cluster's configuration files, also add a key pair to each replica and authorize the first pair as a client",
    )
    .option(
      '--out <file>',
      'write the key pair to this new file, for use with --key, and print only the public key',
    )
    .addOption(
      new Option(
        '--role <role>',
        'authorize the key pair with this role, even if the files already have keys (default: admin)',
      ).choices(CLIENT_ROLES),
    )
    .addOption(jsonFlag())
    .addHelpText(
      'after',
      examples(
        'kvpaxos keygen',
        'kvpaxos keygen r0.yaml r1.yaml r2.yaml --out ops.key',
        'kvpaxos keygen r0.yaml r1.yaml r2.yaml --role read-write --out app.key',
      ),
    )
    .action((files: string[], flags: KeygenFlags) => keygen(context, files, flags));
}
