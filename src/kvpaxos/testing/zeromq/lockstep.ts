// Has worker processes repeat simulated runs. A run has an outcome only if every step of every
// worker gives the simulator's result.

import { HostError } from '../../../lab/run/system.ts';
import type { Mismatch } from './control.ts';
import { DivergenceError } from './divergence.ts';
import type { ProcessPool } from './pool.ts';
import { roleName } from './script.ts';
import type { ScriptedRun } from './script-writer.ts';

/** Workers start this many stages before they are needed. */
const STAGES_AHEAD = 2;

interface RoleMismatch extends Mismatch {
  readonly role: number;
  readonly hasDamagedFrames: boolean;
}

function errorOf({ steps }: ScriptedRun, mismatch: RoleMismatch): HostError {
  const { order, role, result, hasDamagedFrames } = mismatch;
  const expected = steps[order];
  if (result.kind === 'missing' && (expected === undefined || !hasDamagedFrames))
    return new HostError('timeout', `a frame for ${roleName(role)} never arrived`);
  if (expected !== undefined) return new DivergenceError(expected, mismatch);
  return new HostError('divergence', `a step of ${roleName(role)} differs from the simulator`);
}

/**
 * Names the worker of each role in a stage. A replica that will be killed gets a process of its
 * own, so that the lasting processes keep their compiled code.
 */
function workerNames(runs: readonly ScriptedRun[], stage: number): string[] {
  const length = Math.max(...runs.map(({ stages }) => stages[stage]?.scripts.length ?? 0));
  return Array.from({ length }, (_, role) => {
    const last = runs[0]?.stages.findIndex(({ victim }, at) => at >= stage && victim === role);
    return last === -1 ? roleName(role) : `${roleName(role)} until stage ${String(last)}`;
  });
}

/** Returns the mismatches of one stage, earliest first. */
async function followStage(
  pool: ProcessPool,
  runs: readonly ScriptedRun[],
  firstRun: number,
  stage: number,
): Promise<RoleMismatch[]> {
  const acquired = pool.acquire(workerNames(runs, stage), stage === 0);
  for (let ahead = 1; ahead <= STAGES_AHEAD; ahead++) pool.start(workerNames(runs, stage + ahead));
  const workers = await acquired;
  const command = { kind: 'follow', firstRun, workers: workers.map(({ id }) => id) } as const;
  const responses = workers.map(async (worker, role) => {
    const scripts = runs.map(({ stages }) => stages[stage]?.scripts[role] ?? 'null');
    const mismatches = await pool.request(worker, command, `[${scripts.join(',')}]`);
    return mismatches.map((each) => ({ ...each, role, hasDamagedFrames: worker.undecodable > 0 }));
  });
  return (await Promise.all(responses)).flat().sort((left, right) => left.order - right.order);
}

/**
 * Repeats either one thorough run or any number of other runs. They are numbered from `firstRun`,
 * which must exceed the numbers of the pool's earlier runs. Returns each run's error, or null.
 */
export async function repeatRuns(
  pool: ProcessPool,
  runs: readonly ScriptedRun[],
  firstRun: number,
): Promise<(HostError | null)[]> {
  const stages = runs[0]?.stages ?? [];
  const killVictim = (stage: number): void => {
    const name = workerNames(runs, stage)[stages[stage]?.victim ?? -1];
    if (name !== undefined) pool.kill(name);
  };
  let mismatches: RoleMismatch[] = [];
  let stage = 0;
  try {
    for (; stage < stages.length && mismatches.length === 0; stage++) {
      mismatches = await followStage(pool, runs, firstRun, stage);
      killVictim(stage);
    }
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    return runs.map(() => error);
  } finally {
    for (; stage < stages.length; stage++) killVictim(stage);
  }
  const errors = runs.map((run, offset) => {
    const first = mismatches.find((mismatch) => mismatch.run === firstRun + offset);
    return first === undefined ? null : errorOf(run, first);
  });
  if (errors.some((error) => error?.code === 'timeout')) pool.killServing();
  return errors;
}
