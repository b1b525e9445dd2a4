// Runs fixtures/journal.mjs on a slow disk, on either host.

import fc from 'fast-check';
import { kvModel } from 'porcupine-ts';
import { defineSystem } from '../../../src/index.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { SystemUnderTest } from '../../../src/lab/run/system.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { scenarioWith } from './systems.ts';

export type JournalMode = 'async' | 'hasty' | 'sync' | 'level' | 'sqlite';

const key = fc.constant('x');

export const journal = (mode: JournalMode, options: object = {}): SystemUnderTest =>
  defineSystem({
    name: 'journal',
    model: kvModel,
    operations: { get: { key }, put: { key, value: fc.constant('1') } },
    node: {
      entry: new URL('fixtures/journal.mjs', import.meta.url),
      args: ({ port, dir, nodes }) => [port, dir, mode, nodes.at(-1)?.port ?? 0],
    },
    timeoutMs: 20_000,
    setup: (nodes) => nodes,
    async perform({ context, signal }, operation) {
      const { kind, value = '', node = 0 } = operation as Record<string, unknown>;
      const method = { get: 'GET', put: 'PUT', run: 'POST' }[String(kind)] ?? '';
      const url = `${String(context[Number(node)]?.url)}/${String(value)}`;
      return (await fetch(url, { method, signal })).json();
    },
    ...options,
  });

/** Accepts the experiments of the fixture as `run` operations, with any result. */
export const EXPERIMENTS = {
  model: { name: 'anything', init: () => null, step: () => null },
  operations: { run: { value: fc.constant('files') } },
};

export const slowDisk = (diskMs: number, forMs: number, atMs = 10): Fault => ({
  kind: 'pause',
  target: 0,
  diskMs,
  atMs,
  forMs,
});

/** Each operation gets a client of its own. Every fault keeps its schedule. */
export function scenarioOf(
  operations: readonly Record<string, unknown>[],
  faults: readonly Fault[],
  rest: object = { backgroundMs: 1 },
): Scenario {
  const clients = operations.flatMap((operation) => scenarioWith([operation]).clients);
  return scenarioWith([], { clients, faults, ...rest });
}

export async function runOn(
  host: 'sim' | 'live',
  system: SystemUnderTest,
  scenario: Scenario,
): Promise<RunOutcome> {
  const running = await system.start(host);
  try {
    return await running.execute(scenario, { trace: true });
  } finally {
    await running.stop();
  }
}

export const responseTo = ({ history }: RunOutcome, client: number) =>
  history.find(({ process, type }) => process === client && type !== 'invoke');
