// Tests the result badge of the mutation benchmark report.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { renderMutationReport } from '../../src/report/report.ts';
import { parseMutationBenchmark } from '../../src/schemas/mutation-benchmark.ts';

it('the badge reports false positives even when every mutant was found', async () => {
  const json = readFileSync(new URL('../../bench/zoo.json', import.meta.url), 'utf8');
  const benchmark = parseMutationBenchmark(json, 'zoo.json');
  const rows = benchmark.rows
    .filter(({ cases }) => cases.median !== null)
    .slice(0, 2)
    .map((row) => ({ ...row, failOnSound: 1 }));
  const html = await renderMutationReport({
    zoo: { ...benchmark, rows },
    before: null,
    worse: new Set(),
    command: 'linlab mutants',
    version: '1',
  });
  expect(/✗<\/span> ([^<]*)/.exec(html)?.[1]).toBe('2 false positives');
});
