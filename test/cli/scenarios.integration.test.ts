// Tests the commands that take a scenario file: `replay`, `shrink` and `report`.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { FAULT_KINDS } from '../../src/kvpaxos/testing/faults.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../src/lab/generate/generate.ts';
import { newGenerator } from '../kvpaxos/plain-cases.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { formatScenario, parseScenario } from '../../src/builtin/formats.ts';
import type { Expectation, Scenario } from '../../src/lab/scenario/scenario.ts';
import { parseReplay } from '../../src/schemas/output.ts';
import { CORRECT_STORE, findSystem } from '../../src/kvpaxos/testing/registry.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SIM = ['--host', 'sim'];

/** A fault-free scenario that passes even on a mutant. */
const APPENDS: Scenario = {
  format: 'linlab/scenario@1',
  replicas: 3,
  clients: [
    {
      operations: [
        { afterMs: 0, operation: { kind: 'append', key: 'x', value: 'a' } },
        { afterMs: 0, operation: { kind: 'get', key: 'x' } },
      ],
    },
  ],
  faults: [],
  noise: null,
  seed: 0,
  overrides: [],
  progressWithinMs: null,
};

const MUTANT = 'kvpaxos:no-dedup';

/** Returns the first generated scenario that fails on the mutant. */
function findFailingScenario(): Scenario {
  const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: FAULT_KINDS });
  const mutant = findSystem(MUTANT) ?? CORRECT_STORE;
  for (let index = 0; ; index++) {
    const scenario = generateScenario(generator, 3, index);
    if (checkRun(simulate(scenario, mutant.code)).verdict === 'violation') return scenario;
  }
}

const FAILING = findFailingScenario();

function readExpectation(): Expectation & { readonly signature: string } {
  const { expected } = parseScenario(cli.read('twice.json'), 'twice.json');
  if (expected === undefined) throw new Error('the scenario has no expected result');
  return { ...expected, signature: expected.signature ?? 'none' };
}

beforeAll(async () => {
  cli.write('plain.json', formatScenario(FAILING));
  cli.write('twice.json', formatScenario(FAILING));
  const result = await cli.run('replay', 'twice.json', ...SIM, '--system', MUTANT, '--update');
  expect(result.stderr).toContain('twice.json now expects this');
});

describe('replay', () => {
  it("describes the run and exits with the verdict's exit code", async () => {
    const correctResult = await cli.run('replay', 'plain.json', ...SIM);
    expect(correctResult.code).toBe(0);
    expect(correctResult.stdout).toContain('kvpaxos on sim: 3 replicas');
    expect(correctResult.stdout).toContain('✓ linearizable');
    const mutantResult = await cli.run('replay', 'plain.json', ...SIM, '--system', MUTANT);
    expect(mutantResult.code).toBe(1);
    expect(mutantResult.stdout).toContain(`✗ violation: ${readExpectation().signature}`);
    // The output starts with the violation and the observed values, and ends with the cause.
    expect(mutantResult.stdout).toMatch(
      /^✗ violation: .+\n {2}.+: c\d [^]+\n {2}Violated rule: a retried request is executed again/,
    );
  });

  it('prints one JSON object, with matchesExpected null if the file has no expected result', async () => {
    const result = await cli.run('replay', 'plain.json', ...SIM, '--json');
    const output = parseReplay(result.stdout, 'stdout');
    expect(output).toMatchObject({ verdict: 'linearizable', anomaly: null, host: 'sim' });
    expect(output.matchesExpected).toBeNull();
  });

  it("defaults to the system named in the file's expected result", async () => {
    const result = await cli.run('replay', 'twice.json', ...SIM, '--json');
    const output = parseReplay(result.stdout, 'stdout');
    expect([result.code, output.verdict, output.matchesExpected]).toEqual([1, 'violation', true]);
  });

  it('writes an HTML report with --report but does not overwrite the scenario', async () => {
    const argv = ['replay', 'twice.json', ...SIM, '--json'];
    const result = await cli.run(...argv, '--report', 'pages/twice.html');
    expect([result.code, result.stderr]).toEqual([1, 'report: pages/twice.html\n']);
    expect(cli.read('pages/twice.html')).toContain(`<title>violation: ${MUTANT}</title>`);
    const rejection = await cli.run(...argv, '--report', 'twice.json');
    expect(rejection.code).toBe(254);
    expect(cli.read('twice.json')).toContain('linlab/scenario@1');
  });

  it('requires --system when the file names a system that is not built in', async () => {
    const expected = { ...readExpectation(), system: 'my-own-store' };
    cli.write('own.json', formatScenario({ ...FAILING, expected }));
    const result = await cli.run('replay', 'own.json', ...SIM);
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('--system FILE.ts');
  });
});

describe('replay --expected', () => {
  it('exits with code 0 when the expected violation occurs', async () => {
    const result = await cli.run('replay', 'twice.json', ...SIM, '--expected');
    expect(result.code).toBe(0);
    expect(result.stdout).toContain('matches the recorded result');
  });

  it.each([
    [{ verdict: 'linearizable' }, 'recorded verdict: linearizable; this run: violation'],
    [{ signature: 'other' }, 'recorded signature: other'],
    [{ traceHash: '0123456789abcdef' }, 'recorded trace hash'],
  ] as const)(
    'fails and prints the difference when the expected result has %j',
    async (changed, text) => {
      const expected = { ...readExpectation(), ...changed };
      cli.write('other.json', formatScenario({ ...FAILING, expected }));
      const result = await cli.run('replay', 'other.json', ...SIM, '--expected');
      expect(result.code).toBe(1);
      expect(result.stdout).toContain(text);
      const json = await cli.run('replay', 'other.json', ...SIM, '--expected', '--json');
      expect([json.code, parseJsonOutput(json)['matchesExpected']]).toEqual([1, false]);
    },
  );

  it('does not compare trace hashes of another protocol version', async () => {
    const other = { traceHash: '0123456789abcdef', protocolVersion: 999 };
    const expected = { ...readExpectation(), ...other };
    cli.write('old.json', formatScenario({ ...FAILING, expected }));
    expect((await cli.run('replay', 'old.json', ...SIM, '--expected')).code).toBe(0);
  });

  it('rejects a file that has no expected result', async () => {
    const result = await cli.run('replay', 'plain.json', ...SIM, '--expected');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('--update');
  });
});

describe('replay --update', () => {
  const scenario = { ...APPENDS, name: 'kept' };

  it('changes only the expected result and preserves YAML comments', async () => {
    const body = [
      '# by hand',
      'format: linlab/scenario@1',
      'name: kept # for the test',
      'replicas: 3',
      'clients:',
      '  - operations:',
      '      - { afterMs: 0, operation: { kind: get, key: x } }',
    ];
    const expectedLines = [
      'expected:',
      '  system: kvpaxos',
      '  verdict: violation',
      '  signature: x',
    ];
    const hash = ['  traceHash: 0123456789abcdef', '  protocolVersion: 0', '', '# the end', ''];
    cli.write('hand.yaml', [...body, ...expectedLines, ...hash].join('\n'));
    expect((await cli.run('replay', 'hand.yaml', ...SIM, '--update', '--budget', '5')).code).toBe(
      0,
    );
    const text = cli.read('hand.yaml');
    expect(text.startsWith(body.join('\n'))).toBe(true);
    expect(text.trimEnd().endsWith('# the end')).toBe(true);
    expect(parseScenario(text, 'hand.yaml').expected?.verdict).toBe('linearizable');
    expect((await cli.run('replay', 'hand.yaml', ...SIM, '--expected')).code).toBe(0);
  });

  it.each([
    ['canonical JSON', 'new.json', formatScenario(scenario)],
    ['compact JSON', 'new.json', JSON.stringify(scenario)],
    ['YAML', 'new.yaml', 'format: linlab/scenario@1\nreplicas: 3\nclients: []\n'],
  ])('adds an expected result to %s', async (_, name, text) => {
    cli.write(name, text);
    const before = parseScenario(text, name);
    await cli.run('replay', name, ...SIM, '--update');
    const { expected, ...after } = parseScenario(cli.read(name), name);
    expect(after).toEqual(before);
    expect(expected?.system).toBe('kvpaxos');
    expect((await cli.run('replay', name, ...SIM, '--expected')).code).toBe(0);
  });
});

describe('a scenario from another protocol version', () => {
  it('replay reports that it did not compare the trace hash', async () => {
    const expected = { ...readExpectation(), protocolVersion: 999 };
    cli.write('old.json', formatScenario({ ...FAILING, expected }));
    const argv = ['replay', 'old.json', ...SIM, '--expected'];
    const textResult = await cli.run(...argv);
    expect(textResult.code).toBe(0);
    expect(textResult.stdout).toContain(
      'trace hash not compared: the file was recorded with protocol version 999',
    );
    const json = parseReplay((await cli.run(...argv, '--json')).stdout, 'stdout');
    expect(json).toMatchObject({ matchesExpected: true, hashCompared: false });
  });
});

describe('invalid scenario files', () => {
  const text = formatScenario(APPENDS);

  it.each([
    ['cut.json', text.slice(0, 60), /cut\.json:\d+:\d+/],
    [
      'wrong.json',
      text.replace('"replicas": 3', '"replicas": "three"'),
      /wrong\.json:3:\d+: .*replicas/,
    ],
    ['field.json', text.replace('"faults"', '"fualts"'), /fualts.*faults/s],
    ['empty.json', '', /empty\.json/],
  ])('rejects %s with the position and cause of the error', async (name, damaged, pattern) => {
    cli.write(name, damaged);
    const result = await cli.run('replay', name, ...SIM);
    expect(result.code).toBe(254);
    expect(result.stderr).toMatch(pattern);
    const json = parseJsonOutput(await cli.run('replay', name, ...SIM, '--json'));
    expect(json).toMatchObject({ format: 'linlab/error@1', code: 'input' });
    expect(json['where']).toMatch(new RegExp(`^${name}:\\d+:\\d+$`));
  });

  it('replay suggests linlab recheck when given a history', async () => {
    cli.write('history.json', '{"format":"linlab/history@1","events":[]}');
    const result = await cli.run('replay', 'history.json', ...SIM);
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('linlab recheck');
  });
});

describe('shrink', () => {
  it('rejects a scenario that does not fail', async () => {
    const result = await cli.run('shrink', 'plain.json');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('there is nothing to shrink');
    expect(existsSync(join(cli.folder, 'plain.shrunk.json'))).toBe(false);
  });

  it('does not overwrite a file that is not a scenario', async () => {
    cli.write('notes.txt', 'mine');
    const result = await cli.run('shrink', 'twice.json', '--out', 'notes.txt');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('would be overwritten');
    expect(cli.read('notes.txt')).toBe('mine');
  });

  it('exits with code 130 and writes nothing when interrupted before any progress', async () => {
    const overrides = { listenForInterrupt: (): AbortSignal => AbortSignal.abort() };
    const result = await cli.runWith(overrides, 'shrink', 'twice.json', '--out', 'early.json');
    expect(result.code).toBe(130);
    expect(existsSync(join(cli.folder, 'early.json'))).toBe(false);
  });

  it('exits with code 130 and saves the smallest scenario so far when interrupted', async () => {
    const stop = new AbortController();
    setTimeout(() => stop.abort(), 100);
    const overrides = { listenForInterrupt: (): AbortSignal => stop.signal };
    const result = await cli.runWith(overrides, 'shrink', 'twice.json', '--out', 'late.json');
    expect(result.code).toBe(130);
    if (!result.stderr.includes('nothing was written')) {
      const replayResult = await cli.run('replay', 'late.json', ...SIM, '--expected');
      expect(replayResult.code).toBe(0);
    }
  });

  it('writes a smaller scenario that fails for the same reason, confirmed over ZeroMQ', async () => {
    const result = await cli.run('shrink', 'twice.json', '--json');
    expect(result.code).toBe(1);
    const { signature, system } = readExpectation();
    const output = parseJsonOutput(result);
    expect(output).toMatchObject({ format: 'linlab/shrink@1', signature });
    expect(output['scenario']).toBe('twice.shrunk.json');
    expect(output['confirmed']).toEqual({ zeromq: true });
    const shrunkText = cli.read('twice.shrunk.json');
    expect(shrunkText.length).toBeLessThan(formatScenario(FAILING).length);
    expect(parseScenario(shrunkText, 'small').expected).toMatchObject({ signature, system });
    const replayResult = await cli.run('replay', 'twice.shrunk.json', ...SIM, '--expected');
    expect(replayResult.code).toBe(0);
  });
});

describe('report', () => {
  it('writes the report of a scenario to reports/ by default', async () => {
    const result = await cli.run('report', 'twice.json');
    expect([result.code, result.stdout]).toEqual([0, 'reports/twice.html\n']);
    const html = cli.read('reports/twice.html');
    expect(html.includes('<span>twice.json</span>')).toBe(true);
    expect(html.includes('<html lang="en">')).toBe(true);
  });

  it('regenerates an identical report from a campaign directory', async () => {
    await cli.run('run', ...SIM, '--cases', '2', '--seed', '1', '--replicas', '5', '--out', 'c');
    const result = await cli.run('report', 'c', '--out', 'again.html');
    expect([result.code, result.stdout]).toEqual([0, 'again.html\n']);
    expect(cli.read('again.html') === cli.read('c/report.html')).toBe(true);
  });

  it('does not overwrite its input file', async () => {
    const before = cli.read('twice.json');
    const result = await cli.run('report', 'twice.json', '--out', './twice.json');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('./twice.json is not a report');
    expect(cli.read('twice.json')).toBe(before);
  });

  it('names the missing campaign.json when a directory has no campaign', async () => {
    const result = await cli.run('report', '.');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('campaign.json: no such file or directory');
  });
});
