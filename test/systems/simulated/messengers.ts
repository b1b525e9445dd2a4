// Three nodes and a supporting one that run fixtures/messenger.mjs.

import { ILLEGAL } from 'porcupine-ts';
import { defineSystem, fc } from '../../../src/index.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../../../src/lab/scenario/scenario.ts';
import type { ClusterNode } from '../../../src/systems/server/definition.ts';
import { scenarioWith } from './systems.ts';

const node = {
  entry: new URL('fixtures/messenger.mjs', import.meta.url),
  args: ({ id, port, ports, nodes, roles }: ClusterNode) => [
    id,
    port,
    ports['peer'] ?? 0,
    ...[...nodes, ...(roles['sink'] ?? [])].map((each) => each.ports['peer'] ?? 0),
  ],
};

/** The path `elect` makes node 2 the leader. A result that equals `forbidden` violates the model. */
export function messengers(forbidden?: string) {
  let leader = 0;
  return defineSystem({
    name: 'messengers',
    model: {
      name: 'anything',
      init: () => null,
      step: (_state: null, _input: unknown, output: unknown) =>
        forbidden !== undefined && output === forbidden ? ILLEGAL : null,
    },
    operations: { call: { path: fc.constant('id') } },
    nodes: 3,
    ports: ['http', 'peer'],
    node,
    roles: { sink: { node } },
    leader: () => leader,
    sometimes: { shouts: /shout/, agree: () => true },
    state: async ({ url, signal }) => (await fetch(`${url}/state`, { signal })).json(),
    async perform({ url, signal }, { path }) {
      if ((path as string) === 'elect') leader = 2;
      return (await fetch(`${url}/${path}`, { signal })).json();
    },
  });
}

export const call = (
  afterMs: number,
  path: string,
  fields: Partial<PlannedOperation> = {},
): PlannedOperation => ({ ...fields, afterMs, operation: { kind: 'call', path } });

export const oneShot = (...operations: PlannedOperation[]): ClientPlan => ({
  oneShot: true,
  firstReplica: 0,
  operations,
});

export const scenarioOf = (
  faults: readonly Fault[],
  clients: readonly ClientPlan[],
  rest: Partial<Scenario> = {},
): Scenario => scenarioWith([], { replicas: 4, faults, clients, ...rest });

export interface MessengerRun extends RunOutcome {
  /** The results of the scenario's operations, in the order of their responses. */
  readonly results: unknown[];
  readonly invokedMs: number[];
}

export async function runMessengers(
  scenario: Scenario,
  host: 'sim' | 'live' = 'sim',
): Promise<MessengerRun> {
  const running = await messengers().start(host);
  const outcome = await running.execute(scenario).finally(() => running.stop());
  const own = outcome.history.filter(({ process }) => process < 1000);
  return {
    ...outcome,
    results: own.filter(({ type }) => type !== 'invoke').map(({ output }) => output),
    invokedMs: own.filter(({ type }) => type === 'invoke').map(({ time }) => time),
  };
}
