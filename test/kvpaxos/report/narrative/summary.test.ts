// Checks that failure summaries state the values and clients involved accurately.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseScenario } from '../../../../src/builtin/formats.ts';
import { summarizeVerdict } from '../../../../src/builtin/reports.ts';
import { simulateRecord } from '../../../report/records.ts';

function summarizeMutant(name: string): string {
  const url = new URL(`../../../../scenarios/mutants/${name}.json`, import.meta.url);
  return summarizeVerdict(simulateRecord(parseScenario(readFileSync(url, 'utf8'), name), name));
}

test('the summary reports a non-boolean cas result as invalid instead of as a mismatch', () => {
  expect(summarizeMutant('another-result')).toContain(
    '(result: expected true or false, but received absent)',
  );
});

test('the summary describes the writes, conditions and result of a commit', () => {
  expect(summarizeMutant('commit-compares-one')).toContain(
    'c0 then invoked commit y = "b" if x is absent, y is absent (result: done)',
  );
});

test('the summary of a slot conflict uses the same client names as the narrative', () => {
  expect(summarizeMutant('promise-cut-short')).toMatch(
    /slot 3 is assigned no-op, although put x = "19.* from c1 was/,
  );
});

test('the summary distinguishes identically described commands by their proposal times', () => {
  expect(summarizeMutant('first-accepted')).toMatch(
    /c0 \(at \d+ ms\), although a session for c0 \(at \d+ ms\)/,
  );
});
