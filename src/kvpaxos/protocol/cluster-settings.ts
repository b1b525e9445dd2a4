// The settings that affect results or safety. They are part of the replicated configuration, so a
// replica's file only requests them.

import type { Settings } from './settings.ts';
import { clockSkewMsOf, DEFAULT_SETTINGS } from './settings.ts';

/** The order of this list is part of the wire and disk format. */
export const NUMERIC_CLUSTER_SETTINGS = [
  'leaseMs',
  'clockDriftPerMille',
  'clockSkewMs',
  'sessionTtlMs',
  'sessionsMax',
  'pipelineMax',
  'keyUnitsMax',
  'valueUnitsMax',
] as const;

const NAMES = ['reads', ...NUMERIC_CLUSTER_SETTINGS] as const;

/** The settings on which all replicas agree through the log. */
export type ClusterSettings = Required<Pick<Settings, (typeof NAMES)[number]>>;

/** The settings that may differ between replicas. */
export type LocalSettings = Omit<Settings, keyof ClusterSettings>;

/** Extracts the cluster settings, as integers that the log can hold. */
export function clusterSettingsOf(settings: Settings): ClusterSettings {
  const whole = (value: number): number => Math.min(Math.ceil(value), Number.MAX_SAFE_INTEGER);
  return {
    reads: settings.reads ?? DEFAULT_SETTINGS.reads,
    leaseMs: whole(settings.leaseMs ?? DEFAULT_SETTINGS.leaseMs),
    clockDriftPerMille: whole(settings.clockDriftPerMille ?? DEFAULT_SETTINGS.clockDriftPerMille),
    clockSkewMs: whole(clockSkewMsOf(settings)),
    sessionTtlMs: whole(settings.sessionTtlMs ?? DEFAULT_SETTINGS.sessionTtlMs),
    sessionsMax: whole(settings.sessionsMax ?? DEFAULT_SETTINGS.sessionsMax),
    pipelineMax: whole(settings.pipelineMax ?? DEFAULT_SETTINGS.pipelineMax),
    keyUnitsMax: whole(settings.keyUnitsMax ?? DEFAULT_SETTINGS.keyUnitsMax),
    valueUnitsMax: whole(settings.valueUnitsMax ?? DEFAULT_SETTINGS.valueUnitsMax),
  };
}

/** Returns the names of the settings whose values differ. */
export function differingSettings(
  left: ClusterSettings,
  right: ClusterSettings,
): (keyof ClusterSettings)[] {
  return NAMES.filter((name) => left[name] !== right[name]);
}

/** The fields are spelled out, because this runs for every heartbeat. */
export function sameSettings(
  left: ClusterSettings | undefined,
  right: ClusterSettings | undefined,
): boolean {
  if (left === undefined || right === undefined) return left === right;
  return (
    left.reads === right.reads &&
    left.leaseMs === right.leaseMs &&
    left.clockDriftPerMille === right.clockDriftPerMille &&
    left.clockSkewMs === right.clockSkewMs &&
    left.sessionTtlMs === right.sessionTtlMs &&
    left.sessionsMax === right.sessionsMax &&
    left.pipelineMax === right.pipelineMax &&
    left.keyUnitsMax === right.keyUnitsMax &&
    left.valueUnitsMax === right.valueUnitsMax
  );
}

/** Returns the duration of leases, or 0 if reads do not use them. */
export const leaseMsOf = ({ reads, leaseMs }: ClusterSettings): number =>
  reads === 'lease' ? leaseMs : 0;
