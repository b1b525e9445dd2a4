// Runs the ZooKeeper example against real servers.

import { afterEach, expect, it, vi } from 'vitest';
import { runCampaign } from '../../../src/index.ts';
import { missing } from '../../setup/prerequisites.ts';

afterEach(() => vi.unstubAllEnvs());

it.skipIf(missing('zookeeper')).each([
  ['', 1],
  ['1', 0],
])(
  'with BARRIER=%s, partitioning the leader and a follower gives %i findings',
  async (barrier, count) => {
    vi.stubEnv('BARRIER', barrier).resetModules();
    const { system } = await import('../../../examples/zookeeper.ts');
    const limits = { faults: ['partition'] } as const;
    const { findings, verdicts } = await runCampaign({
      system,
      seed: 1,
      casesMax: 2,
      findingsMax: 1,
      shrink: false,
      limits,
    });
    expect([findings.length, verdicts.unknown]).toEqual([count, 0]);
  },
);
