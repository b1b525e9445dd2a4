/**
 * Tests that the reporter prints a verdict before its explanation is ready, and keeps files in
 * order.
 */

import { expect, it } from 'vitest';
import type { Io } from '../../src/cli/io.ts';
import type { CheckOutput } from '../../src/cli/check-output.ts';
import type { CheckReport } from '../../src/cli/check-report.ts';
import { createReporter } from '../../src/cli/reporter.ts';

const output: CheckOutput = {
  format: 'porcupine-ts/check@1',
  verdict: 'violation',
  cause: null,
  model: 'counter',
  operations: 2,
  partitions: 1,
  ms: 1,
  anomaly: null,
  explanation: null,
  conflict: [],
  core: [],

  minimal: null,
  closeUp: null,
  states: 3,
  file: 'a',
  notes: [],
  evidence: null,
  warnings: [],
};
const verdict: CheckReport = { output, sentences: [], page: null };
const finalReport: CheckReport = { ...verdict, output: { ...output, anomaly: 'lost-update' } };
const outcome = { kind: 'result', report: finalReport, isInterrupted: false } as const;

function captureIo(): { readonly io: Io; printedText(): string } {
  let text = '';
  const stdout = { write: (chunk: string) => (text += chunk) };
  const readStdin = (): Uint8Array[] => [];
  const io: Io = { stdout, stderr: stdout, readStdin, env: {}, onInterrupt: () => () => undefined };
  return { io, printedText: () => text };
}

it('prints the verdict immediately and appends the anomaly to the same line', () => {
  const { io, printedText } = captureIo();
  const reporter = createReporter(io, false, ['a']);
  reporter.reportVerdict(0, verdict);
  expect(printedText()).toBe('not linearizable');
  reporter.reportOutcome(0, outcome);
  expect(printedText()).toBe(
    'not linearizable: lost-update\ncounter, 2 operations, 3 states, 1.0 ms\n',
  );
  expect(reporter.exitCodes).toEqual([1]);
});

it('holds back a verdict until all earlier files have been reported', () => {
  const { io, printedText } = captureIo();
  const reporter = createReporter(io, false, ['a', 'b']);
  reporter.reportVerdict(1, verdict);
  expect(printedText()).toBe('');
  reporter.reportOutcome(0, outcome);
  expect(printedText()).toMatch(/^a: not linearizable: lost-update\n[^]*\n\na: not linearizable$/);
});

it('prints only the final result with --json', () => {
  const { io, printedText } = captureIo();
  const reporter = createReporter(io, true, ['a']);
  reporter.reportVerdict(0, verdict);
  expect(printedText()).toBe('');
  reporter.reportOutcome(0, outcome);
  expect(JSON.parse(printedText())).toEqual(finalReport.output);
});
