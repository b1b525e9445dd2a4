import { expect, it } from 'vitest';
import type { Stage } from '../../../src/lab/generate/stage.ts';
import type { Step } from '../../../src/lab/plan/observation.ts';
import { NO_OBSERVATION } from '../../../src/lab/plan/observation.ts';
import { sweepsOf } from '../../../src/lab/plan/sweeps.ts';
import { OperationSequences } from '../../../src/lab/plan/sequences.ts';
import type { Operations } from '../../../src/lab/run/operations.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';

const operations = {
  kinds: ['add'],
  isReadOnly: () => false,
  draw: (kind: string, _: number, value: number) => ({ kind, value }),
} as unknown as Operations;

const statements = (count: number) =>
  Array.from({ length: count }, (_, nth) => `\`table t${nth}\``);

function sweep(
  sites: string[],
  nodeFaults?: Stage['nodeFaults'],
  kinds = operations,
  contexts: object[] = [],
) {
  const steps = sites.map(
    (site, nth) =>
      ({
        node: 0,
        point: { call: 'send', stack: [site], nth: 3 },
        request: { peer: 1 },
        ...contexts[nth],
      }) as unknown as Step,
  );
  const stage = { faults: ['crash', 'partition'], servers: 1, outageMs: 500, nodeFaults };
  const settings = {
    stage,
    sequences: new OperationSequences(kinds, 1),
    scenarioOf: (clients: unknown, faults: unknown) => ({ clients, faults }) as Scenario,
  };
  return sweepsOf(settings as never, { ...NO_OBSERVATION, steps }, 960).map(({ scenario }) =>
    scenario(null),
  );
}

it('gives each statement a fault and a write of its own, one after another', () => {
  const [crashes, refusals, silences, ...others] = sweep([
    ...statements(4),
    ...statements(4),
    'app.mjs:3',
  ]);
  expect(crashes?.faults).toEqual(
    statements(4).map((site, turn) => ({
      kind: 'crash',
      target: 0,
      atMs: 1 + 2000 * turn,
      forMs: 50,
      point: { call: 'send', stack: [site] },
    })),
  );
  expect(refusals?.clients.flatMap((client) => client.operations)).toEqual(
    [0, 1, 2, 3].map((value) => ({
      afterMs: 41 + 2000 * value,
      operation: { kind: 'add', value },
    })),
  );
  expect(silences?.faults.slice(0, 2)).toMatchObject(
    [1, 2461].map((atMs) => ({ connections: 'hold', atMs, forMs: 960 })),
  );
  expect(others).toEqual([]);
});

it('splits a long sweep, and omits a short one', () => {
  expect(sweep(statements(17)).map(({ faults }) => faults.length)).toEqual([12, 5, 12, 5, 12, 5]);
  expect(sweep(statements(3))).toEqual([]);
});

it('uses only the faults that a role allows', () => {
  expect(sweep(statements(4), [[], undefined]).map(({ faults }) => faults[0]?.kind)).toEqual([
    'partition',
    'partition',
  ]);
});

it("ends a turn's workflow with the write that its fault strikes", () => {
  const id = { $result: 'place', path: 'id', nth: -1 };
  const workflow = {
    ...operations,
    kinds: ['place', 'pay', 'cancel', 'log'],
    draw: (kind: string) => (['pay', 'cancel'].includes(kind) ? { kind, id } : { kind }),
  } as unknown as Operations;
  const contexts = [
    { phase: 'operation', shape: 'place' },
    { phase: 'operation', shape: 'pay' },
    { phase: 'background', shape: 'place' },
    { phase: 'operation', shape: 'place', node: 2 },
  ];
  const [crashes] = sweep(statements(4), undefined, workflow, contexts);
  const turns = crashes?.clients.map((each) => each.operations.map((step) => step.operation.kind));
  expect(turns).toEqual([
    ['place', 'log'],
    ['place', 'pay', 'log'],
    workflow.kinds,
    workflow.kinds,
  ]);
});
