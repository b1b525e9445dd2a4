interface Settings {
  readonly electionMs: number;
  readonly electionJitterMs: number;
  readonly heartbeatMs: number;
  readonly reads: 'log' | 'index' | 'lease';
  readonly leaseMs: number;
  readonly clockDriftPerMille: number;
  readonly snapshotEverySlots: number;
  readonly keepSlots: number;
  readonly chunkEntries: number;
  readonly sessionTtlMs: number;
  readonly sessionsMax: number;
  readonly pipelineMax: number;
  readonly pendingMax: number;
  readonly keyUnitsMax: number;
  readonly valueUnitsMax: number;
  readonly batchUnits?: number;
  readonly gathersReads?: boolean;
}
declare const DEFAULT_SETTINGS: Settings;
export { DEFAULT_SETTINGS };
export type { Settings };
