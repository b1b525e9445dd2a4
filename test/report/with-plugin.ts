// The report's internal functions, adapted to take plain run records.

import { withPlugin } from '../../src/builtin/reports.ts';
import type { RunRecord } from '../../src/lab/run/record.ts';
import type { ReportedRun } from '../../src/report/plugin.ts';
import * as report from '../../src/report/report.ts';
import * as build from '../../src/report/view/build.ts';

const adapt =
  <Rest extends unknown[], Result>(use: (record: ReportedRun, ...rest: Rest) => Result) =>
  (record: RunRecord, ...rest: Rest): Result =>
    use(withPlugin(record), ...rest);

export const buildRunView = adapt(build.buildRunView);
export const runTables = adapt(report.runTables);
export const renderRunSvg = adapt(report.renderRunSvg);
