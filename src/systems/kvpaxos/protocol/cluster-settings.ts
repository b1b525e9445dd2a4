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
  const complete = { ...settings, clockSkewMs: clockSkewMsOf(settings) };
  const numbers = NUMERIC_CLUSTER_SETTINGS.map((name) => [
    name,
    Math.min(Math.ceil(complete[name] ?? DEFAULT_SETTINGS[name]), Number.MAX_SAFE_INTEGER),
  ]);
  return {
    reads: settings.reads ?? DEFAULT_SETTINGS.reads,
    ...Object.fromEntries(numbers),
  } as ClusterSettings;
}

/** Returns the names of the settings whose values differ. */
export function differingSettings(
  left: ClusterSettings,
  right: ClusterSettings,
): (keyof ClusterSettings)[] {
  return NAMES.filter((name) => left[name] !== right[name]);
}

export function sameSettings(
  left: ClusterSettings | undefined,
  right: ClusterSettings | undefined,
): boolean {
  return left === right || NAMES.every((name) => left?.[name] === right?.[name]);
}

/** Returns the duration of leases, or 0 if reads do not use them. */
export const leaseMsOf = ({ reads, leaseMs }: ClusterSettings): number =>
  reads === 'lease' ? leaseMs : 0;
