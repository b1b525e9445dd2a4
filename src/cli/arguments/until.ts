// Parses the stop conditions of `--until`: `10m`, `5000cases`, `3findings`, `plateau:5000` and
// `plateau:1%`. A campaign stops as soon as any condition is met.

import { InvalidArgumentError, Option } from 'commander';

/** A campaign's stop conditions. A null field means that the condition is not set. */
export interface StopConditions {
  readonly seconds: number | null;
  readonly cases: number | null;
  readonly findings: number | null;
  /** Stop after this many consecutive cases without a new coverage point, outcome or failure. */
  readonly plateauCases: number | null;
  /**
   * Stop when the estimated probability (0 to 1) that the next case reaches a new coverage point or
   * abstract state falls below this value.
   */
  readonly plateauChance: number | null;
  /** Stop when every planned case has run. */
  readonly untilPlan?: true;
}

export const NO_CONDITIONS: StopConditions = {
  seconds: null,
  cases: null,
  findings: null,
  plateauCases: null,
  plateauChance: null,
};

const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };

const SECONDS_MAX = 1e7;

/**
 * Parses a duration such as `90s`, `10m`, `1.5h` or `2d` into seconds. Returns null if the text is
 * malformed or out of range.
 */
export function parseDurationSeconds(text: string): number | null {
  const [, count = '', unit = ''] = /^(\d+(?:\.\d+)?)([smhd])$/.exec(text) ?? [];
  const seconds = Number(count) * (SECONDS_PER_UNIT[unit] ?? NaN);
  return seconds > 0 && seconds <= SECONDS_MAX ? seconds : null;
}

const COUNT_PATTERNS = [
  [/^(\d+) ?cases?$/, 'cases'],
  [/^(\d+) ?findings?$/, 'findings'],
  [/^plateau:(\d+)$/, 'plateauCases'],
] as const;

function parseCondition(text: string): Partial<StopConditions> {
  if (text === 'plan') return { untilPlan: true };
  const seconds = parseDurationSeconds(text);
  if (seconds !== null) return { seconds };
  const percent = Number(/^plateau:(\d+(?:\.\d+)?) ?%$/.exec(text)?.[1] ?? 0);
  if (percent > 0 && percent < 100) return { plateauChance: percent / 100 };
  for (const [pattern, name] of COUNT_PATTERNS) {
    const count = Number(pattern.exec(text)?.[1] ?? 0);
    if (count > 0 && Number.isSafeInteger(count)) return { [name]: count };
  }
  throw new InvalidArgumentError(
    `Expected a time (90s, 10m, 2h), 5000cases, 3findings, plan, plateau:5000 or plateau:1%; got "${text}".`,
  );
}

function nullableMax(left: number | null, right: number | null): number | null {
  return left === null || right === null ? (left ?? right) : Math.max(left, right);
}

function nullableMin(left: number | null, right: number | null): number | null {
  return left === null || right === null ? (left ?? right) : Math.min(left, right);
}

/** Merges two sets of conditions, keeping for each field the limit that is reached first. */
export function mergeStopConditions(left: StopConditions, right: StopConditions): StopConditions {
  return {
    seconds: nullableMin(left.seconds, right.seconds),
    cases: nullableMin(left.cases, right.cases),
    findings: nullableMin(left.findings, right.findings),
    plateauCases: nullableMin(left.plateauCases, right.plateauCases),
    // The probability falls over time, so the higher threshold is reached first.
    plateauChance: nullableMax(left.plateauChance, right.plateauChance),
    ...((left.untilPlan ?? right.untilPlan) && { untilPlan: true }),
  };
}

function parseConditions(text: string, previous: StopConditions = NO_CONDITIONS): StopConditions {
  return text
    .split(',')
    .map((condition) => ({ ...NO_CONDITIONS, ...parseCondition(condition.trim()) }))
    .reduce(mergeStopConditions, previous);
}

export const untilFlag = (): Option =>
  new Option(
    '--until <condition>',
    'stop when any of these comma-separated conditions is met: 10m (duration), 5000cases, 3findings, plan (every planned case of simulated servers has run), plateau:5000 (consecutive cases without new coverage or outcomes), plateau:1% (probability that the next case adds coverage)',
  ).argParser(parseConditions);
