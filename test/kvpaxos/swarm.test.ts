// Checks that generated cases use every swarm feature, that unmodified kvpaxos passes them, and that
// such runs can be saved and described.

// @module-tag slow
// @module-tag sampled

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runs, sampleOf } from '../support/runs.ts';
import { formatRun } from '../../src/schemas/run.ts';
import { narrateRun } from '../../src/builtin/reports.ts';
import { parseRun } from '../../src/builtin/formats.ts';
import { runRecord } from '../../src/lab/run/record.ts';
import { DEFAULT_LIMITS, generateScenario, newGenerator } from '../../src/lab/generate/generate.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { formatScenario, parseScenario } from '../../src/builtin/formats.ts';
import { commitUnits } from '../../src/kvpaxos/kv/commit.ts';
import type { KvOperation } from '../../src/kvpaxos/kv/operation.ts';
import { DEFAULT_SETTINGS } from '../../src/kvpaxos/protocol/settings.ts';
import { STORE_CASES } from '../../src/kvpaxos/testing/generate/generator.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';

const limits = { ...DEFAULT_LIMITS, replicas: 3, faults: CORRECT_STORE.faults };
const generator = newGenerator({ ...limits, ...STORE_CASES });
const scenarios = Array.from({ length: runs(6000) }, (_, index) =>
  generateScenario(generator, 52, index),
);
const texts = scenarios.map((scenario) => JSON.stringify(scenario));

test('unmodified kvpaxos passes generated cases', () => {
  const failed = scenarios.slice(0, runs(1000)).flatMap((scenario, index) => {
    const { verdict, explanation } = checkRun(
      simulate(scenario, CORRECT_STORE.code, { hash: false }),
    );
    return verdict === 'linearizable' ? [] : [`case ${String(index)}: ${explanation}`];
  });
  expect(failed).toEqual([]);
});

test.each(
  sampleOf([
    '"list-entries"',
    '"resume":true',
    '"ttlMs":0',
    '"__proto__":',
    '\\ud800',
    '"disconnects":true',
    '"gathersReads":true',
    '"clockOffsetsMs"',
    '"quotaBytes"',
    '"abortAfterMs":0}',
    '"abortBy":"close"',
    '"afterMs":6000',
    '"replicas":1,',
    '"replicas":2,',
    '"replicas":4,',
    '"replicas":5,',
  ]),
)('cases with %s are generated, and their runs survive saving and can be described', (feature) => {
  const matching = scenarios.filter(
    (_, index) => texts[index]?.includes(feature) && texts[index].length < 1e5,
  );
  expect(matching.length).toBeGreaterThan(0);
  for (const scenario of matching.slice(0, runs(3))) {
    const outcome = simulate(scenario, CORRECT_STORE.code, { trace: true });
    const parsed = parseScenario(formatScenario(scenario), 'case.json');
    expect(simulate(parsed, CORRECT_STORE.code).traceHash).toBe(outcome.traceHash);
    const environment = { system: 'kvpaxos', host: 'sim', protocolVersion: 1 } as const;
    const record = parseRun(
      formatRun(runRecord(environment, scenario, outcome, checkRun(outcome))),
      'run.json',
    );
    expect(JSON.parse(JSON.stringify(record.history))).toEqual(
      JSON.parse(JSON.stringify(outcome.history)),
    );
    expect(narrateRun(record).join('\n')).not.toMatch(/undefined|\[object|c\d{8}/);
  }
});

test('generated operations have keys, values and commits of exactly the largest size', () => {
  const reached = new Set<string>();
  for (const { clients, cluster } of scenarios) {
    const { keyUnitsMax, valueUnitsMax } = { ...DEFAULT_SETTINGS, ...cluster?.settings };
    for (const planned of clients.flatMap(({ operations }) => operations)) {
      const operation = planned.operation as KvOperation;
      if (operation.kind === 'commit' && commitUnits(operation) === keyUnitsMax + valueUnitsMax)
        reached.add('commit');
      if (operation.kind !== 'put') continue;
      if (operation.key.length === keyUnitsMax) reached.add('key');
      if (operation.value.length === valueUnitsMax) reached.add('value');
    }
  }
  expect(reached).toEqual(new Set(['key', 'value', 'commit']));
});

test.each(sampleOf(['unobserved-writes', 'idle-watch', 'empty-commit']))(
  'the checker accepts a run of the correct store that is hard to search: %s',
  (name) => {
    const file = join(import.meta.dirname, `testing/history/fixtures/${name}.json`);
    const scenario = parseScenario(readFileSync(file, 'utf8'), file);
    expect(checkRun(simulate(scenario, CORRECT_STORE.code)).verdict).toBe('linearizable');
  },
);
