// Tests the replay and shrinking of intermittent failures on real processes.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parseReplay, parseShrink } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';
import { appendingClient, lossyScenario } from './lossy-scenarios.ts';

const cli = createCliHarness();
afterAll(cli.clear);

it("replays and shrinks a mutant's failure on the nondeterministic live host", async () => {
  // The drop rate is high enough that every run loses the response to an append.
  cli.write('real.yaml', lossyScenario(...['abcdef', 'ghijkl', 'mnopqr'].map(appendingClient)));
  const system = ['--system', 'kvpaxos:no-dedup', '--host', 'live'];
  const replayResult = await cli.run('replay', 'real.yaml', ...system, '--times', '2', '--json');
  expect(replayResult.code).toBe(1);
  const { rate } = parseReplay(replayResult.stdout, 'stdout');
  expect(rate?.runs).toBe(2);
  expect(rate?.reproduced).toBeGreaterThan(0);
  const argv = ['shrink', 'real.yaml', ...system, '--times', '3', '--budget', '8', '--json'];
  const result = await cli.run(...argv);
  const output = parseShrink(result.stdout, 'stdout');
  expect(result.code).toBe(1);
  expect(output.rate?.reproduced).toBeGreaterThan(0);
  expect(output.shrinkRuns).toBeLessThanOrEqual(8);
  expect(existsSync(join(cli.folder, output.scenario))).toBe(true);
}, 180_000);
