// Learns from a few simulated runs where a cluster's programs make system calls and how long their
// timers are. The runs do not depend on the campaign's seed, so every worker learns the same.

import type { CrashPoint, Fault } from '../faults/fault.ts';
import { CRASH_KINDS } from '../faults/fault.ts';
import type { SeenCall } from '../run/activity.ts';
import type { RunOutcome } from '../run/outcome.ts';
import type { Script, Stage } from './scripts.ts';
import { crashKindsOf, crashOf, DOWN_MS, idleScript, outageOf } from './scripts.ts';
import { WARM_MS } from './steady-load.ts';

/** A crash point, and a script that is known to reach it. */
export interface SurveyedPoint {
  readonly script: Script;
  readonly target: number;
  readonly isInRecovery: boolean;
  /** The fields that make a fault start at each occurrence of the point. */
  readonly occurrences: readonly { readonly atMs: number; readonly point: CrashPoint }[];
}

export interface Survey {
  readonly points: readonly SurveyedPoint[];
  /** Idle periods that outlast the programs' timers, longest first. */
  readonly idleMs: readonly number[];
  /** The scripts that ran. A campaign repeats them, because the survey checks nothing. */
  readonly scripts: readonly Script[];
}

/** This many writes make many stores compact their log or take a snapshot. */
export const MANY_WRITES = 130;

/** A first idle period measures how many steps an idle cluster takes. The others get about `IDLE_STEPS`. */
const [FIRST_IDLE_MS, IDLE_STEPS] = [2500, 40_000];
const HOUR_MS = 3_600_000;
/** Expiry needs no timer, or is checked by a much shorter one. */
const EXPIRY = { minMs: 660_000, maxMs: 25 * HOUR_MS, periods: 65 } as const;
const IDLE_MS_MAX = 8 * 24 * HOUR_MS;

function idlePeriodsFor(runs: readonly RunOutcome[], stepsPerMs: number): number[] {
  const timers = runs.flatMap(({ activity }) => activity?.timers.map(({ ms }) => ms) ?? []);
  const longestMs = Math.max(0, ...timers);
  const wantedMs = Math.max(
    EXPIRY.minMs,
    2.2 * longestMs,
    Math.min(EXPIRY.maxMs, EXPIRY.periods * longestMs),
  );
  const limitMs = Math.max(FIRST_IDLE_MS, Math.min(wantedMs, IDLE_MS_MAX, IDLE_STEPS / stepsPerMs));
  const periods = [limitMs, ...timers.map((ms) => 1.2 * ms).filter((ms) => ms < limitMs)];
  return periods
    .map(Math.ceil)
    .sort((left, right) => right - left)
    .reduce<number[]>(
      (kept, ms) => (ms < (kept.at(-1) ?? Infinity) / 1.5 ? [...kept, ms] : kept),
      [],
    );
}

/**
 * Each fault waits from the start of the operation or the restart that caused the call. It then finds
 * the same call in a shrunk scenario, and on real processes.
 */
function pointsOf(
  script: Script,
  run: RunOutcome,
  { replica, timesMs, ...site }: SeenCall,
): SurveyedPoint[] {
  const restarts = run.faultPeriods.filter((period) => {
    const { kind } = script.faults[period.fault] as Fault;
    return period.replica === replica && CRASH_KINDS.includes(kind);
  });
  const found = timesMs.flatMap((ms, index) => {
    const restart = restarts.find(({ fromMs, toMs }) => fromMs < ms && ms <= (toMs ?? Infinity));
    if (restart === undefined && ms > run.virtualMs) return [];
    const invoked = run.history.findLast(({ type, time }) => type === 'invoke' && time < ms);
    const atMs = Math.max(0, Math.floor(restart ? restart.fromMs + 2 : (invoked?.time ?? 0) - 1));
    // A timer of 0 ms takes 1 ms.
    const nth = timesMs.slice(0, index + 1).filter((time) => time >= Math.max(1, atMs)).length;
    const point = { ...site, ...(nth > 1 && { nth }) };
    return nth === 0 ? [] : [{ isInRecovery: restart !== undefined, occurrence: { atMs, point } }];
  });
  const occurrence = { atMs: 0, point: { ...site, firstStart: true } } as const;
  const inFirstStart =
    site.call !== 'send' && timesMs.some((ms) => ms <= 0)
      ? [{ script, target: replica, isInRecovery: false, occurrences: [occurrence] }]
      : [];
  const later = [false, true].flatMap((isInRecovery) => {
    const occurrences = found.flatMap((entry) =>
      entry.isInRecovery === isInRecovery ? entry.occurrence : [],
    );
    return occurrences.length === 0 ? [] : { script, target: replica, isInRecovery, occurrences };
  });
  return [...later, ...inFirstStart];
}

/** Calls that destroy data come first, and sends come last. */
const rankOf = (call = ''): number =>
  ['open', 'truncate', 'unlink', 'rename'].includes(call) ? 0 : call === 'send' ? 2 : 1;

/** Keeps each point once for each target. Every line gets a turn before any line gets a second one. */
function distinctPoints(all: readonly SurveyedPoint[], { targets }: Stage): SurveyedPoint[] {
  const [seen, turns] = [new Set<string>(), new Map<string, number>()];
  const ranked = all.flatMap((entry) => {
    const { call, stack = [], firstStart } = entry.occurrences[0]?.point ?? {};
    const role = targets.findLast((first) => first <= entry.target);
    const [key, line] = [
      [role, entry.isInRecovery, firstStart, call, stack].join(),
      [entry.isInRecovery, firstStart, call, stack[0]].join(),
    ];
    if (seen.has(key)) return [];
    seen.add(key);
    const turn = turns.get(line) ?? 0;
    turns.set(line, turn + 1);
    const rank = 3 * turn + (firstStart ? 2 : rankOf(call));
    if (rankOf(call) > 0 || entry.occurrences.length === 1) return { entry, rank };
    // A later write could replace the damaged file, so the last call gets a case of its own.
    const last = { ...entry, occurrences: entry.occurrences.slice(-1) };
    return [
      { entry, rank },
      { entry: last, rank: rank + 1 },
    ];
  });
  return ranked.sort((left, right) => left.rank - right.rank).map(({ entry }) => entry);
}

/** `execute` resolves to null if the host fails, which the campaign then reports. */
export async function surveyCluster(
  stage: Stage,
  execute: (script: Script) => Promise<RunOutcome | null>,
): Promise<Survey> {
  const runs = new Map<Script, RunOutcome>();
  const scripts: Script[] = [];
  let isStuck = false;
  const run = async (script: Script): Promise<number> => {
    if (isStuck) return 0;
    scripts.push(script);
    const outcome = await execute(script);
    if (outcome !== null) runs.set(script, outcome);
    isStuck = outcome === null || outcome.isCutShort === true || outcome.failures.length > 0;
    return outcome?.steps ?? 0;
  };
  const busySteps = await run({ faults: [] });
  const [kind] = crashKindsOf(stage);
  if (kind !== undefined) {
    for (const target of stage.targets)
      await run({ faults: [crashOf(kind, target, WARM_MS, DOWN_MS)] });
    if (stage.targets.length > 1)
      await run({
        faults: [
          outageOf(stage.faults.includes('partition') ? 'partition' : kind, 0, stage.outageMs),
        ],
      });
    await run({ faults: [], writes: MANY_WRITES });
  }
  let idleMs: number[] = [];
  if (stage.faults.includes('idle')) {
    const idleSteps = Math.max(1, (await run(idleScript(FIRST_IDLE_MS))) - busySteps);
    idleMs = idlePeriodsFor([...runs.values()], idleSteps / FIRST_IDLE_MS);
    // The shorter period makes the cases for a periodic job's crash points faster.
    for (const ms of idleMs.slice(0, 2).reverse()) await run(idleScript(ms));
  }
  const points = [...runs].flatMap(([script, outcome]) =>
    (outcome.activity?.calls ?? []).flatMap((call) => pointsOf(script, outcome, call)),
  );
  return { points: distinctPoints(points, stage), idleMs, scripts };
}
