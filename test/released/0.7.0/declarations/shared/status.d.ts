import {
  ReadMode,
  Format,
  Settings,
  Configuration,
  ClusterSettings,
  CoveragePoint,
} from './coverage-points.js';
interface StateComparison {
  readonly slot: number;
  readonly leader: number;
  readonly matches: boolean;
}
type Entry = readonly [key: string, value: string];
interface KeyRange {
  readonly prefix?: string;
  readonly from?: string;
  readonly to?: string;
}
type ViewMode = Exclude<ReadMode, 'leader'>;
interface PageRequest {
  readonly range: KeyRange;
  readonly withValues: boolean;
}
type ViewQuery =
  | {
      readonly open: ViewMode;
      readonly first?: PageRequest;
    }
  | ({
      readonly view: number;
      readonly part: number;
    } & PageRequest)
  | {
      readonly close: number;
    };
interface ChangesQuery {
  readonly from: number;
  readonly prefix: string;
  readonly isProbe?: boolean;
}
interface QueryPayloads {
  readonly view: ViewQuery;
  readonly changes: ChangesQuery;
}
type QueryText = 'status' | `${keyof QueryPayloads} ${string}`;
interface StorageStatus {
  readonly storeBytes: number;
  readonly quotaBytes: number;
  readonly heapUsedBytes: number;
  readonly heapLimitBytes: number;
  readonly diskUsedBytes: number | null;
  readonly diskFreeBytes: number | null;
}
interface Counters {
  framesIn: number;
  framesOut: number;
  messagesIn: number;
  badFrames: number;
  dropped: number;
}
type StatusQuery = 'hello' | 'status' | 'heard' | 'votes';
type ReplicaQuery = StatusQuery | QueryText;
interface HelloResponse {
  readonly cluster: string;
  readonly replica: number;
  readonly format: Format;
  readonly logFormat?: Format;
  readonly settings?: Pick<Settings, 'sessionTtlMs' | 'pipelineMax'> &
    Partial<Pick<Settings, 'keyUnitsMax' | 'valueUnitsMax'>>;
  readonly isProvisional?: true;
  readonly isFull?: true;
  readonly replicas: readonly {
    readonly id: number;
    readonly client: string;
  }[];
}
interface ReplicaStatus {
  readonly replica: number;
  readonly pid: number;
  readonly upSeconds: number;
  readonly life: number;
  readonly role: 'leader' | 'candidate' | 'follower' | 'learner';
  readonly leader: number | null;
  readonly promised: string;
  readonly configuration: Configuration | null;
  readonly decidedUpTo: number;
  readonly appliedUpTo: number;
  readonly logFrom: number;
  readonly keys: number;
  readonly sessions: number;
  readonly storage?: StorageStatus;
  readonly pendingSettings?: Partial<ClusterSettings>;
  readonly comparison?: StateComparison;
  readonly isDiverged?: true;
  readonly isDisputed?: true;
  readonly diskStalledSeconds?: number;
  readonly counters: Readonly<Counters>;
  readonly droppedTo: Readonly<Record<string, number>>;
  readonly marks: Readonly<Partial<Record<CoveragePoint, number>>>;
}
export type { Entry, HelloResponse, KeyRange, ReplicaQuery, ReplicaStatus };
