// A job reads, decides and writes, and a client may change the same entity in between. These cases hold
// each write of a job before it arrives, and meanwhile send an operation that continues the workflow.

import type { Fault, FaultTiming } from '../faults/fault.ts';
import { formsOf } from '../generate/forms.ts';
import type { Stage } from '../generate/stage.ts';
import { allowsKind, firstNodes, roleOf } from '../generate/stage.ts';
import type { ClientPlan, Scenario } from '../scenario/scenario.ts';
import type { Entry } from './entry.ts';
import type { Cases, Context } from './family.ts';
import type { Observation, Step } from './observation.ts';
import { plannedScenarioOf } from './point-cases.ts';
import { otherServer } from './step-faults.ts';
import { OperationSequences, TURN_MS } from './sequences.ts';
import type { KindGroups } from './writes.ts';
import { groupKinds, sendsWrite } from './writes.ts';

/** A case with more turns is slow to shrink. */
const TURNS_MAX = 12;
const COST = 3;

/** A rival without a reference rarely reaches the job's data, so its cases come last. */
const UNRELATED_RANK = 100;

/** A supporting node works independently of the clients. */
const isInJob = ({ servers }: Stage, { phase, node }: Step): boolean =>
  phase === 'background' || (phase === 'operation' && node >= servers);

/**
 * A write may come up to one poll earlier or later than in the probe. The rival therefore waits for the
 * latest time, and a hold that begins at the earliest time outlasts it.
 */
function timesOf({ entity, timeMs }: Step, pollMs: number): Record<'rivalMs' | 'holdMs', number> {
  const seenMs = entity?.ageMs ?? timeMs;
  const rivalMs = Math.ceil(seenMs + pollMs) + TURN_MS;
  const earliestMs = Math.floor(Math.max(0, seenMs - pollMs));
  return { rivalMs, holdMs: rivalMs - earliestMs + 2 * TURN_MS };
}

const holdAt = ({ node, point, entity }: Step, timing: FaultTiming): Fault => ({
  kind: 'partition',
  shape: { kind: 'isolate', target: node },
  connections: 'hold',
  point: { ...point, nth: entity?.calls ?? 1, node },
  ...timing,
});

/** Another worker could take the job, or finish the rival's work before the held write arrives. */
function absencesBeside(stage: Stage, worker: number, forMs: number): Fault[] {
  return firstNodes(stage.replicas)
    .filter((node) => node >= stage.servers && node !== worker)
    .filter((node) => roleOf(stage, node) === roleOf(stage, worker))
    .flatMap((node) => {
      const kind = allowsKind(stage, 'pause', node) ? 'pause' : 'partition';
      return formsOf(kind, node, { atMs: 0, forMs }).slice(0, 1);
    });
}

/** The writes that the jobs of one role make after one sequence of operations. */
interface Job {
  readonly node: number;
  readonly workflow: readonly string[];
  readonly writes: Step[];
}

/** The job must finish within a turn, and so must the work that the rival adds. */
const periodOf = ({ writes }: Job, pollMs: number): number =>
  2 *
  Math.max(
    ...writes.map((step) => timesOf(step, pollMs)).map(({ rivalMs, holdMs }) => rivalMs + holdMs),
  );

export class HeldWrites implements Cases {
  readonly queue: Entry[] = [];
  readonly #context: Context;
  readonly #sequences: OperationSequences;
  /** The writes that have cases, each with the workflow that leads to it. */
  readonly #known = new Set<string>();

  constructor(context: Context) {
    this.#context = context;
    this.#sequences = new OperationSequences(
      context.settings.workload.operations,
      context.settings.seed,
    );
  }

  learn(entry: Entry | undefined, seen: Observation): void {
    const { settings, durations } = this.#context;
    if (!settings.settles || durations === undefined || entry?.expand === undefined) return;
    // A workflow alone does not lead to the writes that a fault has caused.
    if (entry.scenario(null).faults.some(({ kind }) => kind !== 'idle')) return;
    const { pollMs = 0 } = seen;
    const kinds = groupKinds(settings.workload.operations, settings.stage.servers, seen);
    for (const job of this.#newJobsIn(seen, kinds)) {
      const periodMs = periodOf(job, pollMs);
      const turns = Math.max(1, Math.floor(durations.limit(TURNS_MAX * periodMs) / periodMs));
      for (let first = 0; first < job.writes.length; first += turns) {
        const part = { ...job, writes: job.writes.slice(first, first + turns) };
        const entries = [...kinds.next, ...kinds.first].map((rival) => ({
          place: `each write of a job after ${job.workflow.join(', ')}`,
          fault: `held during ${rival}`,
          rank: job.workflow.length + (kinds.next.includes(rival) ? 0 : UNRELATED_RANK),
          cost: COST,
          scenario: () => this.#scenarioOf(part, rival, pollMs),
        }));
        this.queue.push(...entries);
      }
    }
    this.queue.sort((left, right) => left.rank - right.rank);
  }

  /** Returns only the writes that have no cases yet. */
  #newJobsIn({ steps }: Observation, kinds: KindGroups): Job[] {
    const { stage } = this.#context.settings;
    const siteOf = ({ node, point, request }: Step): string =>
      JSON.stringify([roleOf(stage, node), point.stack, request?.label]);
    // A poll would be held before it has found the work.
    const polls = new Set(steps.filter(({ isIdle }) => isIdle).map(siteOf));
    const canHold = (step: Step): boolean =>
      isInJob(stage, step) &&
      sendsWrite(step) &&
      !polls.has(siteOf(step)) &&
      allowsKind(stage, 'partition', step.node);
    const jobs = new Map<string, Job>();
    for (const step of steps.filter(canHold)) {
      const { node, entity } = step;
      const workflow = entity?.workflow.filter((kind) => !kinds.read.includes(kind)) ?? kinds.first;
      const name = [roleOf(stage, node), ...workflow].join();
      if (this.#known.has(name + siteOf(step))) continue;
      this.#known.add(name + siteOf(step));
      const job = jobs.get(name) ?? { node, workflow, writes: [] };
      job.writes.push(step);
      jobs.set(name, job);
    }
    return [...jobs.values()];
  }

  /** Each write gets a turn with a new entity. */
  #scenarioOf(job: Job, rival: string, pollMs: number): Scenario {
    const { settings } = this.#context;
    const { node, workflow, writes } = job;
    const periodMs = periodOf(job, pollMs);
    const clients: ClientPlan[] = [];
    const holds: Fault[] = [];
    for (const [turn, step] of writes.entries()) {
      const { rivalMs, holdMs } = timesOf(step, pollMs);
      const atMs = 1 + turn * periodMs;
      const contest = { workflow, atMs: atMs + TURN_MS, rival, rivalMs };
      const operations = this.#sequences.contestedTurn(turn, contest);
      clients.push({ firstReplica: otherServer(settings.stage, node), operations });
      holds.push(holdAt({ ...step, node }, { atMs, forMs: holdMs }));
    }
    const absences = absencesBeside(settings.stage, node, writes.length * periodMs);
    return plannedScenarioOf(settings, clients, [...holds, ...absences]);
  }
}
