/** Tests the lines that a slow search prints while it runs. */

import { expect, it, onTestFinished, vi } from 'vitest';
import type { Finding } from '../../src/race/outcome/finding.ts';
import type { ReportContext } from '../../src/race/report/finding.ts';
import { createProgressPrinter } from '../../src/race/report/progress.ts';
import type { Search } from '../../src/race/search/search.ts';

it('does not announce possible damage that a finding has since confirmed', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  let nowMs = 0;
  const printer = createProgressPrinter({} as ReportContext, () => nowMs);
  const finding = { harm: 'data', damage: ['stats.n'] } as unknown as Finding;
  printer.onSuspicion(finding);
  // The last finding repeats the first, so it gets no line either.
  printer.onFinding([finding, finding]);
  nowMs = 3_000;
  printer.onRun({} as Search);
  expect(write).not.toHaveBeenCalled();
});
