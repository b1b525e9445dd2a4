// Formats the state of a replica as table rows. Each row has a path of the form
// `source|group|label`: `m|Log|decided #3` is in memory, and `d|Acceptor|promised` would be
// recovered from disk.

import { isDeepStrictEqual } from 'node:util';
import { formatMs, pluralize } from '../../../base/numbers.ts';
import type { DurableState, ObservedReplica, ReplicaState } from '../../testing/observed-run.ts';
import { describeConfiguration } from '../narrative/cluster-descriptions.ts';
import { joinWithAnd, replicaName, voterName } from '../narrative/names.ts';
import { formatBallot } from '../../protocol/ballot.ts';
import { describeDiskWrite, showEffect } from './step-descriptions.ts';
import { showKey, showValue } from '../../../report/view/format.ts';
import { showCommand, showBareResult } from './format.ts';
import { formatSlot } from './message-descriptions.ts';

/** The displayed value of each row, keyed by its path. */
export type Rows = Map<string, string>;

const TEXT_MAX = 120;
/**
 * An empty lookup table for describing messages that wait for a disk sync. Only client responses
 * need the table, and they never wait for a sync.
 */
const NO_OPERATIONS = new Map<string, never>();
const formatVoters = (replicas: readonly number[]): string => joinWithAnd(replicas.map(voterName));

/** Adds a row. `group` must be listed in `GROUPS`, which sets the display order. */
type AddRow = (group: string, label: string, value: string) => void;

function addDurableRows(addRow: AddRow, state: DurableState): void {
  const { life, promised, accepted, forgottenBelow, snapshot } = state;
  if (life !== null) addRow('Acceptor', 'generation', String(life));
  addRow(
    'Acceptor',
    'promised',
    promised.round === 0 ? 'nothing' : `ballot ${formatBallot(promised)}`,
  );
  for (const { slot: at, ballot, command } of accepted) {
    const description = command === null ? 'a command lost from disk' : showCommand(command);
    addRow(
      'Acceptor',
      `accepted ${formatSlot(at)}`,
      `${description}, in ballot ${formatBallot(ballot)}`,
    );
  }
  if (forgottenBelow > 0) addRow('Acceptor', 'compacted below', formatSlot(forgottenBelow));
  if (snapshot !== null) addRow('Acceptor', 'snapshot below', formatSlot(snapshot));
}

function addLeaderRows(
  addRow: AddRow,
  role: ReplicaState['role'] & { readonly kind: 'leader' },
): void {
  addRow('Replica', 'role', `leads ballot ${formatBallot(role.ballot)}`);
  addRow('Term', 'next slot', formatSlot(role.nextSlot));
  if (role.openingSlot !== null) addRow('Term', 'initial no-op', formatSlot(role.openingSlot));
  if (role.barrier !== null) addRow('Term', 'ends with', formatSlot(role.barrier));
  for (const { slot: at, command, acceptedBy } of role.proposals) {
    const acceptors =
      acceptedBy.length === 0 ? 'not accepted yet' : `accepted by ${formatVoters(acceptedBy)}`;
    addRow('Term', `proposed ${formatSlot(at)}`, `${showCommand(command)}, ${acceptors}`);
  }
  addRow('Term', 'heartbeat round', String(role.round));
  for (const { replica, round } of role.heard) {
    addRow(
      'Term',
      `${replicaName(replica)} acknowledged`,
      round === 0 ? 'none' : `round ${String(round)}`,
    );
  }
  if (role.transferUntilMs !== null)
    addRow('Term', 'transfer deadline', formatMs(role.transferUntilMs));
}

function addRoleRows(addRow: AddRow, { role }: ReplicaState): void {
  switch (role.kind) {
    case 'follower':
      return addRow('Replica', 'role', 'follower');
    case 'canvasser': {
      const roleText = `requests pre-votes for ballot ${formatBallot(role.ballot)}`;
      return addRow('Replica', 'role', `${roleText}; granted by ${formatVoters(role.supporters)}`);
    }
    case 'candidate': {
      const roleText = `candidate for ballot ${formatBallot(role.ballot)}`;
      return addRow('Replica', 'role', `${roleText}; promised by ${formatVoters(role.promises)}`);
    }
    case 'leader':
      return addLeaderRows(addRow, role);
  }
}

function addLogRows(addRow: AddRow, state: ReplicaState): void {
  for (const { slot: at, command } of state.decided) {
    addRow('Log', `decided ${formatSlot(at)}`, showCommand(command));
  }
  addRow('Log', 'decided below', formatSlot(state.firstUndecided));
  addRow('Log', 'executed below', formatSlot(state.nextToApply));
  if (state.snapshotUnderWay !== null) {
    const { slot: at, sessions, configuration } = state.snapshotUnderWay;
    const description = `${pluralize(sessions, 'session')}, configuration ${String(configuration)}`;
    addRow('Log', 'taking snapshot', `below ${formatSlot(at)}, with ${description}`);
  }
  if (state.snapshotArriving !== null) {
    const { slot: at, parts } = state.snapshotArriving;
    addRow(
      'Log',
      'receiving snapshot',
      `below ${formatSlot(at)}, ${pluralize(parts, 'chunk')} so far`,
    );
  }
}

function addStoreRows(addRow: AddRow, state: ReplicaState): void {
  const { storeSize } = state;
  addRow('Log', 'store holds', storeSize === 0 ? 'nothing' : pluralize(storeSize, 'key'));
  for (const [key, value] of state.store) {
    addRow('Store', showKey(key, TEXT_MAX), showValue(value, TEXT_MAX));
  }
  const more = storeSize - state.store.length;
  if (more > 0) addRow('Store', 'more', pluralize(more, 'key'));
  for (const [name, { last, results }] of state.sessions) {
    const cachedResults = results.map(([sequence, result]) => {
      const shown = showBareResult(result, 18);
      return `${String(sequence)}: ${result === null ? 'done' : shown}`;
    });
    const resultsText =
      cachedResults.length === 0 ? '' : `; cached results ${cachedResults.slice(0, 8).join(', ')}`;
    addRow(
      'Sessions',
      `session ${formatSlot(name)}`,
      `executed up to sequence number ${String(last)}${resultsText}`,
    );
  }
  const others = state.sessionCount - state.sessions.length;
  if (others > 0) addRow('Sessions', 'more', pluralize(others, 'session'));
}

/**
 * Formats a time on a replica's local clock. If that clock drifts, the simulation time follows in
 * parentheses.
 */
function formatLocalTime(atMs: number, { clockPerMille }: ObservedReplica): string {
  if (clockPerMille === 0) return formatMs(atMs);
  return `${formatMs(atMs)} local time (${formatMs((atMs * 1000) / (1000 + clockPerMille))})`;
}

/** Formats a deadline as `until 180 ms` or `expired at 180 ms`. */
function formatDeadline(untilMs: number, observation: ObservedReplica): string {
  return `${observation.clockMs < untilMs ? 'until' : 'expired at'} ${formatLocalTime(untilMs, observation)}`;
}

/** Describes how long a leader may serve reads without contacting other replicas. */
function describeLeaseValidity(untilMs: number, observation: ObservedReplica): string {
  if (untilMs === Infinity) return 'as long as it leads, regardless of heartbeat responses';
  return Number.isFinite(untilMs)
    ? formatDeadline(untilMs, observation)
    : 'not yet granted by a quorum';
}

/**
 * Adds rows for the lease that a replica has granted and, for a leader, the lease that it holds.
 */
function addLeaseRows(addRow: AddRow, state: ReplicaState, observation: ObservedReplica): void {
  const { lease: granted, boundUntilMs, role } = state;
  if (granted !== null) {
    const until = formatDeadline(granted.untilMs, observation);
    addRow('Leases', 'lease granted to', `ballot ${formatBallot(granted.ballot)}, ${until}`);
  }
  if (boundUntilMs !== null) {
    addRow('Leases', 'restart grace period', formatDeadline(boundUntilMs, observation));
  }
  const { relies } = observation;
  if (relies !== null) {
    const actual = describeLeaseValidity(relies.untilMs, observation);
    const expected = describeLeaseValidity(relies.otherUntilMs, observation);
    const comparison = actual === expected ? '' : `; with the correct rules: ${expected}`;
    addRow('Leases', 'relies on its lease', `${actual}${comparison}`);
  } else if (role.kind === 'leader' && role.isLeaseGivenUp) {
    addRow('Leases', 'relies on its lease', 'no: the lease was released');
  }
}

function addRequestRows(addRow: AddRow, { requests = [] }: ReplicaState): void {
  for (const { of, slot: at } of requests) {
    addRow(
      'Requests',
      of,
      at === null ? 'waits for an earlier request' : `waits for slot ${formatSlot(at)}`,
    );
  }
}

function addReadRows(addRow: AddRow, { reads }: ReplicaState): void {
  for (const { of, key, until } of reads) {
    const description = key === null ? 'read index request' : `get(${showKey(key, TEXT_MAX)})`;
    const waits =
      until === null ? 'the leader’s read index' : `${until.kind} ${String(until.number)}`;
    addRow('Reads', of, `${description}, waits for ${waits}`);
  }
}

function addMemoryRows(addRow: AddRow, state: ReplicaState, observation: ObservedReplica): void {
  addRoleRows(addRow, state);
  const { leader, configuration, highestRound, lostElections, heardAtMs } = state;
  addRow('Replica', 'follows', leader === null ? 'no leader' : replicaName(leader));
  if (heardAtMs !== null)
    addRow('Replica', 'last leader contact', `at ${formatLocalTime(heardAtMs, observation)}`);
  addRow('Replica', 'highest round seen', String(highestRound));
  if (lostElections > 0) addRow('Replica', 'lost elections', String(lostElections));
  if (configuration !== null) {
    const { number } = configuration;
    addRow(
      'Replica',
      'configuration',
      `${String(number)}: ${describeConfiguration(configuration)}`,
    );
  }
  addDurableRows(addRow, state);
  addLogRows(addRow, state);
  addStoreRows(addRow, state);
  addRequestRows(addRow, state);
  addReadRows(addRow, state);
  addLeaseRows(addRow, state, observation);
  state.held.forEach(({ upTo, effect }, index) => {
    const description = `${showEffect(effect, NO_OPERATIONS)}, once record ${String(upTo)} is on disk`;
    addRow('Disk', `held message ${String(index + 1)}`, description);
  });
}

const STATUS_LABELS: Readonly<Record<ObservedReplica['status'], string>> = {
  'not started': 'not started',
  runs: 'running',
  'stands still': 'paused',
  down: 'down',
};

/** Returns true only if both observations have the same rows, and is cheaper than formatting them. */
export function hasSameRows(before: ObservedReplica, after: ObservedReplica): boolean {
  const { state, relies, clockMs } = after;
  const deadlines = [
    state?.lease?.untilMs,
    state?.boundUntilMs,
    relies?.untilMs,
    relies?.otherUntilMs,
  ];
  return (
    before.state === state &&
    deadlines.every((ms) => typeof ms !== 'number' || before.clockMs < ms === clockMs < ms) &&
    isDeepStrictEqual({ ...before, clockMs }, after)
  );
}

/** Returns the rows for a replica's memory, disk and timers. */
export function replicaRowsOf(observation: ObservedReplica): Rows {
  const rows: Rows = new Map();
  const memory: AddRow = (group, label, value) => rows.set(`m|${group}|${label}`, value);
  const disk: AddRow = (group, label, value) => rows.set(`d|${group}|${label}`, value);
  memory('Replica', 'status', STATUS_LABELS[observation.status]);
  const drift = `${String(Math.abs(observation.clockPerMille))} ‰ ${observation.clockPerMille > 0 ? 'fast' : 'slow'}`;
  if (observation.clockPerMille !== 0) memory('Replica', 'clock', drift);
  if (observation.state !== null) addMemoryRows(memory, observation.state, observation);
  addDurableRows(disk, observation.disk);
  if (observation.isDoubtful) disk('Acceptor', 'data loss', 'synced data is missing');
  for (const { ticket, write } of observation.unsynced) {
    memory('Disk', `unsynced write ${String(ticket)}`, describeDiskWrite(write));
  }
  for (const { timer, atMs } of observation.timers)
    memory('Timers', timer, `fires at ${formatMs(atMs)}`);
  return rows;
}
