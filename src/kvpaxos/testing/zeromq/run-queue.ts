// Collects submitted scenarios into groups. This process simulates the next group while the workers
// repeat the previous one.

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { RunOutcome } from '../../../lab/run/outcome.ts';
import type { HostError } from '../../../lab/run/system.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import { repeatRuns } from './lockstep.ts';
import type { ProcessPool } from './pool.ts';
import type { LockstepRunOptions, ScriptedRun } from './script-writer.ts';
import { writeScripts } from './script-writer.ts';
import { rejectSlowDisks } from '../../../lab/run/slow-disks.ts';

/** A group needs about as many packets as its longest run, so larger groups are cheaper. */
export const GROUP_RUNS_MAX = 128;

/** A group takes no more runs after this much simulating, so that results arrive promptly. */
const GROUP_MS_MAX = 1000;

/**
 * A new process costs more than a whole run, so a search kills processes in only one of this many
 * runs. In the others, a crashed replica restarts from its disk within the same process.
 */
const THOROUGH_EVERY_RUNS = 256;

interface Job {
  readonly scenario: Scenario;
  readonly options: LockstepRunOptions;
  readonly resolve: (outcome: RunOutcome) => void;
  readonly reject: (error: unknown) => void;
}

interface Member extends Job {
  readonly run: ScriptedRun;
}

export class RunQueue {
  readonly #pool: ProcessPool;
  readonly #code: ProtocolRules;
  readonly #searches: Job[] = [];
  #searchCount = 0;
  #nextRun = 1;
  #isCollecting = false;
  /** Resolves when the workers have repeated all groups so far. */
  #idle: Promise<void> = Promise.resolve();

  constructor(pool: ProcessPool, code: ProtocolRules) {
    this.#pool = pool;
    this.#code = code;
  }

  /** A replay or a confirmation, which requests the trace hash, overtakes waiting search runs. */
  submit(scenario: Scenario, options: LockstepRunOptions): Promise<RunOutcome> {
    return new Promise((resolve, reject) => {
      rejectSlowDisks(scenario.faults, "kvpaxos's zeromq host");
      const job = { scenario, options, resolve, reject };
      if (options.hash !== false) return this.#enqueue(this.#simulate(job, true));
      this.#searches.push(job);
      if (!this.#isCollecting) void this.#collect();
    });
  }

  /** Rejects the runs that have not been simulated yet. */
  cancel(error: HostError): void {
    for (const { reject } of this.#searches.splice(0)) reject(error);
  }

  /** Returns no member if the simulator throws, which rejects the job. */
  #simulate(job: Job, isThorough: boolean): Member[] {
    try {
      return [{ ...job, run: writeScripts(job.scenario, this.#code, job.options, isThorough) }];
    } catch (error) {
      job.reject(error);
      return [];
    }
  }

  async #collect(): Promise<void> {
    this.#isCollecting = true;
    while (this.#searches.length > 0) {
      const group: Member[] = [];
      let spentMs = 0;
      while (group.length < GROUP_RUNS_MAX && spentMs < GROUP_MS_MAX) {
        // The results of the previous group may bring more submissions.
        if (this.#searches.length === 0) await this.#idle;
        await nextTurn();
        const job = this.#searches.shift();
        if (job === undefined) break;
        if (this.#searchCount++ % THOROUGH_EVERY_RUNS === 0) {
          this.#enqueue(this.#simulate(job, true));
          continue;
        }
        const startMs = performance.now();
        group.push(...this.#simulate(job, false));
        spentMs += performance.now() - startMs;
      }
      const previous = this.#idle;
      this.#enqueue(group);
      await previous;
    }
    this.#isCollecting = false;
  }

  #enqueue(group: readonly Member[]): void {
    this.#idle = this.#idle
      .then(() => this.#settle(group))
      .catch((error: unknown) => group.forEach(({ reject }) => reject(error)));
  }

  #repeat(group: readonly Member[]): Promise<(HostError | null)[]> {
    const firstRun = this.#nextRun;
    const runs = group.map(({ run }) => run);
    this.#nextRun += runs.length;
    return repeatRuns(this.#pool, runs, firstRun);
  }

  async #settle(group: readonly Member[]): Promise<void> {
    const errors = await this.#repeat(group);
    const stalled = new Map<Member, HostError>();
    for (const [at, member] of group.entries()) {
      const error = errors[at] ?? null;
      if (error === null || error.code === 'divergence') await this.#conclude(member, error);
      else stalled.set(member, error);
    }
    // A lost packet or process stalls many runs, so each gets a second attempt on its own. If the
    // error does not recur, the last one reports it.
    let hasRecurred = false;
    for (const [member, groupError] of stalled) {
      stalled.delete(member);
      let error: HostError | null = groupError;
      if (hasRecurred || stalled.size > 0) error = (await this.#repeat([member]))[0] ?? null;
      hasRecurred ||= error !== null;
      await this.#conclude(member, error);
    }
  }

  async #conclude(member: Member, error: HostError | null): Promise<void> {
    if (error === null) return member.resolve(member.run.outcome);
    if (error.code !== 'divergence' || member.run.steps.length > 0) return member.reject(error);
    // Only a thorough run keeps the simulator's result for the step that differs.
    const [explained] = await this.#repeat(this.#simulate(member, true));
    member.reject(explained?.code === 'divergence' ? explained : error);
  }
}
