// `kvpaxos status` shows the state of a cluster, `kvpaxos member` changes its voters, and
// `kvpaxos transfer` changes its leader.

import type { Command } from 'commander';
import type { ClusterConnection } from '../../kvpaxos/runtime/client/cluster.ts';
import type { ReplicaStatus } from '../../kvpaxos/runtime/status.ts';
import { hasDiverged } from '../../kvpaxos/runtime/metrics.ts';
import type { Change } from '../../kvpaxos/protocol/configuration.ts';
import { replicaId } from '../../kvpaxos/protocol/ids.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { jsonFlag, parseReplicaId } from '../arguments/flags.ts';
import { examples } from '../arguments/help.ts';
import type { Io } from '../io/io.ts';
import { print, printJson } from '../io/io.ts';
import type { ConnectionFlags, StoreContext } from './context.ts';
import { endpointsFlag, keyFlag, timeoutFlag, withCluster } from './context.ts';
import type { ClusterSettings } from '../../kvpaxos/protocol/cluster-settings.ts';

/** A replica that does not respond within this time is shown as unreachable. */
const STATUS_TIMEOUT_MS = 1000;

const COLUMNS = [
  'replica',
  'role',
  'generation',
  'promised',
  'decided',
  'executed',
  'keys',
  'endpoint',
];

/** Operators wait for `follower`, so only a replica that is in service and has a leader shows it. */
function describeRole(status: ReplicaStatus): string {
  if (status.isDiverged === true) return 'diverged';
  if (status.isDisputed === true) return 'disputed';
  if (status.diskStalledSeconds !== undefined) return 'stalled';
  // A voter has no role until it has recovered its configuration, or received one.
  if (status.role === 'learner' && status.configuration === null) return 'starting';
  return status.role === 'follower' && status.leader === null ? 'waiting' : status.role;
}

function formatRow(id: number, endpoint: string, status: ReplicaStatus | null): string[] {
  if (status === null) return [String(id), 'unreachable', '', '', '', '', '', endpoint];
  const { life, promised, decidedUpTo, appliedUpTo, keys } = status;
  const counts = [decidedUpTo, appliedUpTo, keys].map(String);
  return [String(id), describeRole(status), String(life), promised, ...counts, endpoint];
}

function formatTable(rows: readonly (readonly string[])[]): string {
  const widths = COLUMNS.map((_, column) =>
    Math.max(...rows.map((cells) => cells[column]?.length ?? 0)),
  );
  const line = (cells: readonly string[]): string =>
    cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  ');
  return rows.map((cells) => line(cells).trimEnd()).join('\n');
}

/** Describes the newest voter configuration that any replica reports. */
function describeVoters(statuses: readonly (ReplicaStatus | null)[]): string {
  const configurations = statuses.flatMap((status) => status?.configuration ?? []);
  const newest = configurations.sort((left, right) => right.number - left.number)[0];
  if (newest === undefined) return 'voters: unknown';
  const voters = newest.voters.map(({ replica }) => String(replica)).join(', ');
  const { number, phase1, phase2 } = newest;
  return `voters: ${voters} (configuration ${String(number)}, quorums ${String(phase1)} and ${String(phase2)})`;
}

function findLeader(statuses: Iterable<ReplicaStatus | null>): number | null {
  for (const status of statuses) if (status?.role === 'leader') return status.replica;
  return null;
}

/** Returns a line for each setting that is not in effect, and for each fault of the replica. */
function describeProblems(status: ReplicaStatus): string[] {
  const { replica, pendingSettings, configuration, comparison, diskStalledSeconds } = status;
  const lines = Object.entries(pendingSettings).map(([name, value]) => {
    const current = configuration?.settings?.[name as keyof ClusterSettings];
    const obstacle =
      current === undefined
        ? 'the upgrade to format 4 must finish first'
        : `${String(current)} is in effect until all voters agree`;
    return `replica ${String(replica)} requests ${name}: ${String(value)}, but ${obstacle}`;
  });
  if (diskStalledSeconds !== undefined)
    lines.push(
      `STALLED: the disk of replica ${String(replica)} has not responded for ${String(diskStalledSeconds)} s; see "Handle a stalled disk" in the runbook`,
    );
  if (!hasDiverged(status)) return lines;
  const reason =
    status.isDiverged === true
      ? 'a majority or a recomputation contradicts its data'
      : 'its data is disputed and no majority has confirmed it';
  const finding =
    comparison?.matches !== false
      ? `replica ${String(replica)} is out of service, because ${reason}`
      : `replicas ${String(replica)} and ${String(comparison.leader)} have different states at log position ${String(comparison.slot)}`;
  return [...lines, `DIVERGED: ${finding}; see "Repair a diverged replica" in the runbook`];
}

/** Prints the status and returns whether the cluster is healthy. */
async function showStatus(io: Io, connection: ClusterConnection, json: boolean): Promise<boolean> {
  const { cluster, replicas } = connection.hello;
  const statuses = await connection.statuses(STATUS_TIMEOUT_MS);
  const leader = findLeader(statuses.values());
  const reachable = [...statuses.values()].filter((status) => status !== null);
  if (json) {
    const all = replicas.map(({ id, client }) => ({
      id,
      client,
      status: statuses.get(id) ?? null,
    }));
    printJson(io, { format: 'kvpaxos/status@1', cluster, leader, replicas: all });
  } else {
    const rows = replicas.map(({ id, client }) =>
      formatRow(id, client.replace(/#.*/, ''), statuses.get(id) ?? null),
    );
    print(
      io,
      `cluster ${cluster}, ${leader === null ? 'NO LEADER' : `led by replica ${String(leader)}`}`,
    );
    print(io, describeVoters([...statuses.values()]));
    print(io, formatTable([COLUMNS, ...rows]));
    for (const line of reachable.flatMap(describeProblems)) print(io, line);
  }
  const hasStalled = reachable.some(({ diskStalledSeconds }) => diskStalledSeconds !== undefined);
  return leader !== null && !hasStalled && !reachable.some(hasDiverged);
}

async function applyChange(
  context: StoreContext,
  flags: ConnectionFlags,
  request: Change,
  successMessage: string,
): Promise<void> {
  const { changeCluster } = await import('../../kvpaxos/runtime/client/admin.ts');
  await withCluster(context, { ...flags, isOperator: true }, (connection, timeoutMs) =>
    changeCluster(connection, request, timeoutMs),
  );
  if (flags.json === true) {
    printJson(context.io, { format: 'kvpaxos/result@1', outcome: 'ok', change: request });
  } else {
    print(context.io, successMessage);
  }
}

function addConnectionOptions(command: Command): Command {
  return command
    .addOption(endpointsFlag())
    .addOption(keyFlag())
    .addOption(timeoutFlag())
    .addOption(jsonFlag());
}

function addMember(program: Command, context: StoreContext): void {
  const member = program.command('member').description('add, remove or replace voters');
  const label = (replica: number): string => `replica ${String(replica)}`;
  addConnectionOptions(member.command('add').argument('<replica>', 'replica ID', parseReplicaId))
    .description('promote a running non-voting member to a voter')
    .addHelpText('after', examples('kvpaxos member add 3'))
    .action((newId: number, flags: ConnectionFlags) =>
      applyChange(
        context,
        flags,
        { kind: 'add', replica: replicaId(newId) },
        `${label(newId)} is now a voter`,
      ),
    );
  addConnectionOptions(member.command('remove').argument('<replica>', 'replica ID', parseReplicaId))
    .description('remove a replica from the voters')
    .addHelpText('after', examples('kvpaxos member remove 0'))
    .action((oldId: number, flags: ConnectionFlags) => {
      const request = { kind: 'remove', replica: replicaId(oldId) } as const;
      return applyChange(context, flags, request, `${label(oldId)} is no longer a voter`);
    });
  const replace = member
    .command('replace')
    .argument('<old>', 'ID of the voter to remove', parseReplicaId)
    .argument('<new>', 'ID of the replica to add', parseReplicaId);
  addConnectionOptions(replace)
    .description('replace a voter with another replica')
    .addHelpText('after', examples('kvpaxos member replace 0 3'))
    .action((oldId: number, newId: number, flags: ConnectionFlags) => {
      const request = { kind: 'replace', remove: replicaId(oldId), add: replicaId(newId) } as const;
      return applyChange(
        context,
        flags,
        request,
        `${label(newId)} replaced ${label(oldId)} as a voter`,
      );
    });
}

export function addStatus(program: Command, context: StoreContext): void {
  addConnectionOptions(program.command('status'))
    .description(
      "show the leader, the voters and each replica's progress; exit code 1 if there is no leader, replicas have diverged or a disk has stalled",
    )
    .addHelpText('after', examples('kvpaxos status'))
    .action(async (flags: ConnectionFlags) => {
      const { io, setExitCode } = context;
      const isHealthy = await withCluster(context, { ...flags, isOperator: true }, (connection) =>
        showStatus(io, connection, flags.json === true),
      );
      setExitCode(isHealthy ? STORE_EXIT.success : STORE_EXIT.failure);
    });
  addMember(program, context);
  addConnectionOptions(
    program.command('transfer').argument('<replica>', 'replica ID', parseReplicaId),
  )
    .description('transfer leadership to another voter')
    .addHelpText('after', examples('kvpaxos transfer 2'))
    .action((to: number, flags: ConnectionFlags) => {
      const request = { kind: 'transfer', to: replicaId(to) } as const;
      return applyChange(context, flags, request, `replica ${String(to)} is now the leader`);
    });
}
