// Tests that the outputs show the isolation and the clients of the liveness check of kvpaxos.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseScenario } from '../../src/builtin/formats.ts';
import { screenOf } from '../../src/builtin/reports.ts';
import { simulateRecord } from './records.ts';
import { buildRunView } from './with-plugin.ts';

function recordOf(mutant: string) {
  const file = new URL(`../../scenarios/mutants/${mutant}.json`, import.meta.url);
  return simulateRecord(parseScenario(readFileSync(file, 'utf8'), mutant), mutant);
}

it('the headline, the story and the timeline show the replica that the check isolates', () => {
  const record = recordOf('asks-the-same');
  const lines = screenOf(record);
  expect(lines[0]).toContain('(1 operation, 1 isolated replica)');
  expect(lines.join()).toContain('104 ms  the liveness check isolates r0');
  expect(buildRunView(record).faults).toMatchObject([{ lane: 'r0', fromMs: 104, begun: true }]);
});

it('the clients of the check are not named after their session numbers', () => {
  const view = buildRunView(recordOf('any-folder'));
  expect(view.lanes.map(({ id }) => id).join()).toMatch(/probe\d/);
  expect(JSON.stringify(view)).not.toMatch(/c\d{5}/);
});
