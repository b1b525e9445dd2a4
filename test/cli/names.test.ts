// Tests name validation. An unknown name is an error that suggests the closest valid name. A
// scenario entry that can never take effect is only a warning.

import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { FAULT_KINDS } from '../../src/kvpaxos/testing/faults.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../src/lab/generate/generate.ts';
import { newGenerator } from '../kvpaxos/plain-cases.ts';
import { STRATEGIES } from '../../src/lab/generate/strategies.ts';
import { formatScenario, parseScenario } from '../../src/builtin/formats.ts';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { findUnknownNames } from '../../src/lab/scenario/vocabulary.ts';
import { CLIENT_CODECS } from '../../src/kvpaxos/protocol/codec/client-messages.ts';
import { formatRun } from '../../src/schemas/run.ts';
import { STORE_VOCABULARY } from '../../src/kvpaxos/testing/vocabulary.ts';
import { simulateRecord, STALE_READ } from '../report/records.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const MUTANTS = new URL('../../scenarios/mutants/', import.meta.url);
const SIM = ['--host', 'sim'];
const WITHOUT_VOCABULARY = fileURLToPath(
  new URL('fixtures/without-vocabulary.ts', import.meta.url),
);

const yaml = (...lines: string[]): string =>
  [
    'format: linlab/scenario@1',
    'replicas: 3',
    'clients: [{ operations: [{ operation: { kind: get, key: x } }] }]',
    ...lines,
    '',
  ].join('\n');

const drop = (rest: string): string => yaml(`faults: [{ kind: drop, atMs: 0, forMs: 9, ${rest} }]`);
const crash = (after: string): string =>
  yaml(`faults: [{ kind: crash, target: 0, atMs: 0, forMs: 9, after: { ${after}, nth: 1 } }]`);
const override = (rest: string): string =>
  yaml(`overrides: [{ kind: drop, about: '1.0', occurrence: 0, ${rest} }]`);

describe('unknown names in a scenario', () => {
  it.each([
    [drop('message: heartbeet, perMille: 9'), '4:52: faults.0.message', 'message', 'heartbeat'],
    [crash('event: sends, message: promis'), '4:87: faults.0.after.message', 'message', 'promise'],
    [crash('event: syncs, record: promisse'), 'faults.0.after.record', 'record', 'promise'],
    [crash('event: marks, mark: preempted'), 'faults.0.after.mark', 'coverage point', 'pre-empted'],
    [override('from: r0, to: r1, message: Accept'), 'overrides.0.message', 'message', 'accept'],
  ])(
    'rejects a misspelled name with its position and a suggestion: %s',
    async (text, position, category, suggestion) => {
      const result = await cli.run('replay', cli.write('names.yaml', text), ...SIM);
      expect([result.code, result.stdout]).toEqual([254, '']);
      expect(result.stderr).toContain(position);
      expect(result.stderr).toContain(`the system has no ${category} "`);
      expect(result.stderr).toContain(`did you mean "${suggestion}"?`);
      expect(result.stderr.trim().split('\n')).toHaveLength(1);
    },
  );

  it("replay, shrink and run reject an unknown coverage point in an operation's trigger", async () => {
    const after = { event: 'marks', mark: 'heard', nth: 1 } as const;
    const operation = { afterMs: 0, operation: { kind: 'get', key: 'x' }, after } as const;
    const scenario: Scenario = { ...STALE_READ, clients: [{ operations: [operation] }] };
    cli.write('corpus.json', formatScenario(scenario));
    cli.write('a.run.json', formatRun({ ...simulateRecord(STALE_READ, null), scenario }));
    for (const argv of [
      ['replay', 'a.run.json', ...SIM],
      ['shrink', 'corpus.json'],
      ['run', ...SIM, '--cases', '1', '--corpus', '.'],
    ]) {
      const result = await cli.run(...argv, '--json');
      expect([result.code, parseJsonOutput(result)['code']], argv.join(' ')).toEqual([
        254,
        'input',
      ]);
      expect(parseJsonOutput(result)['message']).toContain('clients.0.operations.0.after.mark');
    }
  });

  it('accepts any message name if the system declares no vocabulary', async () => {
    const file = cli.write('own.yaml', drop('message: gossip, perMille: 9'));
    const result = await cli.run('replay', file, ...SIM, '--system', WITHOUT_VOCABULARY);
    expect([result.code, result.stderr]).toEqual([0, '']);
  });
});

describe('scenario entries that can never take effect', () => {
  it.each([
    [override('from: r0, to: r7, message: accept'), 'r7 does not exist in a cluster of size 3'],
    [override('from: r0, to: c0, message: read'), 'replicas do not send read messages'],
    [
      crash('event: sends, message: request'),
      'request messages are sent by clients, not by replicas',
    ],
    [drop('message: accept, perMille: 0'), 'perMille is 0, so no messages are affected'],
    [
      yaml('overrides: [{ kind: slow-sync, replica: 5, sync: 0, ms: 9 }]'),
      'r5 does not exist in a cluster of size 3',
    ],
  ])('prints a warning and still runs the scenario: %s', async (text, reason) => {
    const result = await cli.run('replay', cli.write('ineffective.yaml', text), ...SIM);
    expect(result.code).toBe(0);
    expect(result.stderr).toMatch(/^ineffective\.yaml:4:\d+: /);
    expect(result.stderr).toContain(`this can never take effect: ${reason}`);
  });
});

it(
  'the kvpaxos vocabulary contains every name used by client messages and by generated and saved scenarios',
  { tags: 'slow' },
  () => {
    const { replicasSend = [], clientsSend = [] } = STORE_VOCABULARY;
    const all = new Set([...replicasSend, ...clientsSend]);
    expect(Object.keys(CLIENT_CODECS).filter((kind) => !all.has(kind))).toEqual([]);
    const settings = {
      ...DEFAULT_LIMITS,
      replicas: 3,
      faults: FAULT_KINDS,
      strategies: STRATEGIES,
    };
    const generator = newGenerator(settings);
    const generatedScenarios = Array.from({ length: 300 }, (_, index) =>
      generateScenario(generator, 5, index),
    );
    const savedScenarios = readdirSync(MUTANTS).map((name) =>
      parseScenario(readFileSync(new URL(name, MUTANTS), 'utf8'), name),
    );
    for (const scenario of [...generatedScenarios, ...savedScenarios]) {
      expect(findUnknownNames(scenario, STORE_VOCABULARY)).toEqual([]);
    }
  },
);

describe('names on the command line', () => {
  it.each([
    [['run', '--strategy', 'triggers,scene'], 'Did you mean scenes?'],
    [['run', '--guarantee', 'sequental'], 'Did you mean sequential?'],
    [['run', '--guarantee', ','], 'Expected one or more names'],
    [['mutants', '--mutants', 'no-dedup, local-raeds'], 'did you mean kvpaxos:local-reads?'],
    [['replay', 'x.json', '--system', 'kvpaxo'], 'no such file'],
  ])('rejects %j with a helpful message', async (argv, text) => {
    const result = await cli.run(...argv);
    expect(result.code).toBe(254);
    expect(result.stderr).toContain(text);
  });
});
