// Tests silent packet loss and the soak benchmark, using Linux network namespaces as hosts.

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { missing } from '../../support/prerequisites.ts';

const UNSHARE_FLAGS = ['--map-root-user', '--net', '--mount'];
const run = promisify(execFile);

/**
 * TCP retransmits about 13 s into an outage and then not until 26 s. After an outage of this
 * length, relying on TCP alone would delay recovery by about 12 s.
 */
const OUTAGE_MS = 14_000;

test.skipIf(missing('namespaces'))(
  'a link between replicas delivers messages again after a period in which all packets were silently dropped',
  async () => {
    const file = fileURLToPath(new URL('fixtures/silence.ts', import.meta.url));
    const node = [process.execPath, '--import', 'tsx', '-C', '@linlab/source'];
    const argv = [...UNSHARE_FLAGS, ...node, file, 'network', String(OUTAGE_MS)];
    const { stdout } = await run('unshare', argv);
    expect(Number(stdout)).toBeGreaterThan(0);
  },
);

test.skipIf(missing('namespaces'))(
  'a short soak test loses no acknowledged write and records only linearizable histories',
  async () => {
    const { stdout } = await run('npm', [
      'run',
      '-s',
      'bench',
      '--',
      'soak',
      '--minutes',
      '0.4',
      '--seed',
      '1',
    ]);
    expect(stdout).toMatch(/^\d+ acknowledged writes, 0 lost$/m);
    expect(stdout).toMatch(/^\d+ histories, 0 not linearizable, 0 not known$/m);
  },
);

test.skipIf(missing('namespaces'))(
  '--pages limits the number of keys that a soak test retains',
  async () => {
    const flags = ['--minutes', '0.05', '--rate', '1000', '--dead', '--pages', '2'];
    const { stdout } = await run('npm', ['run', '-s', 'bench', '--', 'soak', ...flags]);
    const count = (label: string) => Number(new RegExp(`^(\\d+) ${label}`, 'm').exec(stdout)?.[1]);
    // The store holds 16 keys with large values, four keys that are still being written, and the
    // two completed keys that `--pages` retains.
    const maxKeys = 16 + 4 + 2;
    expect(count('histories')).toBeGreaterThan(maxKeys);
    expect(count('keys at the end')).toBeLessThanOrEqual(maxKeys);
  },
);
