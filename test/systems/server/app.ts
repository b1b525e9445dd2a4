// Defines two app servers in front of a database.

import { kvModel } from 'linlab/porcupine';
import type { ServerDefinition, SystemUnderTest, TargetNode } from '../../../src/index.ts';
import { defineSystem, fc, fresh } from '../../../src/index.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { command, executeAndCheck } from './store.ts';

const key = fc.constantFrom('x', 'y');
const operations = { get: { key }, put: { key, value: fresh() } };

export interface AppState {
  readonly writes: number;
}

export const appState = async ({ url, signal }: TargetNode): Promise<AppState> =>
  (await (await fetch(`${url}/state`, { signal })).json()) as AppState;

export const performOnApp: ServerDefinition<typeof operations>['perform'] = async (
  { url, signal },
  operation,
) => {
  const init = operation.kind === 'put' ? { method: 'PUT', body: operation.value } : {};
  const response = await fetch(`${url}/${operation.key}`, { ...init, signal });
  if (response.status >= 500) throw new Error(`status ${String(response.status)}`);
  return response.status === 200 ? response.text() : null;
};

export function appSystem<Client, Context>(
  bug = '',
  options: Partial<ServerDefinition<typeof operations, Client, Context, AppState>> = {},
): SystemUnderTest {
  return defineSystem<typeof operations, Client, Context, AppState>({
    name: 'app',
    model: kvModel,
    operations,
    nodes: 2,
    role: 'app',
    command: `node '${import.meta.dirname}/fixtures/app.mjs' {port} {dir} {db.url} ${bug}`,
    roles: { db: { command: command() } },
    perform: performOnApp,
    ...options,
  });
}

/** The scenario index of the database. */
export const DB = 2;

export async function runOnce(system: SystemUnderTest, scenario: Scenario) {
  const running = await system.start('live');
  try {
    return await executeAndCheck(running, { ...scenario, replicas: 3 });
  } finally {
    await running.stop();
  }
}
