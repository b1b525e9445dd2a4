// Summarizes settings that an operator changes during a run.

import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { Settings } from '../../protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';

const LIMITS = [
  'sessionTtlMs',
  'sessionsMax',
  'pipelineMax',
  'pendingMax',
  'valueUnitsMax',
] as const;

/** Returns, for each setting, the value in the scenario that promises clients the least. */
export function strictestSettings({ cluster, faults }: Scenario): Settings {
  const strictest = { ...DEFAULT_SETTINGS, ...cluster?.settings };
  for (const fault of faults) {
    if (fault.kind !== 'change-settings') continue;
    const { settings } = fault;
    for (const name of LIMITS)
      strictest[name] = Math.min(strictest[name], settings[name] ?? Infinity);
    strictest.leaseMs = Math.max(strictest.leaseMs, settings.leaseMs ?? 0);
    // Only a read through the log never waits for a heartbeat.
    if (strictest.reads === 'log') strictest.reads = settings.reads ?? 'log';
  }
  return strictest;
}
