// Describes the first step at which a mutant's run diverges from the baseline run on unmodified
// kvpaxos: the effects in each run, the differing state, and the responsible rule.

import type { ObservedStep } from '../../testing/observed-run.ts';
import type { StepRecorder } from '../panels/step-recorder.ts';
import { parsePath } from '../../../report/view/step-log.ts';
import type { RunDivergence, StateDifference } from '../../../report/view/divergence.ts';

/**
 * Returns the multiset difference: each entry of `others` removes one matching entry from `lines`.
 */
function without(lines: readonly string[], others: readonly string[]): string[] {
  const remaining = [...others];
  return lines.filter((line) => {
    const index = remaining.indexOf(line);
    if (index >= 0) remaining.splice(index, 1);
    return index < 0;
  });
}

/** State groups whose row labels are clear without the group name. */
const UNPREFIXED_GROUPS = ['Replica', 'Acceptor', 'Disk', 'Leases', 'Log', 'Sessions'];

function diffStates(mutant: StepRecorder, baseline: StepRecorder): StateDifference[] {
  const differences: StateDifference[] = [];
  for (const lane of new Set([...mutant.rows.keys(), ...baseline.rows.keys()])) {
    const rows = mutant.rows.get(lane) ?? new Map<string, string>();
    const baselineRows = baseline.rows.get(lane) ?? new Map<string, string>();
    for (const path of new Set([...rows.keys(), ...baselineRows.keys()])) {
      const mutantValue = rows.get(path) ?? null;
      const baselineValue = baselineRows.get(path) ?? null;
      if (mutantValue === baselineValue) continue;
      const { isDisk, group, label } = parsePath(path);
      const name = isDisk ? `${label}, on disk` : label;
      const fullLabel = UNPREFIXED_GROUPS.includes(group)
        ? name
        : `${group.toLowerCase()}: ${name}`;
      differences.push({ lane, label: fullLabel, actual: mutantValue, baseline: baselineValue });
    }
  }
  return differences;
}

/**
 * Describes how a step differs between the mutant and unmodified kvpaxos. Each step must be the
 * last one added to its `StepRecorder`. A null step means that the corresponding run has ended.
 */
export function buildDivergence(
  mutant: StepRecorder,
  baseline: StepRecorder,
  mutantStep: ObservedStep | null,
  baselineStep: ObservedStep | null,
): RunDivergence {
  const mutantView = mutantStep === null ? undefined : mutant.steps.at(-1);
  const baselineView = baselineStep === null ? undefined : baseline.steps.at(-1);
  const stepView = mutantView ?? baselineView;
  const isSame =
    mutantView?.sentence === baselineView?.sentence && mutantView?.detail === baselineView?.detail;
  const effects = mutantView?.effects ?? [];
  const baselineEffects = baselineView?.effects ?? [];
  return {
    step: Math.max(mutant.steps.length, baseline.steps.length),
    atMs: stepView?.atMs ?? 0,
    sentence: mutantView?.sentence ?? 'the run has ended',
    detail: mutantView?.detail ?? '',
    baselineSentence: isSame ? null : (baselineView?.sentence ?? 'the run has ended'),
    mutantEffects: without(effects, baselineEffects),
    baselineEffects: without(baselineEffects, effects),
    rows: diffStates(mutant, baseline),
    // Search earlier steps too, because a mutated rule can have a delayed effect. For example, if
    // it lets a second process modify a data directory, the runs differ only after the replica
    // restarts.
    rules: mutant.steps.findLast(({ rules }) => rules.length > 0)?.rules ?? [],
  };
}
