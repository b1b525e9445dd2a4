// Decides when the cluster changes its format and its settings. Both are part of the configuration,
// so a change takes effect at the same slot on every replica and ends the term with its lease.

import type { Leader } from '../paxos/proposer.ts';
import type { ClusterSettings } from '../protocol/cluster-settings.ts';
import { differingSettings, sameSettings } from '../protocol/cluster-settings.ts';
import type { Configuration, Format } from '../protocol/configuration.ts';
import { NEWEST_FORMAT, SETTINGS_FORMAT } from '../protocol/configuration.ts';
import { isBusy, proposeConfiguration } from './membership.ts';
import type { Step } from './outbox.ts';
import { recordCoverage } from './outbox.ts';
import { isUnused } from './replica.ts';

function proposeChange(
  step: Step,
  leader: Leader,
  change: Partial<Pick<Configuration, 'format' | 'settings'>>,
): void {
  const current = leader.configuration;
  proposeConfiguration(step, leader, { ...current, number: current.number + 1, ...change });
}

/**
 * Proposes a newer format once every voter supports it. The first configuration of format 4 records
 * the settings with which this leader has executed the log.
 */
export function upgradeFormat(step: Step, leader: Leader): void {
  const { replica } = step;
  const current = leader.configuration;
  if (current.format === NEWEST_FORMAT || isBusy(leader, replica)) return;
  const supportedFormats = [...leader.followers.values()].map(({ software }) => software);
  const format = Math.min(replica.software, ...supportedFormats) as Format;
  if (format <= current.format) return;
  recordCoverage(step, 'format-raised');
  const settings = replica.clusterSettings;
  proposeChange(step, leader, format < SETTINGS_FORMAT ? { format } : { format, settings });
}

/**
 * Proposes each new value that the files of all voters request. The directories of a new cluster
 * are initialized separately and must be identical, so its first leader chooses the settings alone.
 */
export function adoptRequestedSettings(step: Step, leader: Leader): void {
  const { replica } = step;
  const { clusterSettings: current, requestedSettings: own } = replica;
  if (sameSettings(current, own) || isBusy(leader, replica)) return;
  if (leader.configuration.format < SETTINGS_FORMAT) return;
  // After a restart, the commands of a used cluster may still be among the recovered proposals.
  const isFirst =
    isUnused(replica) &&
    [...leader.proposals.values()].every(({ entry }) => entry.command.kind === 'noop');
  const voters = isFirst ? [] : [...leader.followers.values()];
  const agreed = differingSettings(current, own).filter((name) =>
    voters.every(({ requested }) => requested?.[name] === own[name]),
  );
  if (agreed.length === 0) return;
  const settings: ClusterSettings = {
    ...current,
    ...Object.fromEntries(agreed.map((name) => [name, own[name]])),
  };
  proposeChange(step, leader, { settings });
}
