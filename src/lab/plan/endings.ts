// Gives some of the cases with a single fault another ending: each node is taken out in turn, or the cluster
// is left alone to recover.

import { chance, oneOf, sample } from '../generate/draw.ts';
import type { Group } from '../generate/quiet.ts';
import { groupOf, withQuiet } from '../generate/quiet.ts';
import { withTurns } from '../generate/turns.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { Entry } from './entry.ts';
import type { Context } from './family.ts';
import { mayWait } from './family.ts';

const TURNS_SHARE = 1 / 4;

/** The wait costs real time on real processes, and could hide a wrong result during the recovery. */
const QUIET_EVERY = 4;

interface Case {
  readonly entry?: Entry;
  readonly scenario?: () => Scenario;
}

export class Endings {
  readonly #context: Context;
  /** The first row with a partition waits, and so does the first one with a crash. */
  readonly #counts: Record<Group, number> = { partition: 0, crash: 0, other: 1 };

  constructor(context: Context) {
    this.#context = context;
  }

  /** The cases of the opening get no turns, so that their failures stay simple. */
  addTo<Planned extends Case>(planned: Planned, index: number, isOpening: boolean): Planned {
    const { entry, scenario } = planned;
    const { stage, seed, tolerances, quiet } = this.#context.settings;
    if (scenario === undefined) return planned;
    // A single node has no side to discard, so it waits only in the cases of the swarm.
    const isQuiet =
      quiet !== undefined &&
      stage.replicas > 1 &&
      mayWait(this.#context) &&
      this.#counts[groupOf(entry?.fault)]++ % QUIET_EVERY === 0;
    return {
      ...planned,
      scenario() {
        const endings = chance(isOpening ? 0 : TURNS_SHARE).chain((hasTurns) =>
          hasTurns ? withTurns(stage, tolerances, scenario()) : oneOf(scenario()),
        );
        const ended = sample(endings, seed + 1, index);
        return isQuiet ? withQuiet(ended, quiet) : ended;
      },
    };
  }
}
