// Gives some cases another ending: each node is taken out in turn, or the cluster is left alone to recover.

import { newDice } from '../generate/dice.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { Entry } from './entry.ts';
import type { Context } from './family.ts';
import { allowsLongFaults } from './probes.ts';
import { QuietCases, withQuiet } from './quiet.ts';
import { withTurns } from './turns.ts';

/** One in this many cases ends by taking each node out in turn. */
const TURNS_EVERY = 4;

interface Case {
  readonly entry?: Entry;
  readonly scenario?: () => Scenario;
}

export class Endings {
  readonly #context: Context;
  readonly #quiet = new QuietCases();

  constructor(context: Context) {
    this.#context = context;
  }

  /** The data of a system without peers or a failover may be meant to expire, unless it allows long faults. */
  get #mayWait(): boolean {
    const { settings, hasPeers } = this.#context;
    const { stage } = settings;
    return hasPeers || (stage.replicas > 1 && (stage.hasLeader || allowsLongFaults(settings)));
  }

  /** The cases of the opening get no turns, so that their failures stay simple. */
  addTo<Planned extends Case>(planned: Planned, index: number, isOpening: boolean): Planned {
    const { entry, scenario } = planned;
    const { stage, seed, tolerances, quiet } = this.#context.settings;
    if (scenario === undefined) return planned;
    const isQuiet = quiet !== undefined && this.#mayWait && this.#quiet.selects(entry?.fault);
    return {
      ...planned,
      scenario() {
        const dice = newDice(seed + 1, index);
        const hasTurns = !isOpening && dice.chance(1 / TURNS_EVERY);
        const ended = hasTurns ? withTurns(stage, tolerances, scenario(), dice) : scenario();
        return isQuiet ? withQuiet(ended, quiet) : ended;
      },
    };
  }
}
