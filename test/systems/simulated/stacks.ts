// Runs a short campaign on a server in fixtures/stacks.

import fc from 'fast-check';
import { kvModel } from 'porcupine-ts';
import { expect } from 'vitest';
import { defineSystem, fresh, runCampaign } from '../../../src/index.ts';

const key = fc.constant('x');

export async function expectPass(entry: string, stack: string, host: 'sim' | 'live' = 'sim') {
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
