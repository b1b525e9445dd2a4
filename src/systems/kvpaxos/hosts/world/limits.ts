// What the cluster of a scenario is told to take at once: no more than that is owed to its clients.

import type { Scenario } from '../../../../lab/scenario/scenario.ts';
import { COMMAND_UNITS, IN_FLIGHT_UNITS, operationUnits, scaled } from '../../protocol/limits.ts';
import type { Settings } from '../../protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';

/** What is asked of a healed cluster (service.ts). */
const LAST_UNITS = 2;

/** Its settings, with as many requests under way as it has room for if all are as heavy as the heaviest. */
export function limitsOf({ cluster, clients }: Scenario): Settings {
  const settings = { ...DEFAULT_SETTINGS, ...cluster?.settings };
  let heaviest = LAST_UNITS;
  for (const { operations } of clients) {
    for (const { operation } of operations)
      heaviest = Math.max(heaviest, operationUnits(operation));
  }
  const room = Math.ceil(scaled(IN_FLIGHT_UNITS, settings) / (COMMAND_UNITS + heaviest));
  return room < settings.pendingMax ? { ...settings, pendingMax: room } : settings;
}
