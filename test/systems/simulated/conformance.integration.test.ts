// Runs the same probes of Node's APIs in a real process and in the simulator, and compares the results.
// @module-tag conformance

import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { defineSystem } from '../../../src/index.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { scenarioWith } from './systems.ts';

const source = readFileSync(new URL('fixtures/probes.mjs', import.meta.url), 'utf8');
const names = [
  ...source
    .slice(source.indexOf('const PROBES'))
    .matchAll(/^ {2}(?:async )?(?:'(.+?)'|(\w+))[(:]/gm),
].map(([, quoted, plain]) => quoted ?? plain);

const system = defineSystem({
  name: 'probes',
  model: { name: 'anything', init: () => null, step: () => null },
  operations: { probe: { name: fc.constant('') } },
  node: {
    entry: new URL('fixtures/probe-node.ts', import.meta.url),
    args: ({ port, dir }) => [port, dir],
    env: { PROBE: 1 },
  },
  timeoutMs: 20_000,
  perform: async ({ url, signal }, { name }) =>
    (await fetch(`${url}/${encodeURIComponent(name)}`, { signal })).json(),
  reset: () => undefined,
});

let hosts: RunningSystem[] = [];
beforeAll(async () => {
  hosts = [await system.start('live'), await system.start('sim')];
}, 60_000);
afterAll(() => Promise.all(hosts.map((host) => host.stop())));

it('finds the probes', () => expect(names.length).toBeGreaterThan(20));

it.each([...names, 'typescript'])(
  'the probe "%s" observes the same in the simulator',
  async (name) => {
    const results = [];
    for (const host of hosts) {
      const { history, failures, undecided } = await host.execute(
        scenarioWith([{ kind: 'probe', name }], { zeromqThreadMs: 1 }),
      );
      results.push({ output: history[1]?.output, note: history[1]?.note, failures, undecided });
    }
    const [real, simulated] = results;
    expect(real?.output, JSON.stringify(real)).toEqual({ result: expect.anything() });
    expect(simulated).toEqual(real);
  },
);
