// Tests a replica whose data directory is replaced with an outdated copy. See "Outdated data
// directories" in docs/kvpaxos/host-contract.md.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import { parseScenario } from '../../../../src/builtin/formats.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';

const file = new URL('../../../../scenarios/crafted/old-copy.yaml', import.meta.url);

test('a replica restarted from an outdated disk copy loads it and rejoins with a new acceptor generation', () => {
  const scenario = parseScenario(readFileSync(file, 'utf8'), 'old-copy.yaml');
  const outcome = simulate(scenario, CORRECT_CODE, { trace: true });
  const starts = (outcome.trace ?? []).flatMap((entry) => {
    if (entry.kind !== 'replica' || entry.input.kind !== 'start' || entry.replica !== 1) return [];
    const { isDoubtful, records, snapshot } = entry.input.disk;
    const life = entry.effects.find(({ kind }) => kind === 'live');
    return [{ isDoubtful, records: records.length, slot: snapshot?.header.slot, life }];
  });
  expect(starts).toEqual([
    { isDoubtful: false, records: 1, slot: 0, life: { kind: 'live', life: 0 } },
    { isDoubtful: true, records: 1, slot: 0, life: { kind: 'live', life: 2 } },
  ]);
  expect(checkRun(outcome).verdict).toBe('linearizable');
  expect(outcome.marks.get('readmitted')).toBe(1);
});

test('a mutant that keeps voting after a restart from an outdated disk copy causes a violation', () => {
  const scenarioFile = new URL(
    '../../../../scenarios/mutants/amnesiac-voter.json',
    import.meta.url,
  );
  const scenario = parseScenario(readFileSync(scenarioFile, 'utf8'), 'amnesiac-voter.json');
  const faults = scenario.faults.map((fault) =>
    fault.kind === 'wipe' ? { ...fault, old: true as const } : fault,
  );
  const code = { ...CORRECT_CODE, rules: { ...CORRECT_CODE.rules, beginsNewLife: () => false } };
  expect(faults).not.toEqual(scenario.faults);
  expect(checkRun(simulate({ ...scenario, faults }, code)).verdict).toBe('violation');
  expect(checkRun(simulate({ ...scenario, faults }, CORRECT_CODE)).verdict).toBe('linearizable');
});
