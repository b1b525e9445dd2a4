// Runs scenarios on the server in fixtures/fragile.mjs.

import { kvModel } from 'linlab/porcupine';
import { onTestFinished } from 'vitest';
import type { ServerDefinition } from '../../../src/index.ts';
import { checkRun, defineSystem, fc, fresh } from '../../../src/index.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { recordOf } from '../../../src/lab/run/record.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../../src/lab/scenario/scenario.ts';
import { during, put, scenario } from './store.ts';

const key = fc.constant('x');
const operations = { get: { key }, put: { key, value: fresh() } };

export const fragile = (mode: string, options: Partial<ServerDefinition<typeof operations>> = {}) =>
  defineSystem({
    name: 'fragile',
    model: kvModel,
    operations,
    node: {
      entry: new URL('fixtures/fragile.mjs', import.meta.url),
      args: ({ port, dir }) => [port, dir, ...mode.split(' ')],
    },
    timeoutMs: 5000,
    async perform({ url, signal }, operation) {
      const path = operation.kind === 'put' ? `${operation.key}/${operation.value}` : operation.key;
      return (await fetch(`${url}/${path}`, { signal })).json();
    },
    ...options,
  });

export const AT = { target: 0, atMs: 100, forMs: 50 } as const;
export const TOTAL_LOSS: Fault = { kind: 'power-loss', seed: 1, ...AT };

/** Writes `a` before the faults, and `later` after them. */
export function around(faults: readonly Fault[], later?: string): Scenario {
  const last = later === undefined ? [] : [during(1000, 1001, put(later, 'y'))];
  const wait = during(1100, 1101, { ...put(''), operation: { kind: 'get', key: 'x' } });
  const steps = [during(0, 1, put('a')), ...last, wait];
  return { ...scenario([steps], faults), format: SYSTEM_SCENARIO_FORMAT };
}

export async function runOn(
  host: 'sim' | 'live',
  system: ReturnType<typeof fragile>,
  given: Scenario,
  options = {},
) {
  const running = await system.start(host);
  onTestFinished(() => running.stop());
  const planned = { ...given, replicas: system.nodes ?? 1 };
  const outcome = await running.execute(planned, { trace: true, ...options });
  const judgement = checkRun(outcome);
  return { outcome, judgement, record: recordOf(system, host, planned, { outcome, judgement }) };
}
