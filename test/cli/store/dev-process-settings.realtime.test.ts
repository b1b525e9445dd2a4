// Tests that `kvpaxos dev` and the example systemd unit use the same memory settings for replicas.

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { missing } from '../../support/prerequisites.ts';
import type { DevCluster } from './cli-harness.ts';
import { createStoreCli, startDevCluster } from './cli-harness.ts';

const cli = createStoreCli();
let dev: DevCluster;

beforeAll(async () => {
  dev = await startDevCluster(cli, '--port', '0');
});
afterAll(async () => {
  await dev.stop('SIGTERM');
  cli.cleanUp();
});

it.skipIf(missing('proc'))(
  'kvpaxos dev starts replicas with the same Node.js flags as the example systemd unit',
  () => {
    const unit = readFileSync('examples/kvpaxos.service', 'utf8');
    const [, flags = 'no flags'] = /^ExecStart=.* node (--.+) node_modules/m.exec(unit) ?? [];
    const commands = dev.pids.map((pid) => readFileSync(`/proc/${String(pid)}/cmdline`, 'utf8'));
    expect(commands.filter((text) => text.replaceAll('\0', ' ').includes(flags))).toHaveLength(3);
  },
);

it.skipIf(missing('proc'))(
  'kvpaxos dev gives its replicas the same Environment= setting as the example systemd unit',
  () => {
    const unit = readFileSync('examples/kvpaxos.service', 'utf8');
    const [, setting = 'none'] = /^Environment=(.+)$/m.exec(unit) ?? [];
    const environments = dev.pids.map((pid) =>
      readFileSync(`/proc/${String(pid)}/environ`, 'utf8'),
    );
    expect(environments.map((text) => text.split('\0').includes(setting))).toEqual([
      true,
      true,
      true,
    ]);
  },
);
