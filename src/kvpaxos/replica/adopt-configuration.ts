// Switches a replica to a configuration that was decided, received in a snapshot or read from disk.

import type { Configuration } from '../protocol/configuration.ts';
import type { Step } from './outbox.ts';
import { recordCoverage } from './outbox.ts';
import { isServing } from './replica.ts';
import { sameSettings } from '../protocol/cluster-settings.ts';

/** Makes `configuration` the current configuration, which governs all later slots. */
export function adoptConfiguration(step: Step, configuration: Configuration): void {
  const { replica } = step;
  const wasServing = isServing(replica);
  replica.configuration = configuration;
  const { settings } = configuration;
  if (settings !== undefined) {
    // Equal settings share one object, so that each heartbeat compares them cheaply.
    const { requestedSettings } = replica;
    replica.clusterSettings = sameSettings(settings, requestedSettings)
      ? requestedSettings
      : settings;
    replica.replayGuard = null;
  }
  if (wasServing && !isServing(replica)) recordCoverage(step, 'retired');
  step.effects.push({ kind: 'configure', configuration });
}
