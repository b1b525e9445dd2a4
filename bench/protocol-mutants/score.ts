// Computes the mutation score, and looks up in survivors.yaml why each undetected mutant survives.

import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { withoutLineNumber } from './mutant.ts';
import type { MutantResult } from './searcher.ts';

/** Explanations, indexed by survivor category and then by mutant name. */
type SurvivorExplanations = Readonly<Record<string, Readonly<Record<string, string>>>>;

export interface Survivor {
  readonly mutant: string;
  /** The category in survivors.yaml, or `unclassified` if the mutant is not listed there. */
  readonly kind: string;
  readonly reason: string;
}

export interface Score {
  readonly found: number;
  readonly survivors: readonly Survivor[];
  /**
   * The fraction of mutants that were detected, excluding those that survivors.yaml classifies as
   * anything other than `missed`.
   */
  readonly detectionRate: number;
}

export function readResults(file: string): MutantResult[] {
  const lines = readFileSync(file, 'utf8').split('\n');
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as MutantResult);
}

export function readExplanations(): SurvivorExplanations {
  return parse(
    readFileSync(new URL('survivors.yaml', import.meta.url), 'utf8'),
  ) as SurvivorExplanations;
}

export function computeScore(results: readonly MutantResult[]): Score {
  const kinds = Object.entries(readExplanations());
  const survivors = results
    .filter(({ found }) => found === null)
    .map(({ mutant }): Survivor => {
      const [kind = 'unclassified', reasons] =
        kinds.find(([, entries]) => withoutLineNumber(mutant) in entries) ?? [];
      return {
        mutant,
        kind,
        reason:
          reasons?.[withoutLineNumber(mutant)] ??
          'Describe the effect of this mutant in survivors.yaml.',
      };
    })
    .sort((left, right) => left.kind.localeCompare(right.kind));
  const found = results.length - survivors.length;
  const missed = survivors.filter(
    ({ kind }) => kind === 'missed' || kind === 'unclassified',
  ).length;
  return { found, survivors, detectionRate: found / (found + missed) };
}
