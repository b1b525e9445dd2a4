// Lists the kvpaxos-specific features of a scenario for campaign statistics.

import type { Scenario } from '../../../lab/scenario/scenario.ts';

export function features({
  cluster = {},
  clients,
  faults,
  progressBy,
  operatorProgress,
}: Scenario): string[] {
  const { settings = {}, quorums, software } = cluster;
  const operations = clients.flatMap((plan) => plan.operations.map(({ operation }) => operation));
  const has = (kind: string): boolean => operations.some((operation) => operation.kind === kind);
  const hasFeature: Readonly<Record<string, boolean>> = {
    'reads by lease': settings.reads === 'lease',
    'reads through the log': settings.reads === 'log',
    'quorums that are not majorities': quorums !== undefined,
    'old software': software !== undefined,
    'sessions that expire early': settings.sessionTtlMs !== undefined,
    'reads at the asked replica': clients.some((plan) =>
      plan.operations.some(({ read }) => read === 'here'),
    ),
    'aborted calls': clients.some((plan) => plan.operations.some((each) => 'abortAfterMs' in each)),
    'large values': settings.batchUnits !== undefined,
    'a steady client': clients.some(({ rounds }) => rounds !== undefined),
    'server and client library': cluster.fullStack === true,
    'broken connections': cluster.disconnects === true,
    commits: has('commit'),
    'expiring keys': operations.some((operation) => 'ttlMs' in operation),
    listings: has('list-entries'),
    watches: has('watch-keys'),
    'a wrong clock': cluster.clockOffsetsMs !== undefined,
    'a storage quota': settings.quotaBytes !== undefined,
    'held messages': faults.some((fault) => 'until' in fault),
    'operator actions that must complete': operatorProgress !== undefined,
    'only a quorum is healed': progressBy === 'quorum',
  };
  return Object.keys(hasFeature).filter((name) => hasFeature[name] === true);
}
