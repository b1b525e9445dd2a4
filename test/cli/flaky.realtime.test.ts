// Tests replay and shrinking by repeated runs on real processes. The failure does not depend on
// timing, so load cannot hide it. flaky-fake-host.realtime.test.ts covers intermittent failures.

import { afterAll, expect, it } from 'vitest';
import { parseScenario } from '../../src/builtin/formats.ts';
import { parseReplay, parseShrink } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

// The mutant checks only the first condition, so either commit alone shows the bug. A single replica
// responds in time even under load.
const SCENARIO = `format: linlab/scenario@1
replicas: 1
clients:
  - operations:
      - { operation: { kind: put, key: z, value: a } }
      - { operation: { kind: commit, if: { x: null, y: unwritten }, set: { y: b } } }
      - { operation: { kind: get, key: z } }
      - { operation: { kind: commit, if: { x: null, y: unwritten }, set: { y: c } } }
`;

it("replays and shrinks a mutant's failure on the nondeterministic live host", async () => {
  cli.write('real.yaml', SCENARIO);
  const system = ['--system', 'kvpaxos:commit-compares-one', '--host', 'live'];
  const replayResult = await cli.run('replay', 'real.yaml', ...system, '--times', '2', '--json');
  expect(replayResult.code).toBe(1);
  const { rate } = parseReplay(replayResult.stdout, 'stdout');
  expect(rate?.runs).toBe(2);
  expect(rate?.reproduced).toBeGreaterThan(0);
  // Measuring the original, accepting a candidate and confirming it take three runs each.
  const argv = ['shrink', 'real.yaml', ...system, '--times', '3', '--budget', '10', '--json'];
  const result = await cli.run(...argv);
  const output = parseShrink(result.stdout, 'stdout');
  expect(result.code).toBe(1);
  expect(output.rate?.reproduced).toBeGreaterThan(0);
  expect(output.shrinkRuns).toBeLessThanOrEqual(10);
  expect(output.shrunk.operations).toBe(1);
  const { clients } = parseScenario(cli.read(output.scenario), output.scenario);
  expect(clients.flatMap(({ operations }) => operations)).toMatchObject([
    { operation: { kind: 'commit' } },
  ]);
}, 180_000);
