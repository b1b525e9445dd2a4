// Whether a scenario gives the same run again, as it is to where time and chance are simulated. A system whose runs differ there asks
// somebody for the time, for chance or for what an earlier run left behind: what fails on it fails at a
// rate.

import type { RunOutcome, TraceEntry } from './outcome.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { sessionsIn } from './guarantees.ts';
import type { Judgement } from './judge.ts';
import { judge } from './judge.ts';
import type { RunningSystem } from './system.ts';
import { HostError } from './system.ts';

export interface Exact {
  readonly isExact: true;
  readonly outcome: RunOutcome;
  readonly judgement: Judgement;
}

export interface Inexact {
  readonly isExact: false;
  /** The first thing in which the runs differ, a sentence without an end. */
  readonly parting: string;
  /** They do not differ, but do not fail either. */
  readonly areAlike: boolean;
}

const moment = (entry: TraceEntry): string => {
  const step = 'step' in entry ? `step ${String(entry.step)}, ` : '';
  return `${step}${String(Math.round(entry.atMs))} ms`;
};

function actorOf(entry: TraceEntry): string | null {
  if (entry.kind === 'replica') return `r${String(entry.replica)}`;
  return entry.kind === 'client' ? `the client of session ${String(entry.session)}` : null;
}

const inputOf = (entry: TraceEntry | undefined): string | null =>
  entry !== undefined && 'input' in entry ? JSON.stringify(entry.input) : null;

/** Where two runs of one scenario part. */
function partingOf(one: RunOutcome, other: RunOutcome): string {
  const [left, right] = [one.trace ?? [], other.trace ?? []];
  const at = left.findIndex((entry, nth) => JSON.stringify(entry) !== JSON.stringify(right[nth]));
  const entry = left[at];
  if (entry === undefined) return 'two runs of it end in different states';
  const actor = actorOf(entry);
  // Who does otherwise with the same input is to blame; any other difference has come from elsewhere.
  return actor !== null && inputOf(entry) === inputOf(right[at])
    ? `in two runs of it ${actor} makes different things of the same input (${moment(entry)})`
    : `two runs of it differ from ${moment(entry)} on`;
}

/** Runs that are compared: who tosses one coin in a run gives ten alike in one of 500 tries. */
const RUNS = 10;

/**
 * Whether some runs of a scenario are all the same, and, if `signature` is given, fail with it or with one that
 * will do.
 */
export async function checkExact(
  running: RunningSystem,
  scenario: Scenario,
  guarantees: readonly Guarantee[],
  signature?: string,
  willDo: (signature: string) => boolean = () => false,
): Promise<Exact | Inexact> {
  try {
    const outcome = await running.execute(scenario, { trace: true });
    for (let runs = 1; runs < RUNS; runs++) {
      const other = await running.execute(scenario, { trace: true });
      if (outcome.traceHash !== null && outcome.traceHash === other.traceHash) continue;
      return { isExact: false, parting: partingOf(outcome, other), areAlike: false };
    }
    const judgement = judge(outcome, guarantees, sessionsIn(scenario));
    const met = judgement.signature;
    const isWanted = signature === undefined || met === signature || (met !== null && willDo(met));
    if (isWanted) return { isExact: true, outcome, judgement };
    const parting = `it failed once, and not in ${String(RUNS)} runs that were all the same`;
    return { isExact: false, parting, areAlike: true };
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    const parting = `the host failed when it ran again: ${error.message}`;
    return { isExact: false, parting, areAlike: false };
  }
}
