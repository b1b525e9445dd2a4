// The family of points. In the simulator, its probes discover them, and real processes get guesses.

import { formatDuration } from '../../base/numbers.ts';
import type { Fault } from '../faults/fault.ts';
import { cutsPower } from '../faults/fault.ts';
import { roleOf } from '../generate/stage.ts';
import type { ClientPlan, Scenario } from '../scenario/scenario.ts';
import { SHORT_MS } from './durations.ts';
import type { Entry, PlanSettings } from './entry.ts';
import type { Cases, Context, PlannerSettings } from './family.ts';
import { guessedPoints } from './guessed-points.ts';
import type { Observation, Step } from './observation.ts';
import { allowsLongFaults, firstProbe } from './probes.ts';
import { OperationSequences } from './sequences.ts';

/** How long a planned fault waits for its point, once everything else has ended. */
const BACKGROUND_MS = 5000;

export const plannedScenarioOf = (
  { stage, seed, complete }: PlannerSettings,
  clients: readonly ClientPlan[],
  faults: readonly Fault[],
): Scenario => ({
  ...complete({ replicas: stage.replicas, clients, faults, seed }),
  backgroundMs: BACKGROUND_MS,
});

export class PointCases implements Cases {
  readonly queue: Entry[] = [];
  readonly #context: Context;
  readonly #settings: PlanSettings;
  /** The cases at file operations, which run only if the catch-ups miss their sites. */
  readonly #reserve: Entry[] = [];
  /** The strikes that have a case of their own. */
  readonly #strikes: (string | undefined)[] = [];
  #canTear: boolean | null = null;
  #cappedOutageMs = Infinity;
  #names: readonly string[] = [];

  constructor(context: Context) {
    const { workload, stage, settles, seed, hasProbes } = context.settings;
    this.#context = context;
    this.#settings = {
      stage,
      settles,
      onCappedOutage: (ms) => (this.#cappedOutageMs = Math.min(this.#cappedOutageMs, ms)),
      onDurations: (durations) => (context.durations = durations),
      sequences: new OperationSequences(workload.operations, seed),
      nameOf: (node) => this.#names[node] ?? `node ${String(node)}`,
      scenarioOf: (clients, faults) => plannedScenarioOf(context.settings, clients, faults),
    };
    if (hasProbes) this.queue.push(firstProbe(this.#settings));
    else if (workload.hasServerFaults) this.queue.push(...guessedPoints(context.settings));
  }

  learn(entry: Entry | undefined, seen: Observation): void {
    // A catch-up may have been the last one.
    if (entry?.follow) this.#add([]);
    if (entry?.expand === undefined) return;
    if (this.#names.length === 0) this.#names = seen.nodeNames;
    if (seen.canTear !== null) this.#canTear ||= seen.canTear;
    const { stage } = this.#settings;
    const isToPeer = ({ node, request }: Step): boolean =>
      request !== undefined && roleOf(stage, node) === roleOf(stage, request.peer);
    this.#context.hasPeers ||= seen.steps.some(isToPeer);
    this.#add(entry.expand(seen));
  }

  #add(found: readonly Entry[]): void {
    const { sites, hasPeers } = this.#context;
    for (const entry of [...this.#reserve.splice(0), ...found]) {
      const { strike } = entry;
      if (strike !== undefined && sites.hasStruck(strike)) continue;
      if (strike !== undefined && hasPeers && sites.hasCatchUpLeft) this.#reserve.push(entry);
      else {
        this.queue.push(entry);
        this.#strikes.push(strike);
      }
    }
    this.queue.sort((left, right) => left.rank - right.rank);
  }

  gaps(isFinished: boolean): string[] {
    const { faults, targets } = this.#settings.stage;
    const missed = this.#context.sites.describeMissed(this.#strikes);
    return [
      isFinished &&
        missed.length > 0 &&
        `some crashes at rare file operations, such as ${String(missed[0])} (try other seeds)`,
      this.#cappedOutageMs < Infinity &&
        `outages that outlast all retries, because some took too many steps and ended after ${formatDuration(this.#cappedOutageMs)} (make the programs poll or reconnect less often)`,
      this.#canTear === false &&
        faults.some(cutsPower) &&
        'torn writes, because the records were too small to tear (write values of more than 512 bytes)',
      this.#canTear !== null &&
        !faults.includes('tear') &&
        `the loss of unsynced ${faults.includes('power-loss') ? 'renames (add the fault tear)' : 'writes (add the fault power-loss)'}`,
      targets.length > 1 &&
        !allowsLongFaults(this.#settings) &&
        `outages of more than ${formatDuration(SHORT_MS)} (add the fault idle)`,
    ].filter((gap) => gap !== false);
  }
}
