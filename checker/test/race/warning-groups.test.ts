/** Tests how the warnings of a test are grouped for printing. */

import { expect, it } from 'vitest';
import type { Unchecked } from '../../src/race/outcome/unchecked.ts';
import type { ReportContext } from '../../src/race/report/finding.ts';
import { groupWarnings } from '../../src/race/report/warnings.ts';

const context = { services: [] } as unknown as ReportContext;

it('gives one line to all warnings with the same remedy', () => {
  const unchecked: Unchecked[] = [
    { code: 'excused-data', names: ['stats.n'] },
    { code: 'unjudged-writes', names: ['op to large'] },
    { code: 'retry-traces', names: ['attempts'] },
    { code: 'excused-data', names: ['cache.value', 'stats.n'] },
    { code: 'varying-data', names: ['tokens.token'] },
  ];
  expect(groupWarnings(unchecked, context).map(({ line }) => line)).toEqual([
    expect.stringMatching(
      /^no sequential .* to stats\.n, cache\.value, although .*; retries added to attempts, [^.]*\. Set `compareData: true`[^.]*\.$/,
    ),
    expect.stringMatching(/^no comparison covers the writes of op to large\. /),
  ]);
});
