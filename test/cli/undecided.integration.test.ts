import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { parseRun } from '../../src/builtin/formats.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SYSTEM = ['--system', fileURLToPath(new URL('fixtures/empty-invariant.ts', import.meta.url))];
const RUN = ['run', ...SYSTEM, '--cases', '6', '--seed', '1', '--workers', '1'];

const REMEDY = 'Make `invariants["<small>"]` return a boolean';

const GET = {
  format: 'linlab/system-scenario@1',
  replicas: 1,
  clients: [{ operations: [{ afterMs: 0, operation: { kind: 'get', key: 'x' } }] }],
};

it('a campaign whose invariant checks nothing is undecided, and names the line', async () => {
  const { code, stdout } = await cli.run(...RUN, '--out', 'out');
  expect([code, stdout]).toEqual([2, expect.stringContaining(REMEDY)]);
  expect(stdout).not.toContain('✓');
  expect(cli.read('out/junit.xml')).toMatch(/<(failure|error) /);
});

it('a replay whose invariant checks nothing is undecided, and names the line', async () => {
  const { code, stdout } = await cli.run(
    'replay',
    cli.write('get.json', JSON.stringify(GET)),
    ...SYSTEM,
  );
  expect([code, stdout]).toEqual([2, expect.stringContaining(REMEDY)]);
});

it('a replay in which no operation succeeds is undecided', async () => {
  const system = fileURLToPath(new URL('fixtures/fail-stop.ts', import.meta.url));
  const faults = [{ kind: 'crash', target: 0, atMs: 0, forMs: 100 }];
  const file = cli.write('outage.json', JSON.stringify({ ...GET, faults }));
  const { code, stdout } = await cli.run('replay', file, '--system', system);
  expect([code, stdout]).toEqual([2, expect.stringContaining('End the faults earlier')]);
});

it.for([
  ['linearizable', 'unknown'],
  ['violation', 'violation'],
])('a %s run of 0.8.0 with doubts opens as %s, and keeps their text', ([stored, verdict]) => {
  const run = {
    format: 'linlab/system-run@1',
    system: 'shop',
    host: 'live',
    protocolVersion: 1,
    scenario: GET,
    judgement: {
      verdict: stored,
      anomaly: null,
      signature: null,
      explanation: '',
      core: [],
      witness: null,
    },
    history: [],
    failures: [],
    traceHash: null,
    steps: 0,
    virtualMs: 0,
    trace: null,
    doubts: [{ id: 'exit:n', observation: 'n0 exited', remedy: 'Declare it' }],
  };
  expect(parseRun(JSON.stringify(run), 'old.run.json')).toMatchObject({
    judgement: { verdict },
    undecided: 'n0 exited. Declare it',
  });
});

it('recheck reports the exit of a server whose operations are not those of a key-value store', async () => {
  const history = [
    { type: 'invoke', process: 0, time: 0, input: { kind: 'place' } },
    { type: 'ok', process: 0, time: 1, output: 7 },
  ];
  const failures = [
    {
      kind: 'crash',
      replica: -1,
      atMs: 2,
      step: 0,
      detail: 'n0 exited',
      isExit: true,
      origin: { error: 'panic' },
    },
  ];
  const judgement = {
    verdict: 'violation',
    anomaly: 'crash',
    signature: 'crash: panic',
    explanation: '',
    core: [],
    witness: null,
  };
  const scenario = {
    format: 'linlab/system-scenario@1',
    replicas: 1,
    clients: [{ operations: [{ afterMs: 0, operation: { kind: 'place' } }] }],
  };
  const run = {
    format: 'linlab/system-run@1',
    system: 'shop',
    host: 'live',
    protocolVersion: 1,
    scenario,
    judgement,
    history,
    failures,
    traceHash: null,
    steps: 0,
    virtualMs: 1,
    trace: null,
  };
  const { code, stdout, stderr } = await cli.run(
    'recheck',
    cli.write('exit.run.json', JSON.stringify(run)),
  );
  expect([code, stdout + stderr]).toEqual([1, expect.stringContaining('violation: crash')]);
});
