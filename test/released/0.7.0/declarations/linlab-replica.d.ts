import { TestSetting } from './shared/coverage-points.js';
import { Settings } from './linlab.js';
import { ReplicaStatus } from './shared/status.js';
declare const LOG_LEVELS: readonly ['error', 'warn', 'info', 'debug'];
type Level = (typeof LOG_LEVELS)[number];
type Logger = (line: string, level: Level) => void;
interface ReplicaAddress {
  readonly id: number;
  readonly peer: string;
  readonly client: string;
  readonly key?: string;
}
interface ReplicaKeys {
  readonly secret: string;
  readonly clients: readonly string[];
  readonly readWrite?: readonly string[];
  readonly readOnly?: readonly string[];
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
  readonly settings?: Partial<Omit<Settings, TestSetting>>;
}
interface StartOptions {
  readonly bootstrap?: boolean;
  readonly logger?: Logger;
  readonly tell?: Logger;
}
declare function formatMetrics(status: ReplicaStatus): string;
interface RunningReplica {
  readonly client: string;
  readonly peer: string;
  readonly status: () => ReplicaStatus;
  readonly ended: Promise<string | null>;
  readonly stop: () => Promise<void>;
}
declare function startReplica(
  config: ReplicaConfig,
  options?: StartOptions,
): Promise<RunningReplica>;
export { ReplicaStatus, formatMetrics, formatMetrics as metricsOf, startReplica };
export type {
  Level,
  Logger,
  ReplicaAddress,
  ReplicaConfig,
  ReplicaKeys,
  RunningReplica,
  StartOptions,
  Logger as Tell,
};
