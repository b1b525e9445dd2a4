// Exports a replica's status in the Prometheus text format (version 0.0.4).

import type { ReplicaStatus } from './status.ts';

interface Metric {
  readonly name: string;
  readonly type: 'counter' | 'gauge';
  readonly help: string;
  /** A metric without a value is omitted. */
  readonly read: (status: ReplicaStatus) => number | null | undefined;
}

const gauge = (name: string, help: string, read: Metric['read']): Metric => ({
  name,
  help,
  read,
  type: 'gauge',
});
const counter = (name: string, help: string, read: Metric['read']): Metric => ({
  name: `${name}_total`,
  help,
  read,
  type: 'counter',
});

/** Returns whether other voters contradict the replica, which then serves no client. */
export const hasDiverged = ({ isDiverged, isDisputed, comparison }: ReplicaStatus): boolean =>
  isDiverged === true || isDisputed === true || comparison?.matches === false;

const METRICS: readonly Metric[] = [
  gauge('leads', '1 if this replica is the leader.', ({ role }) => Number(role === 'leader')),
  gauge('votes', '1 if this replica is a voter.', ({ role }) => Number(role !== 'learner')),
  gauge('has_leader', '1 if this replica knows of a leader.', ({ leader }) =>
    Number(leader !== null),
  ),
  gauge('diverged', "1 if this replica's state is disputed or has diverged.", (status) =>
    Number(hasDiverged(status)),
  ),
  gauge(
    'compared_slot',
    "The log position of the latest comparison with the leader's state.",
    ({ comparison }) => comparison?.slot,
  ),
  gauge(
    'pending_settings',
    "Settings in this replica's file that are not in effect.",
    ({ pendingSettings }) => Object.keys(pendingSettings).length,
  ),
  gauge('up_seconds', 'Seconds since this replica started.', ({ upSeconds }) => upSeconds),
  gauge('keys', 'Keys in the store.', ({ keys }) => keys),
  gauge('sessions', 'Open client sessions.', ({ sessions }) => sessions),
  gauge('log_slots', 'Decided slots retained in the log.', ({ decidedUpTo, logFrom }) =>
    Math.max(0, decidedUpTo - logFrom),
  ),
  gauge(
    'store_bytes',
    'Size of the store as the quota counts it.',
    ({ storage }) => storage.storeBytes,
  ),
  gauge(
    'quota_bytes',
    'Store size above which writes are refused.',
    ({ storage }) => storage.quotaBytes,
  ),
  gauge('heap_used_bytes', 'JavaScript heap in use.', ({ storage }) => storage.heapUsedBytes),
  gauge(
    'heap_limit_bytes',
    'Limit of the JavaScript heap.',
    ({ storage }) => storage.heapLimitBytes,
  ),
  gauge('disk_used_bytes', 'Size of the data directory.', ({ storage }) => storage.diskUsedBytes),
  gauge(
    'disk_free_bytes',
    'Free space on the disk of the data directory.',
    ({ storage }) => storage.diskFreeBytes,
  ),
  gauge(
    'disk_stalled_seconds',
    'Age of a disk operation that has stalled, or 0.',
    ({ diskStalledSeconds = 0 }) => diskStalledSeconds,
  ),
  counter('decided', 'Log slots known to be decided.', ({ decidedUpTo }) => decidedUpTo),
  counter('executed', 'Log slots applied to the store.', ({ appliedUpTo }) => appliedUpTo),
  counter('frames_received', 'Network frames received.', ({ counters }) => counters.framesIn),
  counter('frames_sent', 'Network frames sent.', ({ counters }) => counters.framesOut),
  counter(
    'frames_unreadable',
    'Incoming frames and messages dropped as invalid.',
    ({ counters }) => counters.badFrames,
  ),
  counter(
    'messages_dropped',
    'Outgoing messages dropped because the recipient was slow or unreachable.',
    ({ counters }) => counters.dropped,
  ),
];

/**
 * Formats a replica's status as metrics in the Prometheus text format.
 *
 * @example
 * ```ts
 * createServer((_, response) => response.end(formatMetrics(replica.status()))).listen(9100);
 * ```
 */
export function formatMetrics(status: ReplicaStatus): string {
  const replica = String(status.replica);
  const lines = METRICS.filter(({ read }) => typeof read(status) === 'number').flatMap(
    ({ name, type, help, read }) => [
      `# HELP kvpaxos_${name} ${help}`,
      `# TYPE kvpaxos_${name} ${type}`,
      `kvpaxos_${name}{replica="${replica}"} ${String(read(status))}`,
    ],
  );
  return `${lines.join('\n')}\n`;
}
