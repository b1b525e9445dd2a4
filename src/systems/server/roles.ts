// Expands the roles of a definition into one entry for each node, and builds their commands.

import type { Fault } from '../../lab/faults/fault.ts';
import type { ClusterNode, ProcessDefinition, Role, DatabaseKind } from './definition.ts';
import { commandOf, launchOf } from './node-program.ts';
import { encodeForShell, fillTemplate } from './template.ts';

export interface NodeRole
  extends Omit<Role, 'nodes' | 'setup'>, Pick<ProcessDefinition, 'disposableFiles'> {
  /** The key in `roles`, or null for a node that serves clients. */
  readonly role: string | null;
  /** The name in reports, such as `n1` or `db0`. */
  readonly name: string;
}

export const DATABASE_READY = /ready to accept connections/i;

/** Returns the role of each node by ID. The nodes that serve clients come first. */
export function nodeRolesOf(definition: ProcessDefinition): NodeRole[] {
  const { role: mainName = 'n', roles = {}, disposableFiles } = definition;
  const expand = (
    role: string | null,
    {
      nodes = 1,
      command,
      node,
      ready,
      listens,
      database,
      faults,
      exitsOnPurpose = false,
      toleratedFailures,
    }: Omit<Role, 'setup'>,
  ): NodeRole[] =>
    Array.from({ length: nodes }, (_, nth) => ({
      role,
      name: `${role ?? mainName}${String(nth)}`,
      exitsOnPurpose,
      ...(disposableFiles && { disposableFiles }),
      ...(toleratedFailures === undefined ? {} : { toleratedFailures }),
      ...(command === undefined ? {} : { command }),
      ...(node === undefined ? {} : { node }),
      ...(role !== null && database && { database, ready: DATABASE_READY, exitsOnPurpose: true }),
      ...(ready === undefined ? {} : { ready }),
      ...(role !== null && faults && { faults }),
      ...(role !== null && listens === false ? { listens } : {}),
    }));
  return [
    ...expand(null, definition),
    ...Object.entries(roles).flatMap(([name, role]) => expand(name, role)),
  ];
}

/** Shrinking, replays and files may aim a fault at a role that the definition protects from it. */
export const isExempt = ({ faults, role }: NodeRole, { kind }: Fault): boolean =>
  faults?.every((allowed) => allowed !== kind) === true ||
  (role !== null && (kind === 'custom' || kind === 'damage'));

/** Lists the nodes whose role is a `database`. */
export const databaseRolesOf = (
  definition: ProcessDefinition,
): { id: number; role: Role; kind: DatabaseKind }[] =>
  nodeRolesOf(definition).flatMap(({ role, database: kind }, id) =>
    kind === undefined ? [] : { id, kind, role: definition.roles?.[role ?? ''] as Role },
  );

export function commandFor(
  { command = '', node: program }: NodeRole,
  node: ClusterNode,
  cwd?: string,
): string | readonly string[] {
  if (program !== undefined) return commandOf(launchOf(program, node, cwd));
  if (typeof command !== 'string') return command(node);
  const { ports, url, host, port, id, dir, roles } = node;
  const ofRoles = Object.entries(roles).flatMap(([role, [first]]) => {
    const values = { ...first?.ports, url: first?.url, host: first?.host, port: first?.port };
    return Object.entries(values).map(([name, value]) => [`${role}.${name}`, value] as const);
  });
  return fillTemplate(
    command,
    { ...Object.fromEntries(ofRoles), ...ports, url, host, port, id, dir },
    encodeForShell,
  );
}
