// Tests data directory faults in the simulator. A correct replica loses no data, and a mutant that
// skips a check is reported immediately.

import { describe, expect, test } from 'vitest';
import type { Fault } from '../../../../src/lab/faults/fault.ts';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import type { Rules } from '../../../../src/kvpaxos/paxos/rules.ts';

const put = { afterMs: 100, operation: { kind: 'put', key: 'x', value: 'a' } } as const;

function runWithFaults(faults: readonly Fault[], rules: Partial<Rules> = {}) {
  const scenario: Scenario = {
    format: 'linlab/scenario@1',
    replicas: 3,
    noise: null,
    seed: 0,
    overrides: [],
    clients: [{ rounds: 6, operations: [put] }],
    faults,
    progressWithinMs: 10_000,
  };
  const code = {
    ...CORRECT_CODE,
    rules: { ...CORRECT_CODE.rules, ...rules },
    checksEarlyWarnings: true,
  };
  const outcome = simulate(scenario, code, { trace: true });
  const starts = (outcome.trace ?? []).flatMap((entry) =>
    entry.kind === 'replica' && entry.replica === 1 && entry.input.kind === 'start'
      ? [entry.input.disk]
      : [],
  );
  return { ...checkRun(outcome), failures: outcome.failures, disk: starts.at(-1) };
}

const outage = { target: 1, atMs: 400, forMs: 50 };
const crash: Fault = { kind: 'crash', ...outage };

describe('starting a replica on the wrong data directory (wrong-folder fault)', () => {
  const owners = [0, 'another-cluster'] as const;

  test.each(owners)(
    'a replica rejects a data directory with another owner (%s) and restarts with its own',
    (of) => {
      const { verdict, disk } = runWithFaults([{ kind: 'wrong-folder', of, ...outage }]);
      expect(verdict).toBe('linearizable');
      expect(disk).toEqual(runWithFaults([crash]).disk);
    },
  );

  test("a mutant that checks only the cluster ID opens another replica's directory, but not another cluster's", () => {
    const rules: Partial<Rules> = { isOwnFolder: (found, own) => found.cluster === own.cluster };
    const { failures, disk } = runWithFaults([{ kind: 'wrong-folder', of: 0, ...outage }], rules);
    expect(failures[0]).toMatchObject({ id: 'own-folder', replica: 1, atMs: 400 });
    expect(disk?.records[0]).toMatchObject({ kind: 'identity', replica: 0 });
    expect(
      runWithFaults([{ kind: 'wrong-folder', of: 'another-cluster', ...outage }], rules).failures,
    ).toEqual([]);
  });

  test("a mutant that checks only the replica ID opens another cluster's directory, but not another replica's", () => {
    const rules: Partial<Rules> = { isOwnFolder: (found, own) => found.replica === own.replica };
    const { verdict, disk } = runWithFaults(
      [{ kind: 'wrong-folder', of: 'another-cluster', ...outage }],
      rules,
    );
    expect(verdict).toBe('violation');
    expect(disk?.records).toHaveLength(2);
    expect(runWithFaults([{ kind: 'wrong-folder', of: 0, ...outage }], rules).failures).toEqual([]);
  });
});

describe('starting a second process on the same data directory (second-start fault)', () => {
  const secondStart: Fault = { kind: 'second-start', target: 1, atMs: 50, forMs: 10 };

  test('a second process cannot open a locked directory, and no data is lost', () => {
    const { verdict, disk } = runWithFaults([secondStart, crash]);
    expect(verdict).toBe('linearizable');
    expect(disk).toEqual(runWithFaults([crash]).disk);
  });

  test('a mutant whose second process steals the directory lock is reported and loses later writes', () => {
    const { failures, disk } = runWithFaults([secondStart, crash], { isHolderGone: () => true });
    expect(failures[0]).toMatchObject({ id: 'own-folder', replica: 1, atMs: 50 });
    expect(disk?.records.length).toBeLessThan(runWithFaults([crash]).disk?.records.length ?? 0);
  });

  test('starting a second process is not a violation while the replica is down', () => {
    expect(
      runWithFaults([crash, { ...secondStart, atMs: 410 }], { isHolderGone: () => true }).failures,
    ).toEqual([]);
  });
});

test('recovery continues past a short read caused by an unreadable sector', () => {
  const counts: (readonly number[])[] = [];
  const bytesRead = (count: number, requestedBytes: number): number => {
    counts.push([count, requestedBytes]);
    return count;
  };
  const { verdict, disk } = runWithFaults([{ kind: 'damage', unreadable: true, ...outage }], {
    bytesRead,
  });
  expect(verdict).toBe('linearizable');
  expect(counts).toHaveLength(1);
  expect(counts[0]?.[0]).toBeLessThan(counts[0]?.[1] ?? 0);
  expect(disk?.records).toHaveLength(runWithFaults([crash]).disk?.records.length ?? 0);
});
