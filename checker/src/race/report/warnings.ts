/** Groups the warnings of a test, so that each remedy is printed once. */

import type { Code, Unchecked } from '../outcome/unchecked.ts';
import { hasEffect } from '../outcome/unchecked.ts';
import type { ReportContext } from './finding.ts';
import { abridge } from './headline.ts';
import { isRepeatedRequest, suggestWrites } from './repeated-requests.ts';
import { describeReason, describeRemedy } from './unchecked.ts';
import { maskSecrets } from '../../secrets/mask.ts';

interface WarningGroup {
  /** The reasons and their common remedy. */
  readonly line: string;
  readonly warnings: readonly Unchecked[];
}

/** Returns one entry for each code, with the names of all its warnings. */
function mergeByCode(warnings: readonly Unchecked[], context: ReportContext): Unchecked[] {
  const merged = new Map<Code, Unchecked>();
  for (const warning of warnings) {
    const alike = warnings.filter(({ code }) => code === warning.code);
    const names = new Set(alike.flatMap((each) => each.names ?? []));
    const detail = isRepeatedRequest(warning) && { detail: suggestWrites(alike, context) };
    merged.set(warning.code, { ...warning, names: [abridge([...names])], ...detail });
  }
  return [...merged.values()];
}

export function groupWarnings(
  unchecked: readonly Unchecked[],
  context: ReportContext,
): WarningGroup[] {
  const warnings = unchecked.filter((each) => hasEffect(each, 'warning'));
  const merged = mergeByCode(warnings, context);
  return [...new Set(merged.map(describeRemedy))].map((remedy) => {
    const members = merged.filter((each) => describeRemedy(each) === remedy);
    return {
      line: maskSecrets(`${members.map(describeReason).join('; ')}. ${remedy}`),
      warnings: warnings.filter(({ code }) => members.some((each) => each.code === code)),
    };
  });
}
