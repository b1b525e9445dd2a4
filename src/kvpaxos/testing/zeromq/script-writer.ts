// Runs a scenario in the simulator, and writes the scripts by which workers repeat the run.

import type { RunOptions, RunOutcome, ZeromqUse } from '../../../lab/run/outcome.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { ActorPlan } from '../sim/simulate.ts';
import { actorPlan, newActors, performAction, runWorld } from '../sim/simulate.ts';
import type { ActionResult, ScheduledAction } from '../world/action.ts';
import { newWorld } from '../world/world.ts';
import type { RunSetup, Script, ScriptStep, Tamper, WorkerAction } from './script.ts';
import { CLIENTS_ROLE, replicaRole, StepHasher } from './script.ts';

/** Run options that can also corrupt a frame on purpose, to test divergence detection. */
export interface LockstepRunOptions extends RunOptions {
  readonly tamper?: Tamper;
}

/** The part of a run up to the next killed process. */
interface Stage {
  /** The script of each role, as JSON. */
  readonly scripts: readonly string[];
  /** The role whose process is then killed, or null in the last stage. */
  readonly victim: number | null;
}

export interface SimulatedStep {
  /** The step number, which is set even if the action itself has none. */
  readonly step: number;
  readonly action: WorkerAction;
  readonly result: ActionResult;
}

export interface ScriptedRun {
  readonly outcome: RunOutcome;
  /** Only a thorough run has several stages. */
  readonly stages: readonly Stage[];
  /** The steps of a thorough run, by their order. Other runs keep none. */
  readonly steps: readonly SimulatedStep[];
}

interface Role {
  readonly hasher: StepHasher;
  readonly steps: ScriptStep[];
  /** The number of frames sent to the role's current process. */
  frames: number;
  /** The frames below this number went to a process that has been killed. */
  firstFrame: number;
}

class ScriptWriter {
  readonly actors = newActors();
  readonly stages: Stage[] = [];
  readonly steps: SimulatedStep[] = [];
  readonly #setup: RunSetup;
  readonly #plan: ActorPlan;
  readonly #roles: readonly Role[];
  /** The hash of each frame sent so far. The simulated network numbers frames in the same way. */
  readonly #frameHashes: number[] = [];
  readonly #sessions = new Set<number>();
  #order = 0;
  #messages = 0;

  constructor(setup: RunSetup, plan: ActorPlan) {
    this.#setup = setup;
    this.#plan = plan;
    const onFrame = (role: number, hash: number): void => {
      this.#frameHashes.push(hash);
      const receiver = this.#roles[role];
      if (receiver === undefined) return;
      receiver.frames++;
      this.#messages++;
    };
    this.#roles = Array.from({ length: plan.replicas + 1 }, () => {
      return { hasher: new StepHasher(setup, onFrame), steps: [], frames: 0, firstFrame: 0 };
    });
  }

  get zeromq(): ZeromqUse {
    return { processes: this.#roles.length, messages: this.#messages };
  }

  perform(action: ScheduledAction): ActionResult {
    const { isThorough } = this.#setup;
    if (action.kind === 'kill') {
      this.compareState(action.replica, action.incarnation);
      if (isThorough) this.endStage(replicaRole(action.replica));
      return performAction(this.actors, this.#plan, action);
    }
    if (!isThorough || action.kind !== 'replica' || action.checkpoint) return this.#write(action);
    const result = this.#write({ ...action, checkpoint: true });
    // The extra digest must not enter the trace hash.
    return result.kind === 'replica' ? { ...result, digest: null } : result;
  }

  compareState(replica: number, incarnation: number): void {
    if (this.actors.replicas[replica] !== undefined)
      this.#write({ kind: 'digest', replica, incarnation });
  }

  endStage(victim: number | null): void {
    const scripts = this.#roles.map(({ steps, frames }) =>
      JSON.stringify({ setup: this.#setup, steps: steps.splice(0), frames } satisfies Script),
    );
    this.stages.push({ scripts, victim });
    if (victim !== null)
      Object.assign(this.#roles[victim] as Role, {
        frames: 0,
        firstFrame: this.#frameHashes.length,
      });
  }

  #write(action: WorkerAction): ActionResult {
    const isClient = action.kind === 'client';
    const role = this.#roles[isClient ? CLIENTS_ROLE : replicaRole(action.replica)] as Role;
    const order = this.#order++;
    const firstFrame = this.#frameHashes.length;
    const isStart = action.kind === 'replica' && action.input.kind === 'start';
    const isFirst = isClient ? !this.#sessions.has(action.session) : isStart;
    let result: ActionResult;
    if (action.kind === 'digest' || action.link !== null || isFirst) {
      if (isClient) this.#sessions.add(action.session);
      if (isStart) role.hasher.restart();
      const text = JSON.stringify(action);
      result = performAction(this.actors, this.#plan, action);
      role.steps.push([order, role.hasher.hash(0, result), firstFrame, text]);
    } else {
      const { input } = action;
      // The bytes of a held message may have died with a process, so the script carries it instead.
      const frame = (action.frame?.frame ?? -1) < role.firstFrame ? null : action.frame;
      result = performAction(this.actors, this.#plan, action);
      role.steps.push([
        order,
        role.hasher.hash(frame === null ? 0 : (this.#frameHashes[frame.frame] ?? 0), result),
        firstFrame,
        frame === null ? input : frame.frame,
        input.kind === 'message' ? input.from : 0,
        isClient ? action.nowMs : action.clockMs,
        isClient ? action.session : Number(action.hasMore),
      ]);
    }
    if (this.#setup.isThorough) {
      const step = action.kind === 'digest' ? (this.steps.at(-1)?.step ?? 0) : action.step;
      this.steps.push({ step, action, result });
    }
    return result;
  }
}

/** The outcome is valid only after workers have followed all scripts without a difference. */
export function writeScripts(
  scenario: Scenario,
  code: ProtocolRules,
  options: LockstepRunOptions,
  isThorough: boolean,
): ScriptedRun {
  const world = newWorld(scenario, { ...options, hash: isThorough }, code);
  const plan = actorPlan(scenario, code);
  const { replicas, settings } = plan;
  const tamper = options.tamper ?? null;
  const writer = new ScriptWriter({ replicas, settings, isThorough, tamper }, plan);
  const outcome = runWorld(world, writer.actors, code, (action) => writer.perform(action));
  // An exception may have left a replica in a state that has no digest.
  if (!outcome.failures.some(({ kind }) => kind === 'crash'))
    for (const { id, incarnation } of world.nodes) writer.compareState(id, incarnation);
  writer.endStage(null);
  const { zeromq, stages, steps } = writer;
  // The outcome of a replay must equal that of the simulator.
  return { outcome: options.hash === false ? { ...outcome, zeromq } : outcome, stages, steps };
}
