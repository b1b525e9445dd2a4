// Invariants of what is inside one replica. All replicas may be wrong alike there, and no client of a short run sees
// it: a key that never ends, a change that watchers miss, a table that grows. Only the simulator can look.

import type { Command } from '../../protocol/command.ts';
import type { Found } from '../invariants/watched.ts';
import type { Effect, Input } from '../io.ts';
import type { Replica } from '../replica.ts';
import { wrongAnswer } from './answers.ts';
import { takesPart, wrongBackup } from './backup.ts';
import { wrongBooks } from './books.ts';
import { needlessElection } from './elections.ts';
import { noProgress } from './progress.ts';
import { wrongRange } from './ranges.ts';
import { wrongReign } from './reign.ts';
import { Watcher } from './watcher.ts';

/** What is wrong in the books or in a view stays wrong, so they are gone through once in so many steps. */
const BOOKS_EVERY = 64;

/** It looks at one replica, from its start to its crash. */
export class Audit {
  readonly #replica: Replica;
  readonly #watcher: Watcher;
  #steps = 0;

  /** `chosen`: by slot, as whoever hears every message knows it. */
  constructor(replica: Replica, chosen: readonly Command[]) {
    this.#replica = replica;
    this.#watcher = new Watcher(replica, chosen);
  }

  /** The replica has taken a step, at this time of its own clock. */
  after(input: Input, effects: readonly Effect[], clockMs: number): Found {
    const replica = this.#replica;
    if (input.kind === 'start') {
      const { disk } = input;
      return this.#watcher.follow() ?? wrongBackup(replica.id, disk) ?? takesPart(replica, disk);
    }
    const found =
      this.#watcher.follow() ??
      wrongAnswer(replica, input, effects, clockMs) ??
      noProgress(replica, input, effects) ??
      needlessElection(replica, input, effects, clockMs) ??
      wrongReign(replica);
    if (found !== null || ++this.#steps % BOOKS_EVERY !== 0) return found;
    return wrongBooks(replica) ?? wrongRange(replica, this.#steps / BOOKS_EVERY);
  }
}
