import { Settings } from './linlab.js';
import { ReplicaStatus } from './shared/status.js';
interface ReplicaAddress {
  readonly id: number;
  readonly peer: string;
  readonly client: string;
  readonly key?: string;
}
interface ReplicaKeys {
  readonly secret: string;
  readonly clients: readonly string[];
}
interface ReplicaConfig {
  readonly cluster: string;
  readonly replica: number;
  readonly dir: string;
  readonly replicas: readonly ReplicaAddress[];
  readonly voters: readonly number[];
  readonly quorums?: {
    readonly phase1: number;
    readonly phase2: number;
  };
  readonly listen?: {
    readonly peer: string;
    readonly client: string;
  };
  readonly keys?: ReplicaKeys;
  readonly settings?: Partial<Omit<Settings, 'batchUnits' | 'gathersReads'>>;
}
declare const LEVELS: readonly ['error', 'warn', 'info', 'debug'];
type Level = (typeof LEVELS)[number];
type Tell = (line: string, level: Level) => void;
declare function metricsOf(status: ReplicaStatus): string;
interface StartOptions {
  readonly bootstrap?: boolean;
  readonly tell?: Tell;
}
interface RunningReplica {
  readonly client: string;
  readonly peer: string;
  readonly status: () => ReplicaStatus;
  readonly ended: Promise<string | null>;
  readonly stop: () => Promise<void>;
}
declare function startReplica(
  config: ReplicaConfig,
  { bootstrap, tell }?: StartOptions,
): Promise<RunningReplica>;
export { ReplicaStatus, metricsOf, startReplica };
export type {
  Level,
  ReplicaAddress,
  ReplicaConfig,
  ReplicaKeys,
  RunningReplica,
  StartOptions,
  Tell,
};
