// Runs the installed package on Windows Node.js under Wine, and on Bun.

import { symlinkSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../support/prerequisites.ts';
import { BIN, PlatformProject, testRealProcesses, testNodeOnlyFeatures } from './platforms.ts';

describe.skipIf(missing('wine'))('on Windows Node.js under Wine', () => {
  const project = new PlatformProject(`sh wine.sh '${process.env['LINLAB_WINDOWS_NODE'] ?? ''}'`);
  beforeAll(async () => {
    await project.run('sh wine.sh wineboot');
    // On a drive of its own, the project does not see the /tmp and /dev of Linux.
    symlinkSync(project.path('..'), project.path('wine/dosdevices/d:'));
    for (const name of ['TEMP', 'TMP'])
      await project.run(`sh wine.sh reg add 'HKCU\\Environment' /f /v ${name} /d "Z:$PWD/tmp"`);
  });
  afterAll(() => project.run('WINEPREFIX="$PWD/wine" wineserver --wait'));
  testRealProcesses(project, ['partition', 'pause', 'restart', 'tear']);
  testNodeOnlyFeatures(project);
});

describe.skipIf(missing('bun', 'fuse'))('on Bun', () => {
  const project = new PlatformProject('DO_NOT_TRACK=1 bun');
  testRealProcesses(project, ['client-link']);

  it.each([
    ['smoke.mjs object', 'an object system', 1],
    ['smoke.mjs simulated', 'the cluster simulator', 1],
    ['smoke.mjs store', 'ZeroMQ, which kvpaxos uses,', 1],
    [`-e "await (await import('linlab/client')).connect({ endpoints: [] })"`, 'kvpaxos uses,', 1],
    [`${BIN}/linlab.js maelstrom --bin node`, 'the Maelstrom host', 254],
    [`${BIN}/linlab.js run --host zeromq`, 'the zeromq host', 254],
  ])('%s is refused by name', async (args, feature, code) => {
    expect(await project.run(project.command(args), code)).toContain(
      `${feature} does not work on Bun`,
    );
  });
});
