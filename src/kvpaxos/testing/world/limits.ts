// Computes the load limits of a scenario's cluster. Liveness checks expect prompt responses only
// within these limits.

import { keysWritten } from '../../kv/commit.ts';
import { isStream } from '../../kv/stream-operations.ts';
import { grownUnitsMax, isTooLong } from '../../replica/audit/responses.ts';
import {
  COMMAND_UNITS,
  IN_FLIGHT_UNITS,
  operationUnits,
  scaleLimit,
} from '../../protocol/limits.ts';
import type { Settings } from '../../protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import { strictestSettings } from './strictest-settings.ts';
import type { StoreOperation } from '../../kv/stream-operations.ts';
import type { StoreScenario } from '../store-scenario.ts';

/** The size of the operations in the final liveness check, in UTF-16 code units. */
const PROBE_UNITS = 2;

/**
 * Returns the cluster's settings, with `pendingMax` lowered to respect the leader's limit on
 * undecided data. The calculation assumes that every request is as large as the scenario's largest
 * request.
 */
export function limitsOf(scenario: StoreScenario): Settings {
  const settings = strictestSettings(scenario);
  let largestUnits = PROBE_UNITS;
  for (const { operations } of scenario.clients) {
    for (const { operation } of operations) {
      if (!isStream(operation)) largestUnits = Math.max(largestUnits, operationUnits(operation));
    }
  }
  const capacity = Math.ceil(
    scaleLimit(IN_FLIGHT_UNITS, settings) / (COMMAND_UNITS + largestUnits),
  );
  return capacity < settings.pendingMax ? { ...settings, pendingMax: capacity } : settings;
}

/** Returns an upper bound on the number of pages in a listing: one per key, and two more. */
export function pagesMax({ clients }: StoreScenario): number {
  const writes = clients.flatMap(({ operations }) =>
    operations.flatMap(({ operation }) => (!isStream(operation) ? keysWritten(operation) : [])),
  );
  return new Set(writes).size + 2;
}

/** Returns an upper bound on the length of a key's value: the size of all writes to the key. */
function unitsWritten({ clients }: StoreScenario, key: string): number {
  let units = 0;
  for (const { operations, rounds = 1 } of clients) {
    for (const { operation } of operations) {
      if (!isStream(operation) && keysWritten(operation).includes(key))
        units += rounds * operationUnits(operation);
    }
  }
  return units;
}

/** Returns whether the scenario's limits allow an operation to end with an error without a fault. */
export function mayFailWhenHealthy(
  scenario: StoreScenario,
  operation: StoreOperation,
  error: 'fail' | 'info',
): boolean {
  const { cluster = {} } = scenario;
  const settings = strictestSettings(scenario);
  if (isStream(operation)) return settings.retainedEntries !== undefined;
  const isInvalid =
    isTooLong(operation, settings) || (operation.kind === 'commit' && operation.ttlMs === 0);
  // An evicted session ends with all its writes. A leader whose clock is far ahead makes all
  // sessions expire.
  const maySessionEnd =
    settings.sessionsMax < DEFAULT_SETTINGS.sessionsMax || cluster.clockOffsetsMs !== undefined;
  if (maySessionEnd || error === 'info') return maySessionEnd;
  const isUnsupported = operation.kind === 'commit' && cluster.software !== undefined;
  const mayExceedQuota =
    settings.quotaBytes !== undefined && operation.kind !== 'get' && operation.kind !== 'delete';
  const mayOverflow =
    operation.kind === 'append' && unitsWritten(scenario, operation.key) > grownUnitsMax(settings);
  return isInvalid || isUnsupported || mayExceedQuota || mayOverflow;
}
