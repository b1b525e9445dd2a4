// Disk faults reach only `dir`, so a test is undecided if a node changes another file.

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { formatScenario } from '../../../src/builtin/formats.ts';
import { runCampaign, testSystem } from '../../../src/index.ts';
import type { SystemUnderTest } from '../../../src/index.ts';
import { describeGaps } from '../../../src/lab/campaign/inconclusive.ts';
import type { ClusterNode, ProcessFault } from '../../../src/systems/server/definition.ts';
import { missing } from '../../support/prerequisites.ts';
import { programWith } from './programs.ts';
import { durable, scenarioWith } from './systems.ts';

/** A correct store whose log is `log`. It runs `onStart` once, and `onWrite` before each append. */
const storeWith = ({ log = 'dir + "/log"', onStart = '', onWrite = '' }): string => `
  const fs = require('fs'), dir = process.argv[3], log = ${log};
  fs.appendFileSync(log, '', { flush: true });
  fs.fsyncSync(fs.openSync(dir, 'r'));
  const records = () => fs.readFileSync(log, 'utf8').split('\\n').map((line) => line.split('='));
  ${onStart};
  function handle(key, value) {
    if (value === undefined)
      return records().filter(([name]) => name === key).map(([, text]) => text).join('') || null;
    ${onWrite};
    fs.appendFileSync(log, key + '=' + value + '\\n', { flush: true });
  }`;

function projectWith(
  parts: Parameters<typeof storeWith>[0],
  options = {},
  fault: ProcessFault = 'power-loss',
) {
  const { cwd, write } = programWith(storeWith(parts));
  const node = { entry: 'server.cjs', args: ({ port, dir }: ClusterNode) => [port, dir] };
  return { cwd, write, system: durable('none', [fault], { cwd, node, ...options }) };
}

/** Returns the gaps that concern the place of the data. */
async function gapsOf(system: SystemUnderTest, host: 'sim' | 'live' = 'sim'): Promise<string[]> {
  const casesMax = host === 'sim' ? 2 : 1;
  const result = await runCampaign({ system, host, seed: 1, casesMax, allowInconclusive: true });
  expect(result.verdicts.linearizable).toBe(casesMax);
  return describeGaps(result).filter((gap) => gap.includes('dir'));
}

describe('a simulated server', () => {
  it.each([
    ['keeps its log outside dir', { log: '"store.txt"' }],
    [
      'renames a file out of dir',
      { onStart: 'fs.writeFileSync(dir + "/a", "1"); fs.renameSync(dir + "/a", "store.txt")' },
    ],
    [
      'writes through a link in dir',
      {
        onStart:
          'fs.existsSync(dir + "/a") || fs.symlinkSync(process.cwd(), dir + "/a"); fs.writeFileSync(dir + "/a/store.txt", "1")',
      },
    ],
    [
      'keeps an empty marker outside dir',
      { onWrite: 'fs.closeSync(fs.openSync("store.txt", "w"))' },
    ],
  ])('is undecided if it %s', async (_, parts) => {
    const { system } = projectWith(parts);
    expect(await gapsOf(system)).toEqual([
      expect.stringContaining("add `disposableFiles: ['store.txt']` if losing it is harmless"),
    ]);
  });

  it.each([
    ['the file is disposable', { disposableFiles: ['app-*.pid'] }, 'power-loss'],
    ['no fault affects a disk', {}, 'crash'],
  ] as const)('passes with an outside file if %s', async (_, options, fault) => {
    const onStart = 'fs.writeFileSync("app-" + process.pid + ".pid", "1")';
    expect(await gapsOf(projectWith({ onStart }, options, fault).system)).toEqual([]);
  });

  it('cannot pass a saved power loss by moving its log out of dir', async () => {
    const { system, cwd, write } = projectWith({ log: '"store.txt"' });
    const operations = [
      { kind: 'append', key: 'x', value: '1' },
      { kind: 'get', key: 'x', afterMs: 1000 },
    ];
    const faults = [{ kind: 'power-loss', target: 0, atMs: 200, forMs: 10 } as const];
    write('saved.json', formatScenario(scenarioWith(operations, { faults })));
    await expect(testSystem(system, { replay: join(cwd, 'saved.json') })).rejects.toThrow(
      'disposableFiles',
    );
  });
});

describe.skipIf(missing('fuse'))('a real server', () => {
  const HOOKED = 'node server.cjs {port} {dir}';
  /** Without the hooks, linlab sees as little of Node.js as of any other program. */
  const OPAQUE = `NODE_OPTIONS= ${HOOKED}`;
  const OPEN_TRACE = {
    onStart: 'const trace = fs.openSync("trace", "a")',
    onWrite: 'fs.writeSync(trace, key)',
  };

  it.each([
    [
      'appends to an outside file',
      HOOKED,
      { onWrite: 'fs.appendFileSync("trace", key)' },
      {},
      "['trace']",
    ],
    ['keeps an outside file open', OPAQUE, OPEN_TRACE, {}, "['trace']"],
    ['leaves dir empty', OPAQUE, { log: '"store.txt"' }, {}, 'store its data in {dir}'],
    ['declares the file disposable', HOOKED, OPEN_TRACE, { disposableFiles: ['trace'] }, null],
    [
      'writes a file only while it starts',
      HOOKED,
      { onStart: 'fs.writeSync(fs.openSync("pid", "w"), "1")' },
      {},
      null,
    ],
  ])('that %s is judged accordingly', async (_, command, parts, options, gap) => {
    const { system } = projectWith(parts, { ...options, node: undefined, command });
    expect(await gapsOf(system, 'live')).toEqual(
      gap === null ? [] : [expect.stringContaining(gap)],
    );
  });
});
