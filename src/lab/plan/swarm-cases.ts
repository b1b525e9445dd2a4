// The family of the general generator. It starts with the facts of the definition, and adds those of each probe.

import { customNameOf } from '../faults/fault.ts';
import type { Arbitrary } from '../generate/draw.ts';
import type { Episode } from '../generate/episodes.ts';
import { firstNodes, isSpare, roleOf } from '../generate/stage.ts';
import { allowsSwarm, swarmCases } from '../generate/swarm/cases.ts';
import type { ServerSettings, Site, SwarmSettings } from '../generate/swarm/settings.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { SHORT_MS } from './durations.ts';
import type { Entry } from './entry.ts';
import { drawnFrom, LOAD_COST } from './entry.ts';
import type { Cases, Context, PlannerSettings } from './family.ts';
import { mayWait } from './family.ts';
import { hasLongCases, longCaseOf } from './long-cases.ts';
import type { Observation, Step } from './observation.ts';
import { allowsLongFaults } from './probes.ts';
import { isJobCall } from './step-faults.ts';
import { sendsWrite } from './writes.ts';

/** The number of cases in a finished plan. Each custom fault multiplies the states of replicas. */
const PLANNED = { replicas: 120, replicasWithActions: 280, jobs: 40, actions: 12 } as const;

/** Real processes spend the length of a case in real time. */
const LIVE_UNITS = { min: 3, max: 8 } as const;

/** A real cluster with a slow failover gets fewer units, so that one case does not outlast its campaign. */
const LIVE_MS_MAX = 24_000;

/** A slow case lasts for at most this long, and for less if its steps would cost too much. */
const SLOW_MS_MAX = 120_000;

/** Common leases and timeouts expire within this time. The plan measures the cost of longer outages first. */
const FAULT_MS_MAX = 30_000;

export const hasSwarm = ({ settings }: Context): boolean =>
  settings.allowsDenseCases && allowsSwarm(settings);

/** A job that calls a service changes two stores, and no transaction covers both. */
function weightOf({ stage }: PlannerSettings, step: Step): number {
  if (isJobCall(stage, step)) return 12;
  return step.point.call !== 'send' || sendsWrite(step) ? 2 : 1;
}

/** An episode cannot count events from the start of the run, or end it. */
const episodesOf = ({ server, ...swarm }: SwarmSettings): Arbitrary<Episode> =>
  swarmCases({ ...swarm, server: server && { ...server, triggers: [], tolerances: [] } });

export class SwarmCases implements Cases {
  readonly queue: Entry[] = [];
  readonly #context: Context;
  readonly #sites = new Map<string, Site>();
  readonly #stateFields = new Set<string>();
  /** The number of entries so far, including those that have left the queue. */
  #count = 0;

  constructor(context: Context) {
    this.#context = context;
    this.#refill();
  }

  learn(entry: Entry | undefined, { steps, stateFields = [] }: Observation): void {
    if (entry?.expand === undefined) return;
    const { settings } = this.#context;
    const { stage } = settings;
    for (const field of stateFields) this.#stateFields.add(field);
    // A fault would strike a poll before it has found any work.
    const keyOf = ({ node, point, request }: Step): string =>
      JSON.stringify([roleOf(stage, node), point.call, point.stack, point.reply, request?.label]);
    const polls = new Set(steps.filter(({ isIdle }) => isIdle).map(keyOf));
    for (const step of steps) {
      const { node, phase, request } = step;
      if (!['operation', 'background'].includes(phase) || polls.has(keyOf(step))) continue;
      const { nth: _, ...point } = step.point;
      const peers = firstNodes(stage.replicas).filter(
        (other) => roleOf(stage, other) === roleOf(stage, node) && !isSpare(stage, other),
      );
      const site = { point, peer: request?.peer, weight: weightOf(settings, step) };
      for (const other of peers)
        this.#sites.set(`${String(other)}${keyOf(step)}`, { ...site, node: other });
    }
    this.#refill();
  }

  further(index: number): Entry {
    return this.#entryOf(index, this.#settings());
  }

  get #plannedCount(): number {
    const { settings, hasPeers } = this.#context;
    const hasActions = settings.stage.faults.some((kind) => customNameOf(kind) !== null);
    if (hasPeers) return hasActions ? PLANNED.replicasWithActions : PLANNED.replicas;
    if (settings.settles || hasLongCases(settings)) return PLANNED.jobs;
    return hasActions ? PLANNED.actions : 0;
  }

  /** Writes the waiting entries again, with all that is known now. */
  #refill(): void {
    const first = this.#count - this.queue.length;
    const settings = this.#settings();
    this.#count = this.#plannedCount;
    const numbers = firstNodes(this.#count).slice(first);
    this.queue.splice(0, Infinity, ...numbers.map((nth) => this.#entryOf(nth, settings)));
  }

  #serverSettings(): ServerSettings {
    const { workload, stage, finalFaults, tolerances, quiet, settles } = this.#context.settings;
    return {
      hasJobs: settles,
      // A real disk can be slow only if it is the kind that can lose power.
      hasSlowDisks:
        stage.faults.includes('pause') && (!workload.isLive || stage.faults.includes('power-loss')),
      // Namespaces cannot single out one message.
      losesOneMessage: workload.isLive !== true,
      triggers: workload.triggers ?? [],
      stateFields: [...this.#stateFields],
      sites: [...this.#sites.values()],
      finalFaults,
      tolerances,
      quiet: mayWait(this.#context) ? quiet : undefined,
    };
  }

  #settings(): SwarmSettings {
    const { settings, hasPeers, durations } = this.#context;
    const { stage, workload, pollMs: reactionMs } = settings;
    const liveUnits = Math.max(LIVE_UNITS.min, Math.min(LIVE_UNITS.max, LIVE_MS_MAX / reactionMs));
    const mayLast = allowsLongFaults(settings);
    return {
      stage,
      operations: workload.operations,
      hasPeers,
      isSearched: settings.isSearched,
      reactionMs,
      unitsMax: workload.isLive ? liveUnits : Infinity,
      affordableMs: mayLast ? durations?.limit(SLOW_MS_MAX) : undefined,
      faultMsMax: Math.min(
        stage.overlapMsMax,
        Math.max(mayLast ? FAULT_MS_MAX : SHORT_MS, stage.outageMs),
      ),
      server: this.#serverSettings(),
    };
  }

  /** On real processes, every second case is the middle of a long one. */
  #entryOf(nth: number, swarm: SwarmSettings): Entry {
    const { settings, table } = this.#context;
    const own: Arbitrary<Scenario> = swarmCases(swarm).map(settings.complete);
    const { place, cost, cases } =
      hasLongCases(settings) && nth % 2 === 0
        ? longCaseOf(settings, table, episodesOf(swarm), nth >> 1)
        : { place: 'all nodes, under load', cost: 2 * LOAD_COST, cases: own };
    return {
      place,
      fault: 'swarm',
      mayMiss: true,
      rank: 0,
      cost,
      scenario: drawnFrom(cases, settings.seed + 2, nth),
    };
  }
}
