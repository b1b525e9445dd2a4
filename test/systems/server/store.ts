// Defines the example HTTP store as a process system, with helpers to build scenarios for it.

import { kvModel } from 'linlab/porcupine';
import type { Operation } from '../../../src/lab/run/operations.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunCheckResult } from '../../../src/lab/run/check-run.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';

const SERVER = `${import.meta.dirname}/../../../examples/store-server.mjs`;

export const command = (flags = ''): string => `node '${SERVER}' {port} '{dir}' ${flags}`;

export const STORE: ProcessDefinition = {
  name: 'store',
  model: kvModel as unknown as ProcessDefinition['model'],
  operations: {
    kinds: ['get', 'put'],
    draw: (kind, _, nth) => ({ kind, key: 'x', ...(kind === 'put' ? { value: String(nth) } : {}) }),
    simpler: () => [],
    problemWith: () => null,
    isReadOnly: ({ kind }) => kind === 'get',
  },
  command: command(),
  async perform({ url, signal }, { kind, key, value }) {
    const init = kind === 'put' ? { method: 'PUT', body: String(value) } : {};
    const response = await fetch(`${url}/${String(key)}`, { ...init, signal });
    return response.status === 200 ? response.text() : null;
  },
};

type ClientStep = Scenario['clients'][number]['operations'][number];

export const clientStep = (operation: Operation): ClientStep => ({
  afterMs: 0,
  operation: operation as unknown as ClientStep['operation'],
});

export const put = (value: string, key = 'x'): ClientStep =>
  clientStep({ kind: 'put', key, value });
export const get = (key = 'x'): ClientStep => clientStep({ kind: 'get', key });

/** Orders an operation relative to faults and other operations, however slow the machine is. */
export const during = (fromMs: number, toMs: number, operation: ClientStep) => ({
  ...operation,
  span: { fromMs, toMs },
});

export function scenario(
  clients: readonly (readonly ClientStep[])[],
  faults: Scenario['faults'] = [],
): Scenario {
  return {
    format: 'linlab/scenario@1',
    replicas: 1,
    noise: null,
    seed: 1,
    overrides: [],
    clients: clients.map((operations) => ({ operations })),
    faults,
    progressWithinMs: null,
  };
}

export async function executeAndCheck(
  running: RunningSystem,
  testScenario: Scenario,
): Promise<{ readonly outcome: RunOutcome; readonly judgement: RunCheckResult }> {
  const outcome = await running.execute(testScenario);
  return { outcome, judgement: checkRun(outcome) };
}
