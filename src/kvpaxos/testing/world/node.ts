// The simulator's state for one replica: its process status, incarnation, disk, clock and timers.
// The simulated environment owns the disk on both deterministic hosts, and the replica only
// requests writes.

import type { Ballot } from '../../protocol/ballot.ts';
import type { Configuration, Format } from '../../protocol/configuration.ts';
import { firstConfiguration, NEWEST_FORMAT } from '../../protocol/configuration.ts';
import { replicaId } from '../../protocol/ids.ts';
import type { Evidence } from '../../protocol/record.ts';
import { initialRecords, initialSnapshot } from '../../replica/bootstrap.ts';
import type { TimerName } from '../../replica/io.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { SimulatedDisk } from '../../storage/simulated.ts';
import { blankDisk, replaceDiskContents, formattedDisk } from '../../storage/simulated.ts';
import type { StoredData } from '../../storage/simulated-contents.ts';
import type { WorldEvent } from './event.ts';
import type { HeapEntry } from '../../../base/heap.ts';
import type { Endpoint } from './network.ts';
import type { ChangedSettings } from '../faults.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';

/** Synced data that a replica has lost and that has not been repaired yet. */
export type DataLoss =
  | { readonly kind: 'none' }
  /**
   * The replica has lost so much data that it must rejoin as a new acceptor. `life` is the
   * generation number of the old acceptor.
   */
  | { readonly kind: 'life'; readonly life: number }
  /** The commands that the replica accepted at these slots are lost. */
  | { readonly kind: 'acceptances'; readonly slots: Set<number> }
  /** The snapshot that precedes the log is lost, along with the accepted commands at `slots`. */
  | { readonly kind: 'state'; readonly slots: Set<number> };

/** Duration of a sync on a fault-free disk. */
export const BASE_SYNC_MS = 2;

export interface Node {
  readonly id: number;
  readonly endpoint: Endpoint;
  /** Number of messages that the replica has sent to each endpoint since it last started. */
  readonly sent: Map<number, number>;
  /**
   * Starts at 0 and increases with each crash. Messages and timers for an earlier incarnation are
   * discarded.
   */
  incarnation: number;
  /** Whether the replica has received a `start` input since it was created or last crashed. */
  started: boolean;
  startedAtMs: number;
  /** The address at which the replica serves clients. It starts at 0 and increases with each move. */
  address: number;
  /** Number of active crash faults. The replica is down while this is positive. */
  crashes: number;
  /** Number of active pause faults. */
  pauses: number;
  /** Events that became due while the replica was paused. */
  deferredEvents: HeapEntry<WorldEvent>[];
  disk: SimulatedDisk;
  /** The disk contents when the replica last started. */
  diskAtStart: StoredData | null;
  /**
   * The disk contents left by a second process that took over the data directory. The replica's own
   * writes go to deleted files, so these contents replace its disk at the next crash.
   */
  secondProcessDisk: StoredData | null;
  /** Number of active faults that make every write fail. */
  diskFailures: number;
  /** Whether the latest disk fault causes I/O errors rather than a full disk. */
  hasDiskErrors: boolean;
  /** Whether the replica halted after a disk failure. It stays down until the disk works again. */
  isHalted: boolean;
  dataLoss: DataLoss;
  /** The evidence that a live host keeps in the manifest. Here it is durable at once. */
  evidence: Evidence | undefined;
  /** Whether a `diverge` fault has damaged the replica's state at any time. */
  wasCorrupted: boolean;
  /**
   * `syncs` and `timeouts` count the replica's disk syncs and election timeouts over the whole run.
   * Each count is hashed with the seed to derive the next random delay.
   */
  syncs: number;
  timeouts: number;
  /** The current version of each timer. A timer event with an older version is ignored. */
  readonly timers: Record<TimerName, number>;
  /** How much faster the replica's clock runs than virtual time, in thousandths. */
  readonly clockPerMille: number;
  readonly clockOffsetMs: number;
  /** The newest format that the replica can read. */
  software: Format;
  /** The operator's changes to the replica's configuration file, if any. */
  changedSettings: ChangedSettings | null;
  /** The format that the replica currently writes. */
  format: Format;
  /** The format in the replica's status, or null if the replica is down or has no configuration. */
  statusFormat: Format | null;
  /** The configuration that the replica last reported, possibly in an earlier incarnation. */
  configuration: Configuration | null;
  life: number;
  /**
   * The time at which the replica last lost its acceptor state or started over as a new acceptor.
   */
  generationChangedAtMs: number;
  leaderBallot: Ballot | null;
  /** The last ballot with which the replica was leader, in any incarnation. */
  lastLeaderBallot: Ballot | null;
}

/** Returns the configuration in which a scenario's cluster starts. */
export function initialConfiguration({ replicas, cluster }: Scenario): Configuration {
  const voters = Array.from({ length: replicas }, (_, id) => replicaId(id));
  const settings = { ...DEFAULT_SETTINGS, ...cluster?.settings };
  return firstConfiguration(voters, cluster?.quorums, cluster?.software, settings);
}

export function newNode(
  id: number,
  scenario: Scenario,
  configuration = initialConfiguration(scenario),
): Node {
  const isVoter = id < scenario.replicas;
  const initialContents = {
    records: initialRecords(replicaId(id)),
    snapshot: initialSnapshot(configuration),
  };
  return {
    id,
    endpoint: { number: id, name: `r${String(id)}` },
    sent: new Map(),
    incarnation: 0,
    started: false,
    startedAtMs: 0,
    address: 0,
    crashes: 0,
    pauses: 0,
    deferredEvents: [],
    disk: isVoter ? formattedDisk(initialContents, configuration.format) : blankDisk(),
    diskAtStart: null,
    secondProcessDisk: null,
    diskFailures: 0,
    hasDiskErrors: false,
    isHalted: false,
    dataLoss: { kind: 'none' },
    evidence: undefined,
    wasCorrupted: false,
    syncs: 0,
    timeouts: 0,
    timers: { election: 0, heartbeat: 0, snapshot: 0 },
    clockPerMille: scenario.cluster?.clocksPerMille?.[id] ?? 0,
    clockOffsetMs: scenario.cluster?.clockOffsetsMs?.[id] ?? 0,
    software: scenario.cluster?.software ?? NEWEST_FORMAT,
    changedSettings: null,
    format: 1,
    statusFormat: null,
    configuration: null,
    life: 0,
    generationChangedAtMs: Number.NEGATIVE_INFINITY,
    leaderBallot: null,
    lastLeaderBallot: null,
  };
}

export const isDown = (node: Node): boolean => node.crashes > 0 || node.isHalted;

/** Converts virtual time to the replica's local clock reading. */
export function clockOf(node: Node, nowMs: number): number {
  if (node.clockPerMille === 0) return node.clockOffsetMs + Math.floor(nowMs);
  return node.clockOffsetMs + Math.floor((nowMs * (1000 + node.clockPerMille)) / 1000);
}

/** Converts a duration on the replica's drifting clock to a duration in virtual time. */
export function toVirtualDuration(node: Node, ms: number): number {
  return node.clockPerMille === 0 ? ms : Math.ceil((ms * 1000) / (1000 + node.clockPerMille));
}

/** Discards a replica's volatile state and advances its incarnation. */
export function crash(node: Node): void {
  if (node.secondProcessDisk !== null) replaceDiskContents(node.disk, node.secondProcessDisk);
  node.secondProcessDisk = null;
  node.incarnation++;
  node.started = false;
  node.sent.clear();
  node.deferredEvents = [];
  node.timers.election++;
  node.timers.heartbeat++;
  node.timers.snapshot++;
  node.format = 1;
  node.statusFormat = null;
  node.leaderBallot = null;
}
