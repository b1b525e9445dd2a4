// Runs a short campaign on each of the packages that Node.js servers commonly use.

import fc from 'fast-check';
import { kvModel } from 'porcupine-ts';
import { expect, it } from 'vitest';
import { defineSystem, fresh, runCampaign } from '../../../src/index.ts';

const key = fc.constant('x');

async function expectPass(entry: string, stack: string, host: 'sim' | 'live' = 'sim') {
  const system = defineSystem({
    name: stack,
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() } },
    node: {
      entry: new URL(`fixtures/stacks/${entry}`, import.meta.url),
      args: ({ port, dir }) => [port, stack, dir],
    },
    faults: ['pause'],
    timeoutMs: 20_000,
    async perform({ url, signal }, operation) {
      const path = operation.kind === 'put' ? `${operation.key}/${operation.value}` : operation.key;
      return ((await (await fetch(`${url}/${path}`, { signal })).json()) as { value: string })
        .value;
    },
  });
  const { verdicts, evidence, findings } = await runCampaign({
    system,
    host,
    seed: 1,
    casesMax: 2,
    shrink: false,
  });
  expect(findings.map(({ record }) => record.judgement.explanation)).toEqual([]);
  expect(verdicts.linearizable).toBe(2);
  expect(Object.values(evidence?.completed ?? { none: 0 })).not.toContain(0);
  return evidence;
}

it.each(['undici', 'got', 'opentelemetry', 'pino', 'webcrypto', 'pglite', 'unused-imports'])(
  'a server with %s passes',
  async (stack) => void (await expectPass('server.mjs', stack)),
);

// Node.js 20 has no global WebSocket. CI also runs this file on the newest version.
if ('WebSocket' in globalThis)
  it('a server with the global WebSocket passes', () => expectPass('server.mjs', 'websocket'));

it('a package falls back from its addon, and the pass says so', async () => {
  const evidence = await expectPass('server.mjs', 'msgpackr');
  expect(evidence?.reach?.unobserved).toEqual([
    expect.stringMatching(/native addon .*msgpackr-extract/),
  ]);
});

it.each(['sim', 'live'] as const)(
  'NestJS passes on %s',
  async (host) => void (await expectPass('nest/main.ts', 'nest', host)),
);
